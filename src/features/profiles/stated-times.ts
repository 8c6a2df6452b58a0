import { z } from 'zod';
import { defineReserved } from '../../core/model/define-aggregate.js';
import { consentEntryKind } from '../../core/shop/profile/consent-answers.js';
import type { StatedTimes } from '../../core/shop/profile/facts.js';

/**
 * @limit shop Fields of a profile whose repeats are remembered. Fields that never had a value are forgotten first.
 * Then the oldest are, and answers about consents last. That is [counted](#counted-drops) as `stated-fields`.
 */
const FIELDS_MAX = 512;

const PRIORITIES = { withoutValue: 0, withValue: 1, answer: 2, mark: 3 } as const;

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
  const ranked = Object.entries(times)
    .map((entry) => ({ entry, priority: priorityOf(entry), atMs: entry[1][1] }))
    .sort((one, other) => other.priority - one.priority || other.atMs - one.atMs);
  return Object.fromEntries(ranked.slice(0, FIELDS_MAX).map(({ entry }) => entry));
}

/** The lowest is forgotten first. A consent's mark outlasts its answers, because it shows that they are missing. */
function priorityOf([key, [changedAtMs]]: [string, StatedTimes[string]]): number {
  return PRIORITIES[consentEntryKind(key) ?? (changedAtMs === null ? 'withoutValue' : 'withValue')];
}
