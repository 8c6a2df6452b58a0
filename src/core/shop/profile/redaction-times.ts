/**
 * When fields and tags were redacted, as `$profile` keeps it. An earlier statement cannot set such a field, so an old
 * record does not undo a redaction. No hash of the value is stored, because it would confirm a guess. Tags are the
 * exception, because `$profile` has their hashes anyway.
 */
import { type Field, hashedKey, type StatedTimes, type StoredProfile } from './facts.js';

/** A field, or a tag by its text. */
export type Redactable = Field | { readonly kind: 'tags'; readonly name: string };

export const NEVER = Number.NEGATIVE_INFINITY;

/** Both parts of a pair are set, because a full `$profile` first drops the pairs that begin with null. */
export function redactionTimes(fields: readonly Redactable[], atMs: number): StatedTimes {
  return Object.fromEntries(fields.map((field) => [keyOf(field), [atMs, atMs]]));
}

/** Returns when the field was last redacted in one of the profiles, or minus infinity. */
export function redactedAtMs(profiles: readonly StoredProfile[], field: Redactable): number {
  const key = keyOf(field);
  return Math.max(...profiles.map(({ times }) => times[key]?.[1] ?? NEVER));
}

function keyOf({ kind, name }: Redactable): string {
  return hashedKey(JSON.stringify(['redacted', kind, name]));
}
