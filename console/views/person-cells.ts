/** Turns a person into the cells of a list. The table and the exports both use it, so a file agrees with the screen. */
import { decimalsOf } from '../../src/lib/numbers/money.js';
import type { ListedPerson, SegmentMembers } from '../api.js';
import { AFTER_TRAITS, TRAITS } from '../export-text.js';

type Sums = NonNullable<ListedPerson['spend']>[number];
export type SumName = 'netSalesMinor' | 'orderedMinor' | 'paidMinor';

export interface Amount {
  readonly currency: string;
  /** Undefined: the node cannot read the orders. */
  readonly amountMinor: number | undefined;
}

const IS_LISTED: Record<SumName, (sums: Sums) => boolean> = {
  // An order that was refunded in full has net sales of zero, which must not look like unknown ones.
  netSalesMinor: ({ netSalesMinor, orderedMinor }) => netSalesMinor !== 0 || orderedMinor !== 0,
  orderedMinor: ({ orderedMinor }) => orderedMinor !== 0,
  // Tracking reports refunds but no payments, so a negative sum does not say what was paid.
  paidMinor: ({ paidMinor }) => paidMinor > 0,
};

/** Returns one sum of a person, in each currency that has it. */
export function amountsOf({ spend = [] }: ListedPerson, sum: SumName): Amount[] {
  return spend.filter(IS_LISTED[sum]).map((sums) => ({ currency: sums.currency, amountMinor: sums[sum] }));
}

/** A row of an export of persons. Amounts are in whole units, with a column for each currency. */
export function personRow(person: ListedPerson, currencies: readonly string[]): object {
  const { id, name, email, phone, orders, lastOrderAt, lastSeenAt, spend = [], customerIds } = person;
  const row: Record<string, unknown> = { id, name, email, phone, orders, lastOrderAt };
  const netSales: Record<string, unknown> = {};
  for (const currency of new Set([...currencies, ...spend.map((sums) => sums.currency)])) {
    const cell = (sum: SumName) => {
      const amountMinor = amountsOf(person, sum).find((one) => one.currency === currency)?.amountMinor;
      return amountMinor && amountMinor / 10 ** (decimalsOf(currency) ?? 0);
    };
    row[`ordered${currency}`] = cell('orderedMinor');
    row[`paid${currency}`] = cell('paidMinor');
    netSales[`netSales${currency}`] = cell('netSalesMinor');
  }
  row.linkedCustomers = customerIds.filter((other) => other !== id).join(', ');
  // Newer columns come after older ones, because spreadsheets may refer to columns by position.
  return Object.assign(row, netSales, {
    [TRAITS]: person.traits,
    [AFTER_TRAITS]: lastSeenAt && { lastSeenAt },
  });
}

/** A row of a segment's export. Every file begins with the same columns, whatever its first rows have. */
export function memberRow(member: SegmentMembers['members'][number]): object {
  const { personId, name = '', email = '', phone = '', customerIds, traits } = member;
  return { personId, name, email, customerIds: customerIds.join(' '), phone, [TRAITS]: traits };
}
