import { afterEach, beforeEach, expect, it } from 'vitest';
import type { Delivery, TakeRequest } from '../../src/core/consumers.js';
import { z } from '../../src/core/model/index.js';
import { failure } from '../support/consumed-node.js';
import { anyCall } from '../support/open-node.js';
import { aRemove } from '../support/store-requests.js';
import { onEmbeddedEngine } from './engine.js';
import { aggregateType, type MeterDefinition, MeterNode, meter } from './meter-node.js';

const HOUR_MS = 3_600_000;
const BILLING = { nodeId: '', consumer: 'billing' };

let meters: MeterNode;
beforeEach(async () => {
  meters = new MeterNode();
  const events = {
    measured: { schema: z.looseObject({}), fold: (state: unknown) => state },
    replaced: { schema: z.looseObject({}), fold: (state: unknown) => state },
  } as unknown as MeterDefinition['events'];
  await meters.open(meter({ events }));
});
afterEach(() => meters.node.close());

function ask(eventTypes: string[], more: Partial<TakeRequest> = {}): Promise<readonly Delivery[]> {
  const consumer = { name: BILLING.consumer, aggregateTypes: [aggregateType], eventTypes };
  const session = {
    sessionId: 'process',
    capacity: 1,
    waitMs: 0,
    receivedId: 0,
    isLeaving: false,
    doneIds: [],
  };
  return meters.node.consumers.takeEvents(
    { nodeId: '', consumer, start: { kind: 'beginning' }, ...session, ...more },
    anyCall,
  );
}

/** Starts the consumer in all partitions, and stops its process. */
async function startAndStop(eventTypes: string[]): Promise<void> {
  await meters.clock.runUntil('the consumer has begun', async () => {
    await ask(eventTypes);
    return meters.node.partitions.every(({ consumers }) => consumers.settings.length > 0);
  });
  await ask(eventTypes, { isLeaving: true });
}

const holds = () => meters.node.admin.describeThisNode().retentionHolds ?? [];
const untilHolds = (count: number) =>
  meters.clock.runUntil(`there are ${count} holds`, async () => holds().length === count);
const forget = () =>
  meters.node.consumers.changeConsumer({ ...BILLING, action: 'forget', customerId: undefined }, anyCall);

it('a node says which consumer holds back retention and for how long, until it is forgotten', async () => {
  await startAndStop([]);
  await meters.measure('ada', 200, 50);
  await untilHolds(1);
  await meters.passHour();
  const [hold] = holds();
  expect(hold).toMatchObject({ kind: 'consumer', name: 'billing', aggregateType });
  expect(hold!.heldMs).toBeGreaterThan(HOUR_MS);
  expect(await meters.revisions('ada')).toHaveLength(200);

  await forget();
  await untilHolds(0);
  await meters.clock.runUntil('it is truncated', async () => (await meters.revisions('ada')).length === 100);
});

it('a hold ends with the removal of the stream that waited', async () => {
  await startAndStop([]);
  await meters.measure('ada', 200, 50);
  await untilHolds(1);
  await meters.node.store.remove(aRemove('ada'), anyCall);
  await untilHolds(0);
});

it('a failed event is a hold, also after the position has passed it', async () => {
  await meters.measure('ada', 10, 10);
  let taken: readonly Delivery[] = [];
  await meters.clock.runUntil('an event is taken', async () => {
    taken = await ask([]);
    return taken.length > 0;
  });
  const deliveries = [{ id: taken[0]!.id, outcome: failure({ retryAfterMs: 24 * HOUR_MS }) }];
  await meters.node.consumers.finishEvents({ ...BILLING, sessionId: 'process', deliveries }, anyCall);
  await meters.measure('ada', 190, 95);
  const pollUntilMs = meters.clock.monotonicMs() + 3000;
  await meters.clock.runUntil('the position has passed all events', async () => {
    await ask([], { receivedId: taken[0]!.id });
    return meters.clock.monotonicMs() > pollUntilMs;
  });
  expect(meters.node.admin.describeThisNode().consumers).toMatchObject([{ appendsBehind: 0 }]);
  expect(holds()).toMatchObject([{ kind: 'consumer', name: 'billing' }]);
});

onEmbeddedEngine(() => {
  it('a consumer without a process does not hold back events outside its filter', async () => {
    await startAndStop(['replaced']);
    await meters.measure('ada', 200, 50);
    await meters.clock.runUntil(
      'it is truncated',
      async () => (await meters.revisions('ada')).length === 100,
    );
    await untilHolds(0);
  });
});
