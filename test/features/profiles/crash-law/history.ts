import type { Prng } from '../../../../src/lib/numbers/prng.js';

export const CUSTOMERS = [0, 1, 2, 3];
const STEP_COUNT = 12;
/** The last customer shares the first one's address. */
export const ADDRESS_COUNT = 3;

const KINDS = ['yes', 'yes', 'listed-yes', 'listed-yes', 'no', 'listed-no', 'unasked'] as const;

export type Action =
  | { type: 'answer'; who: number; day: number; source: string; kind: (typeof KINDS)[number] }
  | { type: 'append'; who: number; day: number; isGiven: boolean }
  | { type: 'opt-out'; address: number; day: number }
  | { type: 'link' | 'unlink'; who: number; other: number }
  | { type: 'remove'; who: number };

export interface Step {
  readonly action: Action;
  /** The writer fails after this many writes. */
  readonly writeCount: number;
  /** A killed writer cannot even store a mark. */
  readonly isKilled: boolean;
}

export function historyOf(prng: Prng): Step[] {
  const below = (count: number) => prng.below(count);
  const pairs: [number, number][] = [];
  const actionAt = (at: number): Action => {
    const [who, day] = [below(CUSTOMERS.length), 1 + below(12)];
    const answer = { type: 'answer', day, source: ['shop', 'shop', 'mailer'][below(3)]! } as const;
    // Each history begins with something to link and to lose.
    const choice = at < 3 ? 0 : at < 5 ? 7 : below(14);
    if (choice < 5) return { ...answer, who: at < 3 ? at : who, kind: KINDS[below(KINDS.length)]! };
    if (choice < 7) return { type: 'append', who, day, isGiven: below(2) === 0 };
    if (choice < 9) {
      pairs.push([who, (who + 1 + below(CUSTOMERS.length - 1)) % CUSTOMERS.length]);
      return { type: 'link', who, other: pairs.at(-1)![1] };
    }
    const [one, other] = pairs[below(pairs.length)]!;
    if (choice < 10) return { type: 'unlink', who: one, other };
    if (choice < 12) return { type: 'opt-out', address: below(ADDRESS_COUNT), day };
    return { type: 'remove', who: below(2) === 0 ? one : other };
  };
  return Array.from({ length: STEP_COUNT }, (_, at) => ({
    action: actionAt(at),
    writeCount: [0, 1, 1, 2, 2, 3, 4][below(7)]!,
    isKilled: below(3) > 0,
  }));
}
