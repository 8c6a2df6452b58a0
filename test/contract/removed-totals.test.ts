import { afterEach, expect, it } from 'vitest';
import { createModel, defineAggregate, defineProjection, z } from '../../src/core/model/index.js';
import { utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { onceBuilt } from '../support/once-built.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anEvent, aRemove, stateOf } from '../support/store-requests.js';
import { type NodeOptions, newDatabase, openNode } from './engine.js';
import { SteppedClock } from './stepped-clock.js';
import { all } from './view-model.js';

const charged = {
  schema: z.strictObject({ cents: z.int(), note: z.string() }),
  fold: (state: object) => state,
};
const usage = defineAggregate({ type: 'usage', stateVersion: 1, initial: {}, events: { charged } });
const modelOf = (aggregate: typeof usage) =>
  createModel(
    [aggregate],
    [
      defineProjection({
        name: 'charges',
        version: 1,
        from: { aggregate },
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

it('removals wait once for a projection that hangs, and again when it has caught up', async () => {
  let hold: Promise<void> | undefined;
  let release = () => {};
  const observe = (job: string, _: number, operation: string) =>
    job === 'views' && operation === 'propose' ? hold : undefined;
  await open({ jobObserver: { observe } });
  await node.start({ client: 'localhost:1', control: 'localhost:2' });
  await clock.runUntil('the projection is built', async () => (await total()) === 0);
  hold = new Promise((resolve) => {
    release = resolve;
  });
  for (const customerId of ['ada', 'bob', 'cy']) await charge(customerId, 100);

  const first = node.store.remove(aRemove('ada'), anyCall);
  await clock.runUntil('the first removal goes on', async () => (await statusOf('ada')) === 'removed');
  await first;
  // These calls would never end if they waited for a timer.
  await node.store.remove(aRemove('bob'), anyCall);
  await redact('cy');

  release();
  const before = await total();
  await charge('dan', 7);
  await node.store.remove(aRemove('dan'), anyCall);
  expect(await total()).toBe(before + 7);
});
