import { decodeCustomerKeys } from '../../codec/derived-rows.js';
import type { ReadRequest, RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { parsedEvent } from '../../core/model/folded-event.js';
import { encodeIndexKey } from '../../core/model/index-keys.js';
import { isSameJson } from '../../core/model/json-value.js';
import type { Model } from '../../core/model/model.js';
import { LEFT_OUT_KEY } from '../../core/model/ordered-key.js';
import { projectedEvent } from '../../core/model/projected-event.js';
import { isOutgoing } from '../../core/model/rollout.js';
import type { Index, IndexKey } from '../../core/model/view-types.js';
import { type Redaction, redactedEvent } from '../../core/redaction.js';
import { type CheckpointRecord, hasKeyRows } from '../../core/stream/checkpoints.js';
import type { RedactEntry } from '../../core/stream/log-entry.js';
import type { StreamHead } from '../../core/stream/records.js';
import { areShortBytesEqual, latin1Text, parseJsonBytes } from '../../lib/binary/bytes.js';
import type { PartitionScope } from '../partition-scope.js';
import { readStream } from '../read/stream-reader.js';
import { inNewestVersion, stateBefore } from '../retention/truncated-states.js';
import type { CustomerAddress } from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';
import { mixesAmounts } from '../views/changed-views.js';
import { idOf, type ViewEnvironment } from '../views/derive-step.js';
import { customerPart } from '../write/checkpoint-changes.js';

interface RedactedStream {
  readonly address: CustomerAddress;
  readonly head: StreamHead;
}

/**
 * Returns the keys that a customer has after a redaction, in each of these indexes that the model can compute. Keys from
 * events may depend on the state after each event, so for them the stream is folded twice: as it is, and as it will be.
 * Keys from truncated events stay.
 */
export async function redactedKeys(
  scope: PartitionScope,
  { model, catalog }: ViewEnvironment,
  records: readonly CheckpointRecord[],
  stream: RedactedStream,
  redaction: Redaction,
): Promise<RedactEntry['indexes']> {
  const keysBy = (folding: Model, some: readonly CheckpointRecord[]) =>
    keysUnder(scope, { model: folding, catalog }, some, stream, redaction);
  // In a rollout, the previous model gives the keys of its indexes, unless the stream has events of the second step.
  const { previous } = model;
  const done = previous === undefined ? [] : await keysBy(previous, records).catch(noneIfOutdated);
  const rest = records.filter(({ number }) => !done.some(({ checkpoint }) => checkpoint === number));
  return [...done, ...(await keysBy(model, rest))];
}

function noneIfOutdated(thrown: unknown): RedactEntry['indexes'] {
  if (RingfoldError.from(thrown).code !== 'MODEL_OUTDATED') throw thrown;
  return [];
}

async function keysUnder(
  scope: PartitionScope,
  { model, catalog }: Pick<ViewEnvironment, 'model' | 'catalog'>,
  records: readonly CheckpointRecord[],
  { address, head }: RedactedStream,
  redaction: Redaction,
): Promise<RedactEntry['indexes']> {
  const { aggregateType } = head;
  const { customerId } = address;
  const checkpoints = new Map(records.map(({ id, number }) => [id, number]));
  const isStored = (index: Index) =>
    records.some((record) => record.id === idOf(index) && !mixesAmounts(index, record, { catalog }));
  const indexes = model.indexes.filter(
    (index) => index.aggregateType === aggregateType && !isOutgoing(model, index) && isStored(index),
  );
  if (indexes.length === 0) return [];
  const aggregate = model.aggregate(aggregateType);
  const cut = await withRows(scope, () => stateBefore(scope, address, head));
  const start = () => (cut ? parseJsonBytes(inNewestVersion(cut, aggregate).state) : aggregate.initial);
  const request: ReadRequest = {
    customerId,
    aggregateType,
    direction: 'forwards',
    limit: Number.POSITIVE_INFINITY,
    consistency: 'linearizable',
    sessionToken: '',
  };
  const read = (range?: Partial<ReadRequest>) =>
    scope.iterate(readStream(scope, address, head, { ...request, ...range }));
  let unchanged: readonly Index[] = [];
  for await (const { events } of read({ fromRevision: redaction.revision, toRevision: redaction.revision }))
    for (const event of events)
      unchanged = indexes.filter((index) => keepsKeyRows(aggregate, index, event, redaction));
  const changing = indexes.filter((index) => !unchanged.includes(index));
  const before = new KeyFold(aggregate, changing, start);
  const after = new KeyFold(aggregate, changing, start);
  const builtInPart = aggregate.hooks?.builtInPart;
  const builtIn = builtInPart && new KeyFold(builtInPart, [], start);
  for await (const { events } of read()) {
    for (const event of events) {
      if (scope.slice.isOver) await scope.nextSlice();
      if (before.eventKeys.size > 0) before.add(event);
      const redacted = redactedEvent(event, event, [redaction]);
      after.add(redacted);
      builtIn?.add(redacted);
    }
  }

  const keysIn = (checkpoint: number, index: Index): Uint8Array[] => {
    const [old, next] = [before.eventKeys.get(index), after.eventKeys.get(index)];
    const { state } = after.hasFailed && !index.needsExtension ? (builtIn ?? after) : after;
    if (old === undefined || next === undefined) return keysOrMark(() => index.keysOf(state(), customerId));
    const row = scope.get(scope.keys.ofCheckpoint('customerKeys', checkpoint, customerPart(customerId)));
    return eventKeysAfter(row === undefined ? [] : decodeCustomerKeys(row), old, next, cut !== undefined);
  };
  return await withRows(scope, () =>
    indexes.map((index) => {
      const checkpoint = checkpoints.get(idOf(index))!;
      if (unchanged.includes(index)) return { checkpoint, keys: [], deletedKeys: [] };
      if (!hasKeyRows(index)) return { checkpoint, keys: keysIn(checkpoint, index) };
      const [old, next] = [before.eventKeys.get(index)!, after.eventKeys.get(index)!];
      return { checkpoint, keys: keysOnlyIn(next, old), deletedKeys: keysOnlyIn(old, next) };
    }),
  );
}

/** Returns a customer's list after a redaction, from the keys that its remaining events gave before it and give now. */
function eventKeysAfter(
  stored: readonly Uint8Array[],
  old: ReadonlyMap<string, Uint8Array>,
  next: ReadonlyMap<string, Uint8Array>,
  isTruncated: boolean,
): Uint8Array[] {
  const countMax = LIMITS.eventKeysPerCustomerMax;
  const isOfTruncated = (key: Uint8Array) => !old.has(latin1Text(key)) && !next.has(latin1Text(key));
  const isMark = (key: Uint8Array) => areShortBytesEqual(key, LEFT_OUT_KEY);
  const keys = [...stored.filter((key) => isOfTruncated(key) && !isMark(key)), ...next.values()];
  // Keys that a list had no room for cannot be found again once their events are truncated.
  const mayBeFull = stored.length > countMax - LIMITS.keysPerCustomerMax;
  const staysMarked = isTruncated && stored.some((key) => isMark(key) && (mayBeFull || isOfTruncated(key)));
  if (keys.length <= countMax && !staysMarked) return keys;
  return [...keys.filter((key) => !isMark(key)), LEFT_OUT_KEY].slice(-countMax);
}

/** Key rows depend on their own event alone, so they stay if the redacted event gives the same keys as before. */
function keepsKeyRows(
  aggregate: Aggregate,
  index: Index,
  event: RecordedEvent,
  redaction: Redaction,
): boolean {
  if (!hasKeyRows(index)) return false;
  const textsOf = (stored: RecordedEvent) =>
    eventKeysOf(aggregate, index, stored, () => aggregate.initial).map(latin1Text);
  return isSameJson(textsOf(event), textsOf(redactedEvent(event, event, [redaction])));
}

function eventKeysOf(
  aggregate: Aggregate,
  { eventTypes, keysOfEvent }: Index,
  stored: RecordedEvent,
  state: () => unknown,
): Uint8Array[] {
  if (eventTypes.size > 0 && !eventTypes.has(stored.type)) return [];
  const event = { ...parsedEvent(stored), isImported: stored.isImported };
  return keysOrMark(() => keysOfEvent!(projectedEvent(aggregate, event, state)));
}

function keysOnlyIn(
  keys: ReadonlyMap<string, Uint8Array>,
  others: ReadonlyMap<string, Uint8Array>,
): Uint8Array[] {
  return [...keys].flatMap(([text, key]) => (others.has(text) ? [] : [key]));
}

/** Folds a stream, and collects the keys that its events give. */
class KeyFold {
  /** For each index that takes its keys from events: its keys by their text, the oldest first. */
  readonly eventKeys = new Map<Index, Map<string, Uint8Array>>();
  private readonly aggregate: Aggregate;
  private current: unknown;
  private failure: RingfoldError | undefined;

  constructor(aggregate: Aggregate, indexes: readonly Index[], start: () => unknown) {
    this.aggregate = aggregate;
    this.advance(start);
    for (const index of indexes) if (index.keysOfEvent !== undefined) this.eventKeys.set(index, new Map());
  }

  get hasFailed(): boolean {
    return this.failure !== undefined;
  }

  /** @throws FOLD_FAILED if it has failed for any event so far */
  readonly state = (): unknown => {
    if (this.failure !== undefined) throw this.failure;
    return this.current;
  };

  add(stored: RecordedEvent): void {
    const event = parsedEvent(stored);
    this.advance(() => this.aggregate.fold(this.state(), event));
    for (const [index, keys] of this.eventKeys)
      for (const key of eventKeysOf(this.aggregate, index, stored, this.state))
        keys.set(latin1Text(key), key);
  }

  private advance(next: () => unknown): void {
    try {
      this.current = next();
    } catch (thrown) {
      this.failure = foldFailure(thrown);
    }
  }
}

/** As in the index itself, a function that fails gives only the mark of a left-out customer. */
function keysOrMark(keysOf: () => readonly IndexKey[]): Uint8Array[] {
  try {
    return keysOf().map(encodeIndexKey);
  } catch (thrown) {
    foldFailure(thrown);
    return [LEFT_OUT_KEY];
  }
}

/** Returns the error if it is FOLD_FAILED. @throws any other error */
function foldFailure(thrown: unknown): RingfoldError {
  const error = RingfoldError.from(thrown);
  if (error.code !== 'FOLD_FAILED') throw error;
  return error;
}
