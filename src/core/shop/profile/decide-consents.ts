/**
 * Turns the answers about a consent into events. Folds know nothing of sources: for them, the latest event counts. So
 * segments, SQL and consumers need only one rule. A late withdrawal therefore gets the time of the consent that it
 * ends.
 *
 * Invariants:
 * - A listed yes that does not count for the person gets no event, so no reader sees it in force for a moment.
 * - A withdrawal is restated in its own customer's stream, so it leaves the person with that customer.
 * - A withdrawal's new time outlasts the link. So it is moved past a yes only if it ends that yes, or if the yes is the
 *   person's last event.
 */
import { CUSTOMER_STATE_LIMITS } from '../customer-state.js';
import { eventsOf, type NewFact, type ProfileChange } from './change.js';
import {
  type Answer,
  type AnswerKind,
  type ConsentRecord,
  consentRecordOf,
  consentTimes,
  inForce,
  isWithdrawal,
  isYes,
  latestMs,
  originOf,
} from './consent-answers.js';
import type { ProfileDecision, ProfileStatement, StatedConsent } from './decide.js';
import { pathOf, type StatedTimes, type StoredFact, type StoredProfile } from './facts.js';
import { timeAfter } from './restate.js';

/** One consent of a statement, with what was known before it. */
export interface ConsentCase {
  readonly answer: Answer;
  readonly evidence: string | undefined;
  readonly own: ConsentRecord;
  /** The answers of all of the person's customers. */
  readonly earlier: readonly Answer[];
  /** The opt-out of the customer's address, if the customer lacked it. It is then `answer`, or one of `own`. */
  readonly inherited?: Answer | undefined;
}

/** Returns a case for each consent of a statement, and for each stored consent that an opt-out of its address ends. */
export function consentCases(
  stored: StoredProfile,
  linked: readonly StoredProfile[],
  { consents, consentSource, optOuts = [], asOfMs, isDated }: ProfileStatement,
): ConsentCase[] {
  const known = (purpose: string) => {
    const own = consentRecordOf(stored, purpose);
    const earlier = [...own.answers, ...linked.flatMap((one) => consentRecordOf(one, purpose).answers)];
    const optOut = optOuts.find((one) => one.purpose === purpose);
    // A linked customer's withdrawal is not enough, because it leaves with that customer.
    const isLacking = optOut !== undefined && optOut.atMs > latestMs(own.answers.filter(isWithdrawal));
    const inherited = isLacking
      ? ({ ...originOf(undefined), kind: 'no', atMs: optOut.atMs } as const)
      : undefined;
    return { own, earlier, inherited };
  };
  const stated = consents.map((consent): ConsentCase => {
    const { own, earlier, inherited } = known(consent.purpose);
    const added = inherited ? [inherited] : [];
    const opposedAtMs = latestMs([...earlier, ...added].filter((other) => isYes(other) !== consent.isGiven));
    const atMs = consent.atMs ?? (isDated ? asOfMs : Math.max(asOfMs, opposedAtMs + 1));
    return {
      answer: { ...originOf(consentSource), kind: kindOf(consent), atMs },
      evidence: consent.evidence,
      own: { ...own, answers: [...own.answers, ...added] },
      earlier: [...earlier, ...added],
      inherited,
    };
  });
  const ended = optOuts.flatMap(({ purpose }) => {
    const { own, earlier, inherited } = known(purpose);
    if (!inherited || !own.fact.value || consents.some((one) => one.purpose === purpose)) return [];
    const isEnded = inForce(own.answers, [...earlier, inherited]).length === 0;
    return isEnded ? { answer: inherited, evidence: undefined, own, earlier, inherited } : [];
  });
  return [...stated, ...ended];
}

function kindOf({ isGiven, atMs, basis }: StatedConsent): AnswerKind {
  if (basis === 'undated') return isGiven ? 'listed-yes' : 'listed-no';
  if (!isGiven) return basis === 'unasked' ? 'unasked' : 'no';
  return atMs === undefined ? 'listed-yes' : 'yes';
}

/** Returns the change for the customer that a statement is about. `restatedConsents` then orders the person's events. */
export function decideConsents(
  stored: StoredProfile,
  linked: readonly StoredProfile[],
  statement: ProfileStatement,
): ProfileChange & Pick<ProfileDecision, 'outdated' | 'surplus'> {
  const facts: NewFact[] = [];
  const times: StatedTimes = {};
  const outdated: string[] = [];
  const surplus: string[] = [];
  const purposes = new Set(purposesOf([stored, ...linked]));
  for (const { answer, evidence, own, earlier } of consentCases(stored, linked, statement)) {
    const answers = [...own.answers, answer];
    let fact = dueFact({ fact: own.fact, answers }, [...earlier, answer]);
    const decidedAtMs = latestMs(own.answers.filter(({ kind }) => kind === 'yes' || kind === 'plain-yes'));
    const hasNewEvidence = evidence !== undefined && answer.kind === 'yes' && answer.atMs > decidedAtMs;
    if (hasNewEvidence && own.fact.value) fact ??= factAt(own.fact, true, answer.atMs);
    if (fact && purposes.size < CUSTOMER_STATE_LIMITS.purposesMax) purposes.add(fact.name);
    if (fact && !purposes.has(fact.name)) {
      surplus.push(pathOf(fact));
      // A withdrawal is stored anyway, because it counts for a customer who is linked later.
      if (fact.value) continue;
    }
    if (fact) facts.push({ ...fact, evidence: fact.value && isYes(answer) ? evidence : undefined });
    Object.assign(times, consentTimes(stored, { fact: fact ?? own.fact, answers }));
    const hasLost = isYes(answer) !== Boolean((fact ?? own.fact).value) && answer.kind !== 'unasked';
    if (hasLost && earlier.some((other) => isYes(other) !== isYes(answer) && other.atMs >= answer.atMs))
      outdated.push(pathOf(own.fact));
  }
  return { events: eventsOf(facts), times, outdated, surplus };
}

/** Whether a statement only confirms the customer's own consents, so that it can be stored without reading linked ones. */
export function isConsentRepeat(stored: StoredProfile, statement: ProfileStatement): boolean {
  const lacksYes = ({ answer, own }: ConsentCase) => isYes(answer) && !own.fact.value;
  return (
    !consentCases(stored, [], statement).some(lacksYes) &&
    decideConsents(stored, [], statement).events.length === 0
  );
}

export function purposesOf(profiles: readonly StoredProfile[]): string[] {
  return [...new Set(profiles.flatMap(({ state }) => Object.keys(state?.consents ?? {})))];
}

/**
 * Returns the change that each of a person's profiles needs, so that the person's state has the right consents.
 * @param purposes the purposes to check. `$profile` has only their hashes.
 */
export function restatedConsents<Profile extends StoredProfile>(
  profiles: readonly Profile[],
  canRestate: (profile: Profile, fact: NewFact) => boolean,
  purposes: readonly string[] = purposesOf(profiles),
): ProfileChange[] {
  const changes = profiles.map(() => ({ facts: [] as NewFact[], times: {} }));
  for (const purpose of purposes) {
    const records = profiles.map((profile) => consentRecordOf(profile, purpose));
    const all = records.flatMap(({ answers }) => answers);
    const unasked = all.filter(({ kind }) => kind === 'unasked');
    const ranked = records.map((record, at) => ({ at, ...placeOf(record, all) }));
    const lastAtMs = Math.max(...records.flatMap(({ fact }) => fact.eventAtMs ?? []));
    const overridden: ConsentRecord[] = [];
    for (const { at, fact } of ranked.sort((one, other) => one.rank - other.rank)) {
      const { fact: known, answers } = records[at]!;
      if (fact.eventAtMs === null) continue;
      // An `unasked` can end a yes or rescue a listed one, and its customer may leave. So check both with and
      // without the `unasked` answers.
      const rivals = overridden.filter(
        (other) =>
          fact.value ||
          other.fact.eventAtMs! >= lastAtMs ||
          isDefeatedBy(other, answers) ||
          isDefeatedBy(other, [...answers, ...unasked]),
      );
      const afterMs = timeAfter(
        rivals.map((rival) => rival.fact),
        fact,
      );
      const due = { ...fact, eventAtMs: afterMs ?? fact.eventAtMs };
      const isNew = due.value !== known.value || due.eventAtMs !== known.eventAtMs;
      overridden.push({ fact: due, answers });
      if (!isNew || !canRestate(profiles[at]!, due)) continue;
      changes[at]!.facts.push(due);
      Object.assign(changes[at]!.times, consentTimes(profiles[at]!, { fact: due, answers }));
    }
  }
  return changes.map(({ facts, times }) => ({ events: eventsOf(facts), times }));
}

/** Whether the answers of other customers are enough to end every yes of a record. */
function isDefeatedBy({ answers }: ConsentRecord, others: readonly Answer[]): boolean {
  return inForce(answers, [...answers, ...others]).length === 0;
}

/** Ranks a customer's consent for the person's fold: first a yes that does not count, then a no, then a yes that counts. */
function placeOf(record: ConsentRecord, all: readonly Answer[]): { fact: StoredFact; rank: number } {
  const fact = dueFact(record, all) ?? record.fact;
  if (!fact.value) {
    const withdrawals = record.answers.filter(isWithdrawal);
    return {
      fact: { ...fact, statedAtMs: latestMs(withdrawals), isStated: withdrawals.length > 0 },
      rank: 1,
    };
  }
  const counting = inForce(record.answers, all);
  // An appended yes may come from an undated list, and must not be moved past a withdrawal.
  const isStated =
    !all.some(isWithdrawal) || counting.some(({ source, kind }) => source !== '' || kind !== 'yes');
  return { fact: { ...fact, statedAtMs: latestMs(counting), isStated }, rank: counting.length > 0 ? 2 : 0 };
}

/** Returns the fact to append if a customer's own state disagrees with the answers. @param all the person's answers */
function dueFact(
  { fact, answers }: ConsentRecord,
  all: readonly Answer[],
): (StoredFact & NewFact) | undefined {
  const unasked = all.filter(({ kind }) => kind === 'unasked');
  const counting = inForce(answers, all);
  // A yes that only a linked customer's withdrawal defeats stays in its own customer's state, unless it needs a linked
  // customer's `unasked`. That customer may leave together with the withdrawal.
  const countingAlone = inForce(inForce(answers), [...answers, ...unasked]);
  const grounds = counting.length > 0 ? counting : countingAlone.filter(({ kind }) => kind !== 'listed-yes');
  if (grounds.length > 0) return fact.value ? undefined : factAt(fact, true, latestMs(grounds));
  const withdrawals = answers.filter(isWithdrawal);
  const isDue = fact.value ? countingAlone.length === 0 : fact.value === null && withdrawals.length > 0;
  if (!isDue) return undefined;
  const hasLapsed = inForce(answers, withdrawals).length > 0;
  return factAt(fact, false, latestMs(hasLapsed ? unasked : withdrawals));
}

/** The event is never dated before the one that it replaces, or the fold would ignore it. */
function factAt(known: StoredFact, value: boolean, statedAtMs: number): StoredFact & NewFact {
  return { ...known, value, statedAtMs, eventAtMs: Math.max(statedAtMs, known.eventAtMs ?? statedAtMs) };
}
