import { createHash } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { MemoryStore } from '../../src/adapters/memory/memory-store.js';
import { systemClock } from '../../src/adapters/system-clock.js';
import type { CustomerHistory } from '../../src/core/customer-store.js';
import { customerHash } from '../../src/core/hash.js';
import type { AggregateDefinition } from '../../src/core/model/definition.js';
import { createModel, defineAggregate, defineProjection, z } from '../../src/core/model/index.js';
import { NO_BYTES, utf8Text } from '../../src/lib/bytes.js';
import type { RingfoldNode } from '../../src/service/node.js';
import * as jobs from '../support/job-rounds.js';
import { anyCall, openTestNode } from '../support/open-node.js';
import { damageAll } from '../support/rows.js';
import { anAppend, anEvent, appendIdOf, aRemove, eventsOf, stateOf } from '../support/store-requests.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { flushTo, storeInDirectory } from '../support/test-storage.js';
import { waitUntil } from '../support/wait-until.js';

interface Meter {
  readonly sum: number;
  readonly last: string;
}
const schema = z.strictObject({ value: z.int(), note: z.string() });
type MeterDefinition = AggregateDefinition<'meter', Meter, { measured: typeof schema }>;

const meter = (more: Partial<MeterDefinition> = {}) =>
  defineAggregate({
    type: 'meter',
    stateVersion: 1,
    initial: { sum: 0, last: '' } as Meter,
    events: {
      measured: { schema, fold: ({ sum }, { data }) => ({ sum: sum + data.value, last: data.note }) },
    },
    retain: { maxCount: 100 },
    ...more,
  });

const HOUR_MS = 3_600_000;
const DAY_MS = 86_400_000;
const aggregateType = 'meter';
let nowMs: number;
let store: MemoryStore;
let node: RingfoldNode;
const clock = { ...systemClock, nowMs: () => nowMs, monotonicMs: () => systemClock.monotonicMs() + nowMs };
const open = async (aggregate = meter(), derived: Parameters<typeof createModel>[1] = []) => {
  node = await openTestNode({ store, clock, model: createModel([aggregate], derived) });
};
beforeEach(async () => {
  nowMs = 1_000_000;
  store = new MemoryStore();
  await open();
});
afterEach(() => node.close());

/** With nothing in it that is elsewhere in a file, since LevelDB compresses. */
const noteOf = (customerId: string, value: number) =>
  createHash('sha256').update(`${customerId} ${value}`).digest('base64').slice(0, 20);

/** Values 1 to `count`, `atOnce` in an append. */
async function measure(customerId: string, count: number, atOnce = 1): Promise<void> {
  for (let value = 1; value <= count; value += atOnce) {
    const events = Array.from({ length: atOnce }, (_, at) =>
      anEvent('measured', { value: value + at, note: noteOf(customerId, value + at) }),
    );
    await node.store.append(anAppend(customerId, events, { aggregateType }), anyCall);
  }
}
const sumTo = (count: number) => (count * (count + 1)) / 2;
const state = async (customerId: string, more = {}) =>
  (await stateOf(node.store, customerId, { aggregateType, ...more })).state;
const revisions = async (customerId: string, more = {}) =>
  (await eventsOf(node.store, customerId, { aggregateType, ...more })).map(({ revision }) => revision);
const retain = async () => {
  nowMs += HOUR_MS;
  for (const partition of node.partitions) await jobs.retain(partition);
};
const erase = async () => {
  for (const partition of node.partitions) await jobs.erase(partition);
};

describe('a stream that retains its latest events', () => {
  it('is cut when it has a quarter more, and has the same state', async () => {
    await measure('ada', 124);
    await retain();
    expect(await revisions('ada')).toHaveLength(124);
    await measure('ada', 1);
    await retain();
    expect(await revisions('ada')).toEqual(Array.from({ length: 100 }, (_, at) => at + 25));
    expect(await state('ada')).toEqual({ sum: sumTo(124) + 1, last: noteOf('ada', 1) });
    await measure('ada', 200, 7);
    await retain();
    expect((await revisions('ada')).length).toBeGreaterThanOrEqual(100);
    expect((await revisions('ada')).length).toBeLessThan(107);
  });

  it('has its partition quarantined when the event to cut at is damaged', async () => {
    await measure('ada', 125);
    const partition = node.partitions.find(({ keys }) => keys.has(customerHash('', 'ada')))!;
    await flushTo(store);
    await damageAll(store, partition.keys.all('commit'));
    await expect(retain()).rejects.toMatchObject({ code: 'STORAGE_DAMAGED' });
    expect(partition.quarantine).toBeDefined();
  });

  it('is cut at once after a look that found nothing, but only an hour after a cut', async () => {
    const lengths = [];
    for (const count of [100, 25, 25]) {
      await measure('ada', count);
      for (const partition of node.partitions) await jobs.retain(partition);
      lengths.push((await revisions('ada')).length);
    }
    expect(lengths).toEqual([100, 100, 125]);
  });

  it('begins anew after a removal, as any other', async () => {
    await measure('ada', 150);
    await retain();
    await node.store.remove(aRemove('ada'), anyCall);
    expect((await stateOf(node.store, 'ada', { aggregateType })).result).toMatchObject({
      ...{ status: 'removed', revision: 149 },
    });
    await measure('ada', 2);
    expect(await state('ada')).toMatchObject({ sum: 3 });
    expect(await revisions('ada', { fromRevision: 5 })).toEqual([150, 151]);
    await erase();
    expect(await state('ada')).toMatchObject({ sum: 3 });
    await measure('ada', 200);
    await retain();
    await erase();
    expect(await state('ada')).toMatchObject({ sum: 3 + sumTo(200) });
  });

  it('is found when nothing is appended to it any more, when its model changes and by age', async () => {
    await node.close();
    await open(meter({ retain: { maxAgeMs: 10 * DAY_MS } }));
    await measure('ada', 40);
    nowMs += 5 * DAY_MS;
    await measure('ada', 30, 4);
    await measure('ben', 5);
    const later = async (days: number) => {
      nowMs += days * DAY_MS;
      await retain();
      await retain();
      return [(await revisions('ada'))[0], (await revisions('ben'))[0]];
    };
    expect(await later(1)).toEqual([0, 0]);
    expect(await later(5)).toEqual([0, 0]);
    expect(await later(3)).toEqual([40, 0]);
    // The latest append stays.
    expect(await later(10)).toEqual([68, 4]);
    expect(await state('ada')).toMatchObject({ sum: sumTo(40) + sumTo(32) });
  });
});

describe('events that were not retained', () => {
  it.each(['removal', 'cut'])('leave every file, and the state at the cut with a later %s', async (later) => {
    await node.close();
    const directory = await temporaryDirectory();
    node = await openTestNode({
      ...{ store: storeInDirectory(directory), clock, model: createModel([meter()]) },
    });
    const isInFiles = async (value: number, customerId = 'ada') => {
      const note = noteOf(customerId, value);
      const files = await Promise.all(
        (await readdir(directory)).map((name) => readFile(join(directory, name))),
      );
      return files.some((file) => file.includes(note));
    };
    await measure('ada', 150);
    await measure('ben', 20);
    expect(await isInFiles(7)).toBe(true);
    await retain();
    await erase();
    expect([await isInFiles(7), await isInFiles(49)]).toEqual([false, false]);
    // The state at the cut has the last one.
    expect([await isInFiles(50), await isInFiles(51)]).toEqual([true, true]);
    expect(await state('ada')).toEqual({ sum: sumTo(150), last: noteOf('ada', 150) });
    if (later === 'removal') await node.store.remove(aRemove('ada'), anyCall);
    else {
      await node.store.append(
        anAppend('ada', Array(150).fill(anEvent('measured', { value: 1, note: '' })), { aggregateType }),
        anyCall,
      );
      await retain();
    }
    await erase();
    for (const value of [50, 51, 149]) expect(await isInFiles(value)).toBe(false);
    expect(await isInFiles(7, 'ben')).toBe(true);
  });
});

describe('an export', () => {
  const exported = async () => {
    const histories: CustomerHistory[] = [];
    for await (const { customers } of node.store.export({ after: NO_BYTES }, anyCall))
      histories.push(...customers);
    return histories;
  };

  const elsewhere = async () => {
    await node.close();
    store = new MemoryStore();
    await open();
  };

  it('of a state alone leaves nothing behind after a removal', async () => {
    await measure('ada', 150);
    await retain();
    const [history] = (await exported()).filter(({ events }) => events.length > 0);
    await elsewhere();
    // The event is refused: it comes after one that is not there.
    const broken = { ...history!, events: history!.events.slice(0, 1), afterAppendId: appendIdOf(9) };
    await expect(node.store.restore(broken, anyCall)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    await node.store.remove(aRemove('ada'), anyCall);
    await erase();
    await measure('ada', 2);
    expect(await state('ada')).toMatchObject({ sum: 3 });
    expect(await revisions('ada')).toEqual([50, 51]);
  });
});

describe('a model with another stateVersion', () => {
  const second = (more: Partial<MeterDefinition> = {}) => meter({ stateVersion: 2, ...more });

  it('starts only if it can make its states of those whose events are gone', async () => {
    await measure('ada', 150);
    await node.close();
    await open(second());
    await node.close();
    await open();
    await retain();
    nowMs += DAY_MS;
    await retain();
    await node.close();
    await expect(open(second())).rejects.toMatchObject({
      code: 'INVALID_MODEL',
      message: expect.stringMatching(/'meter' has stateVersion 2.* stateVersion 1 .*Add upgradeState/),
    });
    const upgradeState = ({ sum, last }: Meter, from: number) => ({ sum: sum + 1000 * from, last });
    await open(second({ upgradeState }));
    expect(await state('ada')).toMatchObject({ sum: 1000 + sumTo(150) });
    await measure('ada', 150);
    await retain();
    expect(await state('ada')).toMatchObject({ sum: 1000 + 2 * sumTo(150) });
    await node.close();
    // No state of version 1 is left.
    await open(second());
    expect(await state('ada')).toMatchObject({ sum: 1000 + 2 * sumTo(150) });
    await node.close();
    await open();
    await expect(state('ada')).rejects.toMatchObject({ code: 'MODEL_OUTDATED' });
  });
});

describe('a projection', () => {
  const total = (version: number) =>
    defineProjection({
      ...{ name: 'total', version, from: { aggregate: meter() }, initial: 0, key: () => 'all' },
      add: (sum: number, { data }) => sum + data.value,
      merge: (a: number, b: number) => a + b,
    });
  const read = async () => {
    const { entries } = await node.queries.readProjection(
      { keys: {}, limit: 100, pageToken: '', isDescending: false, projection: 'total' },
      anyCall,
    );
    return entries.map(({ value }) => JSON.parse(utf8Text(value)));
  };

  it('counts all events before they go; one that begins later counts what is left', async () => {
    await node.close();
    await open(meter(), [total(1)]);
    await measure('ada', 150);
    expect(await read()).toEqual([sumTo(150)]);
    await measure('ada', 150);
    // It has not counted the latest events yet: none goes that it may still need.
    await retain();
    expect(await revisions('ada')).toHaveLength(300);
    expect(await read()).toEqual([2 * sumTo(150)]);
    await retain();
    expect(await revisions('ada')).toHaveLength(100);
    expect(await read()).toEqual([2 * sumTo(150)]);
    await node.close();
    await open(meter(), [total(2)]);
    expect(await read()).toEqual([sumTo(150) - sumTo(50)]);
  });

  it('that lags for a moment does not put a truncation off for an hour', async () => {
    await node.close();
    await open(meter(), [total(1)]);
    await measure('ada', 150);
    await retain();
    expect(await revisions('ada')).toHaveLength(150);
    await read();
    nowMs += 10_000;
    for (const partition of node.partitions) await jobs.retain(partition);
    expect(await revisions('ada')).toHaveLength(100);
  });

  it.each([
    ['', false],
    [' after a split', true],
  ])('that no model has any more holds back nothing for ever%s', async (_, isSplit) => {
    await node.close();
    await open(meter(), [total(1)]);
    await measure('ada', 10);
    expect(await read()).toEqual([sumTo(10)]);
    if (isSplit) {
      await node.start({ client: 'localhost:1', control: 'localhost:2' });
      const partition = node.partitions.findIndex(({ keys }) => keys.has(customerHash('', 'ada')));
      await node.admin.splitPartition({ partition, atHash: undefined });
      await waitUntil(() => node.record!.splits.length === 0, 'the split is done');
    }
    await node.close();
    await open();
    await measure('ada', 200);
    await retain();
    expect(await revisions('ada')).toHaveLength(210);
    nowMs += 2 * DAY_MS;
    await retain();
    expect(await revisions('ada')).toHaveLength(100);
    await node.close();
    await open(meter(), [total(1)]);
    expect(await read()).toEqual([sumTo(200) - sumTo(100)]);
  });
});
