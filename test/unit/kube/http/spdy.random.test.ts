import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dataFrame, finFrame, pingFrame, resetFrame, SpdyReader } from '../../../../src/kube/http/spdy.ts';
import { fc } from '../../../support/fastCheck.ts';
import { rounds } from '../../../support/seed.ts';

/**
 * Splits `bytes` at the offsets in `cuts`, parses the chunks, and returns the events. Merges a stream's
 * consecutive data events.
 */
function read(bytes: Buffer, cuts: readonly number[]): { events: string[]; ok: boolean } {
  const events: string[] = [];
  const reader = new SpdyReader({
    onReply: (id) => events.push(`reply ${id}`),
    onData(id, part) {
      assert.ok(part.length > 0);
      const last = events.at(-1);
      const text = part.toString('latin1');
      if (last?.startsWith(`data ${id} `)) events[events.length - 1] = last + text;
      else events.push(`data ${id} ${text}`);
    },
    onFin: (id) => events.push(`fin ${id}`),
    onReset: (id) => events.push(`reset ${id}`),
    onPing: (id) => events.push(`ping ${id}`),
    onGoAway: () => events.push('go away'),
  });
  let ok = true;
  let from = 0;
  for (const to of [...cuts.map((cut) => cut % (bytes.length + 1)).sort((a, b) => a - b), bytes.length]) {
    ok &&= reader.push(bytes.subarray(from, to));
    from = to;
  }
  return { events, ok };
}

function controlFrame(type: number, flags: number, body: readonly number[]): Buffer {
  return Buffer.from([0x80, 3, 0, type, flags, 0, 0, body.length, ...body]);
}

const id = fc.integer({ min: 1, max: 1000 });
interface Frame {
  readonly bytes: Buffer;
  readonly events: readonly string[];
}

const frame = fc.oneof(
  fc
    .tuple(id, fc.uint8Array({ minLength: 1, maxLength: 40 }), fc.boolean())
    .map(([n, payload, fin]): Frame => {
      const bytes = dataFrame(n, payload);
      if (fin) bytes[4] = 1;
      const text = Buffer.from(payload).toString('latin1');
      return { bytes, events: [`data ${n} ${text}`, ...(fin ? [`fin ${n}`] : [])] };
    }),
  id.map((n): Frame => ({ bytes: finFrame(n), events: [`fin ${n}`] })),
  id.map((n): Frame => ({ bytes: resetFrame(n), events: [`reset ${n}`] })),
  id.map((n): Frame => ({ bytes: pingFrame(n), events: [`ping ${n}`] })),
  fc.tuple(fc.integer({ min: 1, max: 255 }), fc.boolean()).map(([n, fin]): Frame => ({
    bytes: controlFrame(2, fin ? 1 : 0, [0, 0, 0, n, 9, 9, 9, 9]),
    events: [`reply ${n}`, ...(fin ? [`fin ${n}`] : [])],
  })),
  fc.constant<Frame>({ bytes: controlFrame(7, 0, [0, 0, 0, 1, 0, 0, 0, 0]), events: ['go away'] }),
  // SETTINGS, HEADERS and WINDOW_UPDATE are ignored.
  fc
    .constantFrom(4, 8, 9)
    .map((type): Frame => ({ bytes: controlFrame(type, 0, [0, 0, 0, 1, 1]), events: [] })),
);

test('parses frames correctly wherever a chunk ends', async () => {
  await fc.assert(
    fc.property(
      fc.array(frame, { maxLength: 20 }),
      fc.array(fc.nat(2_000), { maxLength: 30 }),
      (frames, cuts) => {
        const bytes = Buffer.concat(frames.map((one) => one.bytes));
        const expected: string[] = [];
        for (const event of frames.flatMap((one) => one.events)) {
          const last = expected.at(-1);
          const head = /^data \d+ /.exec(event)?.[0];
          if (head !== undefined && last?.startsWith(head))
            expected[expected.length - 1] = last + event.slice(head.length);
          else expected.push(event);
        }
        assert.deepEqual(read(bytes, cuts), { events: expected, ok: true });
      },
    ),
    { numRuns: rounds(500) },
  );
});

test('rejects other protocols and oversized control frames', () => {
  assert.equal(read(Buffer.from([0x80, 2, 0, 6, 0, 0, 0, 4, 0, 0, 0, 1]), []).ok, false);
  assert.equal(read(Buffer.from([0x80, 3, 0, 8, 0, 0xff, 0, 0]), []).ok, false);
});
