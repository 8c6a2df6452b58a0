/** Traits: the profile fields that users name themselves. */
import { z } from 'zod';
import type { Traits, TraitValue } from '../trait-values.js';
import { isApplied, TRAITS_BYTES_MAX, TRAITS_MAX, withTraits } from './trait-limits.js';

export { isApplied, TRAITS_BYTES_MAX, TRAITS_MAX, withTraits };

/**
 * @limit shop Length of a trait's name. `INVALID_EVENT`. Reports, tracking and imports leave the trait out, and
 * warn.
 */
export const TRAIT_NAME_LENGTH_MAX = 100;
/**
 * @limit shop Length of a text in a trait. `INVALID_EVENT`. Reports, tracking and imports leave the trait out, and
 * warn.
 */
export const TRAIT_TEXT_LENGTH_MAX = 1000;
/**
 * @limit shop Items of a list in a trait. `INVALID_EVENT`. Reports, tracking and imports leave the trait out, and
 * warn.
 */
export const TRAIT_ITEMS_MAX = 50;
/**
 * @limit shop Deleted traits whose times a state keeps. An older event can restore a trait. An append, report or message then has the
 * warning `maybe-removed`.
 */
export const DELETED_TRAITS_MAX = 100;

/** A name is a key of the state and a step of a path, such as `profile.traits.plan`. */
export const TRAIT_NAME = new RegExp(
  `^(?!__proto__$)(?=\\S)[^\\p{Cc}\\p{Cs}.*[\\]]{1,${TRAIT_NAME_LENGTH_MAX}}(?<=\\S)$`,
  'u',
);
export const traitName = z.string().regex(TRAIT_NAME);
const NAME_RULE = `must have a name of 1 to ${TRAIT_NAME_LENGTH_MAX} characters on one line, without . * [ ], and not __proto__`;

const scalars = [z.string().max(TRAIT_TEXT_LENGTH_MAX), z.number(), z.boolean()] as const;
export const traitValue = z.union(
  [...scalars, z.array(z.union(scalars)).max(TRAIT_ITEMS_MAX)],
  'must be text, a number, a boolean, a list of those, or null',
);

export type { Traits, TraitValue };
/** Null deletes a trait. */
export type TraitChanges = Readonly<Record<string, TraitValue | null>>;

/** The schema of changed traits. It checks the names first, because `z.record` silently drops `__proto__`. */
export const traitChanges = z
  .preprocess(
    (given: TraitChanges, context) => {
      const name = Object.keys(given ?? {}).find((one) => !traitName.safeParse(one).success);
      if (name !== undefined) context.addIssue({ code: 'custom', path: [name], message: NAME_RULE });
      return given;
    },
    z.record(z.string(), traitValue.nullable()),
  )
  .refine(fitsEmptyProfile, `must set at most ${TRAITS_MAX} traits, of ${TRAITS_BYTES_MAX} bytes in all`);

function fitsEmptyProfile(changes: TraitChanges): boolean {
  const set = Object.entries(changes).filter(([, value]) => value !== null);
  return withTraits(undefined, set).size === set.length;
}
