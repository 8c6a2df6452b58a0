/** Finds the consents whose outcome may differ from what the customer wants, so that the sender can be warned. */
import {
  type Answer,
  consentRecordOf,
  inForce,
  isSameSource,
  isWithdrawal,
  isYes,
} from './consent-answers.js';
import type { ProfileStatement } from './decide.js';
import { type ConsentCase, consentCases, purposesOf } from './decide-consents.js';
import { pathOf, type StoredProfile } from './facts.js';

export interface ConsentDoubt {
  readonly code: 'withdrawal-stands' | 'withdrawal-overridden' | 'consent-stands' | 'consent-overridden';
  readonly path: string;
}

/** @param stored the customer's profile before the statement */
export function consentDoubts(
  stored: StoredProfile,
  linked: readonly StoredProfile[],
  statement: ProfileStatement,
): ConsentDoubt[] {
  return consentCases(stored, linked, statement).flatMap((one) => {
    const code = doubtOf(one);
    return code === undefined ? [] : { code, path: pathOf(one.own.fact) };
  });
}

/** Returns the paths of a person's consents in which only a stored `plain-yes` beats another source's withdrawal. */
export function overriddenWithdrawals(profiles: readonly StoredProfile[]): string[] {
  return purposesOf(profiles)
    .filter((purpose) => mayRestOnRepeat(profiles.flatMap((one) => consentRecordOf(one, purpose).answers)))
    .map((name) => pathOf({ kind: 'consents', name }));
}

function doubtOf({ answer, earlier, inherited }: ConsentCase): ConsentDoubt['code'] | undefined {
  const all = [...earlier, answer];
  const [before, after] = [inForce(earlier), inForce(all)];
  if (after.length === 0) {
    if (inherited !== undefined && (isYes(answer) || answer === inherited)) return 'withdrawal-stands';
    const isOthers = (other: Answer) => !isSameSource(answer, other);
    if (answer.kind === 'listed-no' && before.length > 0 && before.every(isOthers))
      return 'consent-overridden';
    if (!isYes(answer)) return undefined;
    const later = all.filter((other) => !isYes(other) && other.atMs >= answer.atMs);
    if (later.some((other) => other.kind === 'no' || !isOthers(other))) return undefined;
    return later.some(isWithdrawal) ? 'consent-overridden' : 'withdrawal-stands';
  }
  if (mayRestOnRepeat(all)) return 'withdrawal-overridden';
  const mayBeOwn = after.every(({ source, atMs }) => source === '' && atMs <= answer.atMs);
  return answer.kind === 'unasked' && mayBeOwn ? 'consent-stands' : undefined;
}

/** Whether the consent is in force, but would not be if each `plain-yes` were only a repeat. */
function mayRestOnRepeat(answers: readonly Answer[]): boolean {
  const asListed = answers.map(
    (one): Answer => (one.kind === 'plain-yes' ? { ...one, kind: 'listed-yes' } : one),
  );
  return inForce(answers).length > 0 && inForce(asListed).length === 0;
}
