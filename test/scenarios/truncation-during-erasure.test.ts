// A stream has one row for the state before its first event. The erasure of a removed stream deletes that row late.
import { expect, test } from 'vitest';
import { createModel, defineAggregate, z } from '../../src/core/model/index.js';
import { parseJsonBytes } from '../../src/lib/binary/bytes.js';
import { retain } from '../support/job-rounds.js';
import { anyCall } from '../support/open-node.js';
import { aGet, anAppend, anEvent, aRemove } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';

const EVENT_COUNT = 30;
const ofMeter = { aggregateType: 'meter' };
const meter = defineAggregate({
  type: 'meter',
  stateVersion: 1,
  initial: 0,
  events: { read: { schema: z.strictObject({}), fold: (count) => count + 1 } },
  retain: { maxCount: 2 },
});

test('the erasure of a removed stream leaves the state of a later truncation', async () => {
  const cluster = new Cluster({ settings: { eraseWithinMs: 4000 }, model: createModel([meter]) });
  const [a] = await cluster.start('a');
  const restart = async () => {
    await cluster.run(a.stop());
    await cluster.run(a.start());
  };
  const appendAndTruncate = async () => {
    for (let count = 0; count < EVENT_COUNT; count++)
      await cluster.run(a.node.store.append(anAppend('ada', [anEvent('read', {})], ofMeter), anyCall));
    await cluster.run(retain(a.node.partitions[0]!));
  };
  await appendAndTruncate();
  await cluster.eventually(
    'the truncated events are erased',
    () => a.disk.rows({ kind: 'erasure' }).length === 0,
  );
  // A node truncates only once an hour.
  await restart();

  const scan = a.disk.holdScans(({ kind }) => kind === 'cut');
  await cluster.run(a.node.store.remove(aRemove('ada'), anyCall));
  await cluster.eventually('the erasure reads the old state', () => scan.hasCaught);
  scan.disarm();
  await appendAndTruncate();
  scan.end();
  await cluster.eventually('the erasure has ended', () => a.disk.rows({ kind: 'erasure' }).length === 0);

  await restart();
  const found = await cluster.run(a.node.store.get(aGet('ada', ofMeter), anyCall));
  expect(found.status === 'found' && parseJsonBytes(found.state)).toBe(EVENT_COUNT);
  expect(a.disk.rows({ kind: 'commit' }).length).toBeLessThan(EVENT_COUNT);
});
