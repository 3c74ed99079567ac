import assert from 'node:assert/strict';
import { test } from 'node:test';
import { headingOf, logTitle, parseFilter, parseRange } from '../../../../src/features/logs/logs.ts';

test('distinguishes texts, regular expressions and exclusions', () => {
  assert.deepEqual(parseFilter('/var/log'), { isExcluding: false, text: '/var/log' });
  assert.deepEqual(parseFilter('/a|b/i'), { isExcluding: false, text: 'a|b', flags: 'i' });
  assert.deepEqual(parseFilter('!/health/i'), { isExcluding: true, text: 'health', flags: 'i' });
  for (const text of ['^GET', 'a{2}', 'GET /api', 'api/.*', '\\d'])
    assert.deepEqual(parseFilter(`/${text}/`), { isExcluding: false, text, flags: '' });
});

test('takes a path between slashes for a text', () => {
  for (const text of ['//', '/api/', '/api/v1.2/', '/api/ms', '/users/{id}/', '/var/log/s'])
    assert.deepEqual(parseFilter(text), { isExcluding: false, text });
});

test('parses local times, and assumes the latest possible day if there is no date', () => {
  const now = Date.parse('2026-05-02T10:20:00');
  const at = (text: string): number => Date.parse(text);
  assert.deepEqual(parseRange('10:15', now), { since: at('2026-05-02T10:15:00') });
  assert.deepEqual(parseRange('22:00 - 06:00', now), {
    since: at('2026-05-01T22:00:00'),
    until: at('2026-05-02T06:00:00'),
  });
  assert.deepEqual(parseRange('2026-04-01 09:00:30–2026-04-01 09:01', now), {
    since: at('2026-04-01T09:00:30'),
    until: at('2026-04-01T09:01:00'),
  });
  for (const text of ['', 'noon', '25:00', '10:15 - 10:10', '10:00 - 10:05 - 10:10', '2027-01-01 10:00'])
    assert.equal(parseRange(text, now), undefined, text);
});

test('interprets an end without a date relative to the start', () => {
  const now = Date.parse('2026-05-02T10:20');
  for (const [text, since, until] of [
    ['2026-04-20 22:00 - 23:00', '2026-04-20T22:00', '2026-04-20T23:00'],
    ['2026-04-20 22:00 - 6:00', '2026-04-20T22:00', '2026-04-21T06:00'],
    ['10:15 - 10:30', '2026-05-02T10:15', '2026-05-02T10:30'],
    ['9:15 - 9:30', '2026-05-02T09:15', '2026-05-02T09:30'],
    ['22:00 - 11:00', '2026-05-01T22:00', '2026-05-02T11:00'],
  ] as const)
    assert.deepEqual(parseRange(text, now), { since: Date.parse(since), until: Date.parse(until) }, text);
});

test('names the source of a log in its title', () => {
  const now = Date.parse('2026-05-02T10:20');
  const set = { context: 'c', kind: 'StatefulSet', namespace: 'shop', name: 'web', uid: 's' } as const;
  for (const [range, title] of [
    [{}, 'web.pods.log'],
    [{ previous: true }, 'web.previous.pods.log'],
    [{ since: 0, previous: true }, 'web.previous.everything.pods.log'],
    [parseRange('9:05', now), 'web.since-09h05.pods.log'],
    [parseRange('22:00 - 23:00', now), 'web.2026-05-01-22h00-to-23h00.pods.log'],
    [parseRange('22:00 - 6:00', now), 'web.2026-05-01-22h00-to-2026-05-02-06h00.pods.log'],
  ] as const)
    assert.equal(logTitle({ name: 'web', of: { set, containers: [] }, range: range ?? {} }, now), title);
});

test('names each namespace and container of a log in its heading', () => {
  const set = { context: 'c', kind: 'DaemonSet', namespace: 'shop', name: 'web', uid: 's' } as const;
  assert.deepEqual(headingOf({ set, containers: ['main', 'side'] }), [
    '[DaemonSet web · all containers · namespace shop · context c]',
  ]);
  const pod = (name: string, namespace: string, container: string) => ({
    pod: { context: 'a\nb', namespace, name, uid: '' },
    containers: [container],
  });
  const pods = [pod('db-0', 'a', 'x'), pod('db-0', 'b', 'x'), pod('db-1', 'a', 'x'), pod('db-2', 'a', 'y')];
  assert.deepEqual(headingOf({ pods }), [
    '[Pods db-0, db-1 · container x · namespace a · context a b]',
    '[Pod db-0 · container x · namespace b · context a b]',
    '[Pod db-2 · container y · namespace a · context a b]',
  ]);
});
