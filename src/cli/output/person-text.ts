import type { Person, PersonLink, Refusal, RefusalReason } from '../../client/people-types.js';
import { printable } from '../../lib/printable.js';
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

function groundsOf({ by, evidence, actor }: PersonLink): string {
  const grounds = by === undefined ? (evidence ?? 'by hand') : `same ${by === 'anonymous' ? 'device' : by}`;
  return actor === undefined ? grounds : `${grounds} (${actor})`;
}

/** As it is typed. A masked account gets no values. */
export function identifierText({ kind, value }: { kind: string; value: string }): string {
  return `${kind}=${value === '' ? '(hidden)' : value}`;
}

const REASONS: Readonly<Record<RefusalReason, string>> = {
  junk: 'a placeholder, or malformed',
  blocked: 'on the block list',
  'shared-device': 'the device belongs to another person',
  'shared-identifier': 'another account has it',
  unlinked: 'its customer was unlinked from this one',
  'too-many-customers': 'the person has too many customers',
  'too-many-devices': 'the person has too many devices',
  'too-many-identifiers': 'the customer has too many identifiers',
};

export function reasonText({ reason }: Refusal): string {
  return REASONS[reason] ?? reason;
}
