import type { ComponentChildren } from 'preact';
import { type Order, SUM_BY_SORT } from '../../src/features/directory/order.js';
import { localMoneyText } from '../../src/lib/money.js';
import type { ListedPerson } from '../api.js';
import { dayText, printable, timeText } from '../format.js';
import { PersonLink } from '../parts/person-link.js';
import type { Query } from '../route.js';

interface Figure {
  sort: Order['sort'];
  title: string;
  meaning: string;
  /** What comes first when descending, and when ascending. */
  ends: readonly string[];
  /** Undefined: the person has none. */
  cell(person: ListedPerson, currency: string | undefined): ComponentChildren;
}

export const FIGURES: readonly Figure[] = [
  {
    sort: 'net-sales',
    title: 'Net sales',
    meaning: 'The value of all orders, after cancellations and refunds',
    ends: ['highest', 'lowest'],
    cell: (person, currency) => amounts(person.spend, 'netSalesMinor', currency),
  },
  {
    sort: 'ordered',
    title: 'Ordered',
    meaning: 'The value of all orders, after cancellations',
    ends: ['highest', 'lowest'],
    cell: (person, currency) => amounts(person.spend, 'orderedMinor', currency),
  },
  {
    sort: 'paid',
    title: 'Paid',
    meaning: 'All payments, after refunds',
    ends: ['highest', 'lowest'],
    cell: (person, currency) => amounts(paymentsOf(person), 'paidMinor', currency),
  },
  {
    sort: 'orders',
    title: 'Orders',
    meaning: 'Placed orders, also those that were cancelled',
    ends: ['most', 'fewest'],
    cell: ({ orders }) => (orders ? orders.toLocaleString() : undefined),
  },
  {
    sort: 'last-order',
    title: 'Last order',
    meaning: 'The day of the latest order',
    ends: ['newest', 'oldest'],
    cell: ({ lastOrderAt }) =>
      lastOrderAt && <time title={timeText(lastOrderAt)}>{dayText(lastOrderAt)}</time>,
  },
];

export function isByAmount({ sort }: Order): boolean {
  return sort in SUM_BY_SORT;
}

/** Tracking reports refunds but no payments, so a negative sum does not say what was paid. */
function paymentsOf({ spend = [] }: ListedPerson) {
  return spend.filter(({ paidMinor }) => paidMinor > 0);
}

/** Currencies are never added up. The one that the list is sorted by stands out. */
function amounts(
  spend: ListedPerson['spend'],
  sum: 'netSalesMinor' | 'orderedMinor' | 'paidMinor',
  currency: string | undefined,
) {
  const lines = (spend ?? [])
    .filter((sums) => sums[sum] !== 0)
    .sort((one, other) => Number(other.currency === currency) - Number(one.currency === currency))
    .map((sums) => (
      <span
        key={sums.currency}
        class={currency === undefined || sums.currency === currency ? 'amount' : 'amount muted'}
      >
        {sums[sum] === undefined ? `${sums.currency} unknown` : localMoneyText(sums[sum], sums.currency)}
      </span>
    ));
  return lines.length === 0 ? undefined : lines;
}

interface PersonTableProps {
  persons: readonly ListedPerson[];
  order: Order;
  /** Only the built-in customer has orders and payments. */
  hasFigures: boolean;
  link(change: Query): string;
}

export function PersonTable({ persons, order, hasFigures, link }: PersonTableProps) {
  const showsPaid = order.sort === 'paid' || persons.some((person) => paymentsOf(person).length > 0);
  const figures = hasFigures ? FIGURES.filter(({ sort }) => sort !== 'paid' || showsPaid) : [];
  const hasEmails = persons.some(({ email }) => email !== undefined);
  const direction = order.descending ? 'descending' : 'ascending';
  return (
    <div class="card people person-list table">
      <table>
        <thead>
          <tr>
            <th scope="col">Customer</th>
            {hasEmails && <th scope="col">Email</th>}
            {figures.map(({ sort, title, meaning }) => (
              <th
                key={sort}
                scope="col"
                class="figure"
                aria-sort={sort === order.sort ? direction : undefined}
              >
                <a
                  href={link({ sort, ascending: (sort === order.sort && order.descending) || undefined })}
                  title={meaning}
                >
                  {title}
                </a>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {persons.map((person) => (
            <tr key={person.id}>
              <td>
                <Who person={person} />
              </td>
              {hasEmails && <td class="email">{person.email && printable(person.email)}</td>}
              {figures.map(({ sort, title, cell }) => (
                <td key={sort} class="figure" data-label={title}>
                  {cell(person, isByAmount(order) ? order.currency : undefined) ?? (
                    <span class="muted">–</span>
                  )}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Who({ person: { id, name, customerIds, anonymous, unreadable } }: { person: ListedPerson }) {
  const remarks = [
    name !== undefined && printable(id),
    customerIds.length > 1 && `${customerIds.length} linked customers`,
    anonymous && 'anonymous visitor',
    unreadable && 'cannot be read',
  ];
  return (
    <PersonLink customer={{ customerId: id, aggregate: 'customer' }} name={name && printable(name)}>
      {remarks.filter(Boolean).join(' · ')}
    </PersonLink>
  );
}
