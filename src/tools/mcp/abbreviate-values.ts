/**
 * Formats stored values for an AI assistant. They are shortened to fit its context. Money is shown in major units, so
 * that 4990 cents are not read as 4,990 euros.
 */
import { childOf, currencyOf, type Field, isTime } from '../../core/display-fields.js';
import { UNDATED_AT_MS, UNDATED_TEXT } from '../../core/undated-time.js';
import { moneyText } from '../../lib/numbers/money.js';
import { shorten } from '../../lib/text/shorten.js';

/** Characters of one text in an answer of `ringfold mcp`. Past this limit, the text ends with an ellipsis. */
const TEXT_LENGTH_MAX = 500;
const DEPTH_MAX = 24;
/** The items of each list or object to show, tried in this order until the value fits. */
const WIDTHS = [200, 50, 20, 8];
const TOO_LARGE = '(too large to show)';

/**
 * Returns a value whose JSON has at most `lengthMax` characters. Each omission is marked.
 * @param path of the value in its state, which may name its unit and currency
 */
export function brief(value: unknown, lengthMax: number, path: readonly string[] = []): unknown {
  for (const width of WIDTHS) {
    const shown = show({ path, value }, width);
    if (JSON.stringify(shown ?? null).length <= lengthMax) return shown;
  }
  return TOO_LARGE;
}

function show(field: Field, width: number): unknown {
  const { value, path } = field;
  if (typeof value === 'string') return shorten(value, TEXT_LENGTH_MAX);
  if (typeof value === 'bigint') return Number(value);
  if (value instanceof Date || isTime(field))
    return Number(value) === UNDATED_AT_MS ? UNDATED_TEXT : new Date(Number(value));
  if (typeof value !== 'object' || value === null) return moneyOf(field) ?? value;
  if (path.length >= DEPTH_MAX) return TOO_LARGE;
  const names = Object.keys(value);
  const money = names.length === 2 && 'currency' in value && moneyOf(childOf(field, 'amountMinor'));
  if (money) return money;
  const shown = names
    .slice(0, width)
    .map((name) => [shorten(name, TEXT_LENGTH_MAX), show(childOf(field, name), width)]);
  if (names.length > width) shown.push(['…', `(${names.length - width} more)`]);
  return Array.isArray(value) ? shown.map(([, item]) => item) : Object.fromEntries(shown);
}

function moneyOf(field: Field): string | undefined {
  const currency = Number.isSafeInteger(field.value) ? currencyOf(field) : undefined;
  return currency && moneyText(Number(field.value), currency);
}
