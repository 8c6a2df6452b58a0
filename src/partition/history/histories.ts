/**
 * A history is a customer's stored data in a portable form: events, values, removals and append ids. Exports and
 * backups of format 1 consist of histories, in the order of customer hashes.
 *
 * A customer's removals come before its later events. Restoring a history goes through the log, and can be repeated:
 * append ids identify what is already stored, and events that were removed here stay removed.
 */

import { decodeExportCursor, type ExportCursor } from '../../codec/export-cursor.js';
import type { SnapshotPiece, SnapshotRequest } from '../../core/cluster-admin.js';
import type {
  CallContext,
  CustomerHistory,
  ExportChunk,
  ExportRequest,
  RestoreResult,
} from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { customerHash } from '../../core/hash.js';
import type { Digest } from '../../ports/digest.js';
import { checkGuard } from '../erasure/check-removal-guard.js';
import type { PartitionCopy } from '../partition-copy.js';
import { PartitionScope } from '../partition-scope.js';
import type { Positions } from '../read/session-positions.js';
import { restoreStatesBefore, withStatesBefore } from '../retention/exported-truncations.js';
import { hashAfterSlot } from '../rows/keys.js';
import { movedOn } from '../split/moved-customer-error.js';
import type { KeyEnvironment } from '../unique/key-checks.js';
import type { ViewsJob } from '../views/views-job.js';
import { checkRestoredKeys } from './check-restored-keys.js';
import { exportHistories, livingCustomer } from './export-history.js';
import { type RestoredCounts, type RestoreOptions, restoreHistory } from './restore-history.js';
import { restoreValues } from './restore-values.js';
import { snapshotHistories } from './snapshot-history.js';

interface HistoriesEnvironment extends KeyEnvironment {
  digest: Digest;
}

/** Exports and restores the stored data of a partition's customers, unchanged. */
export class Histories {
  private readonly copy: PartitionCopy;
  private readonly positions: Positions;
  private readonly environment: HistoriesEnvironment;

  constructor(copy: PartitionCopy, positions: Positions, environment: HistoriesEnvironment) {
    this.copy = copy;
    this.positions = positions;
    this.environment = environment;
  }

  /** Exports one customer, or all, as of the call. @throws UNAVAILABLE when the partition is split meanwhile */
  async *export({ customerId, after, lastHash }: ExportRequest): AsyncIterable<ExportChunk> {
    const { model, digest } = this.environment;
    const scope = new PartitionScope(this.copy);
    const { partition, range } = scope;
    const lastIndex = await scope.readIndex();
    if (lastHash !== undefined && range.end !== lastHash + 1) throw movedOn();
    if (customerId !== undefined && !scope.keys.has(customerHash('', customerId))) throw movedOn();
    const cursor = after.length === 0 ? undefined : decodeExportCursor(after);
    // The cursor of another partition means that all of this one is wanted.
    const start = cursor?.partition === partition ? cursor : undefined;
    if (start !== undefined) checkPlaces(scope, start);
    const options = { lastIndex, customerId, start, intake: model.intake };
    yield* scope.iterate(
      withStatesBefore(scope, exportHistories({ partition, rows: scope, digest }, options)),
    );
  }

  /**
   * All that is stored, or what is new since an earlier snapshot, as of one moment after the call.
   * @throws INVALID_ARGUMENT when `since` is no position of this partition's history; UNAVAILABLE when the partition is
   * split meanwhile
   */
  async *snapshot(request: SnapshotRequest): AsyncIterable<SnapshotPiece> {
    const scope = new PartitionScope(this.copy);
    await scope.readIndex();
    yield* scope.iterate(snapshotHistories(scope, this.environment.digest, request));
  }

  /** Stores an exported history. Like a write, it outlasts a split if its customer stays. */
  async restore(history: CustomerHistory, views: ViewsJob, context: CallContext): Promise<RestoreResult> {
    const { copy } = this;
    const { digest } = this.environment;
    copy.checkServing();
    if (!copy.keys.has(history.customerHash)) throw movedOn();
    checkGuard(history, history.customerHash, copy);
    const { customerId, keyCheck } = history;
    const continuation =
      keyCheck && (await checkRestoredKeys(this.environment, views, { ...keyCheck, customerId }, context));
    const options = { copy, digest, context, stampedAtMs: copy.clock.nowMs() };
    if (history.events.some(({ stateBefore }) => stateBefore !== undefined))
      await restoreStatesBefore(history, options);
    const scope = new PartitionScope(copy);
    try {
      const counts = await restoreCustomer(history, options);
      const result = resultOf(counts, this.positions.writeToken(history.customerHash, counts.index));
      return continuation === undefined ? result : { ...result, continuation };
    } catch (thrown) {
      throw scope.report(thrown);
    }
  }
}

async function restoreCustomer(history: CustomerHistory, options: RestoreOptions): Promise<RestoredCounts> {
  const customerId = history.customerId || (await livingCustomerOf(history, options));
  const result = await restoreHistory(history, customerId, options);
  if (customerId !== '')
    return history.values === undefined ? result : { ...result, ...(await restoreValues(history, options)) };
  // An append may have come between the lookup and the removal, and the removal must not apply to it.
  const appended = await livingCustomerOf(history, options);
  return appended === '' ? result : await restoreHistory(history, appended, options);
}

function resultOf(counts: RestoredCounts, sessionToken: string): RestoreResult {
  const { events, repeatedEvents, movedEvents, removedEvents, removals } = counts;
  const { values, repeatedValues, removedValues, doubtfulProjections } = counts;
  return {
    events,
    repeatedEvents,
    movedEvents,
    removedEvents,
    removals,
    values,
    repeatedValues,
    removedValues,
    sessionToken,
    ...(doubtfulProjections && { doubtfulProjections }),
  };
}

/** A customer who was removed elsewhere may exist here, and then its id is known after all. Empty if it does not. */
async function livingCustomerOf(
  { customerHash, customerDigest }: CustomerHistory,
  { copy, digest }: RestoreOptions,
): Promise<string> {
  await copy.readIndex();
  const source = { partition: copy.number, rows: copy, digest };
  return (await livingCustomer(source, customerHash, customerDigest))?.customerId ?? '';
}

/**
 * Refuses a cursor outside the partition's range, such as one of another cluster, because the export would skip
 * customers.
 */
function checkPlaces(
  { partition, range }: PartitionScope,
  { commit, tombstone, value, appendId }: ExportCursor,
): void {
  const { start, end } = range;
  const isFrom = (place: Uint8Array) => place.length === 0 || (hashAfterSlot(place) ?? -1) >= start;
  // Only the commits' position must be within the range. The others can be ahead of it, and so past the end after a
  // split.
  if ([commit, tombstone, value, appendId].every(isFrom) && (hashAfterSlot(commit) ?? 0) < end) return;
  const message = `\`after\` is no cursor of partition ${partition} of this cluster; begin the export anew without it`;
  throw new RingfoldError('INVALID_ARGUMENT', message);
}
