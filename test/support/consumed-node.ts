import { onTestFinished } from 'vitest';
import { MemoryStore } from '../../src/adapters/memory/memory-store.js';
import { systemClock } from '../../src/adapters/system-clock.js';
import type {
  ChangeConsumerRequest,
  ConsumerView,
  Delivery,
  DeliveryDone,
  DeliveryFailed,
  TakeRequest,
} from '../../src/core/consumers.js';
import type { AppendRequest } from '../../src/core/customer-store.js';
import type { RingfoldError } from '../../src/core/errors.js';
import type { JobObserver } from '../../src/partition/jobs.js';
import type { ScopeOperation } from '../../src/partition/partition-scope.js';
import type { Consumers } from '../../src/service/consumers/consumers.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { anyCall, openTestNode, type TestNodeOptions } from './open-node.js';
import { anAppend, anOrder } from './store-requests.js';
import { waitUntil } from './wait-until.js';

export const MAIL = { name: 'mail', aggregateTypes: ['customer'], eventTypes: [] };
export const HOUR_MS = 3_600_000;

export function done(more: Partial<DeliveryDone> = {}): DeliveryDone {
  return { kind: 'done', state: undefined, writes: [], later: [], cancelled: [], ...more };
}

export function failure(more: Partial<DeliveryFailed> = {}): DeliveryFailed {
  return { kind: 'failed', message: 'no such address', retryAfterMs: HOUR_MS, isParked: false, ...more };
}

/** `ana 0` for an event, `ana remind` for a timer. */
export function nameOf({ subject }: Delivery): string {
  if (subject.kind === 'event') return `${subject.event.customerId} ${subject.event.revision}`;
  if (subject.kind === 'refusal') return `${subject.refusal.customerId} refused`;
  return `${subject.timer.customerId} ${subject.timer.name}`;
}

type OpenNode = (options: TestNodeOptions) => Promise<RingfoldNode>;

/** A node whose clocks can jump, and one process of the consumer `mail` that a test plays call by call. */
export class ConsumedNode {
  node!: RingfoldNode;
  wallAheadMs = 0;
  /** For every call that takes events. */
  request: Partial<TakeRequest> = {};
  /** Called for each operation of the consumer's job. */
  onOperation: ((operation: ScopeOperation) => Promise<void> | undefined) | undefined;
  private monotonicAheadMs = 0;
  private readonly receivedIds = new Map<string, number>();
  /** The node's store, unless the test opens the node in its own way. */
  readonly store = new MemoryStore();
  private readonly openNode: OpenNode;

  private constructor(openNode: OpenNode) {
    this.openNode = openNode;
  }

  static async open(options: TestNodeOptions = {}, openNode: OpenNode = openTestNode): Promise<ConsumedNode> {
    const opened = new ConsumedNode(openNode);
    await opened.start(options);
    onTestFinished(() => opened.node.close());
    return opened;
  }

  get consumers(): Consumers {
    return this.node.consumers as Consumers;
  }

  /** Only what is stored is left, as with a new leader. */
  async restart(options: TestNodeOptions = {}): Promise<void> {
    await this.node.close();
    await this.start(options);
  }

  jump(durationMs: number): void {
    this.monotonicAheadMs += durationMs;
  }

  /** The process falls silent, and the next call is of a new one. */
  loseProcess(): void {
    this.jump(5000);
    this.consumers.poll();
  }

  async append(customerId: string, more: Partial<AppendRequest> = {}): Promise<void> {
    await this.node.store.append(anAppend(customerId, [anOrder('1')], more), anyCall);
  }

  /** One call. */
  async ask(more: Partial<TakeRequest> = {}): Promise<readonly Delivery[]> {
    const { sessionId = 'process' } = { ...this.request, ...more };
    const receivedId = this.receivedIds.get(sessionId) ?? 0;
    const request: TakeRequest = {
      nodeId: '',
      consumer: MAIL,
      start: { kind: 'beginning' },
      sessionId,
      capacity: 1000,
      waitMs: 0,
      receivedId,
      isLeaving: false,
      doneIds: [],
      ...this.request,
      ...more,
    };
    const answer = this.consumers.takeEvents(request, anyCall);
    // No test should wait for the node's own poll.
    this.consumers.poll();
    const deliveries = await answer;
    if (deliveries.length > 0) this.receivedIds.set(sessionId, deliveries.at(-1)!.id);
    return deliveries;
  }

  /** Asks until at least so many have come. */
  async take(count: number): Promise<Delivery[]> {
    const taken: Delivery[] = [];
    await waitUntil(async () => taken.push(...(await this.ask({ waitMs: 100 }))) >= count, `taking ${count}`);
    return taken;
  }

  /** Resolves with the first refusal. */
  async finish(
    taken: readonly Delivery[],
    outcome: DeliveryDone | DeliveryFailed,
  ): Promise<RingfoldError | undefined> {
    const deliveries = taken.map(({ id }) => ({ id, outcome }));
    const { sessionId = 'process' } = this.request;
    const request = { nodeId: '', consumer: MAIL.name, sessionId, deliveries };
    return (await this.consumers.finishEvents(request, anyCall)).find((error) => error !== undefined);
  }

  /** Appends an event, takes it and finishes it. */
  async handle(
    customerId: string,
    outcome: DeliveryDone | DeliveryFailed,
  ): Promise<RingfoldError | undefined> {
    await this.append(customerId);
    return await this.finish(await this.take(1), outcome);
  }

  readonly view = async (): Promise<ConsumerView | undefined> =>
    (await this.consumers.listConsumers({ nodeId: '', consumer: MAIL.name, limit: 100 }, anyCall))[0];

  change(action: ChangeConsumerRequest['action'], customerId?: string): Promise<number> {
    return this.consumers.changeConsumer({ nodeId: '', consumer: MAIL.name, action, customerId }, anyCall);
  }

  private async start(options: TestNodeOptions): Promise<void> {
    const clock = {
      ...systemClock,
      nowMs: () => systemClock.nowMs() + this.wallAheadMs,
      monotonicMs: () => systemClock.monotonicMs() + this.monotonicAheadMs,
    };
    const jobObserver: JobObserver = {
      observe: (job, _partition, operation) =>
        job === 'consumer' ? this.onOperation?.(operation) : undefined,
    };
    this.node = await this.openNode({
      store: this.store,
      clock,
      settings: { partitions: 1 },
      parts: { jobObserver },
      ...options,
    });
    await this.node.start({ client: 'localhost:1', control: 'localhost:2' });
  }
}
