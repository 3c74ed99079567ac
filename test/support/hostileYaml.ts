import { type Arbitrary, fc } from './fastCheck.ts';

// Inputs that slow down code that uses backtracking regular expressions or repeated searches. `n` is the
// input length.

const workload = (container: string): string => `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      containers:
        - name: db
          image: mongo:7
${container}`;
const config = (data: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: c}\ndata:\n${data}`;
const service = 'apiVersion: v1\nkind: Service\nmetadata: {name: a}\nspec: {ports: [{port: 1}]}\n---\n';

/** Repeats the text up to a length of `n`. */
const fill = (text: string, n: number): string => text.repeat(Math.max(1, Math.floor(n / text.length)));

/** Like {@link fill}, with a unique number in each repetition. */
function count(n: number, make: (i: number) => string): string {
  let text = '';
  for (let i = 0; text.length < n; i++) text += make(i);
  return text;
}

const places: Readonly<Record<string, (text: string) => string>> = {
  value: (text) => config(`  a: ${text}\n`),
  argument: (text) => workload(`          args: ['${text.replaceAll("'", "''")}']\n`),
  'environment variable': (text) =>
    workload(`          env: [{name: DB_HOST, value: '${text.replaceAll("'", "''")}'}]\n`),
  'document that does not parse': (text) => config(`  a: "x" "y {{\n  b: ${text}\n`),
  'file of its own': (text) => text,
  comment: (text) => `# ${text}\n${config('  a: b\n')}`,
};

const pieces =
  `! & - : ? ' '' " \\" \\ # * | > { [ } ] {} [], {{ }} "{{ '{{ {{x}} !a &a *a a. a- a / $ $$ $( \${ $(A) a:1, http://a@ .svc a.svc.
  = 0 1 _ % @ , é root < __ <<:`
    .split(/\s+/)
    .concat(' ', '\t', '\r', '- ', ': ', '? ', ' #', '!a ', '&a ', 'x ', '\uFEFF');

export interface Hostile {
  readonly place: string;
  readonly piece: string;
  /**
   * The suffix after the repeated text. It can make a match fail, which forces a regular expression to
   * backtrack.
   */
  readonly end: string;
}

/** Short texts to repeat in a manifest. */
export const hostile: Arbitrary<Hostile> = fc.record({
  place: fc.constantFrom(...Object.keys(places)),
  piece: fc
    .array(fc.constantFrom(...pieces, '\n  '), { minLength: 1, maxLength: 3 })
    .map((parts) => parts.join('')),
  end: fc.constantFrom('', ' x', '\u0000', ...pieces),
});

export function hostileText({ place, piece, end }: Hostile, n: number): string {
  return places[place]?.(fill(piece, n) + end) ?? '';
}

/** Large or repetitive structures. */
export const hostileStructures: Readonly<Record<string, (n: number) => string>> = {
  'aliases of a long text': (n) =>
    config(`  a: &a ${'b'.repeat(n / 2)}\n${count(n / 2, (i) => `  a${i}: *a\n`)}`),
  'aliases of a list': (n) =>
    config(`  a: &a [${fill('b,', n / 2)}]\n${count(n / 2, (i) => `  a${i}: *a\n`)}`),
  'aliases of aliases': (n) =>
    config(`  a0: &a0 {x: y}\n${count(n, (i) => `  a${i + 1}: &a${i + 1} [*a${i}, *a${i}]\n`)}`),
  'aliases of a pod spec': (n) =>
    `apiVersion: v1\nkind: List\nitems:\n- apiVersion: v1\n  kind: Pod\n  spec: &a {containers: [${fill('{name: a}, ', n / 2)}]}\n` +
    fill('- {apiVersion: v1, kind: Pod, spec: *a}\n', n / 2),
  'merge keys': (n) =>
    config(`  a: &a {${count(n / 2, (i) => `a${i}: b, `)}}\n${fill('  b: {<<: *a}\n', n / 2)}`),
  'merge keys of merge keys': (n) =>
    config(`  a0: &a0 {x0: y}\n${count(n, (i) => `  a${i + 1}: &a${i + 1} {<<: *a${i}, x${i + 1}: y}\n`)}`),
  'brackets in brackets': (n) => config(`  a: ${'['.repeat(n)}`),
  'lists in lists': (n) => config(`  a:\n  ${fill('- ', n)}x`),
  'a map in brackets on one line': (n) =>
    `{apiVersion: v1, kind: ConfigMap, data: {${count(n, (i) => `a${i}: b, `)}}}`,
  'keys that are maps': (n) => config(`  {${fill('[a]: b, ', n)}}`),
  'unknown fields': (n) => workload(count(n, (i) => `          a${i}: b\n`)),
  'containers without a name': (n) =>
    `{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [${fill('{x: y}, ', n)}]}}`,
  containers: (n) => workload(count(n, (i) => `        - name: c${i}\n          image: b\n`)),
  'findings that are ignored': (n) =>
    `# kubesets-ignore: ${fill('a,', n / 2)}a\n${config(fill('  a: *b\n', n / 2))}`,
  documents: (n) => fill('a\n---\n', n),
  'objects of one name and their mentions': (n) =>
    fill(service, n / 2) + workload(`          args: ['${fill('a:1,', n / 2)}']\n`),
  'a long number': (n) =>
    workload(`          resources: {limits: {memory: ${'1'.repeat(n / 2)}, cpu: 0.${'0'.repeat(n / 2)}1}}\n`),
};
