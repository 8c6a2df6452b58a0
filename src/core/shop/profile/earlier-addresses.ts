/** A statement of an email address that arrives late changes no profile, but it shows when the address has changed. */
import { normalEmail } from '../../model/normal-forms.js';
import { UNDATED_AT_MS } from '../../undated-time.js';
import type { ProfileDecision, ProfileStatement } from './decide.js';
import { hashedKey, type StatedTimes, type StoredProfile, storedFact } from './facts.js';

export const EMAIL_FIELD = { kind: 'contact', name: 'email' } as const;

/** The key in `$profile` under which the earliest late statement of an address has its time. */
export function earlierAddressKey(address: string): string {
  return hashedKey(`earlier address ${address}`);
}

/** Returns the time to keep for a late statement, and whether the statement says anything new about a change of address. */
export function addressChangeOf(
  stored: StoredProfile,
  statement: ProfileStatement,
  { events, outdated }: ProfileDecision,
): { times: StatedTimes; isNews: boolean } {
  const { email } = statement.profile;
  const asOfMs = statement.emailAsOfMs ?? statement.asOfMs;
  if (!email || stored.state === undefined) return { times: {}, isNews: false };
  const known = storedFact(stored, EMAIL_FIELD);
  const address = normalEmail(email);
  const key = earlierAddressKey(address);
  const isOther = typeof known.value === 'string' && normalEmail(known.value) !== address;
  const predatesChange =
    (stored.state?.registeredAtMs ?? asOfMs) < asOfMs && asOfMs < (known.eventAtMs ?? asOfMs);
  const isLate = isOther ? outdated.includes(EMAIL_FIELD.name) && asOfMs <= known.statedAtMs : predatesChange;
  if (isLate && asOfMs > UNDATED_AT_MS && asOfMs < (stored.times[key]?.[1] ?? Number.POSITIVE_INFINITY))
    return { times: { [key]: [null, asOfMs] }, isNews: true };
  return { times: {}, isNews: isOther && events.some(({ data }) => EMAIL_FIELD.name in Object(data)) };
}
