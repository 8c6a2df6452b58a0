/**
 * Decides what an account without an email address means. Many accounts never had one, so an empty field alone stores no
 * event, and does not affect linked customers. For each source that has sent an empty field, `$profile` keeps a pair:
 * when the source last had an address, and when it last had none.
 */
import { hasStandIn } from '../provisional-link-evidence.js';
import { eventsOf, type ProfileChange, timesOf } from './change.js';
import type { ProfileStatement } from './decide.js';
import { EMAIL_FIELD } from './earlier-addresses.js';
import { hashedKey, type StatedTimes, type StoredProfile, storedFact } from './facts.js';
import type { FieldNotice } from './redacted-fields.js';

export interface EmailDecision extends ProfileChange {
  /** Lacks an address that its source has since deleted. */
  readonly statement: ProfileStatement;
  readonly notices: readonly FieldNotice[];
}

/** @param canDelete whether every node's fold knows `DELETED_EMAIL` */
export function decideEmailDeletion(
  own: StoredProfile,
  linked: readonly StoredProfile[],
  statement: ProfileStatement,
  { source, canDelete }: { source: unknown; canDelete: boolean },
): EmailDecision {
  const { emptyEmail, asOfMs, isDated, version } = statement;
  const known = storedFact(own, EMAIL_FIELD);
  const unchanged = { statement, events: [], times: {}, notices: [] };
  const kept: EmailDecision = { ...unchanged, notices: [{ code: 'email-kept', path: EMAIL_FIELD.name }] };
  if (emptyEmail === 'unknown')
    return [own, ...linked].some((one) => storedFact(one, EMAIL_FIELD).value !== null) ? kept : unchanged;

  const key = hashedKey(JSON.stringify(['no email', source]));
  const [hadAtMs = null, lackedAtMs] = own.times[key] ?? [];
  if (emptyEmail === 'none') {
    // A source that only repeats its empty field does not delete what another source has stated since.
    const isRepeat = lackedAtMs !== undefined && (hadAtMs ?? 0) <= lackedAtMs && known.isStated;
    const deletes = known.value !== null && known.statedAtMs <= asOfMs && !isRepeat && !hasOnlyContact(own);
    if (!canDelete) return deletes ? kept : unchanged;
    const times: StatedTimes = asOfMs > (lackedAtMs ?? 0) ? { [key]: [hadAtMs, asOfMs] } : {};
    return { ...unchanged, times, ...(deletes && deletion(asOfMs, known.eventAtMs, times)) };
  }

  const { email, ...profile } = statement.profile;
  if (email === undefined || lackedAtMs === undefined) return unchanged;
  const atMs = version?.atMs ?? asOfMs;
  if (!isDated || atMs > lackedAtMs)
    return atMs > (hadAtMs ?? 0) ? { ...unchanged, times: { [key]: [atMs, lackedAtMs] } } : unchanged;
  // The empty field has arrived first. Only now is it known to be a deletion.
  const isDue = known.statedAtMs < lackedAtMs && (known.value !== null || known.eventAtMs === null);
  return {
    ...unchanged,
    statement: { ...statement, profile },
    ...(isDue && deletion(lackedAtMs, known.eventAtMs, {})),
  };
}

function deletion(
  statedAtMs: number,
  knownAtMs: number | null,
  times: StatedTimes,
): Omit<EmailDecision, 'statement'> {
  const facts = [
    { ...EMAIL_FIELD, value: null, statedAtMs, eventAtMs: Math.max(statedAtMs, knownAtMs ?? 0) },
  ];
  return {
    events: eventsOf(facts),
    times: { ...times, ...timesOf(facts) },
    notices: [{ code: 'email-deleted', path: EMAIL_FIELD.name }],
  };
}

/** An address that only fills a gap is a sale's contact, and was never the account's, unless it came with a consent. */
function hasOnlyContact(own: StoredProfile): boolean {
  const isSubscribed = storedFact(own, { kind: 'consents', name: 'email-marketing' }).value === true;
  return hasStandIn(own.state) && !storedFact(own, EMAIL_FIELD).isStated && !isSubscribed;
}
