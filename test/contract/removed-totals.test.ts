import { afterEach, expect, it } from 'vitest';
import type { RecordedEvent, ReturningAppend } from '../../src/core/customer-store.js';
import { customerHash } from '../../src/core/hash.js';
import { createModel, defineAggregate, defineProjection, z } from '../../src/core/model/index.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { onceBuilt } from '../support/once-built.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anEvent, appendIdOf, aRemove, eventsOf, stateOf } from '../support/store-requests.js';
import { type NodeOptions, newDatabase, openNode } from './engine.js';
import { SteppedClock } from './stepped-clock.js';
import { all } from './view-model.js';

const charged = {
  schema: z.strictObject({ cents: z.int(), note: z.string() }),
  fold: (state: object) => state,
};
const usage = defineAggregate({ type: 'usage', stateVersion: 1, initial: {}, events: { charged } });
const modelOf = (aggregate: typeof usage, version = 1) =>
  createModel(
    [aggregate],
    [
      defineProjection({
        name: 'charges',
        version,
        from: { aggregate },
        // Reading the state makes the projection stop at an event that the model cannot fold.
        key: ({ state }) => JSON.stringify(state),
        initial: 0,
        add: (total, { data }) => total + data.cents,
        merge: (a, b) => a + b,
      }),
    ],
  );

let node: RingfoldNode;
let clock: SteppedClock;
afterEach(() => node.close());

/** The clock stands still, so no round of the views' job counts an event by chance. */
async function open(options: NodeOptions = {}): Promise<void> {
  clock = new SteppedClock(1_000_000);
  node = await openNode({ model: modelOf(usage), clock, settings: { partitions: 1 }, ...options });
}

const charge = (customerId: string, cents: number) =>
  node.store.append(
    anAppend(customerId, [anEvent('charged', { cents, note: 'secret' })], { aggregateType: 'usage' }),
    anyCall,
  );
const statusOf = async (customerId: string) =>
  (await stateOf(node.store, customerId, { aggregateType: 'usage' })).result.status;
const redact = (customerId: string) =>
  node.store.redact(
    { customerId, aggregateType: 'usage', revision: 0, path: ['data', 'note'], replacement: utf8Bytes('""') },
    anyCall,
  );

async function total(): Promise<number> {
  const query = { ...all, projection: 'charges' };
  const { entries } = await onceBuilt(() => node.queries.readProjection(query, anyCall));
  return entries.reduce((sum, { value }) => sum + JSON.parse(utf8Text(value)), 0);
}

it.each([
  ['a customer', {}],
  ['a stream', { aggregateType: 'usage' }],
])('a total keeps the events of %s that is removed right after them', async (_, what) => {
  await open();
  await charge('ada', 320);
  await charge('bob', 200);
  await node.store.remove(aRemove('bob', what), anyCall);
  expect(await total()).toBe(520);
  await charge('cy', 1000);
  await node.store.remove(aRemove('cy', what), anyCall);
  expect(await total()).toBe(1520);
});

it('a total keeps an append that was still on its way when the removal came, and not twice', async () => {
  await open();
  await Promise.all([charge('cy', 1000), node.store.remove(aRemove('cy'), anyCall), charge('cy', 5)]);
  expect(await total()).toBe(1005);
  expect(await statusOf('cy')).toBe('found');
});

it('a projection that has stopped prevents neither a redaction nor a removal', async () => {
  const database = newDatabase();
  const newer = defineAggregate({
    type: 'usage',
    stateVersion: 1,
    initial: {},
    events: { charged: { ...charged, version: 2, upcast: { 1: (data: object) => data } } },
  });
  await open({ database });
  await charge('ada', 320);
  await node.close();
  await open({ database, model: createModel([newer]) });
  await charge('bob', 200);
  await node.close();
  await open({ database });
  await expect(total()).rejects.toMatchObject({ code: 'MODEL_OUTDATED' });

  expect(await redact('ada')).toMatchObject({ repeated: false });
  expect(await node.store.remove(aRemove('ada'), anyCall)).toMatchObject({ removedStreams: 1 });
});

/** Opens a node whose views stop before their next save. Returns the function that lets them go on. */
async function openWithHeldSaves(): Promise<() => void> {
  let hold: Promise<void> | undefined;
  const observe = (job: string, _: number, operation: string) =>
    job === 'views' && operation === 'propose' ? hold : undefined;
  await open({ jobObserver: { observe } });
  await node.start({ client: 'localhost:1', control: 'localhost:2' });
  await clock.runUntil('the projection is built', async () => (await total()) === 0);
  const { released, release } = newHold();
  hold = released;
  return release;
}

function newHold() {
  let release = () => {};
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  return { released, release };
}

async function removeInTime(customerId: string): Promise<void> {
  const removal = node.store.remove(aRemove(customerId), anyCall);
  await clock.runUntil('the removal goes on', async () => (await statusOf(customerId)) === 'removed');
  await removal;
}

it('removals wait once for a projection that hangs, and again when it has caught up', async () => {
  const release = await openWithHeldSaves();
  for (const customerId of ['ada', 'bob', 'cy']) await charge(customerId, 100);

  await removeInTime('ada');
  // These calls would never end if they waited for a timer.
  await node.store.remove(aRemove('bob'), anyCall);
  await redact('cy');

  release();
  const before = await total();
  await charge('dan', 7);
  await node.store.remove(aRemove('dan'), anyCall);
  expect(await total()).toBe(before + 7);
});

const stored = (customerId: string) => eventsOf(node.store, customerId, { aggregateType: 'usage' });

/** Restores events as `ringfold restore --customer` does. Each was an append of its own. */
function restore(events: readonly RecordedEvent[], more: Partial<ReturningAppend> = {}) {
  const { customerId } = events[0]!;
  const returningAppends = events.map(({ appendId, revision }) => ({
    appendId: appendIdOf(revision),
    originAppendId: appendId,
    originRevision: revision,
    earlierAppendIds: [appendId],
    ...more,
  }));
  const history = {
    customerId,
    customerHash: customerHash('', customerId),
    customerDigest: NO_BYTES,
    removals: [],
    removedAppends: [],
    events: events.map((event) => ({ ...event, appendId: appendIdOf(event.revision) })),
    returningAppends,
  };
  return node.store.restore(history, anyCall);
}

it('restored events have their times, and count once in each build of a projection', async () => {
  const database = newDatabase();
  await open({ database });
  for (const cents of [1, 10, 100]) {
    await charge('ada', cents);
    clock.jump(1000);
  }
  const events = await stored('ada');
  await node.store.remove(aRemove('ada'), anyCall);
  expect(await restore(events)).not.toHaveProperty('doubtfulProjections');
  expect((await stored('ada')).map((one) => one.recordedAtMs)).toEqual([1_000_000, 1_001_000, 1_002_000]);
  expect(await total()).toBe(111);
  // Version 2 drops version 1, which is then built again under its old id.
  for (const version of [2, 1]) {
    await node.close();
    await open({ database, model: modelOf(usage, version) });
    expect(await total()).toBe(111);
  }
});

it('a projection that was not in the model at the removal gets the restored events that it lacks', async () => {
  const database = newDatabase();
  await open({ database });
  await charge('ada', 1);
  expect(await total()).toBe(1);
  await node.close();
  await open({ database, model: createModel([usage]) });
  await charge('ada', 10);
  const events = await stored('ada');
  await node.store.remove(aRemove('ada'), anyCall);
  await node.close();
  await open({ database });
  expect(await total()).toBe(1);
  await restore(events);
  expect(await total()).toBe(11);
});

it('a build that has read an event before its removal does not count it afterwards', async () => {
  const database = newDatabase();
  await open({ database, model: createModel([usage]) });
  await charge('ada', 1);
  const events = await stored('ada');
  await node.close();
  const hold = newHold();
  let [hasScanned, hasRead] = [false, false];
  const observe = (job: string, _: number, operation: string) => {
    if (job !== 'views') return undefined;
    hasScanned ||= operation === 'scan';
    hasRead ||= hasScanned && operation === 'wait';
    return hasRead ? hold.released : undefined;
  };
  await open({ database, jobObserver: { observe } });
  await node.start({ client: 'localhost:1', control: 'localhost:2' });
  await clock.runUntil('the build has read the event', async () => hasRead);
  await removeInTime('ada');
  hold.release();
  expect(await total()).toBe(0);
  await restore(events);
  expect(await total()).toBe(1);
});

it('a restore names the projection whose save was still open at the removal', async () => {
  const release = await openWithHeldSaves();
  await charge('ada', 1);
  const events = await stored('ada');
  await removeInTime('ada');
  release();
  expect(await restore(events)).toMatchObject({ doubtfulProjections: ['charges'] });
});

it('a restore refuses an origin that no append can have', async () => {
  await open();
  await charge('ada', 1);
  const events = await stored('ada');
  const tooMany = Array.from({ length: 1001 }, (_, at) => appendIdOf(at));
  for (const more of [
    { originAppendId: NO_BYTES },
    { originRevision: 2 ** 53 },
    { earlierAppendIds: tooMany },
  ])
    await expect(async () => await restore(events, more)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
});
