import { expect } from 'vitest';
import type { Delivery, DeliveryDone } from '../../../src/core/consumers.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../../src/lib/binary/bytes.js';
import { sleep } from '../../../src/ports/clock.js';
import { placeOrders, STAYING } from '../../scenarios/support/customers.js';
import { SimClock } from '../../sim/sim-clock.js';
import { done } from '../../support/consumed-node.js';
import { anyCall } from '../../support/open-node.js';
import { anAppend, anEvent, aWrite, eventsOf } from '../../support/store-requests.js';
import { DEPARTED, type JobCase, KEPT, REMOVED, type Trial } from './trial.js';

const MAIL = { name: 'mail', aggregateTypes: ['customer'], eventTypes: ['order-placed'] };
/** Gets a tag for each order. The tag is a number, so that it is no trace of the order's customer. */
const TILL = STAYING[2]!;
const tagOf = (customerId: string) => String([KEPT, REMOVED, DEPARTED].indexOf(customerId));

/** For each customer whose timer has fired, the state that the timer's handler got. */
const firedStates = new WeakMap<Trial, Map<string, string>>();

export const CONSUMING: JobCase = {
  work: 'stores a state, makes a write and fires a timer for each event',
  async prepare(trial) {
    for (const id of trial.customers) await placeOrders(trial.node, id, 'order');
    firedStates.set(trial, new Map());
    void runProcess(trial);
  },
  async isDone(trial) {
    const fired = firedStates.get(trial)!;
    if (!trial.customers.every((id) => fired.has(id))) return false;
    const events = await eventsOf(trial.node.node.store, TILL);
    const tags = events.map(({ data }) => JSON.parse(utf8Text(data)).tag);
    for (const id of trial.customers) {
      expect(fired.get(id), `the handled events of ${id}`).toBe('1');
      expect(
        tags.filter((tag) => tag === tagOf(id)),
        `the writes for ${id}`,
      ).toHaveLength(1);
    }
    return true;
  },
};

/** A process of the consumer that follows the leader, until the trial's clock stands still. */
async function runProcess(trial: Trial): Promise<never> {
  const receivedIds = new Map<string, number>();
  const session = { nodeId: '', sessionId: 'process' };
  for (;;) {
    const { id, node } = trial.leader ?? trial.node;
    try {
      const taken = await node.consumers.takeEvents(
        {
          ...session,
          consumer: MAIL,
          start: { kind: 'beginning' },
          capacity: 10,
          waitMs: 100,
          receivedId: receivedIds.get(id) ?? 0,
          isLeaving: false,
          doneIds: [],
        },
        anyCall,
      );
      if (taken.length === 0) continue;
      receivedIds.set(id, taken.at(-1)!.id);
      const deliveries = taken.map((delivery) => ({ id: delivery.id, outcome: handle(trial, delivery) }));
      await node.consumers.finishEvents({ ...session, consumer: MAIL.name, deliveries }, anyCall);
    } catch (thrown) {
      if (!(thrown instanceof RingfoldError && thrown.retryable)) throw thrown;
      await sleep(new SimClock(trial.cluster.time), 50);
    }
  }
}

function handle(trial: Trial, { subject, state }: Delivery): DeliveryDone {
  if (subject.kind === 'refusal') throw new Error('the process has not asked for refusals');
  if (subject.kind === 'timer') {
    firedStates.get(trial)!.set(subject.timer.customerId, utf8Text(state));
    return done();
  }
  const { aggregateType, expected, events } = anAppend(TILL, [
    anEvent('tagged', { tag: tagOf(subject.event.customerId) }),
  ]);
  return done({
    state: utf8Bytes(String(Number(utf8Text(state)) + 1)),
    writes: [{ ...aWrite(TILL, []), streams: [{ aggregateType, expected, events }] }],
    later: [{ name: 'remind', afterMs: 0, data: NO_BYTES }],
  });
}
