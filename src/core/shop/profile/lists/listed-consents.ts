import { ownField } from '../../../model/label-maps.js';
import type { ProfileStatement, StatedConsent } from '../decide.js';
import { storedNumber } from './shopify-ids.js';
import { listNameIn } from './stored-list-name.js';

interface ImportedRow {
  readonly metadata: Readonly<Record<string, unknown>>;
  readonly consents?: Readonly<Record<string, StatedConsent['basis']>> | undefined;
}

/** Adds the source and the basis of the consents to the statement that an import has sent for a row. */
export function withListedConsents(statement: ProfileStatement, row: ImportedRow): ProfileStatement {
  const list = listNameIn(row.metadata);
  const name = textOf(row.metadata.source) ?? textOf(list.name);
  const account = textOf(storedNumber(row.metadata));
  // The basis is optional. An undated answer then shows by having the list's date.
  const basisOf = ({ purpose, atMs }: StatedConsent) =>
    ownField(row.consents ?? {}, purpose) ?? (atMs === list.asOfMs ? 'undated' : 'dated');
  return {
    ...statement,
    consents: statement.consents.map((consent) => ({ ...consent, basis: basisOf(consent) })),
    consentSource: name === undefined ? undefined : { name, shop: textOf(list.source), account },
  };
}

function textOf(value: unknown): string | undefined {
  return typeof value === 'string' || typeof value === 'number' ? String(value) : undefined;
}
