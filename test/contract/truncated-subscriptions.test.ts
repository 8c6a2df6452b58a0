import { beforeEach, describe, expect, it } from 'vitest';
import { StepCheckpoints } from '../../src/client/calls/subscription-items.js';
import type { SubscribeRequest, SubscriptionStep } from '../../src/core/customer-store.js';
import { RingfoldError } from '../../src/core/errors.js';
import { customerHash } from '../../src/core/hash.js';
import { latestEvents } from '../../src/service/subscribe/latest-events.js';
import { anyCall } from '../support/open-node.js';
import { aRemove, aSubscription } from '../support/store-requests.js';
import { onEmbeddedEngine } from './engine.js';
import { aggregateType, MeterNode, measured, meter } from './meter-node.js';

const keepingTen = () => meter({ retain: { maxCount: 10 } });
const range = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => from + at);
const from = (checkpoint: string) => ({ start: { kind: 'checkpoint', checkpoint } as const });

let meters: MeterNode;
beforeEach(async () => {
  meters = new MeterNode();
  await meters.open(keepingTen());
  return () => meters.node.close();
});

/** Follows a subscription until it has caught up or fails. */
async function catchUp(request: Partial<SubscribeRequest> = {}) {
  const steps: SubscriptionStep[] = [];
  let error: RingfoldError | undefined;
  try {
    for await (const step of meters.node.store.subscribe(aSubscription(request), anyCall)) {
      steps.push(step);
      if (step.caughtUp) break;
    }
  } catch (thrown) {
    error = RingfoldError.from(thrown);
  }
  const events = steps.flatMap((step) => step.events.map(({ event }) => event));
  const of = (id: string) =>
    events.filter(({ customerId }) => customerId === id).map(({ revision }) => revision);
  return { error, of, checkpoint: steps.at(-1)?.checkpoint ?? '', offer: String(error?.details.checkpoint) };
}

/** Returns a subscription's first event, and the checkpoint after it. */
async function firstEvent(request: Partial<SubscribeRequest>) {
  for await (const step of meters.node.store.subscribe(aSubscription(request), anyCall))
    if (step.events.length > 0)
      return { ...step.events[0]!, checkpoint: new StepCheckpoints('', step).after(0) };
  throw new Error('the subscription has ended');
}

const GAP = {
  code: 'INVALID_CHECKPOINT',
  details: { reason: 'truncated', aggregate: 'meter', customerId: 'ada' },
};

describe.each([
  ['from memory', false],
  ['from the store', true],
])('a subscription that is served %s', (_, restarts) => {
  async function truncate(model = keepingTen()) {
    await meters.truncate();
    if (!restarts) return;
    await meters.node.close();
    await meters.open(model);
  }

  it('fails behind a truncation, and offers a checkpoint that skips only the truncated events', async () => {
    await meters.measure('ada', 2);
    const { checkpoint } = await catchUp();
    await meters.measure('bo', 3);
    await meters.measure('ada', 38, 2);
    await truncate();
    const failed = await catchUp(from(checkpoint));
    expect(failed.error).toMatchObject({ ...GAP, details: { ...GAP.details, firstRevision: 30 } });
    expect(failed.of('ada')).toEqual([]);
    const resumed = await catchUp(from(failed.offer));
    expect(resumed.error).toBeUndefined();
    expect(resumed.of('ada')).toEqual(range(30, 40));
    expect([...failed.of('bo'), ...resumed.of('bo')]).toEqual([0, 1, 2]);

    await meters.measure('ada', 30, 2);
    await truncate();
    expect((await catchUp(from(resumed.checkpoint))).error).toMatchObject(GAP);
  });

  it('fails for a checkpoint of the empty store', async () => {
    const { checkpoint } = await catchUp({ start: { kind: 'now' } });
    await meters.measure('ada', 40, 10);
    await truncate();
    expect((await catchUp(from(checkpoint))).error).toMatchObject(GAP);
  });

  it('fails for one missed event, and not for a subscriber who has got the last truncated one', async () => {
    await meters.measure('ada', 29, 29);
    const lacksOne = await catchUp();
    await meters.measure('ada', 1);
    const hasAll = await catchUp();
    await meters.measure('ada', 10, 10);
    await truncate();
    expect((await catchUp(from(lacksOne.checkpoint))).error).toMatchObject(GAP);
    const resumed = await catchUp(from(hasAll.checkpoint));
    expect([resumed.error, resumed.of('ada')]).toEqual([undefined, range(30, 40)]);
  });

  it('fails only if its filter may want the truncated events', async () => {
    const { checkpoint } = await catchUp();
    await meters.measure('ada', 40, 10);
    await truncate();
    const errorWith = async (filter: Partial<SubscribeRequest>) =>
      (await catchUp({ ...from(checkpoint), ...filter })).error;
    expect(await errorWith({ aggregateTypes: ['other'] })).toBeUndefined();
    expect(await errorWith({ eventTypes: ['other'], removals: true })).toBeUndefined();
    expect(await errorWith({ aggregateTypes: [aggregateType], eventTypes: ['measured'] })).toMatchObject(GAP);
  });

  it('takes a removed customer for no gap, even if it returns', async () => {
    const { checkpoint } = await catchUp();
    await meters.measure('ada', 40, 10);
    await truncate();
    await meters.node.store.remove(aRemove('ada'), anyCall);
    await meters.measure('ada', 2);
    const resumed = await catchUp(from(checkpoint));
    expect([resumed.error, resumed.of('ada')]).toEqual([undefined, [40, 41]]);
  });

  it('begins with the retained events, and can be resumed on its way', async () => {
    const partitionOf = (id: string) => meters.node.map.numberOf(customerHash('', id));
    const neighbour = range(0, 1000)
      .map(String)
      .find((id) => partitionOf(id) === partitionOf('ada'))!;
    await meters.measure(neighbour, 1);
    await meters.measure('ada', 40, 10);
    await truncate();
    const revisions: number[] = [];
    let request = {};
    for (let count = 0; count < 11; count++) {
      const { event, checkpoint } = await firstEvent(request);
      if (event.customerId === 'ada') revisions.push(event.revision);
      request = from(checkpoint);
    }
    expect(revisions).toEqual(range(30, 40));
  });

  it('lists the latest events', async () => {
    await meters.measure('ada', 40);
    await truncate();
    const request = { aggregateTypes: [], eventTypes: [], matches: () => true, limit: 20, sizeBytesMax: 1e6 };
    const { events, isComplete } = await latestEvents(meters.node.store, meters.clock, request, anyCall);
    expect([isComplete, events.map(({ revision }) => revision)]).toEqual([true, range(30, 40).reverse()]);
  });
});

it('fails also if the model no longer has `retain`, and the remaining events are not wanted', async () => {
  const events = { measured, reset: measured };
  const { checkpoint } = await catchUp();
  await meters.measure('ada', 40, 10);
  await meters.truncate();
  await meters.node.close();
  await meters.open(meter({ retain: undefined, events }));
  expect((await catchUp({ ...from(checkpoint), eventTypes: ['reset'] })).error).toMatchObject(GAP);
});

it('fails from the beginning if a stream is truncated while it is being sent', async () => {
  await meters.measure('ada', 20, 10);
  await meters.node.close();
  await meters.open(keepingTen());
  const { checkpoint } = await firstEvent({});
  await meters.measure('ada', 6);
  await meters.truncate();
  const failed = await catchUp(from(checkpoint));
  expect(failed.error).toMatchObject(GAP);
  expect((await catchUp(from(failed.offer))).of('ada')).toEqual(range(10, 26));
});

onEmbeddedEngine(() => {
  it('fails after a split has moved the truncated stream', async () => {
    const { checkpoint } = await catchUp();
    await meters.measure('ada', 40, 10);
    await meters.truncate();
    const atHash = customerHash('', 'ada');
    const partition = meters.node.map.numberOf(atHash);
    const split = meters.node.admin.splitPartition({ partition, atHash });
    await meters.clock.runUntil(
      'the split is done',
      async () => meters.node.map.numberOf(atHash) !== partition,
    );
    await split;
    const failed = await catchUp(from(checkpoint));
    expect(failed.error).toMatchObject(GAP);
    expect((await catchUp(from(failed.offer))).of('ada')).toEqual(range(30, 40));
  });
});
