/** Two consumers of `account`: `loyalty` has states, timers, effects and parked events, and `mail` only a position. */
import type { Attempt, Consumer, Effects, RecordedEvent, TimerCall } from '../../../../src/client/index.js';
import { collect } from '../../../support/collect.js';
import { waitUntil } from '../../../support/wait-until.js';
import { type Booked, HOUR_MS } from './model.js';
import type { Cluster } from './world.js';

export const CONSUMERS = ['loyalty', 'mail'] as const;
export type ConsumerName = (typeof CONSUMERS)[number];

/** No timer or retry is later than this. */
const DELAY_MS_MAX = 40 * HOUR_MS;

export function keyOf(name: ConsumerName, event: Pick<RecordedEvent, 'customerId' | 'revision'>): string {
  return `${name} ${event.customerId} ${event.revision}`;
}

/** Only one customer's effects go to each friend, so their order is the same in two clusters. */
export const friendOf = (customerId: string) => `friend-of-${customerId}`;

/** The consumers' processes at one cluster, and the calls that their handlers have completed. */
export class Workers {
  /** By consumer and customer, in order. */
  readonly calls: Record<string, unknown[]> = {};
  /** Events that `loyalty` got twice. `mail` may, after a split: it returns nothing, so no row says what it has done. */
  readonly repeated: string[] = [];
  /** Handlers no longer fail for poisonous events. */
  private isRepaired = false;
  private readonly cluster: Cluster;
  readonly handled: Set<string>;
  private readonly failed: Set<string>;

  /** @param known is updated by the handlers */
  constructor(cluster: Cluster, known: { handled: Set<string>; failed: Set<string> }) {
    this.cluster = cluster;
    this.handled = known.handled;
    this.failed = known.failed;
  }

  /** Runs a consumer until it has attempted `countMax` events, or all that it can get. */
  async attempt(name: ConsumerName, countMax = Number.POSITIVE_INFINITY): Promise<void> {
    const isAttempted = (key: string) => this.handled.has(key) || this.failed.has(key);
    const isFailing = (key: string) => this.failed.has(key) && !this.handled.has(key);
    // In `mail`, a failed event holds back the rest of its stream.
    const isOpen = (keys: string[]) => !keys.every(isAttempted) && !(name === 'mail' && keys.some(isFailing));
    const streams = await this.streamsOf(name);
    const attempts = () => this.handled.size + this.failed.size;
    const last = attempts() + countMax;
    await this.runUntil(name, () => attempts() >= last || !streams.some(isOpen));
  }

  /** Lets all pending timers fire. */
  async fireTimers(): Promise<void> {
    await this.runUntil('loyalty', async () => (await this.keptBy('loyalty'))?.timers === 0);
  }

  /** Repairs the handlers, and runs the consumers until every event is handled. */
  async repair(): Promise<void> {
    this.isRepaired = true;
    for (const name of CONSUMERS) {
      const keys = (await this.streamsOf(name)).flat();
      if ((await this.keptBy(name)) !== undefined) await this.cluster.client.consumers.retry(name);
      await this.runUntil(
        name,
        async () => keys.every((key) => this.handled.has(key)) && (await this.isIdle(name)),
      );
    }
  }

  private async runUntil(name: ConsumerName, isDone: () => boolean | Promise<boolean>): Promise<void> {
    const consumer = name === 'mail' ? this.startMail() : this.startLoyalty();
    try {
      await waitUntil(
        async () => (await this.keptBy(name)) !== undefined && (await isDone()),
        `${name} is done`,
      );
    } finally {
      await consumer.close();
    }
    await waitUntil(
      async () => (await this.keptBy(name))?.writes === 0,
      `the effects of ${name} are written`,
    );
  }

  private async isIdle(name: ConsumerName): Promise<boolean> {
    const status = (await this.cluster.client.consumers.list()).find((one) => one.name === name)!;
    return status.appendsBehind === 0 && (await this.keptBy(name))?.failures === 0;
  }

  private async keptBy(name: ConsumerName) {
    return (await this.cluster.client.consumers.inventory(name))?.kept;
  }

  /** The events that a consumer asks for, stream by stream. */
  private async streamsOf(name: ConsumerName): Promise<string[][]> {
    const { client, world } = this.cluster;
    if (name === 'mail') world.mailFrom ??= new Date(world.nowMs - 2 * HOUR_MS);
    const isWanted = ({ imported, recordedAt }: RecordedEvent) =>
      name === 'loyalty' || (!imported && recordedAt >= world.mailFrom!);
    const read = (customerId: string) => collect(client.read(customerId, { aggregate: 'account' }));
    const streams = await Promise.all(world.customerIds.map(read));
    return streams.map((events) => events.filter(isWanted).map((event) => keyOf(name, event)));
  }

  private startMail(): Consumer {
    const { client, world } = this.cluster;
    const retries = { retryMs: HOUR_MS, retryMsMax: HOUR_MS, onError() {} };
    const options = { aggregates: ['account'], from: world.mailFrom, imported: false, concurrency: 2 };
    return client.consume('mail', { ...options, ...retries }, (event, attempt) =>
      this.handle('mail', event, attempt),
    );
  }

  private startLoyalty(): Consumer {
    const onTimer = (timer: TimerCall, attempt: Attempt): Effects => {
      this.record('loyalty', timer, attempt);
      return {
        append: [
          {
            customerId: friendOf(timer.customerId),
            aggregate: 'activity',
            events: { type: 'reminded', data: timer.data },
          },
        ],
      };
    };
    const failures = { onFailure: 'park', attempts: 1, onError() {} } as const;
    const options = {
      aggregates: ['account'],
      from: 'beginning',
      concurrency: 2,
      onTimer,
      ...failures,
    } as const;
    return this.cluster.client.consume('loyalty', options, (event, attempt) => {
      this.handle('loyalty', event, attempt);
      const { cents, tag } = event.data as Booked;
      const customerId = friendOf(event.customerId);
      return {
        // Without a state the stream has no row, and only the position says what is handled.
        state: cents % 4 === 0 ? null : [attempt.state ?? 0, cents].join(),
        append: [{ customerId, aggregate: 'activity', events: { type: 'earned', data: { cents } } }],
        values: [{ customerId, name: 'last', value: cents }],
        ...(cents % 2 === 0
          ? { cancel: [tag] }
          : { later: [{ name: tag, afterMs: (cents * HOUR_MS) % DELAY_MS_MAX, data: { cents } }] }),
      };
    });
  }

  private handle(name: ConsumerName, event: RecordedEvent, attempt: Attempt): void {
    const key = keyOf(name, event);
    if ((event.data as Booked).isPoison && !this.isRepaired) {
      this.failed.add(key);
      throw new Error('poison');
    }
    if (name === 'loyalty' && this.handled.has(key)) this.repeated.push(key);
    this.handled.add(key);
    this.record(name, event, attempt);
  }

  private record(name: ConsumerName, subject: RecordedEvent | TimerCall, { id, state }: Attempt): void {
    const stream = `${name} ${subject.customerId}`;
    this.calls[stream] = [...(this.calls[stream] ?? []), { subject, id, state }];
  }
}

/** Runs both consumers to the end at each cluster, with the same times of day. */
export async function finishConsumers(clusters: readonly Cluster[]): Promise<Workers[]> {
  const { world } = clusters[0]!;
  const all = clusters.map(
    (cluster) => new Workers(cluster, { handled: new Set(world.handled), failed: new Set(world.failed) }),
  );
  await Promise.all(all.map((workers) => workers.attempt('loyalty')));
  world.nowMs += DELAY_MS_MAX;
  await Promise.all(all.map((workers) => workers.fireTimers()));
  await Promise.all(all.map((workers) => workers.repair()));
  for (const key of all[0]!.handled) world.handled.add(key);
  return all;
}
