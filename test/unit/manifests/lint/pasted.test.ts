import assert from 'node:assert/strict';
import { test } from 'node:test';
import { find, fixed } from './support.ts';

const NBSP = '\u00a0';

const clean = `# Prix${NBSP}: 5
apiVersion: v1
kind: Pod
metadata:
  name: agent
  annotations:
    note: Remarque${NBSP}: 5${NBSP}km # a${NBSP}comment
    script: |
      if true; then
      ${NBSP}${NBSP}echo a:${NBSP}b
      fi

  # The rest
spec:
  containers:
    - name: agent
      image: registry.example/agent:1.0.0
`.replace(`Remarque${NBSP}: 5${NBSP}km`, '"$&"');

const errors = (text: string) => find(text).filter(({ severity }) => severity === 'error');
const indented = clean.replace(/^ +/gm, ({ length }) => NBSP.repeat(length));

const pasted = {
  'the indentation': indented,
  'every other space of the indentation': clean.replace(/^ +/gm, ({ length }) =>
    `${NBSP} `.repeat(length / 2),
  ),
  'the indentation, with CRLF': indented.replaceAll('\n', '\r\n'),
  'the spaces after colons and dashes': clean.replace(/^( *(?:-|\w+:)) /gm, `$1${NBSP}`),
  'one space': clean.replace('kind: ', `kind:${NBSP}`),
};

for (const [where, text] of Object.entries(pasted)) {
  test(`names no-break spaces in ${where}, and keeps those in values and comments`, () => {
    assert.deepEqual(
      find(text).map(({ message }) => message),
      ['Invalid YAML: no-break spaces (U+00A0) in place of spaces.'],
    );
    assert.equal(fixed(text).replaceAll('\r\n', '\n'), clean);
  });
}

test('names no-break spaces that are valid YAML', () => {
  const text = `apiVersion: v1\nkind: Namespace\nmetadata:\n${NBSP}${NBSP}name: shop\n`;
  assert.match(
    find(text)
      .map(({ message }) => message)
      .join('\n'),
    /^Invalid YAML: no-break spaces.*$/,
  );
});

test('names a no-break space that turns a map into a string', () => {
  const text = `apiVersion: v1\nkind: Namespace\nmetadata:\n  name:${NBSP}shop\n`;
  assert.equal(fixed(text, /spaces/), text.replace(NBSP, ' '));
});

test('names a Markdown fence', () => {
  for (const text of [clean, indented]) {
    const fenced = `\`\`\`yaml\n${text}\`\`\`\n`;
    assert.match(
      find(fenced)
        .map(({ message }) => message)
        .join('\n'),
      /^Invalid YAML: a Markdown fence.*$/,
    );
    assert.equal(fixed(fenced), clean);
  }
});

test("doesn't blame no-break spaces in values for another error", () => {
  assert.deepEqual(errors(clean), []);
  assert.doesNotMatch(
    errors(clean.replace('kind: Pod', 'kind: [Pod'))[0]?.message ?? assert.fail(),
    /no-break/,
  );
});
