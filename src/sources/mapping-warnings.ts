/** Finds a mapping that is valid, but probably does not say what its author meant. */
import { decimalsOf } from '../lib/numbers/money.js';
import { counted } from '../lib/text/printable.js';
import { BadLine } from './bad-line.js';
import type { Names } from './columns.js';
import type { Cells, MappedRecord } from './mapped-record.js';
import type { AmountValue } from './mapping.js';

const MINOR_UNIT_COLUMN = /(?<![a-z])(?:cents?|minor|pence)(?![a-z])|Cents?\b|Minor|_money\.amount$/;
const TIME_OF_DAY = /^\d\d?:\d\d/;

/** @throws BadLine if a whole number seems to be in minor units, and the mapping names no unit */
export function checkAmount(record: MappedRecord, { amount, unit }: AmountValue, currency: string): void {
  const { column, texts } = record.cells(amount)!;
  const isUnitOpen = unit === undefined && decimalsOf(currency) !== 0;
  if (isUnitOpen && MINOR_UNIT_COLUMN.test(column) && /^-?[1-9]\d*$/.test(texts[0]))
    throw new BadLine(
      `column "${column}" may hold minor units, such as cents. In the mapping, give the amount "unit": "minor" or "unit": "major"`,
    );
  for (const unread of passedOver(record, amount).filter((cells) => cells.texts[0] !== texts[0]))
    record.remark({
      code: `amount-not-added:${unread.column}`,
      text: (count) =>
        `Column "${unread.column}" of ${counted(count, 'record')} was not read, because a list of columns means the first with a value. To add it to "${column}", use "plus" in the mapping.`,
    });
}

export function checkTime(record: MappedRecord, time: Names): void {
  for (const { column } of passedOver(record, time).filter(({ texts }) => TIME_OF_DAY.test(texts[0])))
    record.remark({
      code: `time-not-read:${column}`,
      text: (count) =>
        `Column "${column}" of ${counted(count, 'record')} was not read, because a list of columns means the first with a value. In the mapping, give the event "timeOfDay": "${column}".`,
    });
}

function passedOver(record: MappedRecord, names: Names): Cells[] {
  return typeof names === 'string' ? [] : names.flatMap((name) => record.cells(name) ?? []).slice(1);
}
