/** The order of the list of persons. The console sorts an export with it too. */
import type { ListedPerson, PersonSort } from '../../core/shop/person-directory.js';

export const SUM_BY_SORT = {
  'net-sales': 'netSalesMinor',
  ordered: 'orderedMinor',
  paid: 'paidMinor',
} as const;

export interface Order {
  readonly sort: PersonSort;
  readonly currency: string | undefined;
  readonly descending: boolean;
}

/** What a count keeps of a person. It has no contact details. */
export interface Figures {
  readonly id: string;
  readonly orders: number;
  readonly lastOrderAtMs: number | undefined;
  readonly spend: ListedPerson['spend'];
}

/** A person's position in the sorted list: the value that is sorted by, and the id that breaks ties. */
export interface Place {
  readonly id: string;
  readonly value: number | undefined;
}

export function figuresOf({ id, orders = 0, lastOrderAt, spend }: Omit<ListedPerson, 'traits'>): Figures {
  const lastOrderAtMs = lastOrderAt === undefined ? undefined : Date.parse(lastOrderAt);
  return { id, orders, lastOrderAtMs, spend: spend?.length ? spend : undefined };
}

export function placeOf({ id, orders, lastOrderAtMs, spend }: Figures, { sort, currency }: Order): Place {
  if (sort === 'id') return { id, value: undefined };
  if (sort === 'orders') return { id, value: orders };
  if (sort === 'last-order') return { id, value: lastOrderAtMs };
  const sums = spend?.find((one) => one.currency === currency);
  return { id, value: sums?.[SUM_BY_SORT[sort]] };
}

/** Persons without a value come last in both directions. Ids break ties. */
export function comparePlaces(one: Place, other: Place, { sort, descending }: Order): number {
  if (one.value === other.value) {
    if (one.id === other.id) return 0;
    return one.id < other.id === (descending && sort === 'id') ? 1 : -1;
  }
  if (one.value === undefined || other.value === undefined) return one.value === undefined ? 1 : -1;
  return descending ? other.value - one.value : one.value - other.value;
}
