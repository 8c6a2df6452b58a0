import { textOf } from '../../../../sources/cells.js';
import type { DecimalSign } from '../../../../sources/notation.js';

/** No leading zero, plus sign, exponent or thousands separator: those mark codes, or depend on the country. */
const NUMBER = /^(?!-0$)-?(0|[1-9]\d*)(?:([.,])(\d+))?$/;
/** A double keeps this many digits exactly. */
const DIGITS_MAX = 15;
const BOOLEAN = /^(?:true|false)$/i;

/** Returns the trait in a table's cell, or null for an empty cell. Only a plain number or boolean does not stay text. */
export function traitInCell(
  cell: string,
  decimal: DecimalSign | undefined,
): string | number | boolean | null {
  const text = textOf(cell);
  if (text === '') return null;
  // Spreadsheets mark text with an apostrophe, which `textOf` drops.
  if (cell.startsWith("'")) return text;
  return BOOLEAN.test(text) ? text.toLowerCase() === 'true' : (numberIn(text, decimal) ?? text);
}

function numberIn(text: string, decimal: DecimalSign | undefined): number | undefined {
  const [, whole, sign, fraction = ''] = NUMBER.exec(text) ?? [];
  if (whole === undefined || whole.length + fraction.length > DIGITS_MAX) return undefined;
  if (sign !== undefined && sign !== (decimal === 'comma' ? ',' : '.')) return undefined;
  const mayBeThousands = fraction.length === 3 && whole.length <= 3 && whole !== '0';
  return mayBeThousands && decimal === undefined ? undefined : Number(text.replace(',', '.'));
}
