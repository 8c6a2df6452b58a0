import type { CustomerHistory, ExportChunk, RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Model } from '../../core/model/model.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import { hadCounted } from '../../core/stream/counted-revisions.js';
import { type FoldedState, headOf } from '../../core/stream/records.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import type { RestoreOptions } from '../history/restore-history.js';
import { PartitionScope } from '../partition-scope.js';
import { type CustomerAddress, customerAddress } from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';
import type { RowReader } from '../rows/row-reader.js';
import { markPartial } from '../views/truncated-builds.js';
import { inNewestVersion, stateBefore } from './truncated-states.js';

/**
 * Adds to the first event of each truncated stream in an export the state before that event.
 * @throws CUSTOMER_REMOVED when a partly exported stream is truncated, because the state would include exported events
 */
export async function* withStatesBefore(
  source: RowReader,
  chunks: AsyncIterable<ExportChunk>,
): AsyncGenerator<ExportChunk> {
  let last: RecordedEvent | undefined;
  for await (const chunk of chunks) {
    const customers = await withRows(source, () => completed(source, chunk.customers, last));
    last = customers.findLast(({ events }) => events.length > 0)?.events.at(-1) ?? last;
    yield { ...chunk, customers };
  }
}

/** @param before the last event of earlier chunks */
function completed(
  source: RowReader,
  histories: readonly CustomerHistory[],
  before: RecordedEvent | undefined,
): CustomerHistory[] {
  let last = before;
  return histories.map((history) => {
    let hasTruncation = false;
    const events = history.events.map((event) => {
      const cut = isNext(last, event) ? undefined : truncateBefore(source, history, event);
      if (cut !== undefined && last !== undefined && isOfSame(last, event)) throw truncatedMeanwhile(event);
      last = event;
      hasTruncation ||= cut !== undefined;
      return cut === undefined ? event : withState(event, cut);
    });
    return hasTruncation ? { ...history, events } : history;
  });
}

function isNext(last: RecordedEvent | undefined, event: RecordedEvent): boolean {
  return event.revision === 0 || (event.revision - 1 === last?.revision && isOfSame(last, event));
}

function isOfSame(one: RecordedEvent, other: RecordedEvent): boolean {
  return one.aggregateType === other.aggregateType && one.customerId === other.customerId;
}

function truncateBefore(
  source: RowReader,
  { customerId, customerHash }: CustomerHistory,
  { aggregateType, revision }: RecordedEvent,
): FoldedState | undefined {
  const address = customerAddress('', customerId, customerHash);
  const head = headOf(source.customer(address), aggregateType);
  return head?.firstRevision === revision ? stateBefore(source, address, head) : undefined;
}

function truncatedMeanwhile({ customerId, aggregateType, revision }: RecordedEvent): RingfoldError {
  return new RingfoldError(
    'CUSTOMER_REMOVED',
    `events of the ${aggregateType} stream of customer ${JSON.stringify(customerId)} before revision ${revision} were no ` +
      'longer retained while they were exported; begin the export anew',
  );
}

/** Adds the state to the first event after a truncation. */
export function withState(event: RecordedEvent, cut: FoldedState): RecordedEvent {
  const { state, stateVersion, recordedAtMs } = cut;
  return { ...event, stateBefore: { state, stateVersion, recordedAtMs } };
}

/**
 * Converts the states of truncated streams to the model's version. Their events are gone, so a node could not start
 * with older states. Newer ones stay, since other nodes may have that model already.
 * @throws INVALID_ARGUMENT for a state that is not JSON, MODEL_OUTDATED for one that the model cannot convert,
 * FOLD_FAILED
 */
export function withNewestStates(history: CustomerHistory, model: Model): CustomerHistory {
  if (history.events.every(({ stateBefore }) => stateBefore === undefined)) return history;
  const events = history.events.map((event) => {
    const { stateBefore: before, aggregateType } = event;
    if (before === undefined) return event;
    checkJson(before.state, aggregateType);
    const aggregate = model.aggregates.find(({ type }) => type === aggregateType);
    if (aggregate === undefined || before.stateVersion >= aggregate.stateVersion) return event;
    return { ...event, stateBefore: inNewestVersion(before, aggregate) };
  });
  return { ...history, events };
}

/**
 * Restores the states of a history's truncated streams. Call it before the events are restored.
 * @throws as `PartitionLog.propose`
 */
export async function restoreStatesBefore(
  { events, customerId, customerHash, notRemovedAfter }: CustomerHistory,
  { copy, context, stampedAtMs }: RestoreOptions,
): Promise<void> {
  const address = customerAddress('', customerId, customerHash);
  for (const { stateBefore: before, aggregateType, revision: firstRevision, appendId } of events) {
    if (before === undefined || firstRevision === 0) continue;
    const scope = new PartitionScope(copy);
    const lacksEvents = await lackingViews(scope, address, aggregateType, firstRevision);
    // Mark the views first. A repeated import could not tell that this one has brought the truncation.
    await markPartial(scope, lacksEvents);
    const outcome = await copy.log.propose(
      {
        kind: 'cut',
        space: '',
        customerId,
        aggregateType,
        firstRevision,
        nextAppendId: appendId,
        stampedAtMs,
        actor: context.principal,
        expectedFirstRevision: undefined,
        countedIndex: 0,
        before: { ...before, revision: firstRevision - 1 },
        notRemovedAfter,
      },
      context,
    );
    if (outcome.kind === 'refused') throw outcome.error;
    // A view that has begun meanwhile may not have seen the truncation.
    await scope.readIndex();
    await markPartial(scope, lacksEvents);
  }
}

/** Selects the views that will lack a new stream's events before `firstRevision`. Shared totals may have kept them. */
async function lackingViews(
  scope: PartitionScope,
  address: CustomerAddress,
  aggregateType: string,
  firstRevision: number,
): Promise<(view: CheckpointRecord) => boolean> {
  const [head, tombstone] = await withRows(
    scope,
    () => [scope.head(address, aggregateType), scope.tombstone(address)] as const,
  );
  const counted = tombstone?.counted?.find((stream) => stream.aggregateType === aggregateType);
  return (view) =>
    head === undefined &&
    view.aggregateType === aggregateType &&
    !hadCounted(counted, view, firstRevision - 1);
}

function checkJson(state: Uint8Array, aggregateType: string): void {
  try {
    parseJsonBytes(state);
  } catch (thrown) {
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `this is no history that Export gave: the state of ${aggregateType} before its first event is no JSON`,
      { cause: thrown },
    );
  }
}
