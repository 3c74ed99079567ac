interface Parts {
  readonly name?: string;
  readonly image?: string;
  /** The lines of YAML for each part, without indentation. */
  readonly metadata?: string;
  readonly spec?: string;
  readonly template?: string;
  readonly pod?: string;
  readonly container?: string;
}

const indented = (text: string | undefined, by: number): string =>
  text === undefined ? '' : text.trimEnd().replace(/^(?=.)/gm, ' '.repeat(by)) + '\n';

/** Returns a small but complete example set. By default, it has no findings. */
export function setExample(kind: 'StatefulSet' | 'DaemonSet', parts: Parts = {}): string {
  const { name = 'web', image = 'registry.example/web:1.4.2' } = parts;
  return `apiVersion: apps/v1
kind: ${kind}
metadata:
  name: ${name}
${indented(parts.metadata, 2)}spec:
${indented(parts.spec, 2)}  selector:
    matchLabels:
      app: ${name}
  template:
    metadata:
      labels:
        app: ${name}
${indented(parts.template, 6)}    spec:
${indented(parts.pod, 6)}      containers:
      - name: ${name}
        image: ${image}
${indented(parts.container, 8)}`;
}

/** Returns a small headless Service for an example. `spec` contains additional lines. */
export function serviceExample(name: string, spec = ''): string {
  return `apiVersion: v1
kind: Service
metadata:
  name: ${name}
spec:
  clusterIP: None
  selector:
    app: ${name}
${indented(spec, 2)}`;
}
