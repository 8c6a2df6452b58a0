import { describe, expect, it } from 'vitest';
import { type ConsumedNode, done, HOUR_MS, MAIL, nameOf } from '../support/consumed-node.js';
import { anEvent } from '../support/store-requests.js';
import { waitUntil } from '../support/wait-until.js';
import { openConsumedNode } from './engine.js';

const APPENDS = 40;
/** Settling takes a few operations, such as a last save. A consumer that is woken takes at least one for each append. */
const OPERATIONS_MAX = APPENDS / 4;
const TAGGED = { events: [anEvent('tagged', { tag: 'vip' })] };

/** Returns a node whose consumer has handled one order, has a state and a timer for it, and has lost its process. */
async function idleConsumer(): Promise<ConsumedNode> {
  const mail = await openConsumedNode();
  mail.request = { consumer: { ...MAIL, eventTypes: ['order-placed'] } };
  const later = [{ name: 'remind', afterMs: HOUR_MS, data: Buffer.from('{}') }];
  expect(await mail.handle('ana', done({ state: Buffer.from('7'), later }))).toBeUndefined();
  mail.loseProcess();
  return mail;
}

/** Counts the reads, writes and wake-ups of the consumer's job. */
async function operationsDuring(mail: ConsumedNode, append: (at: number) => Promise<void>): Promise<number> {
  let count = 0;
  mail.onOperation = () => void count++;
  for (let at = 0; at < APPENDS; at++) await append(at);
  return count;
}

describe('a consumer without a process', () => {
  it('does no work for appends once an event waits, and catches up when a process returns', async () => {
    const mail = await idleConsumer();
    await mail.append('ben');
    mail.wallAheadMs = 2 * HOUR_MS;
    await waitUntil(async () => (await mail.view())!.behindMs >= 2 * HOUR_MS);

    expect(await operationsDuring(mail, (at) => mail.append(`c${at}`))).toBeLessThan(OPERATIONS_MAX);
    expect(await mail.view()).toMatchObject({ appendsBehind: APPENDS + 1 });

    const taken = await mail.take(APPENDS + 2);
    const events = Array.from({ length: APPENDS }, (_, at) => `c${at} 0`);
    expect(taken.map(nameOf).toSorted()).toEqual(['ana remind', 'ben 0', ...events].toSorted());
    expect(String(taken.find((one) => nameOf(one) === 'ana remind')!.state)).toBe('7');
  });

  it('does no work for events outside its filter, and lags from its first own event', async () => {
    const mail = await idleConsumer();
    await waitUntil(async () => (await mail.view())!.appendsBehind === 0);
    expect(await operationsDuring(mail, () => mail.append('ben', TAGGED))).toBeLessThan(OPERATIONS_MAX);
    expect(await mail.view()).toMatchObject({ appendsBehind: 0, behindMs: 0 });

    await mail.append('ben');
    await waitUntil(async () => (await mail.view())!.behindMs > 0);
    expect(await mail.view()).toMatchObject({ appendsBehind: 1 });
    expect((await mail.take(1)).map(nameOf)).toEqual([`ben ${APPENDS}`]);
  });

  it('gives a process with a wider filter the events since the last process stopped', async () => {
    const mail = await idleConsumer();
    await mail.append('ben', TAGGED);
    mail.request = { sessionId: 'wider' };
    expect((await mail.take(1)).map(nameOf)).toEqual(['ben 0']);
  });
});
