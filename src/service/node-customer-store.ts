import { decodeSessionToken, type SessionToken } from '../codec/session-token.js';
import type {
  AppendRequest,
  AppendResult,
  CallContext,
  CustomerHistory,
  CustomerStore,
  ExplainRequest,
  Explanation,
  ExportChunk,
  ExportRequest,
  GetRequest,
  GetResult,
  GetValuesRequest,
  GetValuesResult,
  ReadBatch,
  ReadRequest,
  RemoveRequest,
  RemoveResult,
  RestoreResult,
  SubscribeRequest,
  SubscriptionStep,
  WriteRequest,
  WriteResult,
} from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import { customerHash } from '../core/hash.js';
import { isSameRange } from '../core/key-range.js';
import type { Model } from '../core/model/model.js';
import { checkAggregateType, checkCustomerId } from '../core/names.js';
import { checkHistory } from '../core/stream/check-history.js';
import type { MarkedPosition } from '../core/stream/history-marks.js';
import type { Semaphore } from '../lib/semaphore.js';
import type { Partition, PlacedRead } from '../partition/partition.js';
import { withNewestStates } from '../partition/retention/exported-truncations.js';
import { hasMovedOn } from '../partition/split/moved-on.js';
import { eventsSizeBytes, writeSizeBytes } from '../partition/write/prepare-append.js';
import type { Clock } from '../ports/clock.js';
import type { Logger } from '../ports/logger.js';
import { RETRY_WHEN_FULL_MS } from '../ports/partition-log.js';
import { type AtPartition, Intake, type IntakeNumbers } from './intake/intake.js';
import type { PartitionDirectory } from './partition-directory.js';
import { subscribe } from './subscribe/subscription.js';

/** About what one that is restored takes. */
const REMOVED_APPEND_BYTES = 50;

export interface NodeCustomerStoreOptions {
  directory: PartitionDirectory;
  clock: Clock;
  logger: Logger;
  model: Model;
  scans: Semaphore;
  /** Data of all appends that wait for their answers. */
  appendBytesMax: number;
}

/** Sends each request to its customer's partition: the one door for gRPC and for embedded use. */
export class NodeCustomerStore implements CustomerStore {
  private readonly options: NodeCustomerStoreOptions;
  private readonly closing = new AbortController();
  /** Undefined if the model has no stages. */
  private readonly intake: Intake | undefined;
  private appendBytes = 0;

  constructor(options: NodeCustomerStoreOptions) {
    this.options = options;
    const { model, clock, logger } = options;
    if (model.intake.length > 0)
      this.intake = new Intake({ model, clock, logger, at: (...call) => this.at(...call) });
  }

  get intakeNumbers(): IntakeNumbers {
    return this.intake?.numbers ?? { waitingEvents: 0, stages: [] };
  }

  /** Of the appends that wait for their answers. */
  get waitingAppendBytes(): number {
    return this.appendBytes;
  }

  async append(request: AppendRequest, context: CallContext): Promise<AppendResult> {
    const { partition, hash } = this.route(request.customerId);
    const sizeBytes = eventsSizeBytes(request.events);
    this.checkRoom(sizeBytes);
    this.appendBytes += sizeBytes;
    try {
      if (this.intake !== undefined) return await this.intake.append(request, context);
      return await partition.writes
        .append(request, hash, context)
        .catch((error) => this.whereItIsNow(error, partition, request, () => this.append(request, context)));
    } finally {
      this.appendBytes -= sizeBytes;
    }
  }

  async write(request: WriteRequest, context: CallContext): Promise<WriteResult> {
    const { partition, hash } = this.route(request.customerId);
    const sizeBytes = writeSizeBytes(request);
    this.checkRoom(sizeBytes);
    this.appendBytes += sizeBytes;
    try {
      if (this.intake !== undefined) return await this.intake.write(request, context);
      return await partition.writes
        .write(request, hash, context)
        .catch((error) => this.whereItIsNow(error, partition, request, () => this.write(request, context)));
    } finally {
      this.appendBytes -= sizeBytes;
    }
  }

  getValues(request: GetValuesRequest, { room }: CallContext): GetValuesResult | Promise<GetValuesResult> {
    const { partition, hash } = this.route(request.customerId);
    return partition.getValues(this.placed(request, partition), hash, room);
  }

  get(request: GetRequest, { room }: CallContext): GetResult | Promise<GetResult> {
    const { partition, hash } = this.route(request.customerId);
    const placed = this.placed(request, partition);
    const { backupTakenAtMs: comparableUntilMs } = this.options.directory;
    const isUnproven = request.notModifiedSince !== undefined && !request.notModifiedSince.sessionToken;
    const needsLimit = isUnproven && comparableUntilMs !== undefined;
    return partition.get(needsLimit ? { ...placed, comparableUntilMs } : placed, hash, room);
  }

  async *read(request: ReadRequest, context: CallContext): AsyncIterable<ReadBatch> {
    const { partition, hash } = this.route(request.customerId);
    for await (const batch of partition.read(this.placed(request, partition), hash)) {
      this.checkGoingOn(context);
      yield batch;
    }
  }

  async *subscribe(request: SubscribeRequest, context: CallContext): AsyncIterable<SubscriptionStep> {
    this.checkOpen();
    const { directory, clock, scans } = this.options;
    const signals = context.signal === undefined ? [] : [context.signal];
    const signal = AbortSignal.any([...signals, this.closing.signal]);
    yield* subscribe({ directory, clock, scans, request, context: { ...context, signal } });
    this.checkOpen();
  }

  async remove(request: RemoveRequest, context: CallContext): Promise<RemoveResult> {
    if (request.aggregateType !== undefined) checkAggregateType(request.aggregateType);
    const { partition } = this.route(request.customerId);
    if (this.intake !== undefined) return await this.intake.remove(request, context);
    return await partition.writes
      .remove(request, context)
      .catch((error) => this.whereItIsNow(error, partition, request, () => this.remove(request, context)));
  }

  async explain(request: ExplainRequest, context: CallContext): Promise<Explanation> {
    const { partition, hash } = this.route(request.customerId);
    return await partition.explain(request, hash, context);
  }

  async *export(request: ExportRequest, context: CallContext): AsyncIterable<ExportChunk> {
    this.checkOpen();
    const { customerId, partition: number = 0 } = request;
    const partition =
      customerId === undefined ? this.options.directory.partition(number) : this.route(customerId).partition;
    for await (const chunk of partition.export(request)) {
      this.checkGoingOn(context);
      yield chunk;
    }
  }

  async restore(history: CustomerHistory, context: CallContext): Promise<RestoreResult> {
    this.checkOpen();
    checkHistory(history);
    const { directory } = this.options;
    const partition = directory.partition(directory.map.numberOf(history.customerHash));
    const appendIds = history.removedAppends.length + (history.knownAppends?.length ?? 0);
    const sizeBytes = eventsSizeBytes(history.events) + appendIds * REMOVED_APPEND_BYTES;
    this.checkRoom(sizeBytes);
    this.appendBytes += sizeBytes;
    try {
      return await partition.restore(withNewestStates(history, this.options.model), context);
    } finally {
      this.appendBytes -= sizeBytes;
    }
  }

  private async at<Result>(customerId: string, call: AtPartition<Result>): Promise<Result> {
    const { partition, hash } = this.route(customerId);
    return await call(partition.writes, hash).catch((error) =>
      this.whereItIsNow(error, partition, { customerId }, () => this.at(customerId, call)),
    );
  }

  /** Nothing was done if the customer has moved to another partition since the request came: then that one is asked. */
  private async whereItIsNow<Result>(
    error: unknown,
    partition: Partition,
    { customerId }: { customerId: string },
    again: () => Promise<Result>,
  ): Promise<Result> {
    if (!hasMovedOn(error)) throw error;
    await partition.splitting.opened;
    if (this.route(customerId).partition === partition) throw error;
    return await again();
  }

  /** Takes no more requests; those under way are answered, subscriptions end with UNAVAILABLE. */
  close(): void {
    this.closing.abort();
    this.intake?.close();
  }

  private route(customerId: string): { partition: Partition; hash: number } {
    this.checkOpen();
    checkCustomerId(customerId);
    const hash = customerHash('', customerId);
    const { directory } = this.options;
    return { partition: directory.partition(directory.map.numberOf(hash)), hash };
  }

  /** Looks at the session token, if any. */
  private placed<Request extends GetRequest | ReadRequest | GetValuesRequest>(
    request: Request,
    partition: Partition,
  ): PlacedRead<Request> {
    const held = 'notModifiedSince' in request ? this.heldPosition(request, partition) : undefined;
    if (request.consistency !== 'session' || request.sessionToken === '')
      return held === undefined ? request : { held, ...request };
    const { clusterId } = this.options.directory;
    const token = decodeSessionToken(request.sessionToken);
    if (token.clusterId !== clusterId) {
      const message =
        `the session token is of cluster ${token.clusterId}, this is ${clusterId}. If this cluster was restored from ` +
        'that one, writes after the backup are lost: check them, then begin a new session or read without the token';
      throw new RingfoldError('INVALID_SESSION_TOKEN', message);
    }
    // One of another customer's partition says nothing here.
    if (!this.isNear(token, partition)) return { held, ...request };
    // One of a range that is divided otherwise here, or was: whoever leads has seen all that it stands for.
    if (!this.isOf(token, partition))
      return Object.assign({}, request, { held, consistency: 'linearizable' as const });
    return { held, session: { index: token.index, mark: token.mark ?? 0 }, ...request };
  }

  /** @throws INVALID_SESSION_TOKEN */
  private heldPosition({ notModifiedSince }: GetRequest, partition: Partition): MarkedPosition | undefined {
    const text = notModifiedSince?.sessionToken ?? '';
    if (text === '') return undefined;
    const token = decodeSessionToken(text);
    if (token.clusterId !== this.options.directory.clusterId || !this.isOf(token, partition))
      return undefined;
    return { index: token.index, mark: token.mark ?? 0 };
  }

  /** Both are, or were once, parts of the same partition. */
  private isNear(token: SessionToken, { range }: Partition): boolean {
    return token.partition === this.options.directory.map.foundedNumberOf(range.start);
  }

  private isOf(token: SessionToken, { range }: Partition): boolean {
    return isSameRange(range, token.range ?? this.options.directory.map.foundedRange(token.partition));
  }

  /** Mailboxes count requests; a million bytes each, they would hold more than any memory. */
  private checkRoom(sizeBytes: number): void {
    const { appendBytesMax } = this.options;
    if (this.appendBytes + sizeBytes <= appendBytesMax) return;
    throw new RingfoldError(
      'RESOURCE_EXHAUSTED',
      `appends with ${this.appendBytes} bytes are waiting, ${appendBytesMax} may; try again in ${RETRY_WHEN_FULL_MS} ms`,
      { retryAfterMs: RETRY_WHEN_FULL_MS },
    );
  }

  private checkOpen(): void {
    if (this.closing.signal.aborted) throw new RingfoldError('UNAVAILABLE', 'the node is stopping');
    if (!this.options.directory.map.isEmpty) return;
    throw new RingfoldError('UNAVAILABLE', 'the node does not belong to a cluster yet; it is joining');
  }

  private checkGoingOn({ signal, deadlineMs }: CallContext): void {
    if (signal?.aborted) throw new RingfoldError('CANCELLED', 'the caller cancelled');
    if (this.options.clock.monotonicMs() >= deadlineMs) {
      throw new RingfoldError('DEADLINE_EXCEEDED', 'the deadline passed before all events were read');
    }
  }
}
