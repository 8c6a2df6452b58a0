/**
 * The write path. The owner checks a request against the limits and the model (`prepare-append.ts`), and proposes it as
 * an entry (`entry-runs.ts`). Every replica then applies the entry to its rows (`state-machine.ts`).
 *
 * Applying an entry never runs the model. The append id and the expected revision are decided at that point, from
 * replicated rows alone, so all replicas agree. A repeated append id gets its first answer. A customer's writes keep
 * their order, and none is acknowledged before it is durable.
 *
 * Once many appends share an fsync, CPU time limits their rate. So an append's garbage must die young: surviving
 * objects cause full collections, and recent events and waiting rows are therefore packed into buffers. An append is
 * still decoded into objects like every other write, so that each rule exists once.
 *
 * These shortcuts are not worth their price:
 * - Storing events only in the order of the log saves at most 13 %. A cold lookup would read a block for each append,
 *   and a removal would rewrite files that all customers share.
 * - Letting a batch wait for more appends saves 10 %, but adds latency.
 * - Flushing on a worker thread costs more CPU time in total, and does not raise the rate on two cores.
 * - Writing index rows without a read would make every search scan each partition.
 */

import type {
  AppendRequest,
  AppendResult,
  CallContext,
  RemoveRequest,
  RemoveResult,
  StreamEvents,
  WriteRequest,
  WriteResult,
} from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { FailedIn } from '../../core/model/model-fault.js';
import { writingModel } from '../../core/model/rollout.js';
import { checkOrdinaryWrite, IDENTITY_AGGREGATE } from '../../core/reserved-names.js';
import { expectationFailure } from '../../core/stream/expected-revision.js';
import type { AppendEntry, RemoveEntry } from '../../core/stream/log-entry.js';
import { type CustomerRecord, goneOf, headOf } from '../../core/stream/records.js';
import type { RemovalGuarded } from '../../core/stream/removal-guard.js';
import { assert } from '../../lib/assert.js';
import { promised, relay } from '../../lib/async/reply.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import { timedUuid } from '../../lib/uuid/uuid.js';
import type { Clock } from '../../ports/clock.js';
import type { Digest } from '../../ports/digest.js';
import type { Random } from '../../ports/random.js';
import { checkGuard, guardFailure } from '../erasure/check-removal-guard.js';
import type { Removals } from '../erasure/removals.js';
import type { PartitionCopy } from '../partition-copy.js';
import type { CustomerReads } from '../read/customer-reads.js';
import type { Positions } from '../read/session-positions.js';
import { type CustomerAddress, customerAddress } from '../rows/keys.js';
import { type ExpectRows, preloadRows, withRows } from '../rows/prefetch-rows.js';
import { movedOn } from '../split/moved-customer-error.js';
import type { KeyChecks } from '../unique/key-checks.js';
import { hasValueRoom, tooManyValues } from '../values/values.js';
import { answeredStreams, firstAnswer, stagedDigest } from './answer-after-stages.js';
import { checkStoredRequest } from './compare-retry.js';
import { foreseenWrite } from './deferred-write.js';
import { type Answerer, EntryRuns, type Pace, type WriteCall } from './entry-runs.js';
import { EventKeyWriter } from './event-keys.js';
import type { Outcome } from './outcome.js';
import { type PrepareOptions, prepareAppend, prepareStaged, prepareWrite } from './prepare-append.js';
import { expectRowsOfCustomer } from './rows-to-prefetch.js';
import { RuleCheckedWrites, type RuleEnvironment } from './rule-checked-writes.js';
import { UnansweredEntries } from './unanswered-entries.js';
import { IncomingWrite, meetsStages } from './write-for-stages.js';

interface WriteEnvironment extends RuleEnvironment {
  clock: Clock;
  random: Random;
  digest: Digest;
}

/**
 * Turns write requests into log entries, and their outcomes into answers. A method that takes a call either throws or
 * answers that call.
 */
export class CustomerWrites {
  private readonly environment: WriteEnvironment;
  private readonly copy: PartitionCopy;
  private readonly positions: Positions;
  private readonly runs: EntryRuns;
  readonly #removals: Removals;
  /** Undefined if the model has neither rules nor unique indexes. */
  readonly rules: RuleCheckedWrites | undefined;
  private lastOptions: PrepareOptions | undefined;

  constructor(
    environment: WriteEnvironment,
    copy: PartitionCopy,
    positions: Positions,
    reads: CustomerReads,
    removals: Removals,
    pace: Pace,
    keys: KeyChecks | undefined,
  ) {
    this.environment = environment;
    this.copy = copy;
    this.positions = positions;
    this.#removals = removals;
    const hasRules =
      keys !== undefined || environment.model.aggregates.some(({ rules }) => rules !== undefined);
    const eventKeys = new EventKeyWriter(environment.model, copy);
    this.runs = new EntryRuns(copy, hasRules ? new UnansweredEntries() : undefined, pace, eventKeys);
    this.rules = hasRules ? new RuleCheckedWrites(environment, copy, reads, this.runs, keys) : undefined;
  }

  append(call: WriteCall<AppendRequest, AppendResult>): void {
    this.copy.checkServing();
    const entry = prepareAppend(call.request, this.prepareOptions(call.context));
    if (call.request.guards !== undefined) entry.guards = call.request.guards;
    if (call.request.isImported) entry.isImported = true;
    this.proposeAppend(entry, call, this.answerAppend);
  }

  write(call: WriteCall<WriteRequest, WriteResult>): void {
    this.copy.checkServing();
    const entry = prepareWrite(call.request, this.prepareOptions(call.context));
    if (call.request.isImported) entry.isImported = true;
    this.proposeWrite(entry, call, this.answerWrite);
  }

  remove(call: WriteCall<RemoveRequest, RemoveResult>): void {
    this.copy.checkServing();
    const { customerId, aggregateType, expectedRevision } = call.request;
    if (expectedRevision !== undefined && aggregateType === undefined) {
      const message = 'an expected revision belongs to one stream: name its aggregate type';
      throw new RingfoldError('INVALID_ARGUMENT', message);
    }
    const entry: RemoveEntry = {
      kind: 'remove',
      space: '',
      customerId,
      stampedAtMs: this.environment.clock.nowMs(),
      actor: call.context.principal,
      aggregateType,
      expectedRevision,
      // For the identity stream, this flag refuses the removal if the customer has other data. Without the identity,
      // nobody could find the events that a concurrent call has written.
      isOfCustomer: aggregateType === undefined || aggregateType === IDENTITY_AGGREGATE,
    };
    const complete = this.#removals.withoutTotals(entry);
    if (complete !== undefined) this.runs.add(complete, call, this.answerRemove);
    else
      relay(
        this.runs.alone(customerId, call.context, () => this.#removeCounted(entry, call)),
        call,
      );
  }

  async #removeCounted(
    entry: RemoveEntry,
    call: WriteCall<RemoveRequest, RemoveResult>,
  ): Promise<RemoveResult> {
    // An append that is still on its way will be acknowledged, so it must count too.
    await this.runs.whenAppendsApplied();
    return await this.#removals.run(entry, call.context.deadlineMs, (complete) =>
      this.runs.addInTurn(complete, call, this.answerRemove),
    );
  }

  /** Runs `work` in the customer's turn. The customer's later entries wait for it. */
  alone<Result>(customerId: string, context: CallContext, work: () => Promise<Result>): Promise<Result> {
    return this.runs.alone(customerId, context, work);
  }

  /**
   * Checks a write that is stored now and done later, and returns what to store.
   * @param keepsInvalid leaves an event that fails its schema to be refused when the write is done
   * @throws STAGE_FAILED, and as `prepareWrite`
   */
  deferred(request: WriteRequest, keepsInvalid = false): WriteRequest {
    checkOrdinaryWrite(request);
    const { model } = this.environment;
    const options = this.prepareOptions({ principal: '' });
    const incoming = meetsStages(model, request) ? new IncomingWrite(model, request) : undefined;
    const foreseen = incoming && foreseenWrite(incoming);
    try {
      if (foreseen) prepareStaged(foreseen, NO_BYTES, options);
      else prepareWrite(request, options);
    } catch (thrown) {
      // An invalid event may have a secret in a misspelt field, which no stage has hidden.
      const mayHaveSecrets = incoming?.arrivals.some(({ stages }) =>
        stages.some(({ kind }) => kind === 'sanitize'),
      );
      if (!keepsInvalid || mayHaveSecrets || RingfoldError.from(thrown).code !== 'INVALID_EVENT')
        throw thrown;
    }
    return incoming?.hidden ?? request;
  }

  /**
   * Resolves when this copy's rows include every write that was acknowledged before the call.
   * @throws NOT_OWNER unless this replica leads
   */
  async catchUp(hash: number, context: CallContext): Promise<void> {
    this.checkHere(hash);
    await this.copy.log.readBarrier(undefined, context);
  }

  /** The first answer, if the request is a retry. Call it after `catchUp`. @throws APPEND_ID_REUSED, CUSTOMER_REMOVED */
  recall(incoming: IncomingWrite, hash: number): WriteResult | undefined | Promise<WriteResult | undefined> {
    return withRows(this.copy, () => this.recallLoaded(incoming, hash));
  }

  private recallLoaded(incoming: IncomingWrite, hash: number): WriteResult | undefined {
    this.checkHere(hash);
    const { customers } = this.copy;
    const { request } = incoming;
    const address = customerAddress('', request.customerId, hash);
    // No stage may see the data of a removed person.
    const failure = this.copy.guard(() => guardFailure(request, address, customers));
    if (failure !== undefined) throw failure;
    const first = this.copy.guard(() => firstAnswer(incoming, address, customers, this.environment.digest));
    if (first === undefined) return undefined;
    if (first.isUnchecked) this.checkRepeat(incoming.hidden, hash);
    return {
      streams: answeredStreams(request, first.streams),
      repeated: true,
      valueVersion: request.values.length === 0 ? 0 : first.valueVersion,
      sessionToken: this.positions.writeToken(hash, first.index),
    };
  }

  /** @throws REVISION_CONFLICT */
  async checkExpected(
    customerId: string,
    streams: readonly StreamEvents[],
    hash: number,
    context: CallContext,
  ): Promise<void> {
    await this.catchUp(hash, context);
    this.checkHere(hash);
    const customer = await this.latestCustomer(customerAddress('', customerId, hash));
    for (const { aggregateType, expected } of streams) {
      const actual = headOf(customer, aggregateType)?.lastRevision;
      const failure = expectationFailure(expected, actual, { aggregateType, customerId });
      if (failure !== undefined) throw failure;
    }
  }

  /**
   * Returns the first revision that a stream still has, the last one that it ever had, and the tombstone that says why
   * earlier ones are gone. Call it after `catchUp`.
   */
  async revisionsOf(customerId: string, aggregateType: string, hash: number) {
    const { copy } = this;
    const address = customerAddress('', customerId, hash);
    const read = () => {
      const customer = copy.customers.latest(address);
      const head = headOf(customer, aggregateType);
      const tombstone = copy.customers.latestTombstone(address);
      const last = head ?? goneOf(tombstone, aggregateType);
      return { firstRevision: head?.firstRevision, lastRevision: last?.lastRevision, tombstone };
    };
    return await withRows(copy, () => {
      this.checkHere(hash);
      return copy.guard(read);
    });
  }

  /** Returns the entry of a write that meets no stage. @throws as `prepareWrite` */
  checkedEntry(request: WriteRequest, context: Pick<CallContext, 'principal'>): AppendEntry {
    return prepareWrite(request, this.prepareOptions(context));
  }

  /** As `checkedEntry`. @param passed what the stages have made of `incoming` */
  stagedEntry(incoming: IncomingWrite, passed: WriteRequest, context: CallContext): AppendEntry {
    const areKept = passed.streams.map(({ events }) => events.length > 0);
    try {
      const digest = stagedDigest(incoming.hidden, areKept, this.environment.digest);
      return prepareStaged(passed, digest, this.prepareOptions(context));
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      const isSpoilt = error.code === 'INVALID_EVENT' && this.isValid(incoming.withRemovalsOnly(), context);
      throw afterStages(error, incoming, isSpoilt);
    }
  }

  /** @param passed what the stages have made of `incoming` */
  async writeStaged(
    incoming: IncomingWrite,
    passed: WriteRequest,
    hash: number,
    context: CallContext,
  ): Promise<WriteResult> {
    this.copy.checkServing();
    const entry = this.stagedEntry(incoming, passed, context);
    if (passed.isImported) entry.isImported = true;
    // An append with the same id may have been stored while the stages ran.
    const answer: Answerer<WriteRequest, WriteResult> = (call, outcome) => {
      const written = this.writeResult(call, outcome);
      return appended(outcome).isUnchecked ? this.ifRepeat(incoming.hidden, hash, written) : written;
    };
    const result = await promised<WriteResult>((reply) =>
      this.proposeWrite(entry, { ...reply, request: passed, hash, context }, answer),
    );
    let keptAt = 0;
    const kept = passed.streams.map(({ events }) =>
      events.length > 0 ? result.streams[keptAt++] : undefined,
    );
    return { ...result, streams: answeredStreams(incoming.request, kept) };
  }

  private isValid(request: WriteRequest, context: CallContext): boolean {
    try {
      prepareWrite(request, this.prepareOptions(context));
      return true;
    } catch {
      return false;
    }
  }

  /** @throws APPEND_ID_REUSED */
  private checkRepeat(request: WriteRequest, hash: number): void {
    const address = customerAddress('', request.customerId, hash);
    this.copy.guard(() => checkStoredRequest(request, address, this.copy, this.environment.model));
  }

  private latestCustomer(
    address: CustomerAddress,
  ): CustomerRecord | undefined | Promise<CustomerRecord | undefined> {
    const { copy } = this;
    return withRows(
      copy,
      () => copy.guard(() => copy.customers.latest(address)),
      (hold) => copy.customers.expect(address, hold),
    );
  }

  private checkHere(hash: number): void {
    this.copy.checkServing();
    if (!this.copy.keys.has(hash)) throw movedOn();
  }

  /** The requests of one caller share their options for a millisecond. */
  private prepareOptions({ principal }: Pick<CallContext, 'principal'>): PrepareOptions {
    const nowMs = this.environment.clock.nowMs();
    const last = this.lastOptions;
    if (last?.nowMs === nowMs && last.principal === principal) return last;
    this.lastOptions = this.newOptions(nowMs, principal);
    return this.lastOptions;
  }

  private newOptions(nowMs: number, principal: string): PrepareOptions {
    const { random, digest, model } = this.environment;
    return {
      aggregate: (type) => writingModel(model).aggregate(type),
      digest,
      nowMs,
      newAppendId: () => timedUuid(random.uuid(), nowMs),
      principal,
    };
  }

  // ---- from the entry to the log

  private proposeWrite(
    entry: AppendEntry,
    call: WriteCall<WriteRequest, WriteResult>,
    answer: Answerer<WriteRequest, WriteResult>,
  ): void {
    const mayLackRoom = call.request.values.length > 0 && !this.seemsToHaveRoom(call);
    this.proposeAppend(entry, call, answer, mayLackRoom ? () => this.refuseWithoutRoom(call) : undefined);
  }

  private proposeAppend<Request extends RemovalGuarded, Result>(
    entry: AppendEntry,
    call: WriteCall<Request, Result>,
    answer: Answerer<Request, Result>,
    ownCheck?: () => Promise<void>,
  ): void {
    if (!this.copy.keys.has(call.hash)) throw movedOn();
    if (call.request.notRemovedAfter !== undefined) {
      entry.notRemovedAfter = call.request.notRemovedAfter;
      checkGuard(entry, call.hash, this.copy);
    }
    const isSlow = this.copy.storage.slowRows !== undefined;
    const check = isSlow ? this.#afterPreload(entry, call.hash, ownCheck) : ownCheck;
    if (this.rules?.concerns(entry)) this.rules.add(entry, call, answer, check);
    else this.runs.add(entry, call, answer, check);
  }

  /** Delays an entry until the rows that decide it are in memory, because applying it cannot wait for the disk. */
  #afterPreload(entry: AppendEntry, hash: number, check: (() => Promise<void>) | undefined) {
    const { copy } = this;
    const address = customerAddress('', entry.customerId, hash);
    const expect: ExpectRows = (hold) => expectRowsOfCustomer(entry, address, { rows: copy.customers }, hold);
    const loading = preloadRows(copy, expect, hash);
    return loading === undefined ? check : () => loading.then(check);
  }

  /**
   * Whether the write keeps the customer within the limit on values. Also false if the customer's row is not loaded.
   */
  private seemsToHaveRoom({ request, hash }: WriteCall<WriteRequest, WriteResult>): boolean {
    const { copy } = this;
    const address = customerAddress('', request.customerId, hash);
    if (!copy.customers.isLoaded(address)) return false;
    return hasValueRoom(
      copy.guard(() => copy.customers.latest(address)),
      request.values,
    );
  }

  /**
   * Refuses a write that exceeds the limit on values. It waits for a read barrier first, so that stale rows cause no
   * refusal.
   * @throws REQUEST_TOO_LARGE
   */
  private async refuseWithoutRoom({
    request,
    hash,
    context,
  }: WriteCall<WriteRequest, WriteResult>): Promise<void> {
    await this.copy.log.readBarrier(undefined, context);
    const latest = await this.latestCustomer(customerAddress('', request.customerId, hash));
    if (!hasValueRoom(latest, request.values)) throw tooManyValues(request.customerId);
  }

  // ---- from the outcome to the answer

  private readonly answerAppend: Answerer<AppendRequest, AppendResult> = ({ request, hash }, outcome) => {
    const { streams, repeated, index, isUnchecked } = appended(outcome);
    const { firstRevision, lastRevision, beganStream } = streams[0]!;
    const sessionToken = this.positions.writeToken(hash, index);
    const result = { firstRevision, lastRevision, repeated, beganStream, sessionToken };
    return isUnchecked ? this.ifRepeat({ ...request, streams: [request], values: [] }, hash, result) : result;
  };

  private readonly answerWrite: Answerer<WriteRequest, WriteResult> = (call, outcome) => {
    const result = this.writeResult(call, outcome);
    return appended(outcome).isUnchecked ? this.ifRepeat(call.request, call.hash, result) : result;
  };

  private ifRepeat<Result>(
    request: WriteRequest,
    hash: number,
    result: Result | Promise<Result>,
  ): Result | Promise<Result> {
    return withRows(this.copy, () => {
      this.checkRepeat(request, hash);
      return result;
    });
  }

  private readonly writeResult: Answerer<WriteRequest, WriteResult> = ({ request, hash }, outcome) => {
    const { streams, repeated, index, valueVersion } = appended(outcome);
    const sessionToken = this.positions.writeToken(hash, index);
    return { streams, repeated, valueVersion: request.values.length === 0 ? 0 : valueVersion, sessionToken };
  };

  private readonly answerRemove: Answerer<RemoveRequest, RemoveResult> = ({ hash }, outcome) => {
    assert(outcome.kind === 'removed', 'a remove entry becomes a removal');
    const { removedStreams, removedValues, index } = outcome;
    return { removedStreams, removedValues, sessionToken: this.positions.writeToken(hash, index) };
  };
}

function appended(outcome: Outcome): Extract<Outcome, { kind: 'appended' }> {
  assert(outcome.kind === 'appended', 'an append entry becomes an append');
  return outcome;
}

/**
 * Names the stages in a validation error, because the refused event may differ from the one that was sent.
 * @param isSpoilt the request was valid until a stage added or masked a field
 */
function afterStages(error: RingfoldError, { arrivals }: IncomingWrite, isSpoilt: boolean): RingfoldError {
  const stages = [...new Set(arrivals.flatMap((arrival) => arrival.stages.map(({ name }) => name)))].join(
    ', ',
  );
  if (stages === '') return error;
  const { code, message, details } = error;
  return new RingfoldError(code, `${message} (after the stages ${stages})`, {
    details: { ...details, stages, ...(isSpoilt && { failedIn: 'stage' satisfies FailedIn }) },
  });
}
