/**
 * What each source has answered about a consent, and which yes counts. docs/reference/profiles.md states the rule.
 * It needs only the latest answer of each kind and source, so neither repeats nor the order of arrival matter.
 *
 * Sources do not hear of each other: a shop's export still shows a consent after an opt-out in the mail tool. If the
 * latest statement won, each import would subscribe the customer again.
 */
import { isAhead } from '../../event-time.js';
import { ownField } from '../../model/label-maps.js';
import { hashedKey, type StatedTimes, type StoredFact, type StoredProfile, storedFact } from './facts.js';

/**
 * These names are stored in the keys of `$profile`.
 * - `yes`, `no`: a decision, at its own time.
 * - `listed-yes`: a consent without its own time. The customer decided at some earlier time, so it may be a repeat.
 * - `listed-no`: likewise a refusal in a list or webhook.
 * - `plain-yes`: a report's `true` without `at`, as releases before level 12 stored it. It counts as a decision.
 * - `unasked`: the source has no answer from the customer.
 */
export type AnswerKind = 'yes' | 'plain-yes' | 'listed-yes' | 'no' | 'listed-no' | 'unasked';

/** The system that states a consent. A shop's customer list and its webhooks are one source. */
export interface ConsentSource {
  readonly name: string;
  readonly shop?: string | undefined;
  /** The customer's number there. Two accounts in one shop do not know each other's answers. */
  readonly account?: string | undefined;
}

/** The hashes of a `ConsentSource`. An unknown part is empty. */
export interface Origin {
  readonly source: string;
  readonly account: string;
}

export interface Answer extends Origin {
  readonly kind: AnswerKind;
  readonly atMs: number;
}

/** One customer's consent to one purpose. */
export interface ConsentRecord {
  readonly fact: StoredFact;
  readonly answers: readonly Answer[];
}

/** `$profile` marks the event that the answers have led to, so that any other event is recognised as a new answer. */
const MARKS = { withdrawn: 0, given: 1, lapsed: 2 } as const;

export function originOf(from: ConsentSource | undefined): Origin {
  return {
    source: from ? hashedKey(JSON.stringify([from.name, from.shop ?? ''])) : '',
    account: from?.account ? hashedKey(from.account) : '',
  };
}

export function isYes({ kind }: Pick<Answer, 'kind'>): boolean {
  return kind === 'yes' || kind === 'plain-yes' || kind === 'listed-yes';
}

export function isWithdrawal({ kind }: Answer): boolean {
  return kind === 'no' || kind === 'listed-no';
}

/** A missing account matches any, because some exports lack the numbers. An unknown source matches none. */
export function isSameSource(one: Origin, other: Origin): boolean {
  if (one.source === '' || one.source !== other.source) return false;
  return one.account === other.account || one.account === '' || other.account === '';
}

export function latestMs(answers: readonly Answer[]): number {
  return answers.reduce((atMs, answer) => Math.max(atMs, answer.atMs), Number.NEGATIVE_INFINITY);
}

/** Returns each yes among `candidates` that no answer in `all` defeats. */
export function inForce(candidates: readonly Answer[], all = candidates): Answer[] {
  const withdrawnAtMs = latestMs(all.filter(isWithdrawal));
  return candidates.filter((answer) => {
    if (!isYes(answer) || answer.atMs <= withdrawnAtMs) return false;
    const ownNoAtMs = latestMs(all.filter((other) => !isYes(other) && isSameSource(answer, other)));
    return answer.atMs > ownNoAtMs && (answer.kind !== 'listed-yes' || ownNoAtMs >= withdrawnAtMs);
  });
}

/** Reads a consent. An event from an append or an earlier release counts as the answer of an unknown source. */
export function consentRecordOf(stored: StoredProfile, purpose: string): ConsentRecord {
  const fact = storedFact(stored, { kind: 'consents', name: purpose });
  const markKey = markKeyOf(purpose);
  const { givenAtMs } = ownField(stored.state?.consents ?? {}, purpose) ?? {};
  const answers = Object.keys(stored.times)
    .filter((key) => key !== markKey && key.startsWith(markKey))
    .map((key) => {
      const [source = '', account = '', kind] = key.slice(markKey.length).split(':');
      const atMs = stored.times[key]![1];
      // Before level 13, the copy of an appended consent kept a date in the future.
      const isCopy = source === '' && kind === 'yes' && givenAtMs !== undefined && isAhead(atMs, givenAtMs);
      return { source, account, kind: kind as AnswerKind, atMs: isCopy ? givenAtMs : atMs };
    });
  const [mark, markedAtMs] = stored.times[markKey] ?? [];
  const isMarked = markedAtMs === fact.eventAtMs && mark === markOf({ fact, answers });
  // A full `$profile` forgets its oldest answers, so check that one is left to explain the event.
  const isExplained =
    isMarked && answers.some((answer) => isYes(answer) === fact.value || mark === MARKS.lapsed);
  if (fact.value === null || isExplained) return { fact, answers };
  // A forgotten yes may have been a repeat, so it must not override a withdrawal.
  const kindOfYes = isMarked ? 'listed-yes' : fact.isStated ? 'plain-yes' : 'yes';
  const kind = fact.value ? kindOfYes : 'no';
  // A withdrawal also ends a consent that a fast clock has dated a little after it.
  const atMs = Math.max(fact.statedAtMs, givenAtMs ?? fact.statedAtMs);
  return { fact, answers: [...answers, { ...originOf(undefined), kind, atMs }] };
}

/** Returns the entries of `$profile` that differ from a record, which has all of its customer's answers. */
export function consentTimes(stored: StoredProfile, record: ConsentRecord): StatedTimes {
  const { name, eventAtMs } = record.fact;
  const markKey = markKeyOf(name);
  const times: Record<string, StatedTimes[string]> = {};
  for (const { source, account, kind, atMs } of record.answers) {
    const key = `${markKey}${source}:${account}:${kind}`;
    // The first number is unused. It is not null, because a full `$profile` forgets such entries first.
    times[key] = [0, Math.max(atMs, times[key]?.[1] ?? atMs)];
  }
  for (const [key, [, atMs]] of Object.entries(times)) if (stored.times[key]?.[1] === atMs) delete times[key];
  const [mark, markedAtMs] = stored.times[markKey] ?? [];
  if (eventAtMs !== null && (mark !== markOf(record) || markedAtMs !== eventAtMs))
    times[markKey] = [markOf(record), eventAtMs];
  return times;
}

function markOf({ fact, answers }: ConsentRecord): number {
  if (fact.value) return MARKS.given;
  return answers.some(isWithdrawal) ? MARKS.withdrawn : MARKS.lapsed;
}

function markKeyOf(purpose: string): string {
  return `${hashedKey(purpose)}:`;
}

/** Returns undefined for a key of `$profile` that is not about a consent. Keys of other fields are hashes without a colon. */
export function consentEntryKind(key: string): 'mark' | 'answer' | undefined {
  if (!key.includes(':')) return undefined;
  return key.endsWith(':') ? 'mark' : 'answer';
}
