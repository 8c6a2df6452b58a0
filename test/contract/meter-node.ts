import { createHash } from 'node:crypto';
import type { AggregateDefinition } from '../../src/core/model/aggregate-definition.js';
import { createModel, defineAggregate, z } from '../../src/core/model/index.js';
import type { RingfoldNode } from '../../src/service/node.js';
import * as jobs from '../support/job-rounds.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anEvent, eventsOf, stateOf } from '../support/store-requests.js';
import { newDatabase, openNode } from './engine.js';
import { SteppedClock } from './stepped-clock.js';

export interface Meter {
  readonly sum: number;
  readonly last: string;
}
const schema = z.strictObject({ value: z.int(), note: z.string() });
export type MeterDefinition = AggregateDefinition<'meter', Meter, { measured: typeof schema }>;

export const measured: MeterDefinition['events']['measured'] = {
  schema,
  fold: ({ sum }, { data }) => ({ sum: sum + data.value, last: data.note }),
};

export const meter = (more: Partial<MeterDefinition> = {}) =>
  defineAggregate({
    type: 'meter',
    stateVersion: 1,
    initial: { sum: 0, last: '' } as Meter,
    events: { measured },
    retain: { maxCount: 100 },
    ...more,
  });

const HOUR_MS = 3_600_000;
export const aggregateType = 'meter';

/** Returns a text that repeats nothing else in a file, so that LevelDB's compression leaves it intact. */
export const noteOf = (customerId: string, value: number) =>
  createHash('sha256').update(`${customerId} ${value}`).digest('base64').slice(0, 20);

export const sumTo = (count: number) => (count * (count + 1)) / 2;

/** A node for the tests of retention. Its aggregate `meter` retains 100 events, unless a test opens another model. */
export class MeterNode {
  node!: RingfoldNode;
  database = newDatabase();
  readonly clock = new SteppedClock(1_000_000);

  async open(aggregate = meter(), derived: Parameters<typeof createModel>[1] = []): Promise<void> {
    const { database, clock } = this;
    this.node = await openNode({ database, clock, model: createModel([aggregate], derived) });
    await this.node.start({ client: 'localhost:1', control: 'localhost:2' });
  }

  /** Appends the values 1 to `count`, with `atOnce` events in each append. */
  async measure(customerId: string, count: number, atOnce = 1): Promise<void> {
    for (let value = 1; value <= count; value += atOnce) {
      const events = Array.from({ length: atOnce }, (_, at) =>
        anEvent('measured', { value: value + at, note: noteOf(customerId, value + at) }),
      );
      await this.node.store.append(anAppend(customerId, events, { aggregateType }), anyCall);
    }
  }

  async state(customerId: string, more = {}) {
    return (await stateOf(this.node.store, customerId, { aggregateType, ...more })).state;
  }

  async revisions(customerId: string, more = {}): Promise<number[]> {
    const events = await eventsOf(this.node.store, customerId, { aggregateType, ...more });
    return events.map(({ revision }) => revision);
  }

  /** Lets an hour pass, and waits until Ada's stream has lost its oldest events. */
  async truncate(): Promise<void> {
    const [first] = await this.revisions('ada');
    this.clock.jump(HOUR_MS);
    await this.clock.runUntil(
      'the stream is truncated',
      async () => (await this.revisions('ada'))[0] !== first,
    );
  }

  /** Lets an hour pass, and runs the timers of a few more seconds. */
  async passHour(): Promise<void> {
    this.clock.jump(HOUR_MS);
    const endMs = this.clock.monotonicMs() + 5000;
    await this.clock.runUntil('the seconds pass', async () => this.clock.monotonicMs() >= endMs);
  }

  /** Lets an hour pass, and runs one step of the retention job. For the embedded engine only. */
  async retain(): Promise<void> {
    this.clock.jump(HOUR_MS);
    for (const partition of this.node.partitions) await jobs.retain(partition);
  }

  /** Runs one round of the erasure job. For the embedded engine only. */
  async erase(): Promise<void> {
    for (const partition of this.node.partitions) await jobs.erase(partition);
  }
}
