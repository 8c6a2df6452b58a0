/** The columns that a list of persons can have, and those that it has unless the user chooses others. */
import type { ComponentChildren } from 'preact';
import type { Order } from '../../src/features/directory/sort-order.js';
import { localMoneyText } from '../../src/lib/numbers/money.js';
import type { ListedPerson } from '../api.js';
import { traitText } from '../event-words.js';
import { agoText, dayText, inWords, printable, timeText, valueAt } from '../format.js';
import { amountsOf, type SumName } from './person-cells.js';
import type { Survey } from './person-survey.js';

/** The traits that a list with sales has room for. */
const TRAITS_BESIDE_SALES = 2;

export interface Column {
  /** The browser remembers the user's choice under it. */
  readonly key: string;
  readonly title: string;
  readonly meaning?: string;
  readonly kind: 'email' | 'text' | 'figure';
  /** Absent: the list cannot be sorted by this column. */
  readonly sort?: Order['sort'];
  /** Undefined: the person has none. */
  cell(person: ListedPerson, currency: string | undefined): ComponentChildren;
}

export interface OfferedColumn extends Column {
  readonly isDefault: boolean;
}

interface Figure extends Omit<Column, 'key' | 'kind'> {
  readonly sort: Order['sort'];
  /** What comes first when descending, and when ascending. */
  readonly ends: readonly string[];
}

export const FIGURES: readonly Figure[] = [
  {
    sort: 'net-sales',
    title: 'Net sales',
    meaning: 'The value of all orders, after cancellations and refunds',
    ends: ['highest', 'lowest'],
    cell: (person, currency) => amounts(person, 'netSalesMinor', currency),
  },
  {
    sort: 'ordered',
    title: 'Ordered',
    meaning: 'The value of all orders, after cancellations',
    ends: ['highest', 'lowest'],
    cell: (person, currency) => amounts(person, 'orderedMinor', currency),
  },
  {
    sort: 'paid',
    title: 'Paid',
    meaning: 'All payments, after refunds',
    ends: ['highest', 'lowest'],
    cell: (person, currency) => amounts(person, 'paidMinor', currency),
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

const EMAIL: Column = {
  key: 'email',
  title: 'Email',
  kind: 'email',
  cell: ({ email }) => email && <bdi>{printable(email)}</bdi>,
};

const PHONE: Column = {
  key: 'phone',
  title: 'Phone',
  kind: 'text',
  cell: ({ phone }) => phone && <bdi>{printable(phone)}</bdi>,
};

const LAST_SEEN: Column = {
  key: 'last-seen',
  title: 'Last seen',
  meaning: 'The latest visit or other activity',
  kind: 'figure',
  cell: ({ lastSeenAt }) => lastSeenAt && <time title={timeText(lastSeenAt)}>{agoText(lastSeenAt)}</time>,
};

const TRAIT_KEY_PREFIX = 'traits.';

function traitColumn(name: string): Column {
  return {
    key: TRAIT_KEY_PREFIX + name,
    title: inWords(name),
    meaning: `The trait ${printable(name)}`,
    kind: 'text',
    cell({ traits }) {
      const value = valueAt(traits, name);
      return value === undefined ? undefined : <bdi>{traitText(value, dayText)}</bdi>;
    },
  };
}

/** What the rows of a list can have, given the model and the account's rights. */
export interface ListFields {
  readonly hasTraits: boolean;
  readonly hasLastSeen: boolean;
  readonly hasSales: boolean;
  readonly isSegment: boolean;
}

/**
 * Returns the columns in their order. The survey decides which are shown by default, but it never hides a row's money.
 *
 * These are shown by default:
 * - Email, if anybody has an address.
 * - Phone, if there are numbers but no addresses. A segment shows both, because its consent may be for either.
 * - Up to four traits, or two beside sales. Masked accounts see none.
 * - Last seen, if anybody has events in the built-in `activity`.
 * - Net sales, Orders and Last order, if the list has sales.
 * - Paid, if somebody on the page has paid more than they have ordered. Without orders, it replaces those three.
 * - Ordered, only while the list is sorted by it.
 * @param persons the current page, which may have further fields to offer
 * @param chosenKeys columns that the user has chosen, which are offered even if they are empty
 */
export function offeredColumns(
  survey: Survey,
  { hasTraits, hasLastSeen, hasSales, isSegment }: ListFields,
  persons: readonly ListedPerson[],
  chosenKeys: readonly string[],
): OfferedColumn[] {
  const offer = (column: Column, isFilled: boolean, isDefault = isFilled) =>
    isFilled || chosenKeys.includes(column.key) || persons.some((person) => column.cell(person, undefined))
      ? [{ ...column, isDefault }]
      : [];
  const best = survey.bestTraits.slice(0, hasSales ? TRAITS_BESIDE_SALES : undefined);
  const otherTraits = [
    ...survey.traits,
    ...persons.flatMap(({ traits = {} }) => Object.keys(traits)),
    ...chosenKeys.flatMap((key) =>
      key.startsWith(TRAIT_KEY_PREFIX) ? key.slice(TRAIT_KEY_PREFIX.length) : [],
    ),
  ].sort((one, other) => one.localeCompare(other));
  const traits = hasTraits ? [...new Set([...best, ...otherTraits])] : [];
  const showsOrders = !survey.hasOnlyPayments || persons.some(({ orders }) => orders);
  const showsPaid = survey.hasOnlyPayments || persons.some(hasPaidWithoutOrder);
  const sorts = [
    ...(showsOrders ? ['net-sales', 'orders', 'last-order'] : []),
    ...(showsPaid ? ['paid'] : []),
  ];
  return [
    ...offer(EMAIL, survey.hasEmails),
    ...offer(PHONE, survey.hasPhones, survey.hasPhones && (isSegment || !survey.hasEmails)),
    ...traits.flatMap((name) => offer(traitColumn(name), true, best.includes(name))),
    ...(hasLastSeen ? offer(LAST_SEEN, survey.hasActivity) : []),
    ...(hasSales ? FIGURES : []).flatMap((figure) =>
      offer({ ...figure, key: figure.sort, kind: 'figure' }, true, sorts.includes(figure.sort)),
    ),
  ];
}

/** Net sales lack such payments, as those for a subscription. */
function hasPaidWithoutOrder({ spend = [] }: ListedPerson): boolean {
  return spend.some(({ paidMinor, orderedMinor }) => paidMinor > Math.max(0, orderedMinor));
}

/** Currencies are never added up. The one that the list is sorted by stands out. */
function amounts(person: ListedPerson, sum: SumName, sortedCurrency: string | undefined) {
  const lines = amountsOf(person, sum)
    .sort((one, other) => Number(other.currency === sortedCurrency) - Number(one.currency === sortedCurrency))
    .map(({ currency, amountMinor }) => (
      <span
        key={currency}
        class={sortedCurrency === undefined || currency === sortedCurrency ? 'amount' : 'amount muted'}
      >
        {amountMinor === undefined ? `${currency} unknown` : localMoneyText(amountMinor, currency)}
      </span>
    ));
  return lines.length === 0 ? undefined : lines;
}
