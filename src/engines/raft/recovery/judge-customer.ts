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
import type { CustomerEvidence, FoundAppend, FoundCommit, FoundValue } from './customer-evidence.js';

/** Both ends included. */
export type RevisionSpan = Pick<FoundCommit, 'firstRevision' | 'lastRevision'>;

/** What becomes of a stream, from what is left of it. */
export interface StreamVerdict {
  aggregateType: string;
  /** What can be served: the events up to the first gap. Undefined when that is none. */
  head: StreamHead | undefined;
  kept: readonly FoundCommit[];
  /** Revisions that are known to have been there and are not. */
  lost: readonly RevisionSpan[];
  /** Readable commits that cannot stay: after a gap, since a stream has none, or of what may have been removed. */
  stranded: readonly FoundCommit[];
  strandedBy: 'gap' | 'removal';
  /** Removed commits that are on disk again, although nothing says that they are still to be cleared. */
  resurfaced: readonly FoundCommit[];
}

/** What becomes of a customer. */
export interface CustomerVerdict {
  evidence: CustomerEvidence;
  streams: readonly StreamVerdict[];
  /** As it is to be; undefined for none. So is the record. */
  tombstone: Tombstone | undefined;
  /** What the row said, if it was there. */
  tombstoneWas: 'right' | 'older' | 'lost';
  record: CustomerRecord | undefined;
  recordWasRight: boolean;
  /** Append ids whose events are gone, or cannot stay: a retry must not be told that they are there. */
  appendsToForget: readonly FoundAppend[];
  /** Those of them whose events are nowhere to be found, and of which not even a gap tells. */
  lostAppends: readonly FoundAppend[];
  /** Commits that stay, whose append id has no row, or an older one. */
  appendsToRebuild: readonly FoundCommit[];
  lostEvents: number;
  /** Names of values that the customer had, and whose bytes are gone. */
  lostValues: readonly string[];
  /** Names of value rows that say nothing any more. */
  valuesToDelete: readonly string[];
  /** There were events, and none is left, neither to be served nor to be salvaged. */
  isLost: boolean;
}

/** Decides what of a customer can be served, from all rows that were found intact. Pure: changes nothing. */
export function judgeCustomer(evidence: CustomerEvidence): CustomerVerdict {
  const { commits, appends } = evidence;
  const { tombstone, tombstoneWas } = judgeTombstone(evidence);
  const types = new Set([...headsOf(evidence).map(({ aggregateType }) => aggregateType), ...commits.keys()]);
  const streams = [...types].map((type) => judgeStream(type, evidence, tombstone, tombstoneWas !== 'right'));
  const heads = streams.flatMap(({ head }) => head ?? []);
  const { values, lostValues, valuesToDelete } = judgeValues(evidence);
  const hasTombstone = tombstone !== undefined;
  const record = heads.length + values.length === 0 ? undefined : { streams: heads, values, hasTombstone };

  // An append id without a commit is right only when the events were removed since: such rows outlive the events, so
  // that a late retry brings nothing back.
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

/** The row may be newer than its commit: an import adds the request's digest in an entry of its own. */
function isRowOf({ index, firstRevision }: FoundCommit, row: AppendRecord | undefined): boolean {
  return row !== undefined && row.index >= index && row.firstRevision === firstRevision;
}

/**
 * The customer's row and those of its values are written together. So a row of a value that is older than the customer's
 * says is not the value; and one that the customer's row does not know of, or only an older one, tells that this is older.
 */
function judgeValues({ record, values: found, valuesErasedTo }: CustomerEvidence): {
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
 * Puts together what is known of a customer's removed streams. What must not happen is that a removed event is served
 * again, or its revision used again, so of two rows that disagree the one that knows of a later removal is right.
 */
function judgeTombstone(evidence: CustomerEvidence): Pick<CustomerVerdict, 'tombstone' | 'tombstoneWas'> {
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
    // A truncation must not pass for a removal: backups would lose the stream to the ledger.
    if (state !== undefined && lastRevision <= state.revision)
      cuts.set(aggregateType, {
        ...gone,
        lastRevision: state.revision,
        lastRecordedAtMs: state.recordedAtMs,
      });
    else streams.set(aggregateType, { ...gone, lastRecordedAtMs: known?.lastRecordedAtMs ?? 0 });
    isRaised = true;
  }
  // Without it, a late retry of a value would bring it back.
  const hadOnlyValues =
    record === undefined &&
    commits.size + values.size === 0 &&
    appends.some((append) => append.record.hasNoEvents);
  const isLost =
    tombstone === undefined && (record?.hasTombstone || tombstoneIsDamaged || isRaised || hadOnlyValues);
  if (!isLost && !isRaised) return { tombstone, tombstoneWas: 'right' };
  // It may have known of more streams, those of append ids that nothing else explains.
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

/** The removal of these: it came after them, and more is not known of when. */
function removalOf(aggregateType: string, removed: readonly FoundAppend[]): RemovedStream {
  let [lastRevision, index] = [0, 0];
  for (const { record } of removed) {
    lastRevision = Math.max(lastRevision, record.lastRevision);
    index = Math.max(index, record.index + 1);
  }
  return { aggregateType, lastRevision, lastRecordedAtMs: 0, index };
}

/** Whether an append id may be one of removed events, or had none: then it is right that none are there. */
function isOfRemoved({ record }: FoundAppend, streams: readonly RemovedStream[]): boolean {
  const isRestored = record.index === 0;
  return (
    isRestored ||
    record.hasNoEvents === true ||
    streams.some(({ lastRevision, index }) => record.index < index && record.lastRevision <= lastRevision)
  );
}

/**
 * Revisions have no gaps, so that a missing commit shows between two others; one at the end shows when the head, which is
 * written with every commit, knows of it.
 */
function judgeStream(
  aggregateType: string,
  evidence: CustomerEvidence,
  tombstone: Tombstone | undefined,
  mayBeRemoved: boolean,
): StreamVerdict {
  const ofType = (one: { aggregateType: string }) => one.aggregateType === aggregateType;
  const known = headsOf(evidence).find(ofType);
  const removedUpTo = goneOf(tombstone, aggregateType)?.lastRevision ?? -1;
  const clearedUpTo = evidence.erasures.get(aggregateType) ?? -1;
  const commits = evidence.commits.get(aggregateType) ?? [];
  const removed = commits.filter(({ lastRevision }) => lastRevision <= removedUpTo);
  const resurfaced = removed.some(({ lastRevision }) => lastRevision > clearedUpTo) ? removed : [];
  const standing = commits.filter(({ lastRevision }) => lastRevision > removedUpTo);
  const verdict = { aggregateType, head: undefined, kept: [], lost: [], resurfaced };
  // Rather withheld, for a person to decide, than served although a customer had it removed.
  if (known === undefined && mayBeRemoved) return { ...verdict, stranded: standing, strandedBy: 'removal' };

  const firstRevision = Math.max(known?.firstRevision ?? 0, removedUpTo + 1);
  const kept: FoundCommit[] = [];
  const lost: RevisionSpan[] = [];
  let next = firstRevision;
  let hasGap = false;
  for (const commit of standing) {
    hasGap ||= commit.firstRevision !== next;
    if (!hasGap) kept.push(commit);
    if (commit.firstRevision > next)
      lost.push({ firstRevision: next, lastRevision: commit.firstRevision - 1 });
    // Not backwards, where a commit that was given up in an earlier recovery has come back.
    next = Math.max(next, commit.lastRevision + 1);
  }
  if (known !== undefined && next <= known.lastRevision)
    lost.push({ firstRevision: next, lastRevision: known.lastRevision });
  const last = kept.at(-1);
  const head = last && {
    ...{ aggregateType, firstRevision },
    ...{ lastRevision: last.lastRevision, lastRecordedAtMs: last.recordedAtMs },
  };
  return { ...verdict, head, kept, lost, stranded: standing.slice(kept.length), strandedBy: 'gap' };
}

function headsOf({ record }: CustomerEvidence): readonly StreamHead[] {
  return record?.streams ?? [];
}

/** Streams that were removed, and oldest events that were not retained. */
function allGone(tombstone: Tombstone | undefined): readonly RemovedStream[] {
  return [...(tombstone?.streams ?? []), ...(tombstone?.cuts ?? [])];
}

function idsOf(commits: readonly FoundCommit[]): Set<string> {
  return new Set(commits.map(({ appendIdHex }) => appendIdHex));
}

/** As far as lookups and appends go by it. */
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
 * An append id tells of lost events as well as a gap does, but not of which stream: those that may be the events of a
 * gap must not be counted again.
 */
function isWithin(record: RevisionSpan, gaps: readonly RevisionSpan[]): boolean {
  return gaps.some(
    (gap) => gap.firstRevision <= record.firstRevision && record.lastRevision <= gap.lastRevision,
  );
}

export function countEvents(spans: readonly RevisionSpan[]): number {
  return spans.reduce((sum, { firstRevision, lastRevision }) => sum + lastRevision - firstRevision + 1, 0);
}
