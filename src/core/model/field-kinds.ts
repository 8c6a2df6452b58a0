import type { ValuePath } from './json-value.js';

/** Traits and tracked data have no schema, so the last words of a field's name say what it holds. */
const NAME_ENDINGS = {
  postalCode: / (?:zip|zip ?code|post(?:al)? ?code)s?$/,
  phone: / (?:(?:tele|mobile)?phone|mobile)(?: number)?s?$/,
  id: / (?:id|sku|code|number|version)s?$/,
  tag: / tags?$/,
  milliseconds: / ms$/,
};

/** How a field's values are compared. */
export type FieldKind = keyof typeof NAME_ENDINGS | 'plain';

export function fieldKindOf(path: ValuePath): FieldKind {
  const words = ` ${path.at(-1) ?? ''}`.replace(/(?<=[a-z\d])(?=[A-Z])|[_$-]/g, ' ').toLowerCase();
  const kinds = Object.keys(NAME_ENDINGS) as (keyof typeof NAME_ENDINGS)[];
  return kinds.find((kind) => NAME_ENDINGS[kind].test(words)) ?? 'plain';
}

/** Whether texts of this kind may stand for numbers and times. The others are names, even if made of digits. */
export function isQuantity(kind: FieldKind): boolean {
  return kind === 'plain' || kind === 'milliseconds';
}
