import { z } from 'zod';
import { defineReserved } from '../../core/model/define-aggregate.js';
import { consentEntryKind } from '../../core/shop/profile/consent-answers.js';
import type { StatedTimes } from '../../core/shop/profile/facts.js';

/**
 * @limit shop Fields of a profile whose repeats are remembered. Fields that never had a value are forgotten first.
 * Then the oldest are, which is [counted](#counted-drops) as `stated-fields`. Up to half are reserved for answers about consents.
 */
const FIELDS_MAX = 512;
/** No other field displaces this many entries about consents. The other half leaves room for the times of redactions. */
const CONSENT_ENTRIES_KEPT = FIELDS_MAX / 2;

type Entry = [key: string, times: StatedTimes[string]];

/** When each field of a profile was last stated. It holds no values, and is removed with the stream `customer`. */
export const statedTimes = defineReserved({
  type: 'profile',
  stateVersion: 2,
  initial: {} as StatedTimes,
  mask: ['*'],
  events: {
    stated: {
      schema: z.record(z.string(), z.tuple([z.int().nullable(), z.int()])),
      fold: (state, { data }) => bounded({ ...state, ...data }),
    },
  },
});

/** Whether the added times displace the time of a field that has had a value. */
export function forgetsTimes(known: StatedTimes, added: StatedTimes): boolean {
  return (
    Object.values({ ...known, ...added }).filter(([changedAtMs]) => changedAtMs !== null).length > FIELDS_MAX
  );
}

function bounded(times: StatedTimes): StatedTimes {
  if (Object.keys(times).length <= FIELDS_MAX) return times;
  const entries = Object.entries(times);
  const ofKind = (kind: 'mark' | 'answer') =>
    entries.filter(([key]) => consentEntryKind(key) === kind).sort(inOrderOfKeeping);
  // A consent's mark outlasts its answers, because it shows that they are missing.
  const kept = new Set([...ofKind('mark'), ...ofKind('answer')].slice(0, CONSENT_ENTRIES_KEPT));
  return Object.fromEntries([...new Set([...kept, ...entries.sort(inOrderOfKeeping)])].slice(0, FIELDS_MAX));
}

function inOrderOfKeeping([, one]: Entry, [, other]: Entry): number {
  return Number(one[0] === null) - Number(other[0] === null) || other[1] - one[1];
}
