// Built as dist/test-worker.js, which isn't packaged. It lets tests call these parts in the chunks that
// dist/worker.js loads.
export { UserError } from '../../src/base/errors.ts';
export { kubeconfigPaths, loadKubeconfig } from '../../src/kube/auth/kubeconfig.ts';
export { Client } from '../../src/kube/client.ts';
