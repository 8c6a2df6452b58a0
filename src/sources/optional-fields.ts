/**
 * A side field is an optional field that affects neither money, consent nor identity. If it is unusable, the record is
 * stored without it.
 */
import { counted } from '../lib/text/printable.js';
import { BadCell, type MappedRecord } from './mapped-record.js';
import type { Remark } from './remark.js';

/** The side fields of each event type of the built-in customer model. */
export const SIDE_FIELDS: ReadonlyMap<string, readonly string[]> = new Map([
  ['registered', ['name', 'email', 'phone', 'address', 'channel']],
  ['name-changed', ['name']],
  ['email-changed', ['email']],
  ['phone-changed', ['phone']],
  ['address-changed', ['address']],
  ['order-placed', ['items']],
  ['tagged', ['tag']],
  ['note-added', ['text']],
]);

const LEFT_OUT = 'field-left-out:';

/** @param example the first value, and what is wrong with it */
export function fieldLeftOut(field: string, example: string): Remark {
  return {
    code: `${LEFT_OUT}${field}`,
    text: (count) =>
      `${counted(count, 'unusable value')} of "${field}" left out (${example}). The other fields were read. To add it, correct the file and import it again.`,
  };
}

/** Returns undefined, with a remark, if a cell is unreadable. @throws BadLine if an option would make it readable */
export function sideField<Value>(record: MappedRecord, field: string, read: () => Value): Value | undefined {
  try {
    return read();
  } catch (thrown) {
    if (!(thrown instanceof BadCell) || thrown.namesOption) throw thrown;
    record.remark(fieldLeftOut(field, thrown.message));
    return undefined;
  }
}

export function hasLeftOut({ remarks }: MappedRecord): boolean {
  return remarks.some(({ code }) => code.startsWith(LEFT_OUT));
}
