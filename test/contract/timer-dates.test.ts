import { expect, it } from 'vitest';
import { finishEventsCodec } from '../../src/codec/wire/consume.js';
import { NO_BYTES } from '../../src/lib/binary/bytes.js';
import { done, HOUR_MS, MAIL, nameOf } from '../support/consumed-node.js';
import { anyCall } from '../support/open-node.js';
import { openConsumedNode } from './engine.js';

const YEAR_MS = 366 * 24 * HOUR_MS;
const renewAt = (atMs: number, afterMs = 0) =>
  done({ later: [{ name: 'renew', afterMs, atMs, data: NO_BYTES }] });

it('a timer waits for a date that is decades ahead, also through a restart', async () => {
  const mail = await openConsumedNode();
  const atMs = Date.now() + 30 * YEAR_MS;
  expect(await mail.handle('ana', renewAt(atMs))).toBeUndefined();
  await mail.restart();
  mail.wallAheadMs = 30 * YEAR_MS - HOUR_MS;
  await mail.append('ana');
  const taken = await mail.take(1);
  expect(taken.map(nameOf)).toEqual(['ana 1']);
  await mail.finish(taken, done());
  mail.wallAheadMs = 30 * YEAR_MS;
  expect(await mail.take(1)).toMatchObject([{ subject: { timer: { name: 'renew', dueAtMs: atMs } } }]);
});

it.each([0, -1, Date.UTC(2020, 0)])('the past date %i is due now, after the stored events', async (atMs) => {
  const mail = await openConsumedNode();
  await mail.append('ana');
  await mail.append('ana');
  await mail.finish(await mail.take(1), renewAt(atMs));
  const taken = await mail.take(1);
  await mail.finish(taken, done());
  expect([...taken, ...(await mail.take(1))].map(nameOf)).toEqual(['ana 1', 'ana renew']);
});

it.each([
  [renewAt(Date.UTC(9999, 0)), "'renew' must be due within 100 years, not at 9999-01-01T00:00:00.000Z"],
  [renewAt(-(2 ** 60)), `not at ${-(2 ** 60)}`],
  [renewAt(1_830_000_000), 'If 1830000000 is a Unix time in seconds, multiply it by 1000'],
  [renewAt(0, 5), "'renew' has both a date and a delay"],
])('a bad date fails only its own delivery: %#', async (outcome, message) => {
  const mail = await openConsumedNode();
  await mail.append('ana');
  await mail.append('bob');
  const [one, other] = await mail.take(2);
  const deliveries = [
    { id: one!.id, outcome },
    { id: other!.id, outcome: renewAt(0) },
  ];
  const request = { nodeId: '', consumer: MAIL.name, sessionId: 'process', deliveries };
  expect(await mail.node.store.finishEvents(request, anyCall)).toMatchObject([
    { code: 'INVALID_ARGUMENT', message: expect.stringContaining(message) },
    undefined,
  ]);
});

it('the delay that clients of level 12 send with a date is ignored', () => {
  const { encode, decode } = finishEventsCodec.request;
  const deliveries = [{ id: 1, outcome: renewAt(5, Number.MAX_SAFE_INTEGER) }];
  const sent = encode({ nodeId: '', consumer: MAIL.name, sessionId: 'process', deliveries });
  expect(decode(sent).deliveries).toMatchObject([{ outcome: { later: [{ atMs: 5, afterMs: 0 }] } }]);
});
