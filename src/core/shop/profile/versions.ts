/**
 * Some sources date only the fields that have changed. Their other fields are too old to replace what another source has
 * stated, but each record still replaces the earlier records of its own account.
 */
import type { FoldedEvent } from '../../model/aggregate.js';
import {
  hashedKey,
  isRedacted,
  isSameValue,
  type StatedTimes,
  type StoredFact,
  type StoredProfile,
  storedFact,
} from './facts.js';
import type { StatedProfile } from './fields.js';

/** The place of a record among those of one account. */
export interface RecordVersion {
  readonly source: string;
  /** The source's id of the customer. */
  readonly account: string;
  readonly atMs: number;
  /** The values that this record has replaced. Without it, the record only repeats its fields. */
  readonly previous?: StatedProfile | undefined;
}

export interface TracedProfile extends StoredProfile {
  /** The customer's events, if `needsEvents` asks for them. */
  readonly events?: readonly Pick<FoldedEvent, 'data' | 'metadata' | 'occurredAtMs'>[];
}

/** Imports and earlier releases keep no versions, so only the event shows where their values came from. */
export function needsEvents(stored: StoredProfile, profile: StatedProfile, version: RecordVersion): boolean {
  const { traits: _, ...contact } = profile;
  return Object.entries(contact).some(([name, value]) => {
    const known = storedFact(stored, { kind: 'contact', name });
    return (
      known.eventAtMs !== null && !isSameValue(value, known.value) && !hasVersion(stored, known, version)
    );
  });
}

/** Returns the version of the record that a stored fact came from. Undefined if it is not from this account. */
export function storedVersionMs(
  stored: TracedProfile,
  known: StoredFact,
  version: RecordVersion,
): number | undefined {
  // A redacted value must not come back with a record that only repeats it.
  if (isRedacted(known) && version.previous === undefined) return undefined;
  if (hasVersion(stored, known, version)) {
    const [statedAtMs, atMs] = stored.times[keyOf(known, version.source, version.account)] ?? [];
    return statedAtMs === known.statedAtMs ? atMs : undefined;
  }
  // If the two times differ, any source may have repeated the value.
  const event = stored.events?.findLast(
    ({ data, metadata, occurredAtMs }) =>
      metadata.restated === undefined &&
      occurredAtMs === known.statedAtMs &&
      Object.hasOwn(Object(data), known.name) &&
      isSameValue(Object(data)[known.name], known.value),
  );
  const { source, customerNumber = version.account } = event?.metadata ?? {};
  return source === version.source && customerNumber === version.account ? known.statedAtMs : undefined;
}

/** Positive if the record follows the one that has stated `known`, and 0 if nothing orders the two. */
export function compareVersions(version: RecordVersion, known: StoredFact, knownAtMs: number): number {
  if (version.atMs !== knownAtMs || version.previous === undefined) return version.atMs - knownAtMs;
  // Of two changes in one second, the later one names the value of the earlier one.
  return isSameValue(Object(version.previous)[known.name] ?? null, known.value) ? 1 : -1;
}

/** The entries count only while the field has this `statedAtMs`, so another source's statement ends them. */
export function versionTimes(
  fact: Pick<StoredFact, 'name' | 'statedAtMs'>,
  { source, account }: RecordVersion,
  atMs: number,
): StatedTimes {
  const entry = [fact.statedAtMs, atMs] as const;
  return { [keyOf(fact, source)]: entry, [keyOf(fact, source, account)]: entry };
}

/** Whether the fact came from any account of this source, with a version. */
function hasVersion({ times }: StoredProfile, known: StoredFact, { source }: RecordVersion): boolean {
  return times[keyOf(known, source)]?.[0] === known.statedAtMs;
}

function keyOf({ name }: Pick<StoredFact, 'name'>, source: string, account?: string): string {
  return hashedKey(JSON.stringify(['version', name, source, account]));
}
