import { randomUUID } from 'node:crypto';
import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import { type Delivery, type FinishedDelivery, NO_EFFECTS, type TakeRequest } from '../../core/consumers.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import { isTransient, retryDelayMs } from '../transport/retry.js';
import { tryShared } from '../transport/shared-calls.js';

/** How long a node holds a call open when it has no events. */
const WAIT_MS = 1_500;
/** The deadline of a call, in case the node does not answer. */
const CALL_MS_MAX = 5_000;
/**
 * @limit consumer Time for a closing consumer to save its results. `onError` is called, and the events are delivered
 * again.
 */
const REPORT_MS_MAX = 10_000;
/**
 * Outcomes larger than this are sent in a separate call. On the multiplexed stream, an oversized message could end
 * other calls.
 */
const SHARED_REPORT_BYTES_MAX = 16 * 1024;
const LEAVE_MS_MAX = 1_000;
const FAILURES_COUNTED_MAX = 10;

export type Outcome = FinishedDelivery['outcome'];

export interface EventSourceOptions {
  nodes: ClusterConnections;
  nodeId: string;
  request: () => Omit<
    TakeRequest,
    'nodeId' | 'sessionId' | 'waitMs' | 'receivedId' | 'isLeaving' | 'doneIds'
  >;
  onDeliveries: (deliveries: readonly Delivery[]) => void;
  /** Called when the node refuses a delivery's effects. */
  onRefusal: (delivery: Delivery, error: RingfoldError) => void;
  /** Called when an outcome did not reach the node, which will deliver the event again. */
  onUnreported: (delivery: Delivery, error: RingfoldError) => void;
}

interface Finished {
  readonly delivery: Delivery;
  readonly outcome: Outcome;
}

/** Takes a consumer's events from one node, and reports their outcomes. */
export class EventSource {
  private readonly options: EventSourceOptions;
  private readonly sessionId = randomUUID();
  /**
   * When to stop retrying the report of outcomes. Only `leave` sets a time, because the node waits for an outcome as
   * long as the session lives.
   */
  private givesUpAtMs = Number.POSITIVE_INFINITY;
  /** The id of the last delivery received. */
  private receivedId = 0;
  private finished: Finished[] = [];
  private reporting: Promise<void> | undefined;

  constructor(options: EventSourceOptions) {
    this.options = options;
  }

  /** Takes events until it is aborted or the node leaves the cluster. @throws if the consumer is refused */
  async run(signal: AbortSignal): Promise<void> {
    const { nodes, nodeId, onDeliveries } = this.options;
    for (let failures = 0; !signal.aborted && nodes.followNodes().includes(nodeId);) {
      const plain = this.takePlain();
      const doneIds = plain.map(({ delivery }) => delivery.id);
      try {
        const deliveries = await this.take(
          { waitMs: WAIT_MS, isLeaving: false, doneIds },
          CALL_MS_MAX,
          signal,
        );
        failures = 0;
        this.receivedId = deliveries.at(-1)?.id ?? this.receivedId;
        // Wait one turn of the event loop. Handlers without I/O finish in it, so the next `take` reports their events
        // and `reportAll` needs no extra call.
        const turn = new Promise((resolve) => setImmediate(resolve));
        onDeliveries(deliveries);
        await turn;
      } catch (thrown) {
        const error = RingfoldError.from(thrown);
        // The failed call may not have reached the node, so queue its outcomes to be reported again.
        if (error.code !== 'CLOSED')
          for (const { delivery, outcome } of plain) this.finish(delivery, outcome);
        if (signal.aborted) return;
        if (!isTransient(error) && error.code !== 'DEADLINE_EXCEEDED') throw error;
        failures = Math.min(failures + 1, FAILURES_COUNTED_MAX);
        await this.pause(failures, error, signal);
      }
    }
  }

  finish(delivery: Delivery, outcome: Outcome): void {
    this.finished.push({ delivery, outcome });
    this.reporting ??= this.reportAll();
  }

  /** Ends the session, so that other processes get its unfinished events at once. */
  async leave(): Promise<void> {
    this.givesUpAtMs = performance.now() + REPORT_MS_MAX;
    await this.reporting;
    // If this fails, the node notices by itself a few seconds later.
    await this.take({ waitMs: 0, isLeaving: true, doneIds: [] }, LEAVE_MS_MAX, undefined).catch(
      () => undefined,
    );
  }

  /** Takes the finished events without effects. The node cannot refuse them, so they need no answer. */
  private takePlain(): Finished[] {
    const plain: Finished[] = [];
    const others: Finished[] = [];
    for (const one of this.finished) {
      const isPlain = one.outcome === NO_EFFECTS && one.delivery.subject.kind === 'event';
      (isPlain && plain.length < LIMITS.consumerCapacityMax ? plain : others).push(one);
    }
    this.finished = others;
    return plain;
  }

  private async take(
    call: Pick<TakeRequest, 'waitMs' | 'isLeaving' | 'doneIds'>,
    withinMs: number,
    signal: AbortSignal | undefined,
  ): Promise<readonly Delivery[]> {
    const { nodes, nodeId, request } = this.options;
    const { takeEvents } = CUSTOMER_STORE_SERVICE;
    const { sessionId, receivedId } = this;
    const encoded = takeEvents.requestSerialize({ ...request(), ...call, nodeId, sessionId, receivedId });
    return await nodes
      .connectionTo(nodeId)
      .unary(takeEvents, encoded, { deadlineAtMs: performance.now() + withinMs, signal });
  }

  /** Reports outcomes in batches. Outcomes that arrive during a call go with the next one. */
  private async reportAll(): Promise<void> {
    // Wait a turn, so that handlers that wait for nothing share a batch.
    await new Promise((resolve) => setImmediate(resolve));
    while (this.finished.length > 0)
      await this.reportWithRetries(this.finished.splice(0, LIMITS.consumerCapacityMax));
    this.reporting = undefined;
  }

  /** Never rejects. */
  private async reportWithRetries(batch: readonly Finished[]): Promise<void> {
    for (let failures = 1; ; failures = Math.min(failures + 1, FAILURES_COUNTED_MAX)) {
      try {
        return await this.report(batch);
      } catch (thrown) {
        const error = RingfoldError.from(thrown);
        const isShutOut = ['CLOSED', 'UNAUTHENTICATED', 'PERMISSION_DENIED'].includes(error.code);
        if (isShutOut || performance.now() > this.givesUpAtMs) {
          for (const { delivery } of batch) this.options.onUnreported(delivery, error);
          return;
        }
        const isRefused = error.code === 'REQUEST_TOO_LARGE' || error.code === 'INVALID_ARGUMENT';
        if (isRefused && batch.length > 1) {
          // One outcome can spoil a whole call, and must not hold up the others.
          const half = batch.length >> 1;
          await this.reportWithRetries(batch.slice(0, half));
          return await this.reportWithRetries(batch.slice(half));
        }
        const { delivery, outcome } = batch[0]!;
        if (isRefused && outcome.kind === 'done') return this.options.onRefusal(delivery, error);
        await this.pause(failures, error, undefined);
      }
    }
  }

  private async report(batch: readonly Finished[]): Promise<void> {
    const { nodes, nodeId, request, onRefusal } = this.options;
    const { finishEvents } = CUSTOMER_STORE_SERVICE;
    const { consumer } = request();
    const { sessionId } = this;
    const deliveries = batch.map(({ delivery: { id }, outcome }) => ({ id, outcome }));
    const encoded = finishEvents.requestSerialize({ nodeId, consumer: consumer.name, sessionId, deliveries });
    const connection = nodes.connectionTo(nodeId);
    const bounds = { deadlineAtMs: performance.now() + CALL_MS_MAX, signal: undefined };
    const shared =
      encoded.length <= SHARED_REPORT_BYTES_MAX
        ? await tryShared({ connection, isPassedOn: true }, 'finishEvents', '', encoded, bounds)
        : undefined;
    const results = shared ?? (await connection.unary(finishEvents, encoded, bounds));
    // CANCELLED means that another process has the event by now.
    for (const [at, error] of results.entries())
      if (error !== undefined && error.code !== 'CANCELLED') onRefusal(batch[at]!.delivery, error);
  }

  private async pause(
    failures: number,
    error: RingfoldError,
    signal: AbortSignal | undefined,
  ): Promise<void> {
    const bounds = { deadlineAtMs: Number.POSITIVE_INFINITY, signal };
    // An interrupted pause is ignored, because the caller checks for the end itself.
    await this.options.nodes.pause(retryDelayMs(failures, error.retryAfterMs), bounds).catch(() => undefined);
  }
}
