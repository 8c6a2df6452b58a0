/** Weighs appended consent events against the sources' answers, which a fold does not know. */
import {
  consentRecordOf,
  consentTimes,
  inForce,
  isWithdrawal,
  latestMs,
  originOf,
} from './consent-answers.js';
import { purposesOf } from './decide-consents.js';
import type { StatedTimes, StoredProfile } from './facts.js';

/** Returns the entries for `$profile` that keep a withdrawal which the fold has ignored for its date. */
export function ignoredWithdrawalTimes(stored: StoredProfile, purpose: string, atMs: number): StatedTimes {
  const { fact, answers } = consentRecordOf(stored, purpose);
  // Without a source's answer, the events say everything.
  if (answers.every(({ source }) => source === '') || atMs <= latestMs(answers.filter(isWithdrawal)))
    return {};
  return consentTimes(stored, { fact, answers: [...answers, { ...originOf(undefined), kind: 'no', atMs }] });
}

/** Returns the purposes whose latest event may be a yes, although none of the person's answers is a yes that counts. */
export function defeatedPurposes(profiles: readonly StoredProfile[]): string[] {
  return purposesOf(profiles).filter((purpose) => {
    const records = profiles.map((profile) => consentRecordOf(profile, purpose));
    const lastMs = Math.max(...records.flatMap(({ fact }) => fact.eventAtMs ?? []));
    return (
      records.some(({ fact }) => fact.value && fact.eventAtMs === lastMs) &&
      inForce(records.flatMap(({ answers }) => answers)).length === 0
    );
  });
}
