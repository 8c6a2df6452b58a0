import { readEmail } from '../../core/shop/profile/fields.js';
import { plainNumber } from '../../core/shop/profile/lists/shopify-ids.js';
import { vendorOf } from '../../core/shop/vendors.js';
import { CellError, EMAIL } from '../cells.js';
import type { MappedRecord } from '../mapped-record.js';
import { sideField } from '../side-fields.js';
import type { NamedMapping } from './index.js';

/**
 * Returns the record with the cells that name its customer in their usual form. An unusable email address or customer
 * number is a side field if the other of the two names the customer.
 */
export function withUsableIds(given: MappedRecord, chosen: NamedMapping): MappedRecord {
  if (chosen.vendor === undefined) return given;
  const record = vendorOf(chosen.vendor).hasGlobalIds
    ? given.withCells('customerNumber', plainNumber)
    : given;
  return withUsableNumber(withUsableEmail(record, chosen), chosen);
}

function withUsableEmail(record: MappedRecord, { mapping, sales, isIdChosen }: NamedMapping): MappedRecord {
  // A mapping that stores no address accepts any text as an id, and stores have such customers.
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

function withUsableNumber(record: MappedRecord, { mapping }: NamedMapping): MappedRecord {
  if (record.cells(mapping.customerId)?.column === record.cells('customerNumber')?.column) return record;
  const number = sideField(record, 'customerNumber', () => record.code('customerNumber'));
  return number === undefined ? record.withCells('customerNumber', () => '') : record;
}
