import { beforeEach, describe, expect, it } from 'vitest';
import { storedValue } from '../../../../src/adapters/checked-storage/row-checksum.js';
import { decodeClusterRecord } from '../../../../src/codec/cluster-record.js';
import { encodeLogEntry } from '../../../../src/codec/log-entry.js';
import { encodeEntryRow, encodeRange, encodeSplitCopy } from '../../../../src/codec/replica-rows.js';
import { decodeApplied } from '../../../../src/codec/rows.js';
import { HASH_SPACE_SIZE } from '../../../../src/core/hash.js';
import type { KeyRange } from '../../../../src/core/key-range.js';
import { groupOf } from '../../../../src/engines/raft/group-ids.js';
import {
  FOUNDING_KEY,
  kindAndSlotOf,
  replicaKey,
  SLOTS_KEY,
  SlotKeys,
} from '../../../../src/partition/rows/keys.js';
import type { Row } from '../../../../src/ports/key-value-store.js';
import type { RingfoldNode } from '../../../../src/service/node.js';
import { HurtStore, verdictOf } from '../../../support/hurt-store.js';
import { anyCall, testSettings } from '../../../support/open-node.js';
import { anAppend, anOrder, aRemove, eventsOf, orderIdsOf } from '../../../support/store-requests.js';
import { openWithoutLog } from '../../../support/test-storage.js';
import { waitUntil } from '../../../support/wait-until.js';
import { placeOf } from './moved-replica.js';

const CUSTOMERS = Array.from({ length: 40 }, (_, at) => `c${at}`);
const PART = HASH_SPACE_SIZE / testSettings.partitions;
const clusterKeys = new SlotKeys(testSettings.partitions + 1);
const [FIRST, SECOND] = [testSettings.partitions, testSettings.partitions + 1];
/** Partition 1 was split, and then what was split off of it. */
const RANGES: readonly KeyRange[] = [
  { start: 0, end: PART },
  { start: PART, end: 1.5 * PART },
  { start: 2 * PART, end: 3 * PART },
  { start: 3 * PART, end: 4 * PART },
  { start: 1.5 * PART, end: 1.75 * PART },
  { start: 1.75 * PART, end: 2 * PART },
];

let hurt: HurtStore;
/** The rows before anything was split. */
let founded: readonly Row[];

/** By a node that was started. */
async function split(node: RingfoldNode, partition: number): Promise<void> {
  await node.admin.splitPartition({ partition, atHash: undefined });
  await waitUntil(() => node.record!.splits.length === 0, 'the split is done');
}
const start = (node: RingfoldNode) => node.start({ client: 'localhost:1', control: 'localhost:2' });

beforeEach(async () => {
  hurt = new HurtStore();
  await hurt.use(async ({ store }) => {
    for (const customerId of CUSTOMERS) await store.append(anAppend(customerId, [anOrder('1')]), anyCall);
  });
  founded = await hurt.rows();
  await hurt.use(async (node) => {
    await start(node);
    await split(node, 1);
    await split(node, FIRST);
    for (const customerId of CUSTOMERS)
      await node.store.append(anAppend(customerId, [anOrder('2')]), anyCall);
    // What the partitions have left over still has them.
    for (const customerId of CUSTOMERS.slice(0, 10)) await node.store.remove(aRemove(customerId), anyCall);
  });
});

async function expectAllServed(): Promise<void> {
  expect(await hurt.look()).toMatchObject({ healthy: true, findings: [], lost: {} });
  await hurt.use(async (node) => {
    expect(node.map.ranges.slice(0, RANGES.length)).toEqual(RANGES);
    expect(node.map.inOrder).toHaveLength(RANGES.length);
    for (const [at, customerId] of CUSTOMERS.entries()) {
      const orderIds = orderIdsOf(await eventsOf(node.store, customerId));
      expect(orderIds, customerId).toEqual(at < 10 ? [] : ['1', '2']);
    }
    await node.store.append(anAppend('c20', [anOrder('3')]), anyCall);
    // It can be split again.
    await start(node);
    await split(node, 1);
    expect(orderIdsOf(await eventsOf(node.store, 'c20'))).toEqual(['1', '2', '3']);
  });
  expect(await hurt.look()).toMatchObject({ healthy: true, findings: [], lost: {} });
}

const slotOf = async (partition: number) => new SlotKeys((await placeOf(hurt, groupOf(partition))).slot);

describe('a store with partitions that were split', () => {
  it('is healthy', () => expectAllServed());

  const ROWS: Record<string, () => Promise<Uint8Array>> = {
    'the range of one that was split': async () => (await slotOf(1)).rangeRow(),
    'the range of one that was split off': async () => (await slotOf(FIRST)).rangeRow(),
    'the range of the last one': async () => (await slotOf(SECOND)).rangeRow(),
    'the place of one that was split': async () => replicaKey(groupOf(1)),
    'the place of one that was split off': async () => replicaKey(groupOf(FIRST)),
    'the record': async () => clusterKeys.record(),
    'what the store is': async () => FOUNDING_KEY,
  };
  for (const [what, keyOf] of Object.entries(ROWS)) {
    it(`loses nothing with ${what}`, async () => {
      const key = await keyOf();
      for (const how of ['damage', 'lose'] as const) {
        await hurt[how](key);
        expect(verdictOf(await hurt.look()), how).toEqual({ healthy: false, lost: {} });
        expect(verdictOf((await hurt.accept()).report)).toEqual({ healthy: true, lost: {} });
        expect(await hurt.look()).toMatchObject({ healthy: true, findings: [] });
      }
      await expectAllServed();
    });
  }

  it('loses nothing with the record and a row that the record would make good', async () => {
    for (const key of [
      await ROWS['the place of one that was split off']!(),
      (await slotOf(SECOND)).rangeRow(),
    ]) {
      await hurt.lose(clusterKeys.record());
      await hurt.lose(key);
      expect(verdictOf((await hurt.accept()).report)).toEqual({ healthy: true, lost: {} });
    }
    await expectAllServed();
  });

  it('has its record put right when that is from before the splits', async () => {
    const key = clusterKeys.record();
    const before = founded.find((row) => Buffer.compare(row.key, key) === 0)!;
    await hurt.restore(key, before.value);
    const { findings } = await hurt.look();
    expect(findings.map(({ what }) => what)).toContainEqual(expect.stringContaining('older than'));
    await hurt.accept();
    await expectAllServed();
  });

  it('has a range put right that is from before a later split', async () => {
    const key = (await slotOf(FIRST)).rangeRow();
    await hurt.put(key, encodeRange({ start: 1.5 * PART, end: 2 * PART, index: 1 }));
    expect(verdictOf(await hurt.look())).toEqual({ healthy: false, lost: {} });
    await hurt.accept();
    await expectAllServed();
  });
});

it('a replica that had not come to the split keeps the customers of both parts', async () => {
  const slots = [await slotOf(1), await slotOf(FIRST), await slotOf(SECOND)];
  for (const { key } of await hurt.rows())
    if (slots.some(({ slot }) => kindAndSlotOf(key).slot === slot)) await hurt.lose(key);
  for (const { key, value } of founded)
    if (kindAndSlotOf(key).slot === slots[0]!.slot) await hurt.restore(key, value);
  for (const partition of [FIRST, SECOND]) await hurt.lose(replicaKey(groupOf(partition)));
  await hurt.accept();
  expect(await hurt.look()).toMatchObject({ healthy: true, findings: [], lost: {} });
  await hurt.use(async ({ store, map }) => {
    expect(map.inOrder).toEqual([0, 1, 2, 3]);
    for (const customerId of CUSTOMERS.slice(10))
      expect(orderIdsOf(await eventsOf(store, customerId))[0]).toBe('1');
  });
});

it('a split that is still in a log is done anew: what it would have gone by is gone', async () => {
  for (const { key } of await hurt.rows()) await hurt.restore(key, undefined);
  for (const { key, value } of founded) await hurt.restore(key, value);
  // The write-ahead log would bring back all that happened since. A real recovery leaves a store without it.
  hurt.openStorage = openWithoutLog;
  const keys = await slotOf(1);
  const { index, term } = decodeApplied(storedValue((await hurt.row(keys.applied()))!));
  const payload = encodeLogEntry({
    kind: 'split',
    space: '',
    customerId: '',
    stampedAtMs: 1,
    actor: '',
    child: FIRST,
    atHash: 1.5 * PART,
    ready: [1],
    leader: 1,
  });
  await hurt.put(keys.entry(index + 1), encodeEntryRow({ term, kind: 'command', payload }));
  await hurt.damage(SLOTS_KEY);
  await hurt.accept();
  await hurt.use(async (node) => {
    await start(node);
    for (const customerId of CUSTOMERS)
      expect(orderIdsOf(await eventsOf(node.store, customerId)), customerId).toEqual(['1']);
    expect(node.partitions.map(({ range }) => range.end - range.start)).toEqual([PART, PART, PART, PART]);
  });
});

it('a part that is about to be split off is copied anew when anything was damaged', async () => {
  const copySlot = 40;
  const keys = await slotOf(0);
  const copy = encodeSplitCopy({ child: RANGES.length, atHash: PART / 2, slot: copySlot });
  await hurt.put(keys.splitCopy(), copy);
  await hurt.put(new SlotKeys(copySlot).checkpoints(), Buffer.of());
  expect(await hurt.look()).toMatchObject({ healthy: true, findings: [] });
  await hurt.damage(new SlotKeys(copySlot).checkpoints());
  expect(verdictOf(await hurt.look())).toEqual({ healthy: false, lost: {} });
  await hurt.put(new SlotKeys(copySlot).checkpoints(), Buffer.of());
  await hurt.lose(keys.splitCopy());
  // Whoever is removed later would still be there.
  expect(verdictOf(await hurt.look())).toEqual({ healthy: false, lost: {} });
  await hurt.put(keys.splitCopy(), copy);
  await hurt.damage(keys.splitCopy());
  expect(verdictOf(await hurt.look())).toEqual({ healthy: false, lost: {} });
  await hurt.accept();
  expect(await hurt.row(keys.splitCopy())).toBeUndefined();
  const record = decodeClusterRecord(storedValue((await hurt.row(clusterKeys.record()))!));
  expect(record.partitions).toEqual(RANGES);
  await expectAllServed();
});
