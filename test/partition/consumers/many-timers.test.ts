import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { NO_BYTES } from '../../../src/lib/binary/bytes.js';
import { ConsumedNode, done, HOUR_MS, nameOf } from '../../support/consumed-node.js';
import { countingScheduler } from '../../support/counting-scheduler.js';
import { countRowsRead, type RowsRead } from '../../support/rows-read.js';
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
