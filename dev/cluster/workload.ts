interface WorkloadParts {
  readonly namespace?: string;
  /** Further fields of the workload's metadata. */
  readonly metadata?: object;
  /**
   * Further fields of the workload's spec, such as `replicas`. They can replace the selector and the
   * template.
   */
  readonly spec?: object;
  /** The pods' labels, in addition to `app`. */
  readonly podLabels?: object;
  readonly podAnnotations?: object;
  readonly podSpec: object;
}

/**
 * Returns the manifest of a StatefulSet, DaemonSet or Deployment that selects its pods by the label
 * `app: <name>`. Adds no defaults.
 */
export function workload(kind: string, name: string, parts: WorkloadParts) {
  const { namespace, metadata, spec, podLabels, podAnnotations, podSpec } = parts;
  const podMetadata = {
    labels: { app: name, ...podLabels },
    ...(podAnnotations === undefined ? {} : { annotations: podAnnotations }),
  };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name, ...(namespace === undefined ? {} : { namespace }), ...metadata },
    spec: {
      selector: { matchLabels: { app: name } },
      template: { metadata: podMetadata, spec: podSpec },
      ...spec,
    },
  };
}
