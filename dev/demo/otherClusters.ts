import { spawnSync } from 'node:child_process';

/**
 * Commands that create a local cluster. They write a kubeconfig of their own, so that the user's current
 * context stays the same.
 */
const commands = {
  kind: 'kind create cluster --name kube-sets --kubeconfig kube-sets.kubeconfig',
  k3d: 'k3d cluster create kube-sets --kubeconfig-update-default=false && k3d kubeconfig get kube-sets > kube-sets.kubeconfig',
  minikube: 'KUBECONFIG=kube-sets.kubeconfig minikube start --profile kube-sets',
};

/**
 * Returns instructions for creating a cluster without building Kubernetes. The list is empty if no suitable
 * tool is installed.
 */
export function fasterCluster(): readonly string[] {
  for (const [tool, command] of Object.entries(commands)) {
    if (spawnSync(tool, ['version']).status !== 0) continue;
    return [
      `${tool} is installed. To use it instead of the demo cluster, run:`,
      `  ${command}`,
      '  npm start -- --kubeconfig kube-sets.kubeconfig',
    ];
  }
  return [];
}
