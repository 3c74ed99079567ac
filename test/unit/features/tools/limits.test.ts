import assert from 'node:assert/strict';
import { test } from 'node:test';
import { callTool } from '../../../support/tools.ts';

test('each tool limits its answer, and says how many items it leaves out', async () => {
  const items = Array.from({ length: 1000 }, (_, i) => ({ name: `web-${i}` }));
  const worker = { request: () => Promise.resolve({ overview: {}, items }) };
  for (const [tool, limit] of [
    ['list_problems', 6000],
    ['explain_workload', 3000],
    ['preview_operation', 1500],
  ] as const) {
    const text = await callTool(worker as never, tool);
    assert.ok(Buffer.byteLength(text) <= limit, tool);
    const omitted = 1000 - (text.split('"name"').length - 1);
    assert.ok(text.endsWith(`Left out to save space: ${omitted} of 1000 items.`), tool);
  }
});
