import { normalEmail, normalPhone } from '../../../core/model/normal-forms.js';
import { EMAIL } from '../mapping/cells.js';
import type { MappedRecord } from '../mapping/mapped-record.js';
import { type NamedMapping, READY_MAPPING_NAMES } from '../mapping/ready/index.js';
import type { Person } from './person.js';
import { PHONE_DIGITS_MIN } from './phone-numbers.js';

/** Only the ready mappings have known names for these columns. */
export function readPerson(
  record: MappedRecord,
  named: NamedMapping,
  customerId: string,
  source: string,
): Person {
  const vendor = READY_MAPPING_NAMES.includes(named.name) ? named.name.split('-')[0] : undefined;
  const cell = (column: string) => (vendor === undefined ? '' : record.text(column));
  const writtenPhone = cell('phone');
  const phone = normalPhone(writtenPhone);
  const number = vendor === undefined || cell('customerNumber') === '' ? '' : record.code('customerNumber');
  return {
    email: normalEmail(EMAIL.exec(cell('email') || customerId)?.[0] ?? ''),
    // Colleagues share a number and differ in the extension, which the index drops.
    phone: phone.length >= PHONE_DIGITS_MIN && !/[\p{L}#]/u.test(writtenPhone) ? phone : '',
    writtenPhone,
    name:
      `${cell('firstName')} ${cell('lastName')}`.trim() ||
      cell('billingName') ||
      (named.name.endsWith('-customers') ? cell('name') : ''),
    // WooCommerce gives all guests the number 0.
    number: number === '0' ? '' : number,
    vendor,
    source,
    isIdChosen: vendor === undefined || named.isIdChosen === true,
  };
}
