import { readEmail } from '../../core/shop/profile/fields.js';
import { plainNumber } from '../../core/shop/profile/lists/shopify-ids.js';
import { vendorOf } from '../../core/shop/vendors.js';
import { CellError, codeOf, EMAIL } from '../cells.js';
import type { MappedRecord } from '../mapped-record.js';
import { sideField } from '../optional-fields.js';
import type { NamedMapping } from './index.js';

/**
 * Normalises the cells that identify the record's customer. An unusable email address, customer number or phone number
 * is left out with a remark, if another cell identifies the customer.
 */
export function withUsableIds(given: MappedRecord, chosen: NamedMapping): MappedRecord {
  if (chosen.vendor === undefined) return given;
  const record = vendorOf(chosen.vendor).hasGlobalIds
    ? given.withCells('customerNumber', plainNumber)
    : given;
  return withUsableNumber(withIntactId(withUsableEmail(record, chosen), chosen), chosen);
}

function withUsableEmail(record: MappedRecord, { mapping, sales, isIdChosen }: NamedMapping): MappedRecord {
  // If the mapping stores no email address, any text is a valid id, and earlier imports have created such customers.
  const storesEmail = mapping.events.some(({ data }) => 'email' in data);
  if (!storesEmail || isIdChosen || ['', sales?.guestId].includes(record.text('customerNumber')))
    return record;
  const isUsable = (text: string) => readEmail(EMAIL.exec(text)?.[0]) !== undefined;
  const checked = sideField(record, 'email', () =>
    record.each('email', (text) => {
      if (!isUsable(text)) throw new CellError('is no email address');
    }),
  );
  return checked ? record : record.withCells('email', (text) => (isUsable(text) ? text : ''));
}

/** If a spreadsheet has damaged the cell that would be the customer id, the mapping's next column stands in. */
function withIntactId(record: MappedRecord, { mapping, sales, isIdChosen }: NamedMapping): MappedRecord {
  if (isIdChosen || isIntact(record.text(mapping.customerId))) return record;
  const names = [mapping.customerId].flat();
  const intact = names.reduce(
    (rest, name) => rest.withCells(name, (text) => (isIntact(text) ? text : '')),
    record,
  );
  if (['', sales?.guestId].includes(intact.text(names))) return record;
  for (const name of names) sideField(record, name, () => record.code(name));
  return intact;
}

function isIntact(text: string): boolean {
  try {
    codeOf(text);
    return true;
  } catch (thrown) {
    if (thrown instanceof CellError) return false;
    throw thrown;
  }
}

function withUsableNumber(record: MappedRecord, { mapping }: NamedMapping): MappedRecord {
  if (record.cells(mapping.customerId)?.column === record.cells('customerNumber')?.column) return record;
  const number = sideField(record, 'customerNumber', () => record.code('customerNumber'));
  return number === undefined ? record.withCells('customerNumber', () => '') : record;
}
