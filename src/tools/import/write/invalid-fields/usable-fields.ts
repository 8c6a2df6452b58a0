import { customerEvents, ITEM_NAME_LENGTH_MAX } from '../../../../core/shop/customer-events.js';
import { readProfile } from '../../../../core/shop/profile/fields.js';
import { withEmptyParts } from '../../../../core/shop/profile/partial-address.js';
import { shorten } from '../../../../lib/text/shorten.js';
import { fieldLeftOut, SIDE_FIELDS } from '../../../../sources/optional-fields.js';
import type { Remark } from '../../../../sources/remark.js';
import { issuesOf, repairedData, valueAt } from './repair-values.js';

const SHOWN_MAX = 60;
const ITEM = customerEvents.orderItemized.shape.items.element;

export interface UsableData {
  /** Undefined if the event consisted of the unusable field. */
  readonly data: unknown;
  /** One for each value that was left out. */
  readonly remarks: readonly Remark[];
}

/**
 * Repairs or leaves out the side fields that the built-in model refuses.
 * @param customerId an email address that is this id decides identity, and is no side field
 * @returns undefined if the event needs no change, or would be refused anyway
 */
export function usableData(type: string, given: unknown, customerId: string): UsableData | undefined {
  const issues = issuesOf(type, given);
  // An unknown field is a mistake in the mapping, not in a record.
  if (issues.some(({ code }) => code === 'unrecognized_keys')) return undefined;
  const data: Record<string, unknown> = { ...Object(given) };
  const fields = (SIDE_FIELDS.get(type) ?? []).filter(
    (field) => field in data && issues.some(({ path }) => path[0] === field),
  );
  const isId =
    fields.includes('email') &&
    typeof data.email === 'string' &&
    data.email.toLowerCase() === customerId.toLowerCase();
  if (fields.length === 0 || isId) return undefined;
  const remarks: Remark[] = [];
  for (const field of fields) {
    data[field] = usableValue(field, data[field], remarks);
    if (data[field] === undefined) delete data[field];
  }
  const repaired = repairedData(type, data) ?? data;
  const left = issuesOf(type, repaired);
  if (left.length === 0) return { data: repaired, remarks };
  const removed = fields.filter((field) => !(field in data));
  const lacksField = left.every(({ path }) => path.length === 1 && removed.includes(String(path[0])));
  return lacksField ? { data: undefined, remarks } : undefined;
}

function usableValue(field: string, value: unknown, remarks: Remark[]): unknown {
  const leaveOut = (path: string, unusable: unknown): undefined => {
    remarks.push(fieldLeftOut(path, shorten(JSON.stringify(unusable), SHOWN_MAX)));
  };
  switch (field) {
    case 'name':
    case 'email':
    case 'phone':
    case 'address': {
      const given = { [field]: value };
      const { profile, leftOut } = readProfile(given);
      for (const path of leftOut) leaveOut(path, valueAt(given, path.split('.')));
      return profile.address ? withEmptyParts(profile.address) : (profile[field] ?? undefined);
    }
    case 'channel':
      return valueAt(repairedData('registered', { channel: value }), [field]) ?? leaveOut(field, value);
    case 'items': {
      const items = [value].flat().flatMap((item) => usableItem(item) ?? leaveOut(field, item) ?? []);
      return items.length === 0 ? undefined : items;
    }
    default:
      return leaveOut(field, value);
  }
}

function usableItem(given: unknown): object | undefined {
  const item = { ...Object(given) };
  if (typeof item.name === 'string') item.name = shorten(item.name, ITEM_NAME_LENGTH_MAX);
  const repaired = repairedData('order-itemized', { orderId: '0', items: [item] });
  return ITEM.safeParse(valueAt(repaired, ['items', 0]) ?? item).data;
}
