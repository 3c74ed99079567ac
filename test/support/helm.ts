import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { condaForge } from '../../dev/cluster/condaForge.ts';

/** Installs Helm, and returns the folder with the program. */
export async function helmFolder(version: '3' | '4' = '4'): Promise<string> {
  return join(
    await condaForge('kubernetes-helm', version, (line) => process.stderr.write(`${line}\n`)),
    'bin',
  );
}

/** Runs the real Helm against a cluster. `home` receives its caches. */
export async function helm(kubeconfig: string, home: string, args: readonly string[]): Promise<void> {
  const env = { HOME: home, KUBECONFIG: kubeconfig };
  await promisify(execFile)(join(await helmFolder(), 'helm'), args, { env, timeout: 120_000 });
}

/** The files of a small chart without errors or warnings, in the style of `helm create`. */
export const chartFiles = {
  'Chart.yaml': 'apiVersion: v2\nname: db\nversion: 1.0.0\n',
  'values.yaml': `replicas: 1
image:
  repository: busybox
  tag: "1.37"
port: 5432
persistence:
  size: 1Mi
  storageClass: ""
resources: {}
env: {}
backup:
  resources: {}
`,
  'templates/_helpers.tpl': `{{/* The name. A comment can contain }} and
key: value */}}
{{- define "db.name" -}}
{{- if contains .Chart.Name .Release.Name }}{{ .Release.Name }}{{ else }}{{ .Release.Name }}-{{ .Chart.Name }}{{ end }}
{{- end }}

{{- define "db.image" -}}
{{ printf "%s:%s" .Values.image.repository .Values.image.tag }}
{{- end }}

{{- define "db.labels" -}}
app: {{ include "db.name" . }}
tier: data
{{- end }}
`,
  'templates/service.yaml': `apiVersion: v1
kind: Service
metadata:
  name: {{ include "db.name" . }}
spec:
  clusterIP: None
  selector:
    {{- include "db.labels" . | nindent 4 }}
  ports:
    - port: {{ .Values.port }}
`,
  'templates/statefulset.yaml': `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "db.name" . }}
  labels:
    helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
spec:
  serviceName: {{ include "db.name" . }}
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      {{- include "db.labels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "db.labels" . | nindent 8 }}
      annotations:
        checksum: {{ include (print .Template.BasePath "/service.yaml") . | sha256sum }}
    spec:
      containers:
        - name: main
          image: {{ include "db.image" . | quote }}
          args:
            - |
              echo start: {{ "{{ now }}" }}
          env:
            - name: PORT
              value: {{ .Values.port | quote }}
            {{- range $name, $value := .Values.env }}
            - name: {{ $name }}
              value: {{ $value | quote }}
            {{- end }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /data
        {{- with .Values.backup }}
        - name: backup
          image: {{ include "db.image" $ }}
          resources: {{- toYaml .resources | nindent 12 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- if .Values.persistence.storageClass }}
        storageClassName: {{ .Values.persistence.storageClass }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
`,
} as const;

/** Returns files with their paths below a folder. */
export function inFolder(folder: string, files: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text]));
}
