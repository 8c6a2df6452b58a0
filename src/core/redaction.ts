/** The replacement of a value in a stored event, in domain types. docs/internals/decisions/0044-redaction.md explains it. */
import { hexText, utf8Bytes, utf8Text } from '../lib/binary/bytes.js';
import { spliceJson } from '../lib/json/splice-json.js';
import { COPIES_ELSEWHERE } from './erasure.js';
import type { ValuePath } from './model/json-value.js';

export interface RedactRequest {
  readonly customerId: string;
  readonly aggregateType: string;
  readonly revision: number;
  /** The path of the value to replace. It is in the event's data, unless it begins with `metadata`. */
  readonly path: ValuePath;
  /** JSON in UTF-8. Empty: `REDACTED`. */
  readonly replacement: Uint8Array;
}

export interface RedactResult {
  /** An earlier redaction has put the same value there, and nothing was changed. */
  readonly repeated: boolean;
  readonly sessionToken: string;
  /** Linked customers that had the value as an identifier. A receipt must cover them too. */
  readonly otherIds?: readonly string[];
}

export const REDACTED = '"[redacted]"';

/** The places that a redaction does not reach, as phrases for people. */
export const NOT_REDACTED: readonly string[] = [
  'the same value in other events and values, and append ids that were computed from it',
  'the totals of projections',
  'states from before a truncation',
  'what consumers have stored',
  ...COPIES_ELSEWHERE,
];

export interface Replacement {
  /** It begins with `data` or `metadata`. */
  readonly path: ValuePath;
  readonly json: string;
}

/** All that was replaced in one event. It has nothing of the old values, and is enough to redact an older copy. */
export interface Redaction {
  readonly aggregateType: string;
  readonly revision: number;
  /** In hexadecimal: the id of the event's commit, then the other ids that had the digest of its request. */
  readonly appendIds: readonly string[];
  /** No path begins with another. */
  readonly replacements: readonly Replacement[];
  /** When it was last redacted. The time grows with every redaction of the event. */
  readonly atMs: number;
  /** Empty: access control was off. */
  readonly actor: string;
}

/** Returns the path within an event. A path that names neither `data` nor `metadata` is in the data. */
export function eventPath(path: ValuePath): ValuePath {
  return path[0] === 'data' || path[0] === 'metadata' ? path : ['data', ...path];
}

/**
 * Whether two redactions concern one event. It compares append ids too, because after a restore a revision may belong
 * to another event.
 */
export function isOfSameEvent(one: Redaction, other: Redaction): boolean {
  const isSamePlace = one.aggregateType === other.aggregateType && one.revision === other.revision;
  return isSamePlace && one.appendIds[0] === other.appendIds[0];
}

/** Whether `known` already includes every replacement of `other`, and is at least as recent. */
export function includesRedaction(known: Redaction, other: Redaction): boolean {
  const isCovered = ({ path }: Replacement) => known.replacements.some((one) => beginsWith(path, one.path));
  return isOfSameEvent(known, other) && known.atMs >= other.atMs && other.replacements.every(isCovered);
}

/** Returns one redaction that does the work of two of the same event. */
export function joinRedactions(one: Redaction, other: Redaction): Redaction {
  const [older, newer] = one.atMs <= other.atMs ? [one, other] : [other, one];
  const { aggregateType, revision, atMs, actor } = newer;
  return {
    aggregateType,
    revision,
    atMs,
    actor,
    appendIds: [...new Set([...older.appendIds, ...newer.appendIds])],
    replacements: newer.replacements.reduce(withReplacement, older.replacements),
  };
}

/**
 * Adds a replacement, and overwrites earlier ones where the paths overlap: their values may be what is now redacted.
 */
function withReplacement(earlier: readonly Replacement[], next: Replacement): readonly Replacement[] {
  const outer = earlier.find(({ path }) => beginsWith(next.path, path));
  if (outer === undefined) return [...earlier.filter(({ path }) => !beginsWith(path, next.path)), next];
  const json = spliceJson(outer.json, next.path.slice(outer.path.length), next.json);
  return earlier.with(earlier.indexOf(outer), { path: outer.path, json });
}

function beginsWith(path: ValuePath, start: ValuePath): boolean {
  return start.length <= path.length && start.every((field, at) => field === path[at]);
}

/** Where an event is, and in which append. */
interface EventPlace {
  readonly aggregateType: string;
  readonly revision: number;
  readonly appendId: Uint8Array;
}

export function redactionsAt(redactions: readonly Redaction[], place: EventPlace): Redaction[] {
  return redactions.filter(
    ({ aggregateType, revision, appendIds }) =>
      revision === place.revision &&
      aggregateType === place.aggregateType &&
      appendIds[0] === hexText(place.appendId),
  );
}

/** Applies the redactions that are of this event. Every copy of the event gets the same bytes, however often this runs. */
export function redactedEvent<Event extends Record<'data' | 'metadata', Uint8Array>>(
  event: Event,
  place: EventPlace,
  redactions: readonly Redaction[],
): Event {
  let result = event;
  for (const { path, json } of redactionsAt(redactions, place).flatMap((one) => one.replacements)) {
    const part = path[0] === 'metadata' ? 'metadata' : 'data';
    result = { ...result, [part]: utf8Bytes(spliceJson(utf8Text(result[part]), path.slice(1), json)) };
  }
  return result;
}

/** Whether a redaction has emptied the digest of this append id. */
export function isRedactedAppend(
  redactions: readonly Redaction[] | undefined,
  appendId: Uint8Array,
): boolean {
  return redactions?.some(({ appendIds }) => appendIds.includes(hexText(appendId))) === true;
}
