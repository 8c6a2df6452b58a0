/**
 * Decides which events a profile needs when a source describes a customer. Reports, `identify` messages and dated lists
 * all come here. A *statement* is what one source says about one customer at one time. It is split into *facts*, one
 * for each contact field, trait and consent, and each is compared with the stored fact for that field.
 *
 * Where the cluster keeps each source's answers, `decide-consents.ts` decides on the consents instead.
 *
 * Invariants (docs/reference/profiles.md lists the exceptions):
 * - The latest fact wins, and ties are decided by value. So the order of arrival does not matter.
 * - A repeated value adds no event to `customer`. Its time goes to `$profile`, so that an older statement still loses.
 * - A winning value's event is never dated before the event that it replaces, or the fold would ignore it.
 */
import { UNDATED_AT_MS } from '../../undated-time.js';
import type { Withdrawal } from '../suppression.js';
import {
  eventsOf,
  eventTypeOf,
  type NewFact,
  type ProfileChange,
  type ProfileEvent,
  timesOf,
  valuesOf,
} from './change.js';
import type { ConsentSource } from './consent-answers.js';
import {
  compareFacts,
  type Fact,
  isRedacted,
  isSameValue,
  pathOf,
  type StatedTimes,
  type StoredFact,
  type StoredProfile,
  storedFact,
} from './facts.js';
import type { StatedProfile } from './fields.js';
import {
  compareVersions,
  hasVersion,
  type RecordVersion,
  storedVersionMs,
  type TracedProfile,
  versionTimes,
} from './record-versions.js';
import type { StatedTags } from './tags.js';
import { DELETED_TRAITS_MAX, isApplied, type TraitChanges, type TraitValue, withTraits } from './traits.js';

/** Registrations this close count as the same one, because systems record slightly different times, or only the day. */
const SAME_REGISTRATION_MS_MAX = 86_400_000;

/**
 * New traits in one report or message that are tried for a place in the profile. Further ones are left out, with the
 * warning `too-many-traits`.
 */
const NEW_TRAITS_MAX = 300;

/** What one source says about one customer. */
export interface ProfileStatement {
  readonly profile: StatedProfile;
  readonly consents: readonly StatedConsent[];
  /** Undefined if the source of the consents is unknown. */
  readonly consentSource?: ConsentSource | undefined;
  /** The opt-outs of the customer's addresses. Only the writer sets them, and only `decideConsents` reads them. */
  readonly optOuts?: readonly Withdrawal[] | undefined;
  /** What an empty email address means: the source's account has none, or the sender may just not know it. */
  readonly emptyEmail?: 'none' | 'unknown' | undefined;
  readonly asOfMs: number;
  /** When the source had this email address, if that is after `asOfMs`: an old order shows its account's present one. */
  readonly emailAsOfMs?: number | undefined;
  /** If false, `asOfMs` is the time of arrival, and the statement overrides whatever is stored. */
  readonly isDated: boolean;
  /** Set by `withCountedTimes`. */
  readonly receivedAtMs?: number | undefined;
  /** Registers a customer who was never registered or closed, or corrects a later registration. */
  readonly registeredAtMs?: number | undefined;
  /** Says which of an account's records is newer, for sources whose `asOfMs` cannot. It applies to contact data only. */
  readonly version?: RecordVersion | undefined;
  /**
   * The stated tags. `decideProfile` ignores them, and `decideTags` handles them, because that needs the person's
   * events.
   */
  readonly tags?: StatedTags | undefined;
}

export interface StatedConsent {
  readonly purpose: string;
  readonly isGiven: boolean;
  /** When the customer gave or withdrew the consent. Default: the statement's `asOfMs`, and a consent may be a repeat. */
  readonly atMs?: number | undefined;
  readonly evidence?: string | undefined;
  /** In a dated list or a webhook: whether the answer has a date of its own, or the customer has never answered. */
  readonly basis?: 'dated' | 'undated' | 'unasked' | undefined;
  /** The date of a consent that was dated ahead. Null if it cannot be compared with other dates of its source. */
  readonly aheadAtMs?: number | null | undefined;
}

export interface ProfilePolicy {
  canStore(eventType: string): boolean;
  /** Whether a stored value can be appended again. */
  canRestate(fact: NewFact): boolean;
  /**
   * Whether `$profile` is in use. If not, each event gets its statement's time, and the later arrival wins a
   * tie.
   */
  readonly keepsTimes: boolean;
  /** The person's other customers, whose facts a statement without a date overrides too. */
  readonly linked: readonly StoredProfile[];
  /**
   * Whether outdated contact data is still appended, as history. Each retry would append it again, so only a writer
   * with stable append ids may set this.
   */
  readonly keepsHistory: boolean;
}

/** What to write, and the paths of the fields that are not written, such as `traits.plan`. */
export interface ProfileDecision extends ProfileChange {
  /** Fields for which a later statement has set another value. */
  readonly outdated: readonly string[];
  /** Traits, tags and consents for which the profile has no room. */
  readonly surplus: readonly string[];
  /** Fields whose event type the model lacks. */
  readonly unsupported: readonly string[];
}

/**
 * Returns a statement's consent withdrawals alone, or undefined if it has none. They apply even if the rest is refused.
 */
export function withdrawalsOf(statement: ProfileStatement): ProfileStatement | undefined {
  const consents = statement.consents.filter(({ isGiven }) => !isGiven);
  return consents.length === 0
    ? undefined
    : {
        ...statement,
        profile: {},
        emptyEmail: undefined,
        consents,
        registeredAtMs: undefined,
        tags: undefined,
      };
}

export function decideProfile(
  stored: TracedProfile,
  statement: ProfileStatement,
  policy: ProfilePolicy,
): ProfileDecision {
  const { traits, skipped } = comparedTraits(stored, statement.profile.traits ?? {});
  const all = comparisonsOf(stored, { ...statement, profile: { ...statement.profile, traits } }, policy);
  const outdated = all.filter(({ outcome }) => outcome === 'outdated');
  const repeats = all.filter(({ outcome }) => outcome === 'repeat');
  const differing = all.filter(({ outcome }) => outcome === 'change');
  const registeredAtMs = registrationTime(stored, statement, policy);
  const inRegistration = ({ kind, value, eventAtMs }: NewFact) =>
    kind === 'contact' && value !== null && eventAtMs === registeredAtMs;
  const isSupported = (fact: NewFact) => policy.canStore(eventTypeOf(fact));
  const wanted = differing.map((one) => asNewFact(one, registeredAtMs));
  const { changes, surplus } = withinLimits(stored, wanted.filter(isSupported));
  const history = policy.keepsHistory
    ? outdated.map(historyOf).filter((facts) => facts.slice(1).every(policy.canRestate))
    : [];
  const restated = history.flatMap((facts) => facts.slice(1));

  const events: ProfileEvent[] = eventsOf([
    ...history.flat(),
    ...changes.filter((fact) => !inRegistration(fact)),
  ]);
  if (registeredAtMs !== undefined)
    events.unshift({
      type: 'registered',
      data: valuesOf(changes.filter(inRegistration)),
      occurredAtMs: registeredAtMs,
    });
  if (policy.canStore('registration-corrected')) events.push(...registrationCorrection(stored, statement));
  return {
    events,
    times: {
      ...timesOf([...repeatedFacts(repeats), ...restated, ...changes]),
      ...versionsOf(stored, all, statement.version),
    },
    outdated: outdated.map(({ fact }) => pathOf(fact)),
    surplus: surplus.map(pathOf).concat(skipped),
    unsupported: wanted.filter((fact) => !isSupported(fact)).map(pathOf),
  };
}

/**
 * Limits how many new traits are compared, because a profile cannot hold them all. `skipped` has the paths of the
 * dropped values.
 */
export function comparedTraits(
  { state }: Pick<StoredProfile, 'state'>,
  given: TraitChanges,
): { traits: TraitChanges; skipped: string[] } {
  const names = Object.keys(given);
  if (names.length <= NEW_TRAITS_MAX) return { traits: given, skipped: [] };
  const known = { ...state?.changedAtMs?.traits, ...state?.profile?.traits };
  const traits: Record<string, TraitValue | null> = {};
  const skipped: string[] = [];
  const counts = { values: 0, deletions: 0 };
  for (const name of names) {
    const value = given[name] ?? null;
    if (Object.hasOwn(known, name) || counts[value === null ? 'deletions' : 'values']++ < NEW_TRAITS_MAX)
      traits[name] = value;
    else if (value !== null) skipped.push(pathOf({ kind: 'traits', name }));
  }
  return { traits, skipped };
}

interface Comparison {
  readonly fact: Fact;
  readonly known: StoredFact;
  readonly outcome: 'repeat' | 'change' | 'outdated';
  /** The record version to store for the field. Undefined if the winning value is not from the statement's account. */
  readonly versionMs?: number | undefined;
}

function comparisonsOf(
  stored: TracedProfile,
  { profile, consents, asOfMs, isDated, version }: ProfileStatement,
  { keepsTimes, linked }: ProfilePolicy,
): Comparison[] {
  const compare = (stated: Omit<Fact, 'statedAtMs'>, ownAtMs?: number): Comparison => {
    const atMs = ownAtMs ?? (isDated ? asOfMs : undefined);
    const known = storedFact(stored, stated);
    const after = (other: StoredFact) => other.statedAtMs + (isSameValue(stated.value, other.value) ? 0 : 1);
    const statedAtMs =
      atMs ?? Math.max(asOfMs, after(known), ...linked.map((one) => after(storedFact(one, stated))));
    const fact = { ...stated, statedAtMs };
    const hasNewEvidence = fact.evidence !== undefined && ownAtMs !== undefined && ownAtMs > known.statedAtMs;
    if (isSameValue(fact.value, known.value) && !hasNewEvidence) return { fact, known, outcome: 'repeat' };
    const winsByArrival =
      !keepsTimes && fact.kind !== 'consents' && statedAtMs === known.statedAtMs && !isRedacted(known);
    return { fact, known, outcome: winsByArrival || compareFacts(fact, known) > 0 ? 'change' : 'outdated' };
  };
  const { traits = {}, ...contact } = profile;
  return [
    ...Object.entries(contact)
      .map(([name, value]) => compare({ kind: 'contact', name, value }))
      .map((one) => (version && keepsTimes ? withVersion(one, stored, version) : one))
      // An empty field deletes a value only if the same account has set it, or if the record reports a change.
      .filter(
        ({ fact, versionMs }) =>
          fact.value !== null || !version || version.previous || versionMs !== undefined,
      ),
    ...Object.entries(traits).map(([name, value]) => compare({ kind: 'traits', name, value })),
    ...consents.map(({ purpose, isGiven, atMs, evidence }) =>
      compare(
        { kind: 'consents', name: purpose, value: isGiven, evidence: isGiven ? evidence : undefined },
        atMs,
      ),
    ),
  ];
}

/** Revises a comparison if both values come from one account. The record versions then decide, and not the dates. */
function withVersion(comparison: Comparison, stored: TracedProfile, version: RecordVersion): Comparison {
  const { fact, known, outcome } = comparison;
  const knownMs = storedVersionMs(stored, known, version);
  if (knownMs === undefined) {
    const isStated = fact.value !== null || version.previous !== undefined;
    const counts = isStated && outcome !== 'outdated' && fact.statedAtMs >= known.statedAtMs;
    return counts ? { ...comparison, versionMs: version.atMs } : comparison;
  }
  const versionMs = Math.max(knownMs, version.atMs);
  const order = outcome === 'repeat' ? 0 : compareVersions(version, known, knownMs);
  if (order === 0) return { ...comparison, versionMs };
  // The record is older, so keep the stored value. Treat it as a repeat, because that value is at least as new as the
  // record.
  if (order < 0) return { fact: { ...fact, value: known.value }, known, outcome: 'repeat', versionMs };
  const statedAtMs = Math.max(fact.statedAtMs, known.statedAtMs + 1);
  return { fact: { ...fact, statedAtMs }, known, outcome: 'change', versionMs };
}

function versionsOf(
  stored: StoredProfile,
  comparisons: readonly Comparison[],
  version: RecordVersion | undefined,
): StatedTimes {
  const entries = comparisons.flatMap(({ fact, known, outcome, versionMs }) => {
    const winsTie = outcome === 'change' && fact.statedAtMs === known.statedAtMs;
    if (versionMs === undefined && !(winsTie && fact.kind === 'contact' && hasVersion(stored, known)))
      return [];
    const from = versionMs === undefined ? undefined : { ...version!, atMs: versionMs };
    const statedAtMs = Math.max(fact.statedAtMs, known.statedAtMs);
    return Object.entries(versionTimes({ ...fact, statedAtMs }, from));
  });
  return Object.fromEntries(entries.filter(([key, entry]) => !isSameValue(stored.times[key] ?? null, entry)));
}

/**
 * Returns the time for a `registered` event, or undefined if none is due. A customer is registered only once, because a
 * second event would reopen a closed customer and trigger welcome messages.
 */
function registrationTime(
  { state }: StoredProfile,
  { registeredAtMs, asOfMs }: ProfileStatement,
  { keepsTimes }: ProfilePolicy,
): number | undefined {
  const isUnregistered = state === undefined || (state?.registeredAtMs === null && state.closed === null);
  if (!isUnregistered || registeredAtMs === undefined) return undefined;
  return keepsTimes ? registeredAtMs : asOfMs;
}

function registrationCorrection(
  { state }: StoredProfile,
  { registeredAtMs = UNDATED_AT_MS }: ProfileStatement,
): ProfileEvent[] {
  const isEarlier =
    registeredAtMs > UNDATED_AT_MS &&
    registeredAtMs < (state?.registeredAtMs ?? 0) - SAME_REGISTRATION_MS_MAX;
  return isEarlier ? [{ type: 'registration-corrected', data: {}, occurredAtMs: registeredAtMs }] : [];
}

/**
 * Chooses the time of a fact's event. Contact data joins a new registration if it can, because consumers expect it
 * there. The time is never before that of the stored event, or the fold would ignore the new one.
 */
function asNewFact({ fact, known }: Comparison, registeredAtMs = fact.statedAtMs): NewFact {
  const knownAtMs = known.eventAtMs ?? Number.NEGATIVE_INFINITY;
  const fitsRegistration = fact.kind === 'contact' && fact.value !== null && knownAtMs <= registeredAtMs;
  return { ...fact, eventAtMs: fitsRegistration ? registeredAtMs : Math.max(fact.statedAtMs, knownAtMs) };
}

function withinLimits(
  { state }: StoredProfile,
  facts: readonly NewFact[],
): { changes: NewFact[]; surplus: NewFact[] } {
  const traits = facts.filter(({ kind }) => kind === 'traits');
  if (traits.length === 0) return { changes: [...facts], surplus: [] };
  const known = state?.profile?.traits ?? {};
  const fitting = withTraits(
    known,
    traits.map(({ name, value }) => [name, value as TraitValue | null]),
  );
  const isSurplus = ({ kind, name, value }: Fact) => kind === 'traits' && !isApplied(fitting, [name, value]);
  return { changes: facts.filter((fact) => !isSurplus(fact)), surplus: facts.filter(isSurplus) };
}

/** Returns an outdated fact, followed by the current one if the fold would otherwise take the outdated one for the latest. */
function historyOf({ fact, known }: Comparison): NewFact[] {
  if (fact.kind !== 'contact' || isRedacted(known)) return [];
  const earlier = { ...fact, eventAtMs: Math.min(fact.statedAtMs, known.statedAtMs - 1) };
  const isIgnored = known.eventAtMs !== null && earlier.eventAtMs < known.eventAtMs;
  return isIgnored ? [earlier] : [earlier, { ...known, eventAtMs: known.statedAtMs }];
}

function repeatedFacts(repeats: readonly Comparison[]): StoredFact[] {
  const isAbsentTrait = ({ fact }: Comparison) => fact.kind === 'traits' && fact.value === null;
  return [
    ...repeats.filter((one) => !isAbsentTrait(one)),
    ...repeats.filter(isAbsentTrait).slice(0, DELETED_TRAITS_MAX),
  ]
    .filter(
      ({ fact, known }) =>
        fact.statedAtMs > known.statedAtMs || (fact.statedAtMs === known.statedAtMs && !known.isStated),
    )
    .map(({ fact, known }) => ({ ...known, statedAtMs: fact.statedAtMs }));
}
