import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { customerHash } from '../../src/core/hash.js';
import { createModel, customer, defineIndex, defineProjection, z } from '../../src/core/model/index.js';
import { utf8Text } from '../../src/lib/binary/bytes.js';
import * as jobs from '../support/job-rounds.js';
import { filesHolding } from '../support/leveldb-files.js';
import { anyCall, openTestNode } from '../support/open-node.js';
import { damageAll } from '../support/rows.js';
import { anAppend, anEvent, appendIdOf, aRemove, aSubscription, stateOf } from '../support/store-requests.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { flushTo, storeInDirectory } from '../support/test-storage.js';
import { onEmbeddedEngine, openNode } from './engine.js';
import { diskOf } from './engines/raft.js';
import {
  aggregateType,
  type Meter,
  type MeterDefinition,
  MeterNode,
  meter,
  noteOf,
  sumTo,
} from './meter-node.js';

const DAY_MS = 86_400_000;
const second = (more: Partial<MeterDefinition> = {}) => meter({ stateVersion: 2, ...more });

let meters: MeterNode;
beforeEach(async () => {
  meters = new MeterNode();
  await meters.open();
});
afterEach(() => meters.node.close());

describe('a stream that retains its latest events', () => {
  it('keeps that many, and has the same state', async () => {
    await meters.measure('ada', 125);
    await meters.truncate();
    expect(await meters.revisions('ada')).toEqual(Array.from({ length: 100 }, (_, at) => at + 25));
    expect(await meters.state('ada')).toEqual({ sum: sumTo(125), last: noteOf('ada', 125) });
  });

  it.each([
    { what: 'the limit', added: 15, atOnce: 1, kept: 25, later: 1 },
    { what: 'a long append', added: 26, atOnce: 26, kept: 26, later: 10 },
  ])('is truncated within the hour if it stops just past $what', async ({ added, atOnce, kept, later }) => {
    await meters.node.close();
    await meters.open(meter({ retain: { maxCount: 10 } }));
    // The day's scan is over after the first two rounds.
    for (const count of [33, 32]) {
      await meters.measure('ada', count);
      await meters.truncate();
    }
    await meters.measure('ada', added, atOnce);
    await meters.passHour();
    await meters.clock.runUntil(
      'the round ends',
      async () => (await meters.revisions('ada')).length === kept,
    );
    await meters.measure('ada', later);
    const startMs = meters.clock.monotonicMs();
    await meters.truncate();
    expect(meters.clock.monotonicMs() - startMs).toBeLessThan(DAY_MS / 12);
    expect(await meters.revisions('ada')).toHaveLength(10);
  });

  it('gives a rule the state that includes the truncated events', async () => {
    await meters.measure('ada', 125);
    await meters.truncate();
    await meters.node.close();
    await meters.open(
      meter({
        events: {
          measured: {
            schema: z.strictObject({ value: z.int(), note: z.string() }),
            allow: ({ sum }) => `the sum is ${sum}`,
            fold: ({ sum }, { data }) => ({ sum: sum + data.value, last: data.note }),
          },
        },
      }),
    );
    await expect(meters.measure('ada', 1)).rejects.toMatchObject({
      code: 'RULE_REFUSED',
      details: { reason: `the sum is ${sumTo(125)}` },
    });
  });

  it('begins a subscription where a read begins, and loses nothing for one that is live', async () => {
    const subscribe = () => meters.node.store.subscribe(aSubscription(), anyCall)[Symbol.asyncIterator]();
    const takeUntil = async (steps: ReturnType<typeof subscribe>, lastRevision: number) => {
      const taken: number[] = [];
      while (taken.at(-1) !== lastRevision)
        for (const { event } of (await steps.next()).value.events) taken.push(event.revision);
      return taken;
    };
    await meters.measure('ada', 1);
    const live = subscribe();
    await takeUntil(live, 0);
    await meters.measure('ada', 124);
    await meters.truncate();
    const late = subscribe();
    expect(await takeUntil(late, 124)).toEqual(await meters.revisions('ada'));
    expect(await meters.revisions('ada')).toHaveLength(100);
    expect(await takeUntil(live, 124)).toHaveLength(124);
    await Promise.all([live.return?.(), late.return?.()]);
  });

  it('has its state after a restart, and after further cuts', async () => {
    await meters.measure('ada', 150);
    await meters.truncate();
    for (let round = 1; round <= 3; round++) {
      await meters.node.close();
      await meters.open();
      expect(await meters.state('ada')).toEqual({ sum: round * sumTo(150), last: noteOf('ada', 150) });
      await meters.measure('ada', 150, 3);
      await meters.truncate();
    }
    expect((await meters.revisions('ada'))[0]).toBe(498);
  });

  it('tells those who ask for what is gone from where on there is something', async () => {
    await meters.measure('ada', 150);
    await meters.truncate();
    const gone = { code: 'INVALID_ARGUMENT', details: { firstRevision: 50 } };
    await expect(meters.state('ada', { asOf: { kind: 'revision', revision: 48 } })).rejects.toMatchObject(
      gone,
    );
    for (const request of [
      { fromRevision: 49 },
      { toRevision: 3 },
      { direction: 'backwards', fromRevision: 7 },
    ])
      await expect(meters.revisions('ada', request)).rejects.toMatchObject(gone);
    const gettingThen = meters.state('ada', { asOf: { kind: 'time', timeMs: 1_000_000 - 1 } });
    await expect(gettingThen).rejects.toMatchObject(gone);
    expect(await meters.state('ada', { asOf: { kind: 'revision', revision: 49 } })).toMatchObject({
      sum: sumTo(50),
    });
    expect(await meters.state('ada', { asOf: { kind: 'revision', revision: 50 } })).toMatchObject({
      sum: sumTo(51),
    });
    expect(await meters.revisions('ada', { direction: 'backwards', fromRevision: 52 })).toEqual([52, 51, 50]);
    expect(await meters.revisions('ada', { direction: 'backwards', fromRevision: 49 })).toEqual([]);
  });

  it('answers a retry of what is gone as at first', async () => {
    const events = [anEvent('measured', { value: 7, note: 'first' })];
    const first = anAppend('ada', events, { aggregateType, appendId: appendIdOf(1) });
    const answer = await meters.node.store.append(first, anyCall);
    await meters.measure('ada', 200);
    await meters.truncate();
    const { firstRevision, lastRevision, beganStream } = answer;
    expect(await meters.node.store.append(first, anyCall)).toMatchObject({
      firstRevision,
      lastRevision,
      beganStream,
      repeated: true,
    });
    expect(await meters.state('ada')).toMatchObject({ sum: 7 + sumTo(200) });
  });

  it('explains a value by the events that are left', async () => {
    await meters.measure('ada', 150);
    await meters.truncate();
    const explain = async (path: string) => {
      const request = { customerId: 'ada', aggregateType, path: [path] };
      const { value, events } = await meters.node.store.explain(request, anyCall);
      return { value: JSON.parse(utf8Text(value)), revisions: events.map(({ revision }) => revision) };
    };
    expect(await explain('last')).toEqual({ value: noteOf('ada', 150), revisions: [149] });
    const all = Array.from({ length: 100 }, (_, at) => at + 50);
    expect(await explain('sum')).toEqual({ value: sumTo(150), revisions: all });
  });
});

describe('a model with another stateVersion', () => {
  it('says which upgrade has failed', async () => {
    await meters.measure('ada', 150);
    await meters.truncate();
    await meters.node.close();
    await meters.open(
      second({
        upgradeState: () => {
          throw new Error('no idea');
        },
      }),
    );
    await expect(meters.state('ada')).rejects.toMatchObject({
      code: 'FOLD_FAILED',
      message: "upgradeState of 'meter' failed for a state of stateVersion 1: no idea",
    });
  });
});

onEmbeddedEngine(() => {
  describe('a stream that retains its latest events', () => {
    it('is cut when it has a quarter more, and has the same state', async () => {
      await meters.measure('ada', 124);
      await meters.retain();
      expect(await meters.revisions('ada')).toHaveLength(124);
      await meters.measure('ada', 1);
      await meters.retain();
      expect(await meters.revisions('ada')).toEqual(Array.from({ length: 100 }, (_, at) => at + 25));
      expect(await meters.state('ada')).toEqual({ sum: sumTo(124) + 1, last: noteOf('ada', 1) });
      await meters.measure('ada', 200, 7);
      await meters.retain();
      expect((await meters.revisions('ada')).length).toBeGreaterThanOrEqual(100);
      expect((await meters.revisions('ada')).length).toBeLessThan(107);
    });

    it('has its partition quarantined when the event to cut at is damaged', async () => {
      await meters.measure('ada', 125);
      const partition = meters.node.partitions.find(({ keys }) => keys.has(customerHash('', 'ada')))!;
      await flushTo(diskOf(meters.database));
      await damageAll(diskOf(meters.database), partition.keys.all('commit'));
      await expect(meters.retain()).rejects.toMatchObject({ code: 'STORAGE_DAMAGED' });
      expect(partition.quarantine).toBeDefined();
    });

    it('is cut at once after a look that found nothing, but only an hour after a cut', async () => {
      const lengths = [];
      for (const count of [100, 25, 25]) {
        await meters.measure('ada', count);
        for (const partition of meters.node.partitions) await jobs.retain(partition);
        lengths.push((await meters.revisions('ada')).length);
      }
      expect(lengths).toEqual([100, 100, 125]);
    });

    it('begins anew after a removal, as any other', async () => {
      await meters.measure('ada', 150);
      await meters.retain();
      await meters.node.store.remove(aRemove('ada'), anyCall);
      expect((await stateOf(meters.node.store, 'ada', { aggregateType })).result).toMatchObject({
        status: 'removed',
        revision: 149,
      });
      await meters.measure('ada', 2);
      expect(await meters.state('ada')).toMatchObject({ sum: 3 });
      expect(await meters.revisions('ada', { fromRevision: 5 })).toEqual([150, 151]);
      await meters.erase();
      expect(await meters.state('ada')).toMatchObject({ sum: 3 });
      await meters.measure('ada', 200);
      await meters.retain();
      await meters.erase();
      expect(await meters.state('ada')).toMatchObject({ sum: 3 + sumTo(200) });
    });

    it('is found when nothing is appended to it any more, when its model changes and by age', async () => {
      await meters.node.close();
      await meters.open(meter({ retain: { maxAgeMs: 10 * DAY_MS } }));
      await meters.measure('ada', 40);
      meters.clock.jump(5 * DAY_MS);
      await meters.measure('ada', 30, 4);
      await meters.measure('ben', 5);
      const later = async (days: number) => {
        meters.clock.jump(days * DAY_MS);
        await meters.retain();
        await meters.retain();
        return [(await meters.revisions('ada'))[0], (await meters.revisions('ben'))[0]];
      };
      expect(await later(1)).toEqual([0, 0]);
      expect(await later(5)).toEqual([0, 0]);
      expect(await later(3)).toEqual([40, 0]);
      // The latest append stays.
      expect(await later(10)).toEqual([68, 4]);
      expect(await meters.state('ada')).toMatchObject({ sum: sumTo(40) + sumTo(32) });
    });
  });

  describe('events that were not retained', () => {
    it.each(['removal', 'cut'])(
      'leave every file, and the state at the cut with a later %s',
      async (later) => {
        await meters.node.close();
        const directory = await temporaryDirectory();
        meters.node = await openTestNode({
          store: storeInDirectory(directory),
          clock: meters.clock,
          model: createModel([meter()]),
        });
        const isInFiles = async (value: number, customerId = 'ada') =>
          (await filesHolding(directory, [noteOf(customerId, value)])).length > 0;
        await meters.measure('ada', 150);
        await meters.measure('ben', 20);
        expect(await isInFiles(7)).toBe(true);
        await meters.retain();
        await meters.erase();
        expect([await isInFiles(7), await isInFiles(49)]).toEqual([false, false]);
        // The state at the cut has the last one.
        expect([await isInFiles(50), await isInFiles(51)]).toEqual([true, true]);
        expect(await meters.state('ada')).toEqual({ sum: sumTo(150), last: noteOf('ada', 150) });
        if (later === 'removal') await meters.node.store.remove(aRemove('ada'), anyCall);
        else {
          await meters.node.store.append(
            anAppend('ada', Array(150).fill(anEvent('measured', { value: 1, note: '' })), { aggregateType }),
            anyCall,
          );
          await meters.retain();
        }
        await meters.erase();
        for (const value of [50, 51, 149]) expect(await isInFiles(value)).toBe(false);
        expect(await isInFiles(7, 'ben')).toBe(true);
      },
    );
  });

  describe('a model with another stateVersion', () => {
    it('starts only if it can make its states of those whose events are gone', async () => {
      await meters.measure('ada', 150);
      await meters.node.close();
      await meters.open(second());
      await meters.node.close();
      await meters.open();
      await meters.retain();
      meters.clock.jump(DAY_MS);
      await meters.retain();
      await meters.node.close();
      await expect(meters.open(second())).rejects.toMatchObject({
        code: 'INVALID_MODEL',
        message: expect.stringMatching(/'meter' has stateVersion 2.* stateVersion 1 .*Add upgradeState/),
      });
      const upgradeState = ({ sum, last }: Meter, from: number) => ({ sum: sum + 1000 * from, last });
      await meters.open(second({ upgradeState }));
      expect(await meters.state('ada')).toMatchObject({ sum: 1000 + sumTo(150) });
      await meters.measure('ada', 150);
      await meters.retain();
      expect(await meters.state('ada')).toMatchObject({ sum: 1000 + 2 * sumTo(150) });
      await meters.node.close();
      // No state of version 1 is left.
      await meters.open(second());
      expect(await meters.state('ada')).toMatchObject({ sum: 1000 + 2 * sumTo(150) });
      await meters.node.close();
      await meters.open();
      await expect(meters.state('ada')).rejects.toMatchObject({ code: 'MODEL_OUTDATED' });
    });
  });

  describe('a projection', () => {
    const total = (version: number, retainedOnly = false) =>
      defineProjection({
        name: 'total',
        version,
        from: { aggregate: meter(), retainedOnly },
        initial: 0,
        key: () => 'all',
        add: (sum: number, { data }) => sum + data.value,
        merge: (a: number, b: number) => a + b,
      });
    const read = async () => {
      const { entries } = await meters.node.queries.readProjection(
        { keys: {}, limit: 100, pageToken: '', isDescending: false, projection: 'total' },
        anyCall,
      );
      return entries.map(({ value }) => JSON.parse(utf8Text(value)));
    };

    it('counts all events before they go; one that begins later can count what is left', async () => {
      await meters.node.close();
      await meters.open(meter(), [total(1)]);
      // Few appends, because a backlog would wake the job of the views.
      await meters.measure('ada', 150, 10);
      expect(await read()).toEqual([sumTo(150)]);
      await meters.measure('ada', 150, 10);
      // It has not counted the latest events yet: none goes that it may still need.
      await meters.retain();
      expect(await meters.revisions('ada')).toHaveLength(300);
      expect(await read()).toEqual([2 * sumTo(150)]);
      await meters.retain();
      expect(await meters.revisions('ada')).toHaveLength(100);
      expect(await read()).toEqual([2 * sumTo(150)]);
      await meters.node.close();
      await meters.open(meter(), [total(2, true)]);
      expect(await read()).toEqual([sumTo(150) - sumTo(50)]);
    });

    it('that lags for a moment does not put a truncation off for an hour', async () => {
      await meters.node.close();
      await meters.open(meter(), [total(1)]);
      await meters.measure('ada', 150);
      await meters.retain();
      expect(await meters.revisions('ada')).toHaveLength(150);
      await read();
      meters.clock.jump(10_000);
      for (const partition of meters.node.partitions) await jobs.retain(partition);
      expect(await meters.revisions('ada')).toHaveLength(100);
    });

    it.each([
      ['', false],
      [' after a split', true],
    ])('that no model has any more holds back nothing for ever%s', async (_, isSplit) => {
      await meters.node.close();
      // A store whose only view is gone looks recovered, and a node without features has no built-in views.
      const other = defineIndex({ name: 'tags', version: 1, of: customer, keys: ({ tags }) => tags });
      const model = createModel([customer, meter()], [total(1), other]);
      meters.node = await openNode({ database: meters.database, clock: meters.clock, model });
      await meters.node.start({ client: 'localhost:1', control: 'localhost:2' });
      await meters.measure('ada', 10);
      expect(await read()).toEqual([sumTo(10)]);
      if (isSplit) {
        const partition = meters.node.partitions.findIndex(({ keys }) => keys.has(customerHash('', 'ada')));
        await meters.node.admin.splitPartition({ partition, atHash: undefined });
        await meters.clock.runUntil('the split is done', async () => meters.node.record!.splits.length === 0);
      }
      await meters.node.close();
      await meters.open();
      await meters.measure('ada', 200);
      await meters.retain();
      expect(await meters.revisions('ada')).toHaveLength(210);
      meters.clock.jump(2 * DAY_MS);
      await meters.retain();
      expect(await meters.revisions('ada')).toHaveLength(100);
      await meters.node.close();
      await meters.open(meter(), [total(1)]);
      await expect(read()).rejects.toMatchObject({ code: 'FOLD_FAILED' });
    });
  });
});
