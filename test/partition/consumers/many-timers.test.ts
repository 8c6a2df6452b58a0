import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { decodeCursor } from '../../../src/codec/checkpoint.js';
import { NO_BYTES, utf8Bytes } from '../../../src/lib/binary/bytes.js';
import { ConsumedNode, done, HOUR_MS, MAIL, nameOf } from '../../support/consumed-node.js';
import { countingScheduler } from '../../support/counting-scheduler.js';
import { anyCall } from '../../support/open-node.js';
import { countRowsRead, type RowsRead } from '../../support/rows-read.js';
import { aWrite } from '../../support/store-requests.js';
import { waitUntil } from '../../support/wait-until.js';

const CUSTOMER_IDS = Array.from({ length: 400 }, (_, at) => `customer-${at}`);
const REMIND = done({ later: [{ name: 'remind', afterMs: HOUR_MS, data: NO_BYTES }] });
const CAPACITY = 8;

/** Returns a function that gives the most rows that one turn of the event loop has read since its last call. */
function watchTurns(read: RowsRead): () => number {
  let [before, most] = [read.got, 0];
  const look = () => {
    most = Math.max(most, read.got - before);
    before = read.got;
    planned = setImmediate(look);
  };
  let planned = setImmediate(look);
  onTestFinished(() => clearImmediate(planned));
  return () => {
    const result = Math.max(most, read.got - before);
    most = 0;
    return result;
  };
}

it('timers that are due at one moment fire once each, and no turn reads the rows of all', async () => {
  const read = countRowsRead();
  let aheadMs = 0;
  const clock = { ...systemClock, nowMs: () => Date.now() + aheadMs, scheduler: countingScheduler(4) };
  const mail = await ConsumedNode.open({ clock });
  await Promise.all(CUSTOMER_IDS.map((id) => mail.append(id)));
  await mail.finish(await mail.take(CUSTOMER_IDS.length), REMIND);
  // This event holds up the position, which keeps the rows of the fired timers.
  await mail.append('slow');
  const slow = await mail.take(1);

  const mostRowsInTurn = watchTurns(read);
  mail.request = { capacity: CAPACITY };
  aheadMs = 2 * HOUR_MS;
  const fired: string[] = [];
  while (fired.length < CUSTOMER_IDS.length) {
    const taken = await mail.take(1);
    fired.push(...taken.map(nameOf));
    await mail.finish(taken, done());
  }
  expect(fired.sort()).toEqual(CUSTOMER_IDS.map((id) => `${id} remind`).sort());
  expect(mostRowsInTurn(), 'while they fire').toBeLessThan(CUSTOMER_IDS.length);

  const gotBefore = read.got;
  await mail.finish(slow, done());
  await waitUntil(() => read.got - gotBefore >= CUSTOMER_IDS.length, 'the deletion of their rows');
  expect(mostRowsInTurn(), 'while their rows are deleted').toBeLessThan(CUSTOMER_IDS.length);
  expect(await mail.ask()).toEqual([]);
});

it('an event that is finished while spent rows are deleted is part of the next saved position', async () => {
  const read = countRowsRead();
  const mail = await ConsumedNode.open({ clock: { ...systemClock, scheduler: countingScheduler(4) } });
  await mail.append('slow');
  const slow = await mail.take(1);
  await Promise.all(CUSTOMER_IDS.map((id) => mail.append(id)));
  const values = [{ name: 'seen', value: utf8Bytes('1'), ttlMs: 0 }];
  const writes = [aWrite('other', [], { streams: [], values })];
  await mail.finish(await mail.take(CUSTOMER_IDS.length), done({ writes }));
  const request = { nodeId: '', consumer: MAIL.name, limit: 1, withInventory: true };
  await waitUntil(
    async () => (await mail.consumers.listConsumers(request, anyCall))[0]!.inventory!.writes === 0,
  );
  await mail.append('last');
  const last = await mail.take(1);
  const partition = mail.node.local.ofCustomer('last')!;
  const lastIndex = partition.scope().appliedIndex;

  const gotBefore = read.got;
  await mail.finish(slow, done());
  while (read.got === gotBefore) await new Promise((resolve) => setImmediate(resolve));
  await mail.finish(last, done());
  const savedIndex = () => {
    const record = partition
      .scope()
      .checkpoints()
      .keepers.find(({ id }) => id.includes(MAIL.name))!;
    return decodeCursor(record.cursor).fromIndex;
  };
  await expect.poll(savedIndex, { timeout: 30_000 }).toBeGreaterThan(lastIndex);
});
