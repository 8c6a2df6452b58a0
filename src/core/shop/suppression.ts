/**
 * What keeps one name out, such as an address or a sale. A removal is known by its time, and a lifting names that time.
 * So streams, removal logs and lists can be joined in any order, and a lifting never ends another removal.
 *
 * A removed person's later withdrawals wait here too, because a customer for them would bring the erased address back.
 */

import { z } from 'zod';
import { fieldsOf } from '../../lib/json/unchecked-fields.js';
import { CUSTOMER_STATE_LIMITS } from './customer-state.js';

/**
 * @limit backup Undone removals that are remembered for one identifier or sale. An old list of removals can suppress
 * it again. [Counted](#counted-drops) as `liftings`.
 */
export const LIFTINGS_MAX = 64;

/** At `atMs`, `restore --customer` has undone the removal of `removedAtMs`. */
export const LIFTING = z.strictObject({ removedAtMs: z.number(), atMs: z.number() });

const WITHDRAWALS = z.array(z.object({ purpose: z.string(), atMs: z.number() }));

/**
 * The data of a hidden customer that keeps removed persons from coming back. Such a customer either stands for one
 * identifier, whose keyed digest is in its id, or stores the keys for these digests.
 */
export const SUPPRESSION = z.object({
  customerId: z.string(),
  /** When the identifier's person was last removed, even if that was undone. 0 for the customer that has the keys. */
  atMs: z.number(),
  keys: z.array(z.string()).optional(),
  /** Earlier removals that were not undone, oldest first. */
  earlierMs: z.array(z.number()).optional(),
  liftings: z.array(LIFTING).optional(),
  /** The latest withdrawal of each purpose. */
  withdrawals: WITHDRAWALS.optional(),
  /** For an email address or a phone number: its latest opt-out of each purpose. */
  optOuts: WITHDRAWALS.optional(),
});

export type Suppression = z.infer<typeof SUPPRESSION>;
export type Withdrawal = NonNullable<Suppression['withdrawals']>[number];

type SuppressionEvent =
  | { type: 'suppressed'; data: { atMs: number } }
  | { type: 'lifted'; data: z.infer<typeof LIFTING> }
  | { type: 'withdrawn'; data: Withdrawal }
  | { type: 'opted-out'; data: Withdrawal };

/** Ignores the events of the block list, because they have the identifier itself. */
export function suppressionOf(
  customerId: string,
  events: readonly { type: string; data: unknown }[],
): Suppression | undefined {
  return events
    .map(({ type, data }): Suppression | undefined => {
      const { atMs, key } = fieldsOf<{ atMs: number; key: string }>(data);
      if (type === 'key-added' && typeof key === 'string') return { customerId, atMs: 0, keys: [key] };
      if (typeof atMs !== 'number' || !Number.isFinite(atMs)) return undefined;
      if (type === 'lifted') {
        const { removedAtMs } = data as z.infer<typeof LIFTING>;
        return { customerId, atMs: removedAtMs, liftings: [{ removedAtMs, atMs }] };
      }
      if (type === 'withdrawn' || type === 'opted-out') {
        const found = [{ purpose: (data as Withdrawal).purpose, atMs }];
        return {
          customerId,
          atMs: 0,
          ...(type === 'withdrawn' ? { withdrawals: found } : { optOuts: found }),
        };
      }
      return type === 'suppressed' ? { customerId, atMs } : undefined;
    })
    .reduce(joinSuppressions, undefined);
}

export function joinSuppressions(
  known: Suppression | undefined,
  found: Suppression | undefined,
): Suppression | undefined {
  if (known === undefined || found === undefined) return known ?? found;
  const both = [known, found];
  const atMs = Math.max(known.atMs, found.atMs);
  const keys = [...new Set(both.flatMap((one) => one.keys ?? []))];
  const liftings = latestOfEach(
    both.flatMap((one) => one.liftings ?? []),
    ({ removedAtMs }) => removedAtMs,
  ).slice(-LIFTINGS_MAX);
  const earlierMs = [...new Set(both.flatMap(removalsInForce))]
    .filter((timeMs) => timeMs < atMs && !isLifted({ liftings }, timeMs))
    .sort((one, other) => one - other)
    .slice(-LIFTINGS_MAX);
  const withdrawals = latestWithdrawals(both.flatMap((one) => one.withdrawals ?? []));
  const optOuts = latestWithdrawals(both.flatMap((one) => one.optOuts ?? []));
  return {
    customerId: known.customerId,
    atMs,
    ...(keys.length > 0 && { keys }),
    ...(earlierMs.length > 0 && { earlierMs }),
    ...(liftings.length > 0 && { liftings }),
    ...(withdrawals.length > 0 && { withdrawals }),
    ...(optOuts.length > 0 && { optOuts }),
  };
}

/** Returns the times of the removals that were not undone, oldest first. */
export function removalsInForce(suppression: Suppression | undefined): number[] {
  const { earlierMs = [], atMs = 0 } = suppression ?? {};
  return [...earlierMs, atMs].filter((timeMs) => timeMs > 0 && !isLifted(suppression, timeMs));
}

/** Returns the events that add `wanted` to a name's stream. */
export function eventsToAdd(wanted: Suppression, stored: Suppression | undefined): SuppressionEvent[] {
  const all = joinSuppressions(stored, wanted)!;
  const liftings = (all.liftings ?? []).filter(({ removedAtMs }) => !isLifted(stored, removedAtMs));
  // A state that an earlier release has stored has only the latest removal. So the remaining ones follow a lifting again.
  const knownMs = liftings.length > 0 ? [] : removalsInForce(stored);
  const removalsMs = removalsInForce(all).filter((atMs) => !knownMs.includes(atMs));
  const missing = (field: 'withdrawals' | 'optOuts') =>
    (all[field] ?? []).filter(
      ({ purpose, atMs }) => !stored?.[field]?.some((one) => one.purpose === purpose && one.atMs >= atMs),
    );
  return [
    ...liftings.map((data) => ({ type: 'lifted', data }) as const),
    ...removalsMs.map((atMs) => ({ type: 'suppressed', data: { atMs } }) as const),
    ...missing('withdrawals').map((data) => ({ type: 'withdrawn', data }) as const),
    ...missing('optOuts').map((data) => ({ type: 'opted-out', data }) as const),
  ];
}

export function latestWithdrawals(withdrawals: readonly Withdrawal[]): Withdrawal[] {
  return latestOfEach(withdrawals, ({ purpose }) => purpose).slice(-CUSTOMER_STATE_LIMITS.purposesMax);
}

function isLifted(suppression: Pick<Suppression, 'liftings'> | undefined, timeMs: number): boolean {
  return suppression?.liftings?.some(({ removedAtMs }) => removedAtMs === timeMs) ?? false;
}

/** Returns the latest item of each key, oldest first. */
function latestOfEach<Item extends { atMs: number }>(items: readonly Item[], keyOf: (item: Item) => unknown) {
  const byTime = (one: Item, other: Item) => one.atMs - other.atMs;
  return [...new Map(items.toSorted(byTime).map((item) => [keyOf(item), item])).values()].sort(byTime);
}
