import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Continuations } from '../../../../src/features/logs/logFilter.worker.ts';

/** Filters the lines one by one, as if each arrived by itself. */
function filtered(filter: string, texts: readonly string[]): readonly string[] {
  const isExcluding = filter.startsWith('!');
  const continuations = new Continuations();
  return texts.filter((text) => {
    const lines = [{ name: '', time: '10:00', original: text, text, isNotice: false, end: 0 }];
    const matches = [text.includes(filter.slice(isExcluding ? 1 : 0))];
    return continuations.select({ lines, matches, isExcluding }).length > 0;
  });
}

const java = [
  'java.lang.RuntimeException: wrapper',
  '\tat a.B.c(B.java:1)',
  'Caused by: java.io.IOException: disk full',
  '\tat a.C.e(C.java:3)',
  '\t... 3 more',
];
const python = [
  'Traceback (most recent call last):',
  '  File "x.py", line 1, in <module>',
  '    error = f()',
  'ValueError: bad value',
];
const traces = {
  Java: java,
  'Java, with a message of several lines': ['a.b.SqlException: failed', 'SELECT 1', 'FROM t', '\tat a.B.c'],
  'Java, with a nested class': ['feign.FeignException$NotFound: 404', '\tat a.B.c'],
  'Java, with a time in its message': ['a.SqlException: x', '  Detail: (t)=(12:00:00) exists.', '\tat a.B.c'],
  Python: python,
  'Python, with a chain': [
    ...python,
    '',
    'During handling of the above exception, another exception occurred:',
    '',
    ...python.with(-1, 'app.Stop'),
  ],
  Go: [
    'panic: oops',
    '',
    'goroutine 1 [running]:',
    'main.(*T).run(0x1, {0x2, 0x3})',
    '\t/app/main.go:5 +0x1d',
    'created by main.main in goroutine 1',
    '\t/app/main.go:9',
  ],
  zap: ['github.com/a/b.(*T).Run', '\t/app/b.go:5', 'runtime.main', '\t/go/proc.go:2'],
  'Node.js': ['TypeError: oops', '    at f (/app/a.js:1:1) {', "  code: 'E'", '}'],
  '.NET': [
    'System.Exception: a',
    ' ---> System.IO.IOException: b',
    '   at A.B()',
    '--- End of stack trace ---',
  ],
  Rust: ["thread 'main' panicked at src/main.rs:2:5:", 'oops', 'stack backtrace:', '   0: main'],
  PHP: ['Stack trace:', '#0 /app/a.php(3): f()', '#1 {main}'],
};

for (const [language, trace] of Object.entries(traces)) {
  test(`a filter keeps the whole stack trace of a match (${language})`, () => {
    const entry = ['ERROR failed', ...trace];
    const others = ['INFO next', 'plain', 'WARN other', ...trace];
    assert.deepEqual(
      filtered('ERROR', [...entry, ...others, ...entry, ...entry]),
      [entry, entry, entry].flat(),
    );
  });

  test(`an exclusion keeps a stack trace that only follows a match (${language})`, () => {
    assert.deepEqual(filtered('!healthz', ['INFO healthz', ...trace]), trace);
  });
}

test('a plain line after a stack trace is no part of it', () => {
  for (const trace of [java, python])
    assert.deepEqual(filtered('ERROR', ['ERROR', ...trace, 'plain']), ['ERROR', ...trace]);
});

test('the message of an exception without frames ends with the next entry, or after ten lines', () => {
  const entry = ['ERROR', 'a.b.LostException: gone'];
  for (const next of ['INFO next', '[warn] next', '2027-01-01 10:00:00 next', '{"msg":"next"}'])
    assert.deepEqual(filtered('ERROR', [...entry, next]), entry);
  assert.equal(filtered('ERROR', [...entry, ...Array<string>(30).fill('plain')]).length, 12);
});

test('a match within a stack trace keeps the frames that belong to it', () => {
  assert.deepEqual(filtered('Traceback', python), python);
  assert.deepEqual(filtered('disk full', java), java.slice(2));
  assert.deepEqual(filtered('B.java', java), [java[1]]);
  assert.deepEqual(filtered('x.py', python), python.slice(1, 3));
});

test("a padded level isn't a continuation", () => {
  assert.deepEqual(filtered('healthz', ['INFO healthz', '   WARN padded']), ['INFO healthz']);
});

test('an exclusion hides the frames of a match, but no line that may be an entry', () => {
  for (const line of ['   WARN padded level', '    42 requests', '\tindented', '  at 10:00 it began', ''])
    assert.deepEqual(filtered('!healthz', ['INFO healthz ok', line]), [line]);
  assert.deepEqual(filtered('!RuntimeException', [...java, 'INFO next']), ['INFO next']);
  assert.deepEqual(filtered('!B.java', java), java.toSpliced(1, 1));
});
