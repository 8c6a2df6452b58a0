import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import { decodeCheckpoint } from '../../codec/checkpoint.js';
import { isBehindTruncation, offering, pastTruncations } from '../../codec/truncated-checkpoint.js';
import { checkAsksForRemovals } from '../../codec/wire/subscribe.js';
import type { SubscribeRequest, SubscriptionStep } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { checkArray, checkOptionNames, invalid, shown } from '../check-arguments.js';
import { tracedStream } from '../tracing/call-trace.js';
import type { CallBounds } from '../transport/call-bounds.js';
import { withCallerStack } from '../transport/call-origin.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import type { Connection } from '../transport/connection.js';
import type { ResponseStream } from '../transport/response-stream.js';
import { SilentNode, unlessSilent } from '../transport/silence-timeout.js';
import { StreamBreaks } from '../transport/stream-breaks.js';
import type {
  RedactionItem,
  RemovalItem,
  SubscribeOptions,
  SubscribeWithRedactionsOptions,
  Subscription,
  SubscriptionItem,
} from '../types.js';
import { type EncodedItem, itemsOf } from './subscription-items.js';

export { pastTruncations };

type Item = SubscriptionItem | RemovalItem | RedactionItem;
type EncodedSubscription = Subscription<Exclude<Item, { kind: 'event' }> | EncodedItem>;

const ignore = () => undefined;

/**
 * Follows events, and resumes after the last received step when the connection breaks. Once started it retries for
 * ever, unless it has a deadline or a signal. It begins at once, even if it is never iterated, because writes may wait for
 * that (starting-subscriptions.ts). After its first step it reads only as fast as items are consumed.
 */
export class GrpcSubscription implements Subscription<Item> {
  private readonly nodes: ClusterConnections;
  /** The connection of the latest attempt. */
  private connection: Connection;
  private readonly request: SubscribeRequest;
  private readonly bounds: CallBounds;
  private readonly patienceMs: number;
  private readonly breaks: StreamBreaks;
  private readonly items: AsyncGenerator<Item, void, undefined>;
  private readonly closing = new AbortController();
  /** The checkpoint of the last received step. */
  private received: string;
  /** The last item, or a step without events that came after it. */
  private lastTaken: { readonly checkpoint: string } | undefined;
  private hasBegun = false;
  private wasCaughtUp = false;
  #isEncoded = false;

  /** Makes a client's new subscription yield the events of each step together, without parsing them. */
  static encoded(subscription: Subscription<Item>): EncodedSubscription {
    (subscription as GrpcSubscription).#isEncoded = true;
    return subscription as EncodedSubscription;
  }

  /** @throws CLOSED, CANCELLED, DEADLINE_EXCEEDED */
  constructor(nodes: ClusterConnections, request: SubscribeRequest, bounds: CallBounds, patienceMs: number) {
    this.nodes = nodes;
    this.connection = nodes.any();
    this.patienceMs = patienceMs;
    this.request = request;
    const signals = [this.closing.signal, ...(bounds.signal === undefined ? [] : [bounds.signal])];
    this.bounds = { ...bounds, signal: AbortSignal.any(signals) };
    this.breaks = new StreamBreaks(nodes, this.bounds);
    this.received = request.start.kind === 'checkpoint' ? request.start.checkpoint : '';
    nodes.throwIfEnded(this.bounds);
    const steps = this.#steps();
    const first = steps.next();
    // The iteration reports a failure.
    const settled = first.then(ignore, ignore);
    if (request.start.kind === 'now') nodes.starting.add(settled);
    this.items = tracedStream(CUSTOMER_STORE_SERVICE.subscribe, bounds, this.#follow(first, steps));
  }

  get checkpoint(): string {
    if (this.lastTaken !== undefined) return this.lastTaken.checkpoint;
    return this.request.start.kind === 'checkpoint' ? this.request.start.checkpoint : '';
  }

  close(): void {
    this.closing.abort();
  }

  /** A second iteration continues where the first stopped. Leaving an iteration closes the subscription. */
  [Symbol.asyncIterator](): AsyncIterator<Item> {
    return this.items;
  }

  async *#follow(
    first: Promise<IteratorResult<SubscriptionStep>>,
    rest: AsyncGenerator<SubscriptionStep, void, undefined>,
  ): AsyncGenerator<Item, void, undefined> {
    const { signal } = this.closing;
    try {
      if (signal.aborted) return;
      for (let step = await first; !step.done && !signal.aborted; step = await rest.next()) {
        // `yield*` would wrap each item in further promises.
        for (const item of this.take(step.value)) yield item;
      }
    } catch (thrown) {
      throw withCallerStack(RingfoldError.from(thrown));
    } finally {
      await rest.return();
    }
  }

  async *#steps(): AsyncGenerator<SubscriptionStep, void, undefined> {
    while (!this.closing.signal.aborted) {
      try {
        const { address } = this.connection;
        for await (const step of unlessSilent(this.ask(), address, () => this.silenceMsMax)) {
          this.hasBegun = true;
          this.breaks.progressed();
          yield step;
          if (this.closing.signal.aborted) return;
        }
        // A node only ends a subscription with an error, so treat a clean end as a break.
        throw new RingfoldError('UNAVAILABLE', 'the node ended the subscription');
      } catch (thrown) {
        // A node cannot offer a long checkpoint, because an error has limited room.
        if (isBehindTruncation(thrown) && thrown.details.checkpoint === undefined && this.received !== '')
          throw offering(thrown, pastTruncations(this.received));
        await this.askAgain(RingfoldError.from(thrown));
      }
    }
  }

  private *take(step: SubscriptionStep): Generator<Item, void, undefined> {
    const before = this.received;
    this.received = step.checkpoint;
    // An empty step advances the checkpoint too, since all earlier items have been taken. Otherwise a subscriber with a
    // narrow filter would start far back after a restart.
    if (step.events.length === 0 && step.removals === undefined) this.lastTaken = step;
    for (const item of itemsOf(step, before, this.#isEncoded)) {
      // Every resumed call catches up again, but `caughtUp` is promised only once.
      if (item.kind === 'caughtUp') {
        if (this.wasCaughtUp) continue;
        this.wasCaughtUp = true;
      }
      this.lastTaken = item;
      yield item as Item;
      if (this.closing.signal.aborted) return;
    }
  }

  /** Silence before the start suggests a wrong address. After the start, the subscription waits for ever. */
  private get silenceMsMax(): number {
    return this.hasBegun ? Number.POSITIVE_INFINITY : this.patienceMs;
  }

  private async askAgain(error: RingfoldError): Promise<void> {
    const patienceMs = error instanceof SilentNode ? 0 : this.silenceMsMax;
    try {
      this.nodes.recordFailure(this.connection, error);
      if (!this.hasBegun && this.request.start.kind === 'now') this.nodes.starting.recordFailure(error);
      await this.breaks.wait(error, patienceMs);
      this.connection = this.nodes.any(this.connection);
    } catch (thrown) {
      if (!this.closing.signal.aborted) throw thrown;
    }
  }

  private ask(): ResponseStream<SubscriptionStep> {
    const { subscribe } = CUSTOMER_STORE_SERVICE;
    const start =
      this.received === '' ? this.request.start : { kind: 'checkpoint' as const, checkpoint: this.received };
    return this.connection.serverStream(
      subscribe,
      subscribe.requestSerialize({ ...this.request, start }),
      this.bounds,
    );
  }
}

/** @throws INVALID_ARGUMENT, INVALID_CHECKPOINT */
export function subscribeRequest(
  options: SubscribeOptions & Partial<SubscribeWithRedactionsOptions>,
): SubscribeRequest {
  const { partitions = [], aggregates = [], eventTypes = [], removals = false, asStored = false } = options;
  checkArray(partitions, 'partitions');
  checkArray(aggregates, 'aggregates');
  checkArray(eventTypes, 'eventTypes');
  for (const partition of partitions) {
    if (!Number.isInteger(partition) || partition < 0) {
      throw invalid(`partitions must be numbers from 0 on, not ${shown(partition)}`);
    }
  }
  for (const name of [...aggregates, ...eventTypes]) {
    if (typeof name !== 'string')
      throw invalid(`aggregates and eventTypes must be strings, not ${shown(name)}`);
  }
  if (typeof removals !== 'boolean') throw invalid(`removals must be true or false, not ${shown(removals)}`);
  if (typeof asStored !== 'boolean') throw invalid(`asStored must be true or false, not ${shown(asStored)}`);
  const { redactions = false } = options;
  if (typeof redactions !== 'boolean')
    throw invalid(`redactions must be true or false, not ${shown(redactions)}`);
  if (redactions) checkAsksForRemovals(removals);
  return {
    start: start(options.from),
    partitions,
    aggregateTypes: aggregates,
    eventTypes,
    removals,
    ...(redactions && { redactions }),
    asStored,
  };
}

function start(from: SubscribeOptions['from'] = 'now'): SubscribeRequest['start'] {
  if (from === 'beginning' || from === 'now') return { kind: from };
  if (typeof from !== 'object' || from === null || typeof from.checkpoint !== 'string') {
    throw invalid(`from must be beginning, now or { checkpoint }, not ${shown(from)}`);
  }
  checkOptionNames(from, ['checkpoint']);
  // Fail here for an invalid checkpoint, not when the first event is awaited.
  decodeCheckpoint(from.checkpoint);
  return { kind: 'checkpoint', checkpoint: from.checkpoint };
}
