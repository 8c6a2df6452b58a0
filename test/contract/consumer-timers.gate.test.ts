import { describe, expect, it } from 'vitest';
import { NO_BYTES } from '../../src/lib/binary/bytes.js';
import { type ConsumedNode, done, failure, HOUR_MS, nameOf } from '../support/consumed-node.js';
import { anOrder } from '../support/store-requests.js';
import { openConsumedNode } from './engine.js';

const REMIND = done({ later: [{ name: 'remind', afterMs: HOUR_MS, data: NO_BYTES }] });
const CANCEL = done({ cancelled: ['remind'] });

const numbered = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, at) => `${prefix}-${at}`);

/** Each customer has a timer in an hour, and the process has stopped. */
async function withTimers(customerIds: readonly string[], settings = {}): Promise<ConsumedNode> {
  const mail = await openConsumedNode({ settings: { partitions: 1, ...settings } });
  await Promise.all(customerIds.map((id) => mail.append(id)));
  await mail.finish(await mail.take(customerIds.length), REMIND);
  await mail.ask({ isLeaving: true });
  return mail;
}

/** Finishes all that comes, until it has had so many. Events cancel the timer if `cancels` says so. */
async function work(mail: ConsumedNode, count: number, cancels = true): Promise<string[]> {
  const names: string[] = [];
  while (names.length < count) {
    const taken = await mail.take(1);
    names.push(...taken.map(nameOf));
    await mail.finish(taken, cancels ? CANCEL : done());
  }
  return names;
}

describe('after an absence', () => {
  it.each([
    ['on the same leader', false, {}],
    ['on a new leader', true, {}],
    ['with a scan from far behind', false, { tailBytesPerPartition: 256 }],
  ])('only customers who have not paid in time are reminded: %s', async (_what, restarts, settings) => {
    const payers = numbered('payer', 30);
    const mail = await withTimers([...payers, 'debtor'], settings);
    await Promise.all(numbered('other', 600).map((id) => mail.append(id)));
    for (const id of payers) await mail.append(id);
    mail.wallAheadMs = 2 * HOUR_MS;
    if (restarts) await mail.restart();
    const names = await work(mail, 631);
    expect(names.filter((name) => name.endsWith('remind'))).toEqual(['debtor remind']);
    expect(new Set(names).size).toBe(631);
  });

  it('a timer comes between the events before and after its time', async () => {
    const mail = await withTimers(['ana']);
    await mail.append('ana', { events: [anOrder('1'), anOrder('2')] });
    mail.wallAheadMs = 2 * HOUR_MS;
    await mail.append('ana');
    expect(await work(mail, 4, false)).toEqual(['ana 1', 'ana 2', 'ana remind', 'ana 3']);
  });
});

describe('an event that fails', () => {
  it('holds up the timers of its stream, and of no other', async () => {
    const mail = await withTimers(['ana', 'bob']);
    await mail.handle('ana', failure({ retryAfterMs: 24 * HOUR_MS }));
    await mail.append('ana');
    mail.wallAheadMs = 2 * HOUR_MS;
    expect(await work(mail, 1)).toEqual(['bob remind']);
    expect(await mail.ask({ waitMs: 100 })).toEqual([]);
    await mail.change('retry');
    expect(await work(mail, 3, false)).toEqual(['ana 1', 'ana 2', 'ana remind']);
  });

  it('lets the timer pass once it is parked', async () => {
    const mail = await withTimers(['ana']);
    await mail.handle('ana', failure({ isParked: true }));
    mail.wallAheadMs = 2 * HOUR_MS;
    expect(await work(mail, 1)).toEqual(['ana remind']);
  });

  it('is retried before a parked timer, like every other parked event', async () => {
    const mail = await withTimers(['ana']);
    for (let count = 0; count < 2; count++) await mail.handle('ana', failure({ isParked: true }));
    mail.wallAheadMs = 2 * HOUR_MS;
    await mail.finish(await mail.take(1), failure({ isParked: true }));
    await mail.change('retry');
    expect(await work(mail, 3, false)).toEqual(['ana 1', 'ana 2', 'ana remind']);
  });
});

it('a handler that hangs with a full window behind it holds up no timer of another stream', async () => {
  const mail = await withTimers(['ana', 'bob']);
  await mail.append('slow');
  const slow = await mail.take(1);
  const events = numbered('order', 100).map((id) => anOrder(id));
  for (let count = 0; count < 50; count++) await mail.append('slow', { events });
  await mail.append('ana');
  mail.wallAheadMs = 2 * HOUR_MS;
  expect((await work(mail, 3, false)).filter((name) => name !== 'bob remind')).toEqual([
    'ana 1',
    'ana remind',
  ]);
  await mail.finish(slow, done());
  expect((await mail.take(1)).map(nameOf)).toEqual(['slow 1']);
});
