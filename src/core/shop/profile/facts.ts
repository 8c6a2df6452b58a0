/**
 * A profile as a set of dated facts, and the rule for which of two facts wins. docs/reference/profiles.md states it.
 *
 * In a tie between values of different types, text is the greatest, followed by a list, a number and a boolean.
 */
import { utf8Bytes } from '../../../lib/binary/bytes.js';
import { canonicalJson } from '../../../lib/json/canonical-json.js';
import { xxHash32 } from '../../hash.js';
import { ownField } from '../../model/label-maps.js';
import { REDACTED } from '../../redaction.js';
import { CONTACT_FIELDS } from '../customer-profile.js';
import type { CustomerState } from '../customer-state.js';
import { hasBillingName } from './billing-names.js';

export interface Field {
  readonly kind: 'contact' | 'traits' | 'consents';
  /** Such as `email`, a trait's name, or a consent's purpose. */
  readonly name: string;
}

/** The value of one profile field, with the time at which a source stated it. */
export interface Fact extends Field {
  /** Null if the field has no value. For a consent: whether it is in force. */
  readonly value: unknown;
  /** When a source last stated it. */
  readonly statedAtMs: number;
  /** For a consent: the form or text that was agreed to. */
  readonly evidence?: string | undefined;
}

export interface StoredFact extends Fact {
  /**
   * The time of the event that set the value, or null if there is none. Folds see only this time, and not `statedAtMs`.
   */
  readonly eventAtMs: number | null;
  /** True if a statement has set or repeated the value. False if only a plain append or an undated list has set it. */
  readonly isStated: boolean;
}

/**
 * The state of `$profile`: when each field was last stated, keyed by `timeKeyOf`. A pair is valid only while the
 * field's latest event has the time `eventAtMs`. Tags and record versions keep their own pairs here too.
 */
export type StatedTimes = Readonly<Record<string, readonly [eventAtMs: number | null, statedAtMs: number]>>;

export interface StoredProfile {
  /** Undefined if the stream has no events. A model can replace the customer, so any field may be missing. */
  readonly state: Partial<CustomerState> | undefined;
  readonly times: StatedTimes;
}

export function pathOf({ kind, name }: Field): string {
  return kind === 'contact' ? name : `${kind}.${name}`;
}

export function timeKeyOf(field: Field): string {
  return hashedKey(pathOf(field));
}

/** Hashes a key for `$profile`. The name of a trait or tag can be personal data, and that stream cannot be redacted. */
export function hashedKey(name: string): string {
  return xxHash32(utf8Bytes(name)).toString(36);
}

export function fieldsOf({ state }: StoredProfile): Field[] {
  const named = (kind: Field['kind'], names: readonly string[]) => names.map((name) => ({ kind, name }));
  return [
    ...named('contact', CONTACT_FIELDS),
    ...named('traits', Object.keys(state?.changedAtMs?.traits ?? {})),
    ...named('consents', Object.keys(state?.consents ?? {})),
  ];
}

export function storedFact({ state, times }: StoredProfile, { kind, name }: Field): StoredFact {
  const [value = null, eventAtMs = null] = valueAndTime(state, { kind, name });
  const entry = times[timeKeyOf({ kind, name })];
  const isStated = entry?.[0] === eventAtMs;
  const statedAtMs = isStated ? entry[1] : (eventAtMs ?? Number.NEGATIVE_INFINITY);
  return { kind, name, value, eventAtMs, statedAtMs, isStated };
}

function valueAndTime(state: StoredProfile['state'], { kind, name }: Field): [unknown?, (number | null)?] {
  const { profile, changedAtMs, consents, registeredAtMs } = state ?? {};
  if (kind === 'traits')
    return [ownField(profile?.traits ?? {}, name), ownField(changedAtMs?.traits ?? {}, name)];
  if (kind === 'consents') {
    const consent = ownField(consents ?? {}, name);
    return consent ? [consent.withdrawnAtMs === undefined, consent.withdrawnAtMs ?? consent.givenAtMs] : [];
  }
  // Any stated name replaces a billing name, so that one is no fact to compare with.
  if (name === 'name' && hasBillingName(state)) return [];
  const field = name as (typeof CONTACT_FIELDS)[number];
  const value = profile?.[field];
  return [value, changedAtMs?.[field] ?? (value === undefined ? null : registeredAtMs)];
}

export function isSameValue(one: unknown, other: unknown): boolean {
  return one === other || canonicalJson(one) === canonicalJson(other);
}

export function isRedacted({ value }: Pick<Fact, 'value'>): boolean {
  return JSON.stringify(value).includes(REDACTED);
}

/** Positive if `one` takes precedence: the later fact, then a withdrawal, deletion or redaction, then the greater value. */
export function compareFacts(one: Fact, other: Fact): number {
  if (one.statedAtMs !== other.statedAtMs) return one.statedAtMs - other.statedAtMs;
  const [ofOne, ofOther] = [rankOf(one), rankOf(other)];
  const at = ofOne.findIndex((part, index) => part !== ofOther[index]);
  return at < 0 ? 0 : ofOne[at]! > ofOther[at]! ? 1 : -1;
}

function rankOf({ kind, value }: Fact): (boolean | number | string)[] {
  const json = canonicalJson(value);
  const isTakenBack = value === null || (kind === 'consents' && value === false) || isRedacted({ value });
  return [isTakenBack, typeof value, typeof value === 'number' || typeof value === 'string' ? value : json];
}
