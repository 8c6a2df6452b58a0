import { createHash } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { CustomerHistory } from '../../src/core/customer-store.js';
import type { AggregateDefinition } from '../../src/core/model/definition.js';
import { createModel, defineAggregate, z } from '../../src/core/model/index.js';
import { NO_BYTES, utf8Text } from '../../src/lib/bytes.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { StreamRehearsal } from '../../src/tools/rehearse/stream-rehearsal.js';
import { anyCall } from '../support/open-node.js';
import {
  anAppend,
  anEvent,
  appendIdOf,
  aRemove,
  aSubscription,
  eventsOf,
  stateOf,
} from '../support/store-requests.js';
import { type Database, newDatabase, openNode } from './engine.js';
import { SteppedClock } from './stepped-clock.js';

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

const aggregateType = 'meter';
let database: Database;
let node: RingfoldNode;
let clock: SteppedClock;
const open = async (aggregate = meter(), derived: Parameters<typeof createModel>[1] = []) => {
  node = await openNode({ database, clock, model: createModel([aggregate], derived) });
  await node.start({ client: 'localhost:1', control: 'localhost:2' });
};
beforeEach(async () => {
  clock = new SteppedClock(1_000_000);
  database = newDatabase();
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
/** Lets an hour pass, and waits until the stream of Ada has lost its oldest events. */
async function truncate(): Promise<void> {
  const [first] = await revisions('ada');
  clock.jump(HOUR_MS);
  await clock.runUntil('the stream is truncated', async () => (await revisions('ada'))[0] !== first);
}

describe('a stream that retains its latest events', () => {
  it('keeps that many, and has the same state', async () => {
    await measure('ada', 125);
    await truncate();
    expect(await revisions('ada')).toEqual(Array.from({ length: 100 }, (_, at) => at + 25));
    expect(await state('ada')).toEqual({ sum: sumTo(125), last: noteOf('ada', 125) });
  });

  it('begins a subscription where a read begins, and loses nothing for one that is live', async () => {
    const subscribe = () => node.store.subscribe(aSubscription(), anyCall)[Symbol.asyncIterator]();
    const takeUntil = async (steps: ReturnType<typeof subscribe>, lastRevision: number) => {
      const taken: number[] = [];
      while (taken.at(-1) !== lastRevision)
        for (const { event } of (await steps.next()).value.events) taken.push(event.revision);
      return taken;
    };
    await measure('ada', 1);
    const live = subscribe();
    await takeUntil(live, 0);
    await measure('ada', 124);
    await truncate();
    const late = subscribe();
    expect(await takeUntil(late, 124)).toEqual(await revisions('ada'));
    expect(await revisions('ada')).toHaveLength(100);
    expect(await takeUntil(live, 124)).toHaveLength(124);
    await Promise.all([live.return?.(), late.return?.()]);
  });

  it('has its state after a restart, and after further cuts', async () => {
    await measure('ada', 150);
    await truncate();
    for (let round = 1; round <= 3; round++) {
      await node.close();
      await open();
      expect(await state('ada')).toEqual({ sum: round * sumTo(150), last: noteOf('ada', 150) });
      await measure('ada', 150, 3);
      await truncate();
    }
    expect((await revisions('ada'))[0]).toBe(498);
  });

  it('tells those who ask for what is gone from where on there is something', async () => {
    await measure('ada', 150);
    await truncate();
    const gone = { code: 'INVALID_ARGUMENT', details: { firstRevision: 50 } };
    await expect(state('ada', { asOf: { kind: 'revision', revision: 48 } })).rejects.toMatchObject(gone);
    for (const request of [
      { fromRevision: 49 },
      { toRevision: 3 },
      { direction: 'backwards', fromRevision: 7 },
    ])
      await expect(revisions('ada', request)).rejects.toMatchObject(gone);
    const gettingThen = state('ada', { asOf: { kind: 'time', timeMs: 1_000_000 - 1 } });
    await expect(gettingThen).rejects.toMatchObject(gone);
    expect(await state('ada', { asOf: { kind: 'revision', revision: 49 } })).toMatchObject({
      sum: sumTo(50),
    });
    expect(await state('ada', { asOf: { kind: 'revision', revision: 50 } })).toMatchObject({
      sum: sumTo(51),
    });
    expect(await revisions('ada', { direction: 'backwards', fromRevision: 52 })).toEqual([52, 51, 50]);
    expect(await revisions('ada', { direction: 'backwards', fromRevision: 49 })).toEqual([]);
  });

  it('answers a retry of what is gone as at first', async () => {
    const events = [anEvent('measured', { value: 7, note: 'first' })];
    const first = anAppend('ada', events, { aggregateType, appendId: appendIdOf(1) });
    const answer = await node.store.append(first, anyCall);
    await measure('ada', 200);
    await truncate();
    const { firstRevision, lastRevision, beganStream } = answer;
    expect(await node.store.append(first, anyCall)).toMatchObject({
      ...{ firstRevision, lastRevision, beganStream, repeated: true },
    });
    expect(await state('ada')).toMatchObject({ sum: 7 + sumTo(200) });
  });

  it('explains a value by the events that are left', async () => {
    await measure('ada', 150);
    await truncate();
    const explain = async (path: string) => {
      const request = { customerId: 'ada', aggregateType, path: [path] };
      const { value, events } = await node.store.explain(request, anyCall);
      return { value: JSON.parse(utf8Text(value)), revisions: events.map(({ revision }) => revision) };
    };
    expect(await explain('last')).toEqual({ value: noteOf('ada', 150), revisions: [149] });
    const all = Array.from({ length: 100 }, (_, at) => at + 50);
    expect(await explain('sum')).toEqual({ value: sumTo(150), revisions: all });
  });
});

describe('an export', () => {
  const exported = async () => {
    const histories: CustomerHistory[] = [];
    for await (const { customers } of node.store.export({ after: NO_BYTES }, anyCall))
      histories.push(...customers);
    return histories;
  };
  const restoreAll = async (histories: readonly CustomerHistory[]) => {
    const totals = { events: 0, repeatedEvents: 0, movedEvents: 0, removedEvents: 0 };
    for (const history of histories) {
      const result = await node.store.restore(history, anyCall);
      for (const name of Object.keys(totals) as (keyof typeof totals)[]) totals[name] += result[name];
    }
    return totals;
  };
  const elsewhere = async () => {
    await node.close();
    database = newDatabase();
    await open();
  };

  it('brings the state with the events that are left, once', async () => {
    await measure('ada', 150);
    await truncate();
    await measure('ada', 3);
    const histories = await exported();
    await elsewhere();
    for (const events of [103, 0]) {
      expect(await restoreAll(histories)).toMatchObject({ events, movedEvents: 0, removedEvents: 0 });
      expect(await state('ada')).toEqual({ sum: sumTo(150) + 6, last: noteOf('ada', 3) });
      expect((await revisions('ada'))[0]).toBe(50);
    }
    await expect(state('ada', { asOf: { kind: 'revision', revision: 48 } })).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
    });
    await measure('ada', 150);
    await truncate();
    expect(await state('ada')).toMatchObject({ sum: 2 * sumTo(150) + 6 });
  });

  it('adds nothing to a store that has all events, and brings back nobody', async () => {
    const whole = database;
    await measure('ada', 150);
    const before = await exported();
    await truncate();
    const histories = await exported();
    await elsewhere();
    await restoreAll(before);
    expect(await restoreAll(histories)).toMatchObject({ events: 0, repeatedEvents: 100 });
    expect(await revisions('ada')).toHaveLength(150);
    expect(await state('ada')).toMatchObject({ sum: sumTo(150) });
    await node.store.remove(aRemove('ada'), anyCall);
    expect(await restoreAll(histories)).toMatchObject({ events: 0, removedEvents: 100 });
    expect((await stateOf(node.store, 'ada', { aggregateType })).result.status).toBe('removed');
    await node.close();
    database = whole;
    await open();
    expect(await restoreAll(before)).toMatchObject({ events: 0, movedEvents: 0 });
    expect(await revisions('ada')).toHaveLength(100);
  });

  it('fails when a stream is cut of which it has a part', async () => {
    const metadata = Buffer.from(JSON.stringify({ note: 'x'.repeat(10_000) }));
    const event = { ...anEvent('measured', { value: 1, note: '' }), metadata };
    for (let at = 0; at < 150; at++)
      await node.store.append(anAppend('ada', [event], { aggregateType }), anyCall);
    const pieces = node.store.export({ after: NO_BYTES }, anyCall)[Symbol.asyncIterator]();
    expect((await pieces.next()).value.customers[0].events.length).toBeLessThan(50);
    await truncate();
    await expect(pieces.next()).rejects.toMatchObject({ code: 'CUSTOMER_REMOVED' });
  });

  it('lets a new model be tried', async () => {
    await measure('ada', 150);
    await truncate();
    const events = (await exported()).flatMap((history) => history.events);
    const rehearse = (aggregate: ReturnType<typeof meter>) => {
      const stream = new StreamRehearsal('ada', aggregate);
      for (const event of events) stream.add(event);
      return { state: stream.result()?.state, failed: stream.failedEvents.map(({ reason }) => reason) };
    };
    const last = noteOf('ada', 150);
    expect(rehearse(meter())).toEqual({ state: { sum: sumTo(150), last }, failed: [] });
    const upgradeState = ({ sum }: Meter) => ({ sum: sum + 1000, last: '' });
    expect(rehearse(meter({ stateVersion: 2, upgradeState })).state).toEqual({
      sum: sumTo(150) + 1000,
      last,
    });
    expect(rehearse(meter({ stateVersion: 2 })).failed).toEqual([
      expect.stringContaining("add 'upgradeState'"),
    ]);
  });

  it('of an earlier stateVersion is converted or refused, so that the node starts again', async () => {
    await measure('ada', 150);
    await truncate();
    const histories = await exported();
    const upgradeState = ({ sum, last }: Meter, from: number) => ({ sum: sum + 1000 * from, last });
    for (const more of [{}, { upgradeState }]) {
      await elsewhere();
      await node.close();
      await open(meter({ stateVersion: 2, ...more }));
      const restoring = restoreAll(histories);
      if (more.upgradeState !== undefined) await restoring;
      else await expect(restoring).rejects.toMatchObject({ code: 'MODEL_OUTDATED' });
      await node.close();
      await open(meter({ stateVersion: 2 }));
    }
    expect(await state('ada')).toMatchObject({ sum: 1000 + sumTo(150) });
  });

  it('is refused with a state that is none', async () => {
    await measure('ada', 150);
    await truncate();
    const [history] = (await exported()).filter(({ events }) => events.length > 0);
    const [first] = history!.events;
    await elsewhere();
    for (const change of [{ state: Buffer.from('{') }, { stateVersion: 0 }, { recordedAtMs: -1 }]) {
      const events = [{ ...first!, stateBefore: { ...first!.stateBefore!, ...change } }];
      await expect(node.store.restore({ ...history!, events }, anyCall)).rejects.toMatchObject({
        code: 'INVALID_ARGUMENT',
      });
    }
  });
});

describe('a model with another stateVersion', () => {
  const second = (more: Partial<MeterDefinition> = {}) => meter({ stateVersion: 2, ...more });

  it('says which upgrade has failed', async () => {
    await measure('ada', 150);
    await truncate();
    await node.close();
    await open(
      second({
        upgradeState: () => {
          throw new Error('no idea');
        },
      }),
    );
    await expect(state('ada')).rejects.toMatchObject({
      code: 'FOLD_FAILED',
      message: "upgradeState of 'meter' failed for a state of stateVersion 1: no idea",
    });
  });
});
