/**
 * Turns the answers about a consent into events. Folds know nothing of sources: for them, the latest event counts. So
 * segments, SQL and consumers need only one rule. A late withdrawal therefore gets the time of the consent that it
 * ends.
 *
 * A listed yes that does not count for the person gets no event, so no reader sees it in force for a moment.
 */

import { isAhead, mayFollow } from '../../event-time.js';
import { CUSTOMER_STATE_LIMITS } from '../customer-state.js';
import { eventsOf, type NewFact, type ProfileChange } from './change.js';
import {
  type Answer,
  type AnswerKind,
  type ConsentRecord,
  consentRecordOf,
  consentTimes,
  inForce,
  isSameSource,
  isWithdrawal,
  isYes,
  latestMs,
  originOf,
} from './consent-answers.js';
import { WRONG_ZONE_MS_MAX } from './counted-times.js';
import type { ProfileDecision, ProfileStatement, StatedConsent } from './decide.js';
import { pathOf, type StatedTimes, type StoredFact, type StoredProfile } from './facts.js';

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
  statement: ProfileStatement,
): ConsentCase[] {
  const { consents, optOuts = [] } = statement;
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
    const answer = answerOf(consent, statement, [...earlier, ...added]);
    // A source's no that is dated ahead came before its yes, if the yes has a later date or none.
    const untilMs = consent.aheadAtMs ?? (statement.isDated || consent.atMs !== undefined ? 0 : Infinity);
    const ordered = (other: Answer) =>
      isYes(answer) &&
      !isYes(other) &&
      isSameSource(answer, other) &&
      other.atMs >= answer.atMs &&
      other.atMs < untilMs
        ? { ...other, atMs: answer.atMs - 1 }
        : other;
    return {
      answer,
      evidence: consent.evidence,
      own: { ...own, answers: [...own.answers.map(ordered), ...added] },
      earlier: [...own.answers.map(ordered), ...earlier.slice(own.answers.length), ...added],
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

function answerOf(
  consent: StatedConsent,
  { consentSource, asOfMs, isDated, receivedAtMs = Infinity }: ProfileStatement,
  earlier: readonly Answer[],
): Answer {
  // No answer is dated past one that lies in the future, or it would outrank every opt-out until then.
  const opposedAtMs = latestMs(
    earlier.filter((other) => isYes(other) !== consent.isGiven && !isAhead(other.atMs, receivedAtMs)),
  );
  const atMs = consent.atMs ?? (isDated ? asOfMs : Math.max(asOfMs, opposedAtMs + 1));
  // A consent that is still dated ahead may have been sent before a recent opt-out too. Without a source, it overrides none.
  const { aheadAtMs = Infinity } = consent;
  const mayPrecedeOptOut =
    aheadAtMs === null ||
    earlier.some(
      (one) => isWithdrawal(one) && one.atMs <= receivedAtMs && one.atMs >= aheadAtMs - WRONG_ZONE_MS_MAX,
    );
  return {
    ...originOf(mayPrecedeOptOut ? undefined : consentSource),
    kind: kindOf(consent),
    atMs: !consent.isGiven && mayFollow(atMs, opposedAtMs, receivedAtMs) ? opposedAtMs : atMs,
  };
}

function kindOf({ isGiven, atMs, basis }: StatedConsent): AnswerKind {
  if (basis === 'undated') return isGiven ? 'listed-yes' : 'listed-no';
  if (!isGiven) return basis === 'unasked' ? 'unasked' : 'no';
  return atMs === undefined ? 'listed-yes' : 'yes';
}

/** Returns the change for the customer that a statement is about. `dueConsents` then orders the person's events. */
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

/** Returns the fact to append if a customer's own state disagrees with the answers. @param all the person's answers */
export function dueFact(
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
  const hasLapsed = unasked.length > 0 && inForce(answers, withdrawals).length > 0;
  return factAt(fact, false, latestMs(hasLapsed ? unasked : withdrawals));
}

/** The event is never dated before the one that it replaces, or the fold would ignore it. */
function factAt(known: StoredFact, value: boolean, statedAtMs: number): StoredFact & NewFact {
  return { ...known, value, statedAtMs, eventAtMs: Math.max(statedAtMs, known.eventAtMs ?? statedAtMs) };
}
