/**
 * Says which consent events a person's customers lack. Writers store them, and mailing lists ask for them too:
 * docs/internals/decisions/0096-opt-outs-stay-with-the-address.md.
 *
 * Invariants:
 * - A withdrawal is restated in its own customer's stream, so it leaves the person with that customer.
 * - A withdrawal's `mergedAtMs` also applies after later links. So it is moved past a yes only if it ends that yes, or
 *   if the yes is the person's last event, apart from restatements of a yes that counts.
 */
import type { Withdrawal } from '../suppression.js';
import { eventsOf, type NewFact, type ProfileChange } from './change.js';
import {
  type Answer,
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
import { mergedAtMsOf, mergedTimes } from './consent-order.js';
import { dueFact, purposesOf } from './decide-consents.js';
import type { StatedTimes, StoredFact, StoredProfile } from './facts.js';
import { timeAfter } from './restate.js';

export interface ConsentProfile extends StoredProfile {
  /** The latest withdrawals that are kept outside the customer and bind it, such as the opt-outs of its address. */
  readonly optOuts: readonly Withdrawal[];
}

export interface Weighing<Profile> {
  /** Default: those that the profiles' states name. `$profile` has only their hashes. */
  readonly purposes?: readonly string[];
  /** Whether a consent may come into force. Otherwise only withdrawals are due. */
  readonly mayGive?: boolean | undefined;
  /** The customers that are about to leave the person. Each heir gets their answers against a consent. */
  readonly leaving?: readonly ConsentProfile[];
  /** Whether some node's merge may ignore `mergedAtMs`. The event itself then gets that time. */
  readonly movesEvents?: boolean;
  isHeir?(profile: Profile): boolean;
  canRestate?(profile: Profile, fact: NewFact): boolean;
}

type DueFact = StoredFact & NewFact;

interface TimedRecord extends ConsentRecord {
  readonly times: StatedTimes;
}

export interface DueChange extends ProfileChange {
  /** The purposes in which one of the customer's `optOuts` ends the person's consent. */
  readonly optedOut: readonly string[];
}

/** Returns the change that each of a person's profiles needs, so that the person's state has the right consents. */
export function dueConsents<Profile extends ConsentProfile>(
  profiles: readonly Profile[],
  { leaving = [], mayGive, movesEvents, isHeir, canRestate, purposes }: Weighing<NoInfer<Profile>> = {},
): DueChange[] {
  const changes = profiles.map(() => ({ facts: [] as NewFact[], times: {}, optedOut: [] as string[] }));
  for (const purpose of purposes ?? purposesOf([...profiles, ...leaving])) {
    const stored = profiles.map((profile) => consentRecordOf(profile, purpose));
    const bequest = leaving.length > 0 ? bequestOf(leaving, stored, purpose) : [];
    // Most persons have only ever agreed, and a mailing list asks about each of its members.
    const hasOnlyAgreed = ({ fact, answers }: ConsentRecord, at: number) =>
      fact.value !== false && answers.every(isYes) && profiles[at]!.optOuts.length === 0;
    if (!mayGive && bequest.length === 0 && stored.every(hasOnlyAgreed)) continue;
    const optOuts = profiles.map((profile, at) =>
      optOutOf(profile, purpose).filter((optOut) => endsYes(optOut, stored[at]!, stored)),
    );
    const added = profiles.map((profile, at) => [
      ...optOuts[at]!,
      ...(isHeir?.(profile) ? bequest.filter((answer) => isLacking(answer, stored[at]!)) : []),
    ]);
    const records = stored.map(({ fact, answers }, at) => ({
      fact,
      answers: [...answers, ...added[at]!],
      times: profiles[at]!.times,
    }));
    const ordered = orderedFacts(records, movesEvents);
    // A yes is restated while the person has the consent, or the withdrawal of another yes could override it.
    const isWhole = mayGive || (endsWithYes(records) && ordered.some((fact) => fact?.value === false));
    for (const [at, { fact: known, answers }] of records.entries()) {
      const [due, change] = [ordered[at], changes[at]!];
      const isAdded = added[at]!.length > 0;
      const isDue = due && (isWhole || (isAdded && !due.value)) && canRestate?.(profiles[at]!, due) !== false;
      if (isDue) change.facts.push(due);
      if (isDue && due.mergedAtMs !== undefined)
        Object.assign(change.times, mergedTimes(due, due.mergedAtMs));
      if (isDue || isAdded)
        Object.assign(change.times, consentTimes(profiles[at]!, { fact: isDue ? due : known, answers }));
      if (optOuts[at]!.length > 0 && known.value && inForce(answersIn(records)).length === 0)
        change.optedOut.push(purpose);
    }
  }
  return changes.map(({ facts, times, optedOut }) => ({ times, optedOut, events: eventsOf(facts) }));
}

/** Returns the entries for `$profile` that keep a withdrawal which the fold has ignored for its date. */
export function ignoredWithdrawalTimes(stored: StoredProfile, purpose: string, atMs: number): StatedTimes {
  const { fact, answers } = consentRecordOf(stored, purpose);
  // Without a source's answer, the events say everything.
  if (answers.every(({ source }) => source === '') || atMs <= latestMs(answers.filter(isWithdrawal)))
    return {};
  return consentTimes(stored, { fact, answers: [...answers, { ...originOf(undefined), kind: 'no', atMs }] });
}

/** Returns the time of a customer's latest withdrawal of each purpose. */
export function withdrawalsIn(stored: StoredProfile): Withdrawal[] {
  return purposesOf([stored])
    .map((purpose) => ({
      purpose,
      atMs: latestMs(consentRecordOf(stored, purpose).answers.filter(isWithdrawal)),
    }))
    .filter(({ atMs }) => Number.isFinite(atMs));
}

/** Returns, for each of a person's profiles, the purposes in which one of its answers is a yes that counts. */
export function countingPurposes(
  profiles: readonly ConsentProfile[],
  purposes: readonly string[],
): string[][] {
  const counting = profiles.map((): string[] => []);
  for (const purpose of purposes) {
    const records = profiles.map((profile) => consentRecordOf(profile, purpose));
    const all = [...answersIn(records), ...profiles.flatMap((profile) => optOutOf(profile, purpose))];
    for (const [at, { answers }] of records.entries())
      if (inForce(answers, all).length > 0) counting[at]!.push(purpose);
  }
  return counting;
}

function answersIn(records: readonly ConsentRecord[]): Answer[] {
  return records.flatMap(({ answers }) => answers);
}

function optOutOf({ optOuts }: ConsentProfile, purpose: string): Answer[] {
  return optOuts
    .filter((one) => one.purpose === purpose)
    .map(({ atMs }) => ({ ...originOf(undefined), kind: 'no', atMs }));
}

/** Whether an opt-out ends a yes that its own customer's state shows, or that counts for the person. */
function endsYes(optOut: Answer, own: ConsentRecord, person: readonly ConsentRecord[]): boolean {
  if (optOut.atMs <= latestMs(own.answers.filter(isWithdrawal))) return false;
  const all = answersIn(person);
  return person.some(
    (record) =>
      ((record === own && own.fact.value) || inForce(record.answers, all).length > 0) &&
      inForce(record.answers, [...all, optOut]).length === 0,
  );
}

/**
 * Returns the answers without which a remaining yes could come into force: the latest withdrawals, and each `unasked`
 * that follows a yes of its source. They keep their sources, so that a yes which has overridden them still does.
 */
function bequestOf(
  leaving: readonly ConsentProfile[],
  remaining: readonly ConsentRecord[],
  purpose: string,
): Answer[] {
  const all = leaving.flatMap((one) => [...consentRecordOf(one, purpose).answers, ...optOutOf(one, purpose)]);
  const withdrawnAtMs = latestMs(all.filter(isWithdrawal));
  const yeses = answersIn(remaining).filter(isYes);
  return all.filter((answer) =>
    answer.kind === 'unasked'
      ? yeses.some((yes) => isSameSource(yes, answer) && yes.atMs <= answer.atMs)
      : isWithdrawal(answer) && answer.atMs === withdrawnAtMs,
  );
}

function isLacking({ kind, source, account, atMs }: Answer, { answers }: ConsentRecord): boolean {
  return !answers.some(
    (one) => one.kind === kind && one.source === source && one.account === account && one.atMs >= atMs,
  );
}

/** Whether the person's latest event may be a yes. */
function endsWithYes(records: readonly TimedRecord[]): boolean {
  const lastMs = Math.max(...records.map(mergedMs));
  return records.some((record) => record.fact.value && mergedMs(record) === lastMs);
}

/** Returns the time at which a consent counts in the person's fold. */
function mergedMs({ fact, times }: Pick<TimedRecord, 'fact' | 'times'>): number {
  return Math.max(fact.eventAtMs ?? Number.NEGATIVE_INFINITY, mergedAtMsOf(times, fact));
}

/** Returns the fact to append for each record, if any, so that the fold of all records agrees with their answers. */
function orderedFacts(records: readonly TimedRecord[], movesEvents = false): (DueFact | undefined)[] {
  const facts = records.map((): DueFact | undefined => undefined);
  const all = answersIn(records);
  const unasked = all.filter(({ kind }) => kind === 'unasked');
  const ranked = records.map((record, at) => ({ at, ...placeOf(record, all) }));
  // A yes that counts is restated first. A repeat of an interrupted call must see the time that it had before.
  const lastAtMs = Math.max(
    ...ranked.map(({ at, fact, rank }) =>
      Math.min(mergedMs(records[at]!), rank === 2 ? fact.statedAtMs : Number.POSITIVE_INFINITY),
    ),
  );
  const overridden: ConsentRecord[] = [];
  for (const { at, fact } of ranked.sort((one, other) => one.rank - other.rank)) {
    const { fact: known, answers, times } = records[at]!;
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
    const merged = { ...fact, eventAtMs: mergedMs({ fact, times }) };
    const afterMs = timeAfter(
      rivals.map((rival) => rival.fact),
      merged,
    );
    overridden.push({ fact: { ...merged, eventAtMs: afterMs ?? merged.eventAtMs }, answers });
    const due = { ...fact, eventAtMs: fact.eventAtMs };
    if (afterMs !== undefined) facts[at] = { ...due, [movesEvents ? 'eventAtMs' : 'mergedAtMs']: afterMs };
    else if (due.value !== known.value || due.eventAtMs !== known.eventAtMs) facts[at] = due;
  }
  return facts;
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
