/**
 * What masked accounts see of the data in the built-in `activity`: numbers, and the properties that describe orders and
 * products. No schema says what a property holds, so its name and its value decide (docs/reference/access.md).
 */
import { parseDecimal } from '../../lib/numbers/decimal.js';
import { isJsonObject } from '../model/json-value.js';

const ofEventOrProduct = (...names: string[]) => names.flatMap((name) => [name, `products.${name}`]);

/** Only a product shows its `name`, because an event's is often a person's. */
const TEXTS = new Set([
  'order_id',
  'orderId',
  'currency',
  'products.name',
  ...ofEventOrProduct('sku', 'product_id'),
]);
/** Libraries also send these as text, such as `"19.99"`. Other text stays hidden: a form's `value` can be anything. */
const AMOUNTS = new Set([
  ...['total', 'revenue', 'value', 'amount', 'subtotal', 'shipping', 'tax'],
  ...ofEventOrProduct('price', 'quantity'),
]);

/** Marks a name whose numbers can reach, locate or identify a person, or that is itself an address or a number. */
const PERSONAL_PART =
  /phone|telefo|mobil|msisdn|whatsapp|addr|street|zipcode|postal|postcode|birth|passport|password|@|\d{5}/i;
/** These also occur inside harmless words, so they count only as whole words. */
const PERSONAL_WORDS = new Set(
  `tel cell fax sms contact zip plz geo gps location coords coordinates lat latitude lng lon longitude ip
  dob ssn nif cpf id uid number nr card cc pan cvc cvv iban account pin otp`.split(/\s+/),
);

/** @param path the names that lead to the value, without indexes of lists. Returns undefined if nothing is harmless. */
export function harmlessData(value: unknown, path: readonly string[] = []): unknown {
  if (Array.isArray(value)) {
    // An empty list in place of hidden items would be a wrong answer.
    const items = value.map((item) => harmlessData(item, path) ?? (isJsonObject(item) ? {} : undefined));
    return items.includes(undefined) ? undefined : items;
  }
  const name = path.join('.');
  if (TEXTS.has(name)) return isJsonObject(value) ? undefined : value;
  if (AMOUNTS.has(name)) return isAmount(value) ? value : undefined;
  if (!isJsonObject(value)) return typeof value === 'number' ? value : undefined;
  const kept = Object.entries(value).flatMap(([field, inner]) => {
    const within = [...path, field];
    const shown =
      isPersonalName(field) && !TEXTS.has(within.join('.')) ? undefined : harmlessData(inner, within);
    return shown === undefined ? [] : [[field, shown] as const];
  });
  return kept.length === 0 ? undefined : Object.fromEntries(kept);
}

/** Applies `harmlessData` to each `lastData` in the part of a state at this path, which must not lead into one. */
export function harmlessState(value: unknown, path: readonly string[] = []): unknown {
  if (path[2] === 'lastData') return harmlessData(value) ?? {};
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([field, inner]) => [field, harmlessState(inner, [...path, field])]),
  );
}

/** Whether the value at this path of a state can be, hold or lie in the data of an event. */
export function touchesLastData([field = 'types', , part = 'lastData']: readonly string[]): boolean {
  return field === 'types' && part === 'lastData';
}

/**
 * Whether a condition on this property reads only what is shown. That is not so for other numbers, because a
 * comparison with a number also reads the hidden text `"351912345678"`.
 */
export function isComparable(path: readonly string[], isNumeric: boolean): boolean {
  const name = path.join('.');
  return TEXTS.has(name) || (isNumeric && AMOUNTS.has(name));
}

function isAmount(value: unknown): boolean {
  return typeof value === 'number' || (typeof value === 'string' && parseDecimal(value) !== undefined);
}

function isPersonalName(name: string): boolean {
  const words = name.split(/[^a-zA-Z]+|(?<=[a-z])(?=[A-Z])/);
  return PERSONAL_PART.test(name) || words.some((word) => PERSONAL_WORDS.has(word.toLowerCase()));
}
