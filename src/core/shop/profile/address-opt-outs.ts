/**
 * An opt-out by address belongs to the address: docs/internals/decisions/0096-opt-outs-stay-with-the-address.md. These
 * rules say when a profile must be compared with the opt-outs of its addresses.
 */
import { normalEmail, normalPhone, spelledEmail } from '../../model/normal-forms.js';
import { UNDATED_AT_MS } from '../../undated-time.js';
import { handoverAfter } from '../address-periods.js';
import type { Identifier } from '../people.js';
import type { Withdrawal } from '../suppression.js';
import type { ProfileStatement } from './decide.js';
import { type StoredProfile, storedFact } from './facts.js';

export type Channel = 'email' | 'phone';

const NORMAL_FORMS = { email: normalEmail, phone: normalPhone };

/** A statement that says nothing. Storing it only brings the profile up to date with its address's opt-outs. */
export const EMPTY_STATEMENT: ProfileStatement = {
  profile: {},
  consents: [],
  asOfMs: UNDATED_AT_MS,
  isDated: true,
};

/** Returns the kind of address that a consent is about. */
export function channelOf(purpose: string): Channel {
  return purpose === 'sms-marketing' ? 'phone' : 'email';
}

/** Leaves out the opt-outs of the address's former owners. */
export function ofPresentOwner(optOuts: readonly Withdrawal[], handoversMs: readonly number[]): Withdrawal[] {
  return optOuts.filter(({ atMs }) => handoverAfter(handoversMs, atMs) === undefined);
}

export function givenPurposes({ state }: Pick<StoredProfile, 'state'>): string[] {
  const consents = state?.consents ?? {};
  return Object.keys(consents).filter((purpose) => consents[purpose]?.withdrawnAtMs === undefined);
}

/** Returns the profile's address in its normal form, or an empty string. */
export function addressIn({ state }: Pick<StoredProfile, 'state'>, channel: Channel): string {
  return spelledAddress(channel, state?.profile?.[channel]).value;
}

/** Earlier releases kept an opt-out under the email address as it was spelled. */
export function spelledAddress(kind: Channel, text: unknown): Identifier & { readonly kind: Channel } {
  if (typeof text !== 'string') return { kind, value: '' };
  const value = NORMAL_FORMS[kind](text);
  return kind === 'email' && value !== text ? { kind, value, spelling: spelledEmail(text) } : { kind, value };
}

export interface CheckedAddress extends Identifier {
  readonly kind: Channel;
  /** The statement gives the profile this address, so an opt-out that arrives meanwhile may not find the customer. */
  readonly isNew: boolean;
}

/**
 * Returns the addresses whose opt-outs can defeat a consent of the customer after the statement. A value is empty if the
 * profile has no such address. A statement that brings neither a yes nor a new address needs no check, unless it
 * is empty.
 */
export function addressesToCheck(own: StoredProfile, statement: ProfileStatement): CheckedAddress[] {
  const stated = statement.consents.flatMap(({ purpose, isGiven }) => (isGiven ? purpose : []));
  const purposes = [...stated, ...givenPurposes(own)];
  if (purposes.length === 0) return [];
  const { traits, ...contact } = statement.profile;
  const isEmpty = statement.consents.length + Object.keys({ ...traits, ...contact }).length === 0;
  // An opt-out by email address can name any purpose.
  const channels = new Set<Channel>(['email', ...purposes.map(channelOf)]);
  return [...channels].flatMap((kind) => {
    const stored = spelledAddress(kind, own.state?.profile?.[kind]);
    const given = spelledAddress(kind, statement.profile[kind]);
    const { statedAtMs } = storedFact(own, { kind: 'contact', name: kind });
    const isNew =
      given.value !== '' &&
      given.value !== stored.value &&
      (!statement.isDated || statement.asOfMs >= statedAtMs);
    return isNew || isEmpty || stated.length > 0 ? { ...(isNew ? given : stored), isNew } : [];
  });
}
