/** Events in plain words. Any field may be missing, because masks omit fields. */
import { localMoneyText } from '../src/lib/numbers/money.js';
import type { RecordedEvent } from '../src/server/http/schemas.js';
import { counted, inWords, plainText, printable, rawText, timeText, valueAt } from './format.js';

export interface EventWords {
  readonly title: string;
  /** Shown under the title. Undefined: the event has no words of its own, so its fields are shown. */
  readonly details?: readonly string[];
  readonly amount?: string;
  readonly items?: readonly ItemWords[];
}

export interface ItemWords {
  readonly quantity: string;
  readonly name: string;
  readonly sku?: string;
  /** The price of the whole line. */
  readonly amount?: string;
}

type Fields = (name: string) => string | undefined;
type Wording = (field: Fields, data: unknown) => [title: string, ...details: (string | undefined)[]];

const phrase = (...parts: (string | undefined)[]) => parts.filter(Boolean).join(' ');
const after = (word: string, text: string | undefined) => text && `${word} ${text}`;
const quoted = (text: string | undefined) => text && `“${text}”`;
const ofOrder =
  (title: string): Wording =>
  (field) => [
    phrase(title, after('for order', field('orderId'))),
    after('By', field('method')),
    field('reason'),
  ];
const countOf = (count: unknown, noun: string) =>
  typeof count === 'number' ? counted(count, noun) : undefined;
const itemCount = (data: unknown) =>
  valueAt(data, 'items') ? undefined : countOf(valueAt(data, 'itemCount'), 'item');
const points =
  (verb: string): Wording =>
  (field, data) => [
    phrase(verb, countOf(valueAt(data, 'points'), 'loyalty point'), after('for order', field('orderId'))),
    field('reason'),
  ];
const changed =
  (what: string, name: string): Wording =>
  (field, data) => [
    `${what} ${valueAt(data, name) === null ? 'removed' : 'changed'}`,
    name === 'address' ? addressText(valueAt(data, name)) : field(name),
  ];

const LOWERING_TYPES = new Set([
  'order-cancelled',
  'order-voided',
  'cancellation-corrected',
  'payment-refunded',
  'refund-corrected',
]);

export const BACKFILL_CAUSES = new Map<string | undefined, string>([
  ['definition', 'The segment was made or changed'],
  ['import', 'Because of an import'],
  ['restore', 'Because of a restore'],
  ['link', 'Because links have changed'],
  ['removal', 'Because data was erased'],
]);

/** By aggregate and event type. */
const WORDINGS: Record<string, Record<string, Wording>> = {
  customer: {
    registered: (field, data) => [
      phrase('Registered', after('through', field('channel'))),
      [field('name'), field('email'), field('phone')].filter(Boolean).join(' · '),
      addressText(valueAt(data, 'address')),
    ],
    'name-changed': changed('Name', 'name'),
    'email-changed': changed('Email address', 'email'),
    'phone-changed': changed('Phone number', 'phone'),
    'address-changed': changed('Address', 'address'),
    'registration-corrected': (field) => ['Registration corrected to this time', field('reason')],
    'traits-changed': (_, data) => [
      'Traits changed',
      ...Object.entries(valueAt(data, 'traits') ?? {}).map(([name, value]) =>
        value === null ? `${printable(name)} removed` : `${printable(name)}: ${traitText(value)}`,
      ),
    ],
    'consent-given': (field) => [
      phrase('Gave consent to', field('purpose')),
      after('Source:', field('source')),
    ],
    'consent-withdrawn': (field) => [phrase('Withdrew consent to', field('purpose'))],
    'order-placed': (field, data) => [phrase('Placed order', field('orderId')), itemCount(data)],
    'order-itemized': (field) => [phrase('Items of order', field('orderId'))],
    'order-cancelled': (field) => [phrase('Order', field('orderId'), 'cancelled'), field('reason')],
    'order-corrected': (field) => [phrase('Order', field('orderId'), 'corrected'), field('reason')],
    'order-voided': (field) => [
      phrase('Copy of order', field('orderId'), 'voided'),
      'This is not a cancellation',
    ],
    'order-reported': (field) => [
      phrase('Report', after('about order', field('orderId'))),
      'No sum has changed',
    ],
    'cancellation-corrected': (field, data) => [
      valueAt(data, 'reopened')
        ? phrase('Order', field('orderId'), 'reopened')
        : phrase('Cancellation of order', field('orderId'), 'corrected'),
    ],
    'payment-received': ofOrder('Paid'),
    'payment-corrected': ofOrder('Payment corrected'),
    'payment-refunded': ofOrder('Refund'),
    'refund-corrected': ofOrder('Refund corrected'),
    'loyalty-points-earned': points('Earned'),
    'loyalty-points-spent': points('Spent'),
    tagged: (field) => [phrase('Tagged', quoted(field('tag')))],
    untagged: (field) => [phrase('Tag', quoted(field('tag')), 'removed')],
    'note-added': (field, data) => [
      phrase('Note', after('by', field('author'))),
      ...rawText(valueAt(data, 'text') ?? '')
        .split(/\r?\n/)
        .map(printable),
    ],
    'merged-into': (field) => [phrase('Merged into', field('customerId'))],
    closed: (field) => ['Account closed', field('reason')],
  },
  $identity: {
    linked: (field) => [
      phrase('Linked to', field('customerId')),
      after('Same', field('by') === 'anonymous' ? 'device' : field('by')),
      field('evidence'),
    ],
    unlinked: (field) => [phrase('Unlinked from', field('customerId')), field('evidence')],
  },
  $segments: {
    entered: (field) => [phrase('Entered the segment', field('segment'))],
    left: (field) => [phrase('Left the segment', field('segment'))],
    'backfill-entered': (field) => [
      phrase('Added to the segment', field('segment')),
      BACKFILL_CAUSES.get(field('cause')),
    ],
    'backfill-left': (field) => [
      phrase('Taken out of the segment', field('segment')),
      BACKFILL_CAUSES.get(field('cause')),
    ],
  },
};

/** An event of a reserved stream that has no words here means nothing to the reader. */
export function isBookkeeping({ aggregate, type }: RecordedEvent): boolean {
  return aggregate.startsWith('$') && valueAt(WORDINGS, aggregate, type) === undefined;
}

export function eventWords(
  { aggregate, type, data }: Pick<RecordedEvent, 'aggregate' | 'type' | 'data'>,
  hasBuiltInCustomer: boolean,
): EventWords {
  const wording = valueAt(WORDINGS, aggregate, type) as Wording | undefined;
  if (wording === undefined || (aggregate === 'customer' && !hasBuiltInCustomer))
    return { title: inWords(type) };
  const [title, ...details] = wording((name) => textAt(data, name), data);
  const items = valueAt(data, 'items');
  return {
    title,
    details: details.filter((text): text is string => Boolean(text)),
    amount: amountText(valueAt(data, 'total') ?? valueAt(data, 'amount'), LOWERING_TYPES.has(type) ? -1 : 1),
    items: Array.isArray(items) ? items.map(itemWords) : undefined,
  };
}

function itemWords(item: unknown): ItemWords {
  const quantity = Number(valueAt(item, 'quantity'));
  const [name, sku] = [textAt(item, 'name'), textAt(item, 'sku')];
  return {
    quantity: quantity.toLocaleString(),
    name: name ?? sku ?? 'Item',
    sku: name && sku,
    amount: amountText(valueAt(item, 'price'), quantity),
  };
}

function amountText(money: unknown, factor: number): string | undefined {
  const [amountMinor, currency] = [valueAt(money, 'amountMinor'), rawText(valueAt(money, 'currency'))];
  const isMoney = typeof amountMinor === 'number' && /^[A-Z]{3}$/.test(currency);
  return isMoney ? localMoneyText(amountMinor * factor || 0, currency) : undefined;
}

export function traitText(value: unknown, timeAs = timeText): string {
  return (
    [value]
      .flat()
      .map((one) => plainText(one, timeAs))
      .join(', ') || '(empty)'
  );
}

export function addressText(address: unknown): string | undefined {
  const [street, postalCode, city, region, country] = [
    'street',
    'postalCode',
    'city',
    'region',
    'country',
  ].map((name) => textAt(address, name));
  return [street, phrase(postalCode, city), region, country].filter(Boolean).join(', ') || undefined;
}

function textAt(value: unknown, name: string): string | undefined {
  return printable(rawText(valueAt(value, name) ?? '')) || undefined;
}
