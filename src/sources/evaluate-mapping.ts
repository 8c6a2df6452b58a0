import Big from 'big.js';
import type { Money } from '../core/shop/customer-events.js';
import { assert } from '../lib/assert.js';
import { parseKeepingDigits } from '../lib/json/exact-json.js';
import { decimalsOf } from '../lib/numbers/money.js';
import { countryCode } from '../lib/text/countries.js';
import { counted } from '../lib/text/printable.js';
import { BadLine } from './bad-line.js';
import { CellError, codeOf, EMAIL } from './cells.js';
import type { Names } from './columns.js';
import { parseDate } from './dates.js';
import { metadataIn, withTextParsed } from './json-cells.js';
import { labelOf, plainWord, yesOrNo } from './labels-and-booleans.js';
import { type MappedRecord, parsed, sumOf } from './mapped-record.js';
import type { AmountValue, CellKind, Condition, Mapping, Per, Value } from './mapping.js';
import { checkAmount } from './mapping-warnings.js';
import { moneyOf, priceOf, roundedMoneyOf } from './minor-units.js';
import { fieldLeftOut, sideField } from './optional-fields.js';

/** An item of the list in a cell. */
export interface Item {
  readonly column: string;
  readonly text: string;
}

/** The context in which a mapping's values are evaluated. */
export interface Scope {
  readonly record: MappedRecord;
  /** Whether a column has a number for each row or one for the record. Undefined if the file does not show it. */
  readonly perOf?: (column: string) => Per | undefined;
  /** The item of `forEach` that the event is about. */
  readonly item?: Item;
  /** The record is one row of a `list`. */
  readonly isInList?: boolean;
  /** The record is a row of a customer list, and withdraws a consent. */
  readonly optsOut?: boolean;
  /** The path of the optional field that is being evaluated, such as `address.country`. */
  readonly sideField?: string;
  /** Reads as earlier versions did: they took an amount from the first row and dropped objects. */
  readonly isFormer?: boolean;
  /** `"as": "json"` also parses a text in a JSON record. Webhooks keep the text, because the models of their keys expect it. */
  readonly parsesJsonTexts?: boolean;
}

const PER_REMEDY =
  'in the mapping, give this amount "per": "row" to add it up, or "per": "record" if the rows repeat one amount';

/**
 * @returns undefined if the file has no data for the value
 * @throws BadLine
 */
export function evaluate(value: Value, scope: Scope): unknown {
  const { record, item } = scope;
  if (typeof value === 'string') return cellValue(scope, value);
  if ('column' in value) return cellValue(scope, value.column, value.as);
  if ('join' in value) {
    const parts = value.join.map((name) => firstText(record, name));
    return parts.filter(Boolean).join(value.with ?? ' ') || undefined;
  }
  if ('sum' in value) return count(record, value.sum, value.negate) ?? value.default;
  if ('amount' in value) return money(value, scope);
  if ('item' in value)
    return item
      ? parsed(item, item.text, (text) => cast(record, text, value.as))
      : cast(record, '', value.as);
  if ('value' in value) return value.value;
  if ('list' in value) return list(value.list, scope);
  if ('firstOf' in value) {
    for (const choice of value.firstOf) {
      const found = evaluate(choice, scope);
      if (found !== undefined) return found;
    }
    return undefined;
  }
  const fields = evaluateAll(value.members, scope);
  const missing = (value.needs ?? []).filter((name) => fields[name] === undefined);
  if (scope.sideField === 'address' && missing.length > 0 && Object.keys(fields).length > 0)
    record.remark(fieldLeftOut('address', `it has no ${missing.join(' and no ')}`));
  return missing.length === 0 && Object.keys(fields).length > 0 ? fields : undefined;
}

/**
 * Returns an object of the values that the file has data for.
 * @param sideFields the fields that are left out if their cells are unreadable
 * @throws BadLine
 */
export function evaluateAll(
  values: Readonly<Record<string, Value>>,
  scope: Scope,
  sideFields: readonly string[] = [],
): Record<string, unknown> {
  const fields: Record<string, unknown> = {};
  for (const name in values) {
    const value = values[name]!;
    const path =
      scope.sideField === undefined
        ? sideFields.find((field) => field === name)
        : `${scope.sideField}.${name}`;
    const found =
      path === undefined
        ? evaluate(value, scope)
        : sideField(scope.record, path, () => evaluate(value, { ...scope, sideField: path }));
    if (found !== undefined) fields[name] = found;
  }
  return fields;
}

/** Returns the metadata that a mapping gives to all events of a record. @throws BadLine */
export function evaluateMetadata(
  { metadata, metadataColumn }: Mapping,
  scope: Scope,
): Record<string, unknown> {
  if (metadataColumn === undefined) return evaluateAll(metadata, scope);
  return { ...metadataIn(scope.record, metadataColumn) };
}

/** Whether the record meets a condition. @throws BadLine if only some of its rows do */
export function holds(condition: Condition, { record, perOf }: Scope): boolean {
  const cells = record.cells(condition.column);
  if ('given' in condition) return (cells !== undefined) === condition.given;
  if ('above' in condition || 'below' in condition) {
    const test = (number: Big) =>
      'above' in condition ? number.gt(condition.above) : number.lt(condition.below);
    if (cells === undefined) return test(new Big(0));
    // Only the sign matters in a comparison with zero, so an ambiguous number like 1.049 is acceptable.
    const decimals = Object.values(condition).includes(0) ? 0 : undefined;
    const parse = (text: string) => record.parseNumber(text, decimals);
    if (perOf?.(cells.column) === 'row') return test(sumOf(record.each(condition.column, parse))!);
    return record.agreed(condition.column, (text) => test(parse(text)), CONDITION_REMEDY)!;
  }
  const words = ('is' in condition ? condition.is : condition.isNot).map(plainWord);
  const test = (text: string) => words.includes(plainWord(text)) === 'is' in condition;
  return record.agreed(condition.column, test, CONDITION_REMEDY) ?? test('');
}

const CONDITION_REMEDY = 'a condition of the mapping must hold for all rows of a record or for none';

function cellValue({ record, isFormer, parsesJsonTexts }: Scope, names: Names, kind?: CellKind): unknown {
  if (kind === 'json') {
    const json = parsesJsonTexts ? withTextParsed(record.json(names)) : record.json(names);
    return json ?? record.first(names, (text) => cast(record, text, kind));
  }
  if (kind === 'integer' || kind === 'number' || kind === 'boolean') {
    const remedy = kind === 'boolean' ? undefined : 'in the mapping, add them up with "sum"';
    return record.agreed(names, (text) => cast(record, text, kind), remedy);
  }
  if (firstText(record, names) !== '') return record.first(names, (text) => cast(record, text, kind));
  // An object or a list of objects has no text.
  const json = kind === undefined && !isFormer ? record.json(names) : undefined;
  return typeof json === 'object' && !(Array.isArray(json) && json.length === 0) ? json : undefined;
}

function firstText(record: MappedRecord, names: Names): string {
  const cells = record.cells(names);
  if (cells === undefined) return '';
  const { column, texts } = cells;
  if (texts.some((text) => text !== texts[0])) {
    record.remark({
      code: `first-row-taken:${column}`,
      text: (records) =>
        `The rows of ${counted(records, 'record')} differ in column "${column}", and the first row counts. To keep all values, use "list" in the mapping.`,
    });
  }
  return texts[0];
}

function cast(record: MappedRecord, text: string, kind: CellKind = 'text'): unknown {
  switch (kind) {
    case 'text':
      return text;
    case 'code':
      return codeOf(text);
    case 'email':
      return EMAIL.exec(text)?.[0] ?? text;
    case 'integer':
      return integerOf(record.parseNumber(text, 0));
    case 'number':
      return exactNumberOf(record.parseNumber(text));
    case 'boolean':
      return yesOrNo(text) ?? fail('is neither yes nor no');
    case 'label':
      return labelOf(text) || undefined;
    case 'country':
      return countryCode(text) ?? fail('is no country that is known; write its code, like DE');
    case 'date':
      return parseDate(text, record.spelling).toISOString();
    case 'json':
      return jsonOf(text);
  }
}

function jsonOf(text: string): unknown {
  try {
    return parseKeepingDigits(text) ?? undefined;
  } catch (thrown) {
    return fail(`cannot be read: ${(thrown as Error).message}`);
  }
}

function integerOf(number: Big): number {
  return number.eq(number.round()) ? exactNumberOf(number) : fail('is not a whole number');
}

function exactNumberOf(number: Big): number {
  const result = number.toNumber() + 0;
  return number.eq(result) ? result : fail('has more digits than a number can hold; read it "as": "code"');
}

function count(record: MappedRecord, names: Names, negate = false): number | undefined {
  const sum = sumOf(record.each(names, (text) => new Big(integerOf(record.parseNumber(text, 0)))));
  return sum && (negate ? sum.neg() : sum).toNumber() + 0;
}

/** Evaluates a `list`: returns an object for each row that has data for it. */
function list(values: Readonly<Record<string, Value>>, scope: Scope): object[] | undefined {
  const isConstant = (value: Value) => typeof value !== 'string' && 'value' in value;
  const objects = scope.record.rows
    .map((record) => evaluateAll(values, { ...scope, record, isInList: true }))
    .filter((fields) => Object.keys(fields).some((name) => !isConstant(values[name]!)));
  return objects.length === 0 ? undefined : objects;
}

function money(value: AmountValue, scope: Scope): Money | undefined {
  const { record, isInList } = scope;
  const currency = record.currency(value.amount, value.currency);
  if (currency === undefined) return undefined;
  checkAmount(record, value, currency);
  const first =
    value.times === undefined ? amountOf(value, currency, scope) : product(value, currency, record);
  const termsIn = (names: Names = []) =>
    [names]
      .flat()
      .filter((name) => record.text(name) !== '')
      .map((name) => amountOf({ ...value, amount: name }, currency, scope));
  const sum = sumOf([first, ...termsIn(value.plus), ...termsIn(value.minus).map((term) => term.neg())])!;
  const exact = value.unit === 'minor' ? sum.div(10 ** decimalsOf(currency)!) : sum;
  const amount = value.negate ? exact.neg() : exact;
  try {
    return (value.round ? roundedMoneyOf : isInList ? priceOf : moneyOf)(amount, currency);
  } catch (thrown) {
    assert(thrown instanceof CellError, 'only its size or its decimals keep an amount from being money');
    const remedy = /decimals/.test(thrown.message) ? '; "round": true in the mapping rounds it' : '';
    const { column } = record.cells(value.amount)!;
    throw new BadLine(`column "${column}": the amount ${amount.toFixed()} ${thrown.message}${remedy}`);
  }
}

function amountOf({ amount, per }: AmountValue, currency: string, { record, perOf, isFormer }: Scope): Big {
  const parse = (text: string) => record.parseAmount(text, currency);
  const { column, texts } = record.cells(amount)!;
  if (texts.length === 1 || isFormer) return record.first(amount, parse)!;
  const sum = sumOf(record.each(amount, parse))!;
  const settled = per ?? perOf?.(column);
  if (per === undefined && settled !== undefined && !sum.eq(0)) {
    const reading = settled === 'row' ? 'was added up over' : 'was counted once for all';
    record.remark({
      code: `amount-per-${settled}:${column}`,
      text: (records) =>
        `Column "${column}" ${reading} the rows of ${counted(records, 'record')}. To decide that yourself, give the amount "per": "row" or "per": "record" in the mapping.`,
    });
  }
  if (settled === 'row') return sum;
  const once = record.agreed(amount, parse, PER_REMEDY)!;
  if (settled === 'record' || once.eq(0)) return once;
  throw new BadLine(
    `its ${texts.length} rows have "${texts[0]}" in column "${column}", which may be a repeated total or equal lines; ${PER_REMEDY}`,
  );
}

/** The sum of price times quantity over the rows. */
function product({ amount, times = [] }: AmountValue, currency: string, record: MappedRecord): Big {
  let sum = new Big(0);
  for (const row of record.rows) {
    const price = row.first(amount, (text) => row.parseAmount(text, currency));
    const quantity = row.first(times, (text) => row.parseNumber(text));
    if (price === undefined && quantity === undefined) continue;
    if (price === undefined || quantity === undefined) {
      const [given, empty] = price === undefined ? [times, amount] : [amount, times];
      throw new BadLine(
        `a row has "${row.text(given)}" in column "${given}", but nothing in column "${empty}"`,
      );
    }
    sum = sum.plus(price.times(quantity));
  }
  return sum;
}

function fail(reason: string): never {
  throw new CellError(reason);
}
