/** The cluster DNS name of a Service, or of a pod behind a Service. */
export interface ClusterName {
  readonly namespace: string;
  readonly service: string;
  /** The pod's host name. */
  readonly host?: string;
}

/**
 * Returns the Services and pods that a name can refer to, in the DNS search order of a pod in `namespace`.
 * Sources: `generateSearchesForDNSClusterFirst` in pkg/kubelet/network/dns/dns.go, and docs/specification.md in kubernetes/dns.
 */
export function meaningsOf(name: string, namespace: string, domain: string): readonly ClusterName[] {
  const services = `.svc.${domain}`;
  const text = name.toLowerCase();
  const absolute = text.endsWith('.') ? [text.slice(0, -1)] : [text];
  const domains = text.endsWith('.') ? [] : [`.${namespace}${services}`, services, `.${domain}`];
  return [...absolute, ...domains.map((suffix) => `${text}${suffix}`)].flatMap((full) => {
    if (!full.endsWith(services)) return [];
    const labels = full.slice(0, -services.length).split('.');
    const [inNamespace = '', service = '', host] = labels.reverse();
    if (labels.length < 2 || labels.length > 3 || labels.includes('')) return [];
    return [{ namespace: inNamespace, service, ...(host === undefined ? {} : { host }) }];
  });
}
