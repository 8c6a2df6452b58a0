import {
  type AppendRecord,
  type CustomerRecord,
  goneOf,
  type RemovedStream,
  type StreamHead,
  type Tombstone,
  UNKNOWN_TYPE,
  type ValueHead,
  valueVersionOf,
} from '../../../core/stream/records.js';
import type { CustomerEvidence, FoundAppend, FoundCommit, FoundValue } from './intact-customer-rows.js';

/** A range of revisions, with both ends included. */
export type RevisionSpan = Pick<FoundCommit, 'firstRevision' | 'lastRevision'>;

/** The outcome for one stream. */
export interface StreamDiagnosis {
  aggregateType: string;
  /** The stream's new head, which covers the events up to the first gap. Undefined if there are none. */
  head: StreamHead | undefined;
  kept: readonly FoundCommit[];
  /** Revisions that are known to have existed and are missing. */
  lost: readonly RevisionSpan[];
  /** Readable commits that cannot stay, because they follow a gap or may have been removed. */
  stranded: readonly FoundCommit[];
  strandedBy: 'gap' | 'removal';
  /** Removed commits that are on disk again, with no pending erasure. */
  resurfaced: readonly FoundCommit[];
}

/** The outcome for one customer. */
export interface CustomerDiagnosis {
  evidence: CustomerEvidence;
  streams: readonly StreamDiagnosis[];
  /** The tombstone to store, or undefined for none. The same goes for `record`. */
  tombstone: Tombstone | undefined;
  /** The state in which the tombstone row was found. */
  tombstoneWas: 'right' | 'older' | 'lost';
  record: CustomerRecord | undefined;
  recordWasRight: boolean;
  /** Append ids whose events are lost or stranded. A retry must not be answered as a duplicate. */
  appendsToForget: readonly FoundAppend[];
  /** The appends whose events are lost, although no gap in a stream shows it. */
  lostAppends: readonly FoundAppend[];
  /** Kept commits whose append id row is missing or outdated. */
  appendsToRebuild: readonly FoundCommit[];
  lostEvents: number;
  /** Names of the customer's values whose bytes are lost. */
  lostValues: readonly string[];
  /** Names of outdated value rows. */
  valuesToDelete: readonly string[];
  /** The customer had events, and none can be served or salvaged. */
  isLost: boolean;
}

/** Decides from a customer's intact rows what can be served. It changes nothing. */
export function diagnoseCustomer(evidence: CustomerEvidence): CustomerDiagnosis {
  const { commits, appends } = evidence;
  const { tombstone, tombstoneWas } = diagnoseTombstone(evidence);
  const types = new Set([...headsOf(evidence).map(({ aggregateType }) => aggregateType), ...commits.keys()]);
  const streams = [...types].map((type) =>
    diagnoseStream(type, evidence, tombstone, tombstoneWas !== 'right'),
  );
  const heads = streams.flatMap(({ head }) => head ?? []);
  const { values, lostValues, valuesToDelete } = diagnoseValues(evidence);
  const hasTombstone = tombstone !== undefined;
  const record = heads.length + values.length === 0 ? undefined : { streams: heads, values, hasTombstone };

  // An append id without a commit is correct only if its events were removed. Such rows outlive their events, so that a
  // late retry cannot bring them back.
  const kept = streams.flatMap((stream) => stream.kept);
  const stranded = idsOf(streams.flatMap((stream) => stream.stranded));
  const present = idsOf([...commits.values()].flat());
  const withoutCommit = appends.filter(
    (append) => !present.has(append.appendIdHex) && !isOfRemoved(append, allGone(tombstone)),
  );
  const lostVersions = new Set(lostValues.map(({ version }) => version));
  const ofLostValues = appends.filter(
    (append) => append.record.hasNoEvents && lostVersions.has(valueVersionOf(append.record)),
  );
  const rows = new Map(appends.map((append) => [append.appendIdHex, append.record]));
  const gaps = streams.flatMap(({ lost }) => lost);
  const lostAppends = withoutCommit.filter(({ record: append }) => !isWithin(append, gaps));
  const lostEvents = countEvents([...gaps, ...lostAppends.map((append) => append.record)]);
  return {
    evidence,
    streams,
    tombstone,
    tombstoneWas,
    record,
    recordWasRight: isSameRecord(evidence.record, record),
    appendsToForget: [
      ...appends.filter(({ appendIdHex }) => stranded.has(appendIdHex)),
      ...withoutCommit,
      ...ofLostValues,
    ],
    lostAppends,
    appendsToRebuild: kept.filter((commit) => !isRowOf(commit, rows.get(commit.appendIdHex))),
    lostEvents,
    lostValues: lostValues.map(({ name }) => name),
    valuesToDelete,
    isLost: lostEvents > 0 && kept.length + stranded.size === 0,
  };
}

/** Whether an append id's row matches the commit. The row may be newer, because an import adds its digest later. */
function isRowOf({ index, firstRevision }: FoundCommit, row: AppendRecord | undefined): boolean {
  return row !== undefined && row.index >= index && row.firstRevision === firstRevision;
}

/**
 * Decides which values to keep. The customer row and its value rows are written together. A value row with an older
 * version than the customer row names is therefore outdated. A value row that is newer, or not named at all, shows that
 * the customer row is outdated.
 */
function diagnoseValues({ record, values: found, valuesErasedTo }: CustomerEvidence): {
  values: readonly ValueHead[];
  lostValues: readonly ValueHead[];
  valuesToDelete: readonly string[];
} {
  const known = new Map((record?.values ?? []).map((head) => [head.name, head]));
  const isRight = ({ head: { name, version }, index }: FoundValue) => {
    const head = known.get(name);
    return head === undefined ? index > valuesErasedTo : version >= head.version;
  };
  const values = [...found.values()].filter(isRight).map(({ head }) => head);
  const right = new Set(values.map(({ name }) => name));
  return {
    values,
    lostValues: [...known.values()].filter(({ name }) => !right.has(name)),
    valuesToDelete: [...found.keys()].filter((name) => !right.has(name)),
  };
}

/**
 * Collects what is known about a customer's removed streams. A removed event must never be served again, nor its
 * revision reused, so when two rows disagree, the later removal wins.
 */
function diagnoseTombstone(
  evidence: CustomerEvidence,
): Pick<CustomerDiagnosis, 'tombstone' | 'tombstoneWas'> {
  const { tombstone, tombstoneIsDamaged, record, appends, erasures, commits, values } = evidence;
  const streams = new Map((tombstone?.streams ?? []).map((stream) => [stream.aggregateType, stream]));
  const cuts = new Map((tombstone?.cuts ?? []).map((cut) => [cut.aggregateType, cut]));
  const removals: [string, number][] = [
    ...erasures,
    ...headsOf(evidence).map((head): [string, number] => [head.aggregateType, head.firstRevision - 1]),
  ];
  let isRaised = false;
  for (const [aggregateType, lastRevision] of removals) {
    const known = streams.get(aggregateType);
    const goneUpTo = goneOf(tombstone, aggregateType)?.lastRevision ?? -1;
    if (lastRevision <= Math.max(known?.lastRevision ?? -1, goneUpTo)) continue;
    const removed = appends.filter((append) => append.record.lastRevision <= lastRevision);
    const gone = { ...removalOf(aggregateType, removed), lastRevision };
    const state = evidence.cuts.get(aggregateType);
    // A truncation must not be taken for a removal, or a scrub would delete the stream from backups.
    if (state !== undefined && lastRevision <= state.revision)
      cuts.set(aggregateType, {
        ...gone,
        lastRevision: state.revision,
        lastRecordedAtMs: state.recordedAtMs,
      });
    else streams.set(aggregateType, { ...gone, lastRecordedAtMs: known?.lastRecordedAtMs ?? 0 });
    isRaised = true;
  }
  // A customer whose values were all removed needs a tombstone too, or a late retry would bring a value back.
  const hadOnlyValues =
    record === undefined &&
    commits.size + values.size === 0 &&
    appends.some((append) => append.record.hasNoEvents);
  const isLost =
    tombstone === undefined && (record?.hasTombstone || tombstoneIsDamaged || isRaised || hadOnlyValues);
  if (!isLost && !isRaised) return { tombstone, tombstoneWas: 'right' };
  // The tombstone may have listed more streams. Append ids that nothing else explains belong to them.
  const present = idsOf([...commits.values()].flat());
  const unexplained = appends.filter(
    (append) =>
      !present.has(append.appendIdHex) && !isOfRemoved(append, [...streams.values(), ...cuts.values()]),
  );
  if (unexplained.length > 0) streams.set(UNKNOWN_TYPE, removalOf(UNKNOWN_TYPE, unexplained));
  return {
    tombstone: {
      ...tombstone,
      streams: [...streams.values()],
      ...(cuts.size > 0 && { cuts: [...cuts.values()] }),
    },
    tombstoneWas: isLost ? 'lost' : 'older',
  };
}

/** Returns a removal that covers these appends. All that is known about its index is that it came after them. */
function removalOf(aggregateType: string, removed: readonly FoundAppend[]): RemovedStream {
  let [lastRevision, index] = [0, 0];
  for (const { record } of removed) {
    lastRevision = Math.max(lastRevision, record.lastRevision);
    index = Math.max(index, record.index + 1);
  }
  return { aggregateType, lastRevision, lastRecordedAtMs: 0, index };
}

/** Whether an append id may have no commit, because it was restored, had no events, or its events were removed. */
function isOfRemoved({ record }: FoundAppend, streams: readonly RemovedStream[]): boolean {
  const isRestored = record.index === 0;
  return (
    isRestored ||
    record.hasNoEvents === true ||
    streams.some(({ lastRevision, index }) => record.index < index && record.lastRevision <= lastRevision)
  );
}

/**
 * Decides which commits of a stream can be served. Revisions are consecutive, so a missing commit shows as a gap. A
 * missing last commit shows in the head, which is written with every commit.
 */
function diagnoseStream(
  aggregateType: string,
  evidence: CustomerEvidence,
  tombstone: Tombstone | undefined,
  mayBeRemoved: boolean,
): StreamDiagnosis {
  const ofType = (one: { aggregateType: string }) => one.aggregateType === aggregateType;
  const known = headsOf(evidence).find(ofType);
  const removedUpTo = goneOf(tombstone, aggregateType)?.lastRevision ?? -1;
  const clearedUpTo = evidence.erasures.get(aggregateType) ?? -1;
  const commits = evidence.commits.get(aggregateType) ?? [];
  const removed = commits.filter(({ lastRevision }) => lastRevision <= removedUpTo);
  const resurfaced = removed.some(({ lastRevision }) => lastRevision > clearedUpTo) ? removed : [];
  const unremoved = commits.filter(({ lastRevision }) => lastRevision > removedUpTo);
  const diagnosis = { aggregateType, head: undefined, kept: [], lost: [], resurfaced };
  // Events that may have been removed are withheld, and the operator decides about them.
  if (known === undefined && mayBeRemoved)
    return { ...diagnosis, stranded: unremoved, strandedBy: 'removal' };

  const firstRevision = Math.max(known?.firstRevision ?? 0, removedUpTo + 1);
  const kept: FoundCommit[] = [];
  const lost: RevisionSpan[] = [];
  let next = firstRevision;
  let hasGap = false;
  for (const commit of unremoved) {
    hasGap ||= commit.firstRevision !== next;
    if (!hasGap) kept.push(commit);
    if (commit.firstRevision > next)
      lost.push({ firstRevision: next, lastRevision: commit.firstRevision - 1 });
    // `next` must never decrease, because a commit that an earlier recovery discarded can reappear.
    next = Math.max(next, commit.lastRevision + 1);
  }
  if (known !== undefined && next <= known.lastRevision)
    lost.push({ firstRevision: next, lastRevision: known.lastRevision });
  const last = kept.at(-1);
  const head = last && {
    aggregateType,
    firstRevision,
    lastRevision: last.lastRevision,
    lastRecordedAtMs: last.recordedAtMs,
  };
  return { ...diagnosis, head, kept, lost, stranded: unremoved.slice(kept.length), strandedBy: 'gap' };
}

function headsOf({ record }: CustomerEvidence): readonly StreamHead[] {
  return record?.streams ?? [];
}

/** Returns the removed streams and the truncated ones. */
function allGone(tombstone: Tombstone | undefined): readonly RemovedStream[] {
  return [...(tombstone?.streams ?? []), ...(tombstone?.cuts ?? [])];
}

function idsOf(commits: readonly FoundCommit[]): Set<string> {
  return new Set(commits.map(({ appendIdHex }) => appendIdHex));
}

/** Compares the fields that lookups and appends depend on. */
function isSameRecord(one: CustomerRecord | undefined, other: CustomerRecord | undefined): boolean {
  const heads = (record: CustomerRecord | undefined) =>
    record?.streams
      .map((head) => [head.aggregateType, head.firstRevision, head.lastRevision].join())
      .sort()
      .join(' ');
  const values = (record: CustomerRecord | undefined) =>
    record?.values
      .map(({ name, version, expiresAtMs }) => [version, expiresAtMs, name].join())
      .sort()
      .join('\n');
  return (
    heads(one) === heads(other) && values(one) === values(other) && one?.hasTombstone === other?.hasTombstone
  );
}

/**
 * Whether an append's revisions lie within a gap. An append id does not name its stream, so its lost events may be
 * those of the gap, and must not be counted twice.
 */
function isWithin(record: RevisionSpan, gaps: readonly RevisionSpan[]): boolean {
  return gaps.some(
    (gap) => gap.firstRevision <= record.firstRevision && record.lastRevision <= gap.lastRevision,
  );
}

export function countEvents(spans: readonly RevisionSpan[]): number {
  return spans.reduce((sum, { firstRevision, lastRevision }) => sum + lastRevision - firstRevision + 1, 0);
}
