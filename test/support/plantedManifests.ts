// Manifests with mistakes next to confidential values. Each such value contains "Planted" or "planted".

const secret = (rest: string): string => `apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\n${rest}\n`;
const pod = (field: string): string => `apiVersion: v1
kind: Pod
metadata: {name: db}
spec:
  containers:
    - name: main
      image: app:1
      ${field}
`;
const variable = (value: string): string => pod(`env:\n        - name: DB_PASSWORD\n          ${value}`);
const chart = (name: string, values: string, template: string): Record<string, string> => ({
  [`${name}/Chart.yaml`]: `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n`,
  [`${name}/values.yaml`]: `${values}\n`,
  [`${name}/templates/object.yaml`]: template,
});
const generator = (field: string): string => `secretGenerator:\n  - name: db\n    ${field}\n`;

/** Each of these has a finding. */
export const plantedManifests: Readonly<Record<string, string>> = {
  'newline.yaml': secret(`data:\n  password: ${btoa('Planted-1\n')} # Planted-1`),
  'not-base64.yaml': secret('data:\n  pin: Planted-2!'),
  'lowercase.yaml': secret('data:\n  pin: planted'),
  'twice.yaml': secret('stringData:\n  pin: Planted-3\n  pin: Planted-4'),
  'misspelled.yaml': secret('stringdata: {pin: Planted-5}'),
  'misindented.yaml': secret('  pin: Planted-6'),
  'misindented-name.yaml': secret('name: db\ndata:\n  pin: Planted-44!'),
  'scalar.yaml': secret('stringData:\n  pin:Planted-7'),
  'list.yaml': secret('stringData:\n  - PIN=Planted-8'),
  'key.yaml': secret('stringData: {pin:Planted-9}'),
  'alias.yaml': secret('stringData:\n  pin: *Planted-10'),
  'tag.yaml': secret('stringData:\n  pin: !Planted!11 x'),
  'wrong-tag.yaml': secret('stringData:\n  pin: !!int planted'),
  'colon.yaml': secret('stringData:\n  pin: Planted: 12: x'),
  'quote.yaml': secret('stringData:\n  pin: "Planted-13\n  other: Planted-14'),
  'tab.yaml': secret('stringData:\n\tpin: Planted-15'),
  'block.yaml': secret('stringData:\n  file: |\n    first\n  Planted-16\n    last'),
  'in-list.yaml': JSON.stringify({
    apiVersion: 'v1',
    kind: 'List',
    items: [{ data: { a: 'Planted-17!', b: 'Planted-18!' }, apiVersion: 'v1', kind: 'Secret' }],
  }),
  'variable.yaml': variable('value: Planted-19'),
  'variable-alias.yaml': variable('value: *Planted-20'),
  'variable-syntax.yaml': variable('value: @Planted-21'),
  'variable-misspelled.yaml': variable('vaule: Planted-22'),
  'variable-reference.yaml': variable('value: x$(Planted_23)'),
  'variable-outdented.yaml': pod('env:\n      - name: DB_PASSWORD\n      value: Planted-45'),
  'variable-dash.yaml': pod('env:\n      - name: DB_PASSWORD\n      - value: Planted-46'),
  'variable-comment.yaml': variable('# change me\n          value: @Planted-47'),
  'comment.yaml': secret(`data:\n  password: ${btoa('Planted-48\n')} # Planted-48, was Planted-49`),
  'value-first.yaml': pod('env: [{value: Planted-24, name: HTTP_PROXY_PASS}]'),
  'compose.yaml': pod(`env: [DB_PASSWORD=Planted-25${'x'.repeat(100)}]`),
  'url.yaml': pod('env: [{name: DB, value: "postgres://app:Planted-26@db/shop"}]'),
  'command.yaml': pod('command: [app --password Planted-27]'),
  'arguments.yaml': pod('args: [--password, Planted-28, 1]'),
  'config-map.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: db}\ndata:\n  api-key: Planted-29\n',
};

/** Each of these folders has a finding. */
export const plantedFolders: Readonly<Record<string, string>> = {
  ...chart('unencoded', 'pin: planted', secret('data:\n  pin: {{ .Values.pin }}')),
  ...chart(
    'encoded',
    'password: "Planted-30\\n"',
    secret('data:\n  password: {{ b64enc .Values.password }}'),
  ),
  ...chart('into-variable', 'login: Planted-31', variable('value: {{ .Values.login }}')),
  ...chart('broken-output', 'pin: "*Planted-32"', secret('stringData:\n  pin: {{ .Values.pin }}')),
  ...chart('broken-values', 'password: "Planted-33', secret('')),
  ...chart('default', 'a: 1', secret('data:\n  pin: {{ .Values.pin | default "Planted-34!" }}')),
  ...chart('failing', 'password: Planted-35', '{{ fail (printf "%s is too short" .Values.password) }}'),
  ...chart('schema', 'password: Planted-36', secret('')),
  'schema/values.schema.json': '{"properties": {"password": {"pattern": "^[0-9]+$"}}}',
  'literal/kustomization.yaml': generator('literals: [pin=Planted-37, Planted-38]'),
  'literal-map/kustomization.yaml': generator('literals:\n      - pin: Planted-39'),
  'literal-key/kustomization.yaml': generator('literals: ["a b=Planted-40"]'),
  'env-file/kustomization.yaml': generator('envs: [db.env]'),
  'env-file/db.env': 'PIN: Planted-41\n',
  'patch/secret.yaml': secret('data:\n  pin: YQ=='),
  'patch/kustomization.yaml': `resources: [secret.yaml]
patches:
  - target: {kind: Secret}
    patch: |
      - {op: replace, path: /data/pin, value: Planted-42!}
`,
  'remote/kustomization.yaml': 'resources: ["https://ci:Planted-43@OWN_SERVER/base.git"]\n',
};
