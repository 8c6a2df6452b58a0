/** Reads the traits of an identify message as a statement about a profile. */
import type { ProfileStatement } from '../../core/shop/profile/decide.js';
import { readProfile, type StatedProfile, type UnusableFields } from '../../core/shop/profile/fields.js';
import { hasEmptyPart, withEmptyParts } from '../../core/shop/profile/partial-address.js';
import { MomentError } from '../../lib/time/moment.js';
import { type Fields, isFields, type Message } from './message.js';
import { EARLIEST_MS, momentOf } from './message-time.js';

/** A Unix time below this is in seconds: as milliseconds it would lie in 1973. */
const UNIX_SECONDS_MAX = 1e11;

export interface Traits extends UnusableFields {
  readonly profile: StatedProfile;
  readonly createdAtMs: number | undefined;
  /** The message has a time of registration, which may be unreadable. */
  readonly namesRegistration: boolean;
  /** What the event in `activity` keeps: all but the contact data that the profile has taken. */
  readonly others: Fields;
}

/**
 * Splits the traits into contact data, the time of registration and custom traits. Segment's specification reserves
 * some names, and allows them in camel case and in snake case.
 */
export function readTraits(given: Fields): Traits {
  const {
    name,
    firstName,
    first_name,
    lastName,
    last_name,
    email,
    phone,
    address,
    createdAt,
    created_at,
    ...traits
  } = given;
  const [first, last] = [textOf(firstName ?? first_name), textOf(lastName ?? last_name)];
  // Half a name must not replace a whole one.
  const wholeName = textOf(name) ?? (first && last ? `${first} ${last}` : name);
  const {
    profile,
    leftOut: unusable,
    objectTraits,
  } = readProfile({
    name: wholeName,
    email,
    phone,
    address: addressOf(address),
    traits,
  });
  const created = [createdAt, created_at].find((value) => isFields(value) || textOf(value) !== undefined);
  const createdAtMs = timeOf(created);
  const namesRegistration = created !== undefined;
  const leftOut = createdAtMs === undefined && namesRegistration ? [...unusable, 'createdAt'] : unusable;
  // Keep a partial address in the activity event too, because a custom model does not store it in the profile.
  const isPartial = !!profile.address && hasEmptyPart(withEmptyParts(profile.address));
  const others = Object.entries(given).filter(
    ([field]) => field === 'traits' || !Object.hasOwn(profile, field) || (field === 'address' && isPartial),
  );
  return {
    profile,
    createdAtMs,
    namesRegistration,
    others: Object.fromEntries(others),
    leftOut,
    objectTraits,
  };
}

export function statementOf({ profile, createdAtMs }: Traits, message: Message): ProfileStatement {
  const { userId, occurredAtMs, statedAtMs, isAhead } = message;
  const isRegistered = userId !== undefined && createdAtMs !== undefined;
  return {
    profile,
    consents: [],
    asOfMs: occurredAtMs,
    isDated: statedAtMs !== undefined && !isAhead,
    registeredAtMs: isRegistered ? Math.min(createdAtMs, occurredAtMs) : undefined,
  };
}

function addressOf(address: unknown): unknown {
  if (!isFields(address)) return address;
  return {
    ...address,
    postalCode: address.postalCode ?? address.postal_code,
    region: address.state ?? address.region,
  };
}

function timeOf(value: unknown): number | undefined {
  const text = textOf(value);
  if (text === undefined) return undefined;
  const unix = Number(text);
  try {
    const atMs = Number.isNaN(unix)
      ? momentOf(text)
      : Math.round(unix < UNIX_SECONDS_MAX ? unix * 1000 : unix);
    return atMs >= EARLIEST_MS ? atMs : undefined;
  } catch (thrown) {
    if (thrown instanceof MomentError) return undefined;
    throw thrown;
  }
}

export function textOf(value: unknown): string | undefined {
  return typeof value === 'string' || typeof value === 'number'
    ? String(value).trim() || undefined
    : undefined;
}
