import type { ListedRefusal, Person, PersonLink, PersonOrders } from '../../client/people-types.js';
import { UNDATED_TEXT } from '../../core/undated-time.js';
import { moneyText } from '../../lib/numbers/money.js';
import { counted, printable } from '../../lib/text/printable.js';
import type { Session } from '../../tools/terminal/session.js';
import { renderTable } from './table.js';

/** A person's customers with their identifiers, as a table. */
export function customersTable({ colours }: Session, { customers }: Person): string {
  const rows = customers.map(({ customerId, kind, identifiers }) =>
    [customerId, kind, identifiers.map(identifierText).join(' ')].map(printable),
  );
  return renderTable([{ head: 'customer' }, { head: 'kind' }, { head: 'identifiers' }], rows, { colours });
}

export function linksTable({ colours }: Session, { links }: Person): string {
  const rows = links.map((link) =>
    [link.customerIds.join(' + '), link.linkedAt.toISOString(), groundsOf(link)].map(printable),
  );
  return renderTable([{ head: 'link' }, { head: 'made at' }, { head: 'grounds' }], rows, { colours });
}

export function ordersText(
  { colours }: Session,
  { latest, count, netSales, isPartial }: PersonOrders,
): string {
  const sums = netSales.map(({ amountMinor, currency }) => moneyText(amountMinor, currency)).join(' + ');
  const rows = latest.map(({ id, placedAt, totalMinor, netSalesMinor, currency, isDoubtful }) =>
    [
      isDoubtful ? `${id} (doubtful)` : id,
      placedAt?.toISOString() ?? UNDATED_TEXT,
      moneyText(totalMinor, currency),
      moneyText(netSalesMinor, currency),
    ].map(printable),
  );
  const columns = ['order', 'placed at', 'total', 'net sales'].map((head) => ({ head }));
  return [
    printable(counted(count, 'order') + (sums && `, net sales ${sums}`)),
    ...(isPartial ? ['Retention has dropped events, so orders or parts of their sums may be missing.'] : []),
    ...(rows.length === 0 ? [] : [renderTable(columns, rows, { colours })]),
  ].join('\n');
}

function groundsOf({ by, evidence, actor }: PersonLink): string {
  const same = by && `same ${by === 'anonymous' ? 'device' : by}`;
  const grounds = [same, evidence].filter(Boolean).join(': ') || 'by hand';
  return actor === undefined ? grounds : `${grounds} (${actor})`;
}

/** Formats an identifier as `KIND=VALUE`. The value is hidden from a masked account. */
export function identifierText({ kind, value }: { kind: string; value: string }): string {
  return `${kind}=${value === '' ? '(hidden)' : value}`;
}

const REASONS: Readonly<Record<ListedRefusal['reason'], string>> = {
  junk: 'a placeholder, or malformed',
  blocked: 'on the block list',
  'shared-device': 'the device belongs to another person',
  'shared-identifier': 'another user has it',
  unlinked: 'its customer was unlinked from this one',
  'too-many-customers': 'the person has too many customers',
  'too-many-devices': 'the person has too many devices',
  'too-many-identifiers': 'the customer has too many identifiers',
  'address-passed-on': 'its former address has a new owner',
  'address-reused': 'an address was used after it was given up',
  'aliased-accounts': 'an alias has linked two users',
  'different-addresses': 'two users have different addresses',
  'shared-contact': 'only a contact or a device joins them',
  'shared-number': 'an import has stored the number under both',
  'same-order': 'two sources have it; it counts once',
  'maybe-same-order': 'two sources may have it; it counts twice',
};

export function reasonText({ kind, reason }: Pick<ListedRefusal, 'kind' | 'reason'>): string {
  if (reason === 'shared-identifier' && kind === 'phone') return 'another person has it';
  return REASONS[reason] ?? reason;
}
