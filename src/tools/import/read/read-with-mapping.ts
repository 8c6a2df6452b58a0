import { RingfoldError } from '../../../core/errors.js';
import { vendorOf } from '../../../core/shop/vendors.js';
import { shorten } from '../../../lib/text/shorten.js';
import { type TimeZone, timeZone } from '../../../lib/time/time-zone.js';
import type { Columns } from '../../../sources/columns.js';
import { plainWord } from '../../../sources/labels-and-booleans.js';
import type { Spelling } from '../../../sources/mapped-record.js';
import { type NamedMapping, READY_MAPPING_NAMES, readyMappings } from '../../../sources/ready/index.js';
import { missingColumnsHint } from '../../../sources/ready/missing-columns-hint.js';
import type { Line } from '../../input/line-reader.js';
import type { AppendIds } from '../append-ids.js';
import type { MappingOptions } from '../option-values.js';
import type { FileNotes } from './file-notes.js';
import { allOf, lookAhead, type Seen } from './look-ahead.js';
import { columnsOfRecords, mappingOf, readRecords } from './read-json-records.js';
import type { ReadLines } from './read-lines.js';
import type { HasCustomer } from './rows/stored-ids.js';
import { TraitColumns } from './rows/trait-columns.js';
import { readTable } from './table/read-table.js';

/** How many records are searched for the fields that options name. */
const FIRST_RECORDS = 1000;
const FIRST_RECORDS_LENGTH_MAX = 16 * 1024 * 1024;

export interface MappedOptions extends MappingOptions {
  /** The loaded mapping, if `--mapping` was given. */
  named?: NamedMapping;
  hasCustomer?: HasCustomer | undefined;
}

/** Reads a table through the mapping that knows its columns. @throws INVALID_ARGUMENT */
export async function readMappedTable(
  lines: AsyncIterable<Line[]>,
  options: MappedOptions & { fileName: string },
  appendIds: AppendIds,
  notes: FileNotes,
): Promise<AsyncIterable<ReadLines>> {
  const mappings = mappingsFor(options);
  const spellingFor = (named: NamedMapping) => spellingOf(named, options, notes);
  return readTable(lines, {
    fileName: options.fileName,
    mappings,
    appendIds,
    notes,
    keepGoing: options.keepGoing,
    hasCustomer: options.hasCustomer,
    traits: options.traits,
    spellingOf: spellingFor,
  });
}

/** Returns undefined if no mapping recognises the first record. @throws INVALID_ARGUMENT */
export async function readMappedRecords(
  seen: Seen,
  first: string,
  options: MappedOptions,
  appendIds: AppendIds,
  notes: FileNotes,
): Promise<AsyncIterable<ReadLines> | undefined> {
  const mappings = mappingsFor(options);
  const chosen =
    options.mapping === undefined
      ? mappingOf(first, seen.seen.slice(0, FIRST_RECORDS), mappings)
      : mappings[0];
  if (chosen === undefined) return undefined;
  checkCustomerField(seen, chosen, options);
  const { decimal = 'point', ...spelling } = spellingOf(chosen, options, notes);
  const sample = options.traits === undefined ? seen : await firstRecords(seen);
  return readRecords(allOf(sample), {
    traitColumns:
      options.traits &&
      new TraitColumns(options.traits, chosen, firstColumns(sample, chosen), spelling, notes),
    chosen,
    spelling: { ...spelling, decimal },
    appendIds,
    notes,
    keepGoing: options.keepGoing,
    hasCustomer: options.hasCustomer,
  });
}

function firstRecords(seen: Seen): Promise<Seen> {
  let count = 0;
  let length = 0;
  return lookAhead(allOf(seen), (lines) => {
    count += lines.length;
    for (const { text } of lines) length += text.length;
    return count >= FIRST_RECORDS || length >= FIRST_RECORDS_LENGTH_MAX;
  });
}

function firstColumns({ seen }: Seen, chosen: NamedMapping): Columns {
  return columnsOfRecords(
    seen.slice(0, FIRST_RECORDS).map(({ text }) => text),
    chosen,
  );
}

/**
 * Checks that the first records have the customer's field. A misspelt name would leave out every record.
 * @throws INVALID_ARGUMENT
 */
function checkCustomerField(seen: Seen, chosen: NamedMapping, options: MappingOptions): void {
  if (options.customerId === undefined && READY_MAPPING_NAMES.includes(chosen.name)) return;
  const columns = firstColumns(seen, chosen);
  const { customerId } = chosen.mapping;
  if (columns.names.length === 0 || columns.has(customerId)) return;
  const message = `the first records have no field "${[customerId].flat().join('" or "')}" for the customer: name it with --customer-id. Their fields are ${shorten(columns.names.join(', '), 300)}`;
  throw new RingfoldError('INVALID_ARGUMENT', message);
}

/** Returns a sentence that names the fields that a record lacks for a ready mapping, or an empty string. */
export function missingFieldsOf(text: string, options: MappedOptions): string {
  const mappings = mappingsFor(options);
  return missingColumnsHint(
    [...new Set(mappings.flatMap((named) => columnsOfRecords([text], named).names))],
    mappings,
  );
}

export function mappingsFor({ named: given, customerId }: MappedOptions): readonly NamedMapping[] {
  const mappings = given === undefined ? readyMappings() : [given];
  if (customerId === undefined) return mappings;
  return mappings.map((named) => {
    // Shopify exports "Customer ID" with customers but not with orders, so orders fall back to their other identifiers.
    const hasAccounts = named.sales !== undefined && vendorOf(named.vendor).numbers === 'account';
    if (hasAccounts && plainWord(customerId) === 'customerid') {
      const columns = [customerId, 'customerNumber', 'email', 'phone'];
      return { ...named, mapping: { ...named.mapping, customerId: columns } };
    }
    return {
      ...named,
      mapping: { ...named.mapping, customerId },
      needs: [...named.needs, customerId],
      isIdChosen: true,
    };
  });
}

function spellingOf({ name, mapping }: NamedMapping, options: MappingOptions, notes: FileNotes): Spelling {
  const { dates = mapping.dates, decimal = mapping.decimal, currency = mapping.currency } = options;
  const zone = options.timeZone ?? zoneOf(name, mapping.timeZone, notes);
  return { order: dates, decimal, currency, zone };
}

/**
 * Returns a mapping's time zone, which records in `notes` that it was used.
 * @throws INVALID_ARGUMENT if the zone does not exist
 */
function zoneOf(mapping: string, name: string | undefined, notes: FileNotes): TimeZone | undefined {
  if (name === undefined) return undefined;
  const zone = timeZone(name);
  if (zone === undefined) {
    const message = `${mapping}: there is no time zone ${name}; there are Europe/Berlin, UTC, +02:00 and others`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
  // A user's own mapping states its zone. A ready mapping only assumes one, which is worth a warning.
  if (!READY_MAPPING_NAMES.includes(mapping)) return zone;
  return {
    name,
    instantsAt(clockMs) {
      notes.assumedZone = name;
      return zone.instantsAt(clockMs);
    },
  };
}
