/**
 * An invalid optional field, such as a phone number or an item's name, does not reject a report. It is cleaned up, or
 * left out with a warning. Sums, consents and ids are never changed.
 */
import { customerEvents, ITEM_NAME_LENGTH_MAX } from '../../core/shop/customer-events.js';
import { readProfile, textOf, type UnusableFields } from '../../core/shop/profile/fields.js';
import { shorten } from '../../lib/text/shorten.js';
import { paymentSchema } from './report-schema.js';

type Fields = Record<string, unknown>;

const itemSchema = customerEvents.orderItemized.shape.items.element;

/**
 * Returns the report with usable optional fields, and the paths of those left out. Other faults stay for the schema to
 * refuse.
 */
export function withUsableSideFields(json: unknown): { report: unknown; unusable: UnusableFields } {
  const leftOut: string[] = [];
  if (!isFields(json)) return { report: json, unusable: { leftOut, objectTraits: [] } };
  const report = { ...json };
  const { order, payment, profile } = json;
  if (isFields(order) && Array.isArray(order.items)) {
    const items = order.items.flatMap((item, at) => usableItem(item, `order.items[${at}]`, leftOut));
    // An empty list would state that the order has no items.
    report.order = { ...order, items: items.length === 0 && order.items.length > 0 ? null : items };
  }
  if (isFields(payment) && !paymentSchema.shape.method.safeParse(payment.method).success) {
    report.payment = { ...payment, method: null };
    leftOut.push('payment.method');
  }
  if (isFields(profile) && (profile.traits == null || isFields(profile.traits))) {
    const { name, email, phone, address, traits, ...rest } = profile;
    const usable = readProfile({ name, email, phone, address, traits });
    report.profile = { ...rest, ...usable.profile };
    return {
      report,
      unusable: { leftOut: leftOut.concat(usable.leftOut), objectTraits: usable.objectTraits },
    };
  }
  return { report, unusable: { leftOut, objectTraits: [] } };
}

function usableItem(given: unknown, path: string, leftOut: string[]): Fields[] {
  if (!isFields(given) || !itemSchema.shape.quantity.safeParse(given.quantity).success) {
    leftOut.push(path);
    return [];
  }
  const { sku, name, price, ...item } = given;
  const shortName = shorten(textOf(name) ?? '', ITEM_NAME_LENGTH_MAX);
  for (const [field, value] of [
    ['sku', textOf(sku)],
    ['name', shortName],
    ['price', price],
  ] as const) {
    if (given[field] == null || given[field] === '') continue;
    if (value !== undefined && itemSchema.shape[field].safeParse(value).success) item[field] = value;
    else leftOut.push(`${path}.${field}`);
  }
  return [item];
}

function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
