import type { Submitter } from '../api/call.js';
import { orThrow } from '../codec/method.js';
import { decodeSessionToken, type SessionToken } from '../codec/session-token.js';
import type { ConsumerState, CustomerRequest } from '../core/access-report.js';
import type { CheckAppendsRequest, CheckAppendsResult } from '../core/append-checks.js';
import { CallEnd } from '../core/call-end.js';
import { checkAggregateType } from '../core/check-names.js';
import type { CustomerReading, WantedCustomer } from '../core/customer-reading.js';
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
  StoredStreamPart,
  SubscribeRequest,
  SubscriptionStep,
  WriteRequest,
  WriteResult,
} from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import { isSameRange } from '../core/key-range.js';
import type { Model } from '../core/model/model.js';
import { writingModel } from '../core/model/rollout.js';
import { withBackfills } from '../core/model/segment-events.js';
import type { RedactRequest, RedactResult } from '../core/redaction.js';
import { checkHistory } from '../core/stream/check-history.js';
import type { MarkedPosition } from '../core/stream/term-marks.js';
import { relay } from '../lib/async/reply.js';
import type { Semaphore } from '../lib/async/semaphore.js';
import { checkFitsPreviousModel } from '../partition/history/check-restore-during-rollout.js';
import type { Partition } from '../partition/partition.js';
import type { PlacedRead } from '../partition/read/customer-reads.js';
import { withNewestStates } from '../partition/retention/exported-truncations.js';
import { checkAppends } from '../partition/write/check-appends.js';
import { eventsSizeBytes, writeSizeBytes } from '../partition/write/prepare-append.js';
import { IncomingWrite, meetsStages } from '../partition/write/write-for-stages.js';
import { checkStillWanted } from '../ports/call-checks.js';
import type { Clock } from '../ports/clock.js';
import type { Logger } from '../ports/logger.js';
import { Intake, type IntakeNumbers } from './intake/intake.js';
import type { PartitionDirectory } from './partition-directory.js';
import { APPEND, CustomerPartitions, REMOVE, WRITE } from './routing/customer-partitions.js';
import { subscribe } from './subscribe/subscription.js';
import { WriteBudget } from './write-budget.js';

/** Roughly the memory of one append id in a restored history. */
const REMOVED_APPEND_BYTES = 50;

export interface NodeCustomerStoreOptions {
  directory: PartitionDirectory;
  clock: Clock;
  logger: Logger;
  model: Model;
  scans: Semaphore;
  /** Bounds the data of all writes that wait for their answers. */
  appendBytesMax: number;
}

/**
 * The handlers of calls on one customer. They serve only the partitions on this node, and throw NOT_OWNER otherwise.
 * Each public member with the name of a call is that call's handler.
 */
export class NodeCustomerStore implements Omit<CustomerStore, 'append' | 'write' | 'remove'> {
  private readonly options: NodeCustomerStoreOptions;
  private readonly partitions: CustomerPartitions;
  private readonly closing = new AbortController();
  /** Undefined if the model has no stages. */
  private readonly intake: Intake | undefined;
  private readonly budget: WriteBudget;

  constructor(options: NodeCustomerStoreOptions) {
    this.options = options;
    const { model, clock, logger, directory } = options;
    const partitions = new CustomerPartitions(directory);
    this.partitions = partitions;
    this.budget = new WriteBudget(options.appendBytesMax);
    if (model.intake.length > 0) this.intake = new Intake({ model, clock, logger, partitions });
  }

  get intakeNumbers(): IntakeNumbers {
    return this.intake?.numbers ?? { waitingEvents: 0, stages: [] };
  }

  get waitingAppendBytes(): number {
    return this.budget.reservedBytes;
  }

  readonly append: Submitter<AppendRequest, AppendResult> = {
    submit: (request, context, reply) => {
      const place = this.partitions.placeOf(request.customerId);
      const reserved = this.budget.reserve(eventsSizeBytes(request.events), reply);
      if (this.intake === undefined) this.partitions.write(place, APPEND, request, context, reserved);
      else relay(this.intake.append(request, context), reserved);
    },
  };

  readonly write: Submitter<WriteRequest, WriteResult> = {
    submit: (request, context, reply) => {
      const place = this.partitions.placeOf(request.customerId);
      const reserved = this.budget.reserve(writeSizeBytes(request), reply);
      if (this.intake === undefined) this.partitions.write(place, WRITE, request, context, reserved);
      else relay(this.intake.write(request, context), reserved);
    },
  };

  readonly remove: Submitter<RemoveRequest, RemoveResult> = {
    submit: (request, context, reply) => {
      if (request.aggregateType !== undefined) checkAggregateType(request.aggregateType);
      const place = this.partitions.placeOf(request.customerId);
      if (this.intake === undefined) this.partitions.write(place, REMOVE, request, context, reply);
      else relay(this.intake.remove(request, context), reply);
    },
  };

  async checkAppends(request: CheckAppendsRequest, context: CallContext): Promise<CheckAppendsResult> {
    const { partition, hash } = this.partitions.placeOf(request.customerId);
    const parts = {
      model: this.options.model,
      clock: partition.copy.clock,
      writes: partition.writes,
      hash,
      context,
      stages: this.intake,
    };
    const sizeBytes = eventsSizeBytes(request.appends.flatMap(({ events }) => events));
    this.budget.take(sizeBytes);
    try {
      return await checkAppends(parts, request);
    } finally {
      this.budget.giveBack(sizeBytes);
    }
  }

  /** Returns what the stages would make of a write, for a customer of any node. */
  async afterStages(write: WriteRequest, context: CallContext): Promise<WriteRequest> {
    const { model } = this.options;
    if (!meetsStages(model, write)) return write;
    const [passed] = await this.intake!.preview([new IncomingWrite(model, write)], context);
    return orThrow(passed!);
  }

  async redact(request: RedactRequest, context: CallContext): Promise<RedactResult> {
    const { partition, hash } = this.partitions.placeOf(request.customerId);
    return await partition.redactions.redact(request, hash, context);
  }

  getValues(request: GetValuesRequest, context: CallContext): GetValuesResult | Promise<GetValuesResult> {
    const { partition, hash } = this.partitions.placeOf(request.customerId);
    return partition.reads.values(this.placed(request, partition), hash, context);
  }

  get(request: GetRequest, context: CallContext): GetResult | Promise<GetResult> {
    const { partition, hash } = this.partitions.placeOf(request.customerId);
    const placed = this.placed(request, partition);
    if (request.notModifiedSince === undefined || request.notModifiedSince.sessionToken)
      return partition.reads.get(placed, hash, context);
    // Only a token says which code has made the caller's state.
    const { model, directory } = this.options;
    const hasCode = model.aggregate(request.aggregateType).codeFingerprint !== undefined;
    const comparableUntilMs = hasCode ? Number.NEGATIVE_INFINITY : directory.backupTakenAtMs;
    return partition.reads.get(
      comparableUntilMs === undefined ? placed : { ...placed, comparableUntilMs },
      hash,
      context,
    );
  }

  async *read(request: ReadRequest, context: CallContext): AsyncIterable<ReadBatch> {
    const { partition, hash } = this.partitions.placeOf(request.customerId);
    for await (const batch of partition.reads.read(this.placed(request, partition), hash, context)) {
      checkStillWanted(context, this.options.clock);
      yield batch;
    }
  }

  readCustomer(wanted: WantedCustomer, context: CallContext): CustomerReading | Promise<CustomerReading> {
    const { partition, hash } = this.partitions.placeOf(wanted.customerId);
    return partition.reads.customer(wanted, hash, context);
  }

  async *storedStream(request: GetRequest, context: CallContext): AsyncIterable<StoredStreamPart> {
    const { partition, hash } = this.partitions.placeOf(request.customerId);
    for await (const part of partition.reads.storedStream(this.placed(request, partition), hash)) {
      checkStillWanted(context, this.options.clock);
      yield part;
    }
  }

  async *subscribe(request: SubscribeRequest, context: CallContext): AsyncIterable<SubscriptionStep> {
    this.partitions.checkOpen();
    const { directory, clock, scans } = this.options;
    // `AbortSignal.any` would leave a reference in `closing` for each subscription, which outlives it.
    const ended = new AbortController();
    const untimed = { ...context, deadlineMs: Number.POSITIVE_INFINITY };
    const end = new CallEnd(untimed, clock, () => ended.abort(), this.closing.signal);
    try {
      yield* subscribe({ directory, clock, scans, request, context: { ...context, signal: ended.signal } });
    } finally {
      end.close();
    }
    this.partitions.checkOpen();
  }

  async explain(request: ExplainRequest, context: CallContext): Promise<Explanation> {
    const { partition, hash } = this.partitions.placeOf(request.customerId);
    return await partition.reads.explain(request, hash, context);
  }

  async getConsumerStates(
    { customerId }: CustomerRequest,
    context: CallContext,
  ): Promise<readonly ConsumerState[]> {
    const { partition, hash } = this.partitions.placeOf(customerId);
    return await partition.reads.consumerStates(customerId, hash, context);
  }

  async *export(request: ExportRequest, context: CallContext): AsyncIterable<ExportChunk> {
    this.partitions.checkOpen();
    const { customerId, partition: number = 0 } = request;
    const partition =
      customerId === undefined
        ? this.options.directory.partition(number)
        : this.partitions.placeOf(customerId).partition;
    for await (const chunk of partition.histories.export(request)) {
      checkStillWanted(context, this.options.clock);
      yield chunk;
    }
  }

  async restore(history: CustomerHistory, context: CallContext): Promise<RestoreResult> {
    this.partitions.checkOpen();
    checkHistory(history);
    const { directory } = this.options;
    const partition = directory.partition(directory.map.numberOf(history.customerHash));
    const appendIds = history.removedAppends.length + (history.knownAppends?.length ?? 0);
    const sizeBytes = eventsSizeBytes(history.events) + appendIds * REMOVED_APPEND_BYTES;
    this.budget.take(sizeBytes);
    try {
      checkFitsPreviousModel(history, this.options.model);
      const restored = withBackfills(withNewestStates(history, writingModel(this.options.model)));
      return await partition.histories.restore(restored, partition.views, context);
    } finally {
      this.budget.giveBack(sizeBytes);
    }
  }

  /** Refuses new calls. Calls in progress are answered, and subscriptions end with UNAVAILABLE. */
  close(): void {
    this.partitions.close();
    this.closing.abort();
    this.intake?.close();
  }

  /** Turns the request's session tokens into positions in the partition's log. */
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
    // A token of another partition sets no condition here.
    if (!this.isRelated(token, partition)) return { held, ...request };
    // After a split, the token's index cannot be compared with this copy's. Read at the owner instead, which has every
    // write that the token covers.
    if (!this.hasSameRange(token, partition))
      return Object.assign({}, request, { held, consistency: 'linearizable' as const });
    return { held, session: { index: token.index, mark: token.mark ?? 0 }, ...request };
  }

  /** @throws INVALID_SESSION_TOKEN */
  private heldPosition({ notModifiedSince }: GetRequest, partition: Partition): MarkedPosition | undefined {
    const text = notModifiedSince?.sessionToken ?? '';
    if (text === '') return undefined;
    const token = decodeSessionToken(text);
    const { clusterId, codeFingerprint } = this.options.directory;
    if (token.clusterId !== clusterId || (token.codeFingerprint ?? 0) !== codeFingerprint) return undefined;
    if (!this.hasSameRange(token, partition)) return undefined;
    return { index: token.index, mark: token.mark ?? 0 };
  }

  /** Whether the token's partition and this one descend from the same founded partition. */
  private isRelated(token: SessionToken, { range }: Partition): boolean {
    return token.partition === this.options.directory.map.foundedNumberOf(range.start);
  }

  private hasSameRange(token: SessionToken, { range }: Partition): boolean {
    return isSameRange(range, token.range ?? this.options.directory.map.foundedRange(token.partition));
  }
}
