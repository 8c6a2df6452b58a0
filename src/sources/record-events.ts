/**
 * This directory turns a record of another system, such as a shop's order, into Ringfold's events. Imports and webhooks
 * share it. A record is a small table (`MappedRecord`); JSON is flattened into one first. A mapping (`mapping.ts`) says
 * which columns make which events. The mappings in `ready/` also have code for what that language cannot express.
 *
 * Invariants:
 * - The code does no I/O. The events depend only on the record, the mapping and the file's formats. Only the
 *   customer id may depend on the store (`StoredId`).
 * - Every event has a key, from which its append id is derived. A released key must never change, or the next import
 *   would store the event again.
 * - Amounts are calculated with exact decimals or in whole minor units.
 * - An unreadable total or customer id refuses the record (`BadLine`). An unreadable side field (`optional-fields.ts`)
 *   is left out with a remark.
 */

import { normalEmail, trimmed } from '../core/model/normal-forms.js';
import { isEmail, isOfErasedBuyer } from '../core/shop/email-address.js';
import { isPlaceholderId } from '../core/shop/placeholder-ids.js';
import { shorten } from '../lib/text/shorten.js';
import { BadLine } from './bad-line.js';
import { codeOf, EMAIL, plainCode } from './cells.js';
import { isList, lacksConsentCell } from './customer-list-cells.js';
import { evaluateMetadata, holds, type Item, type Scope } from './evaluate-mapping.js';
import { partsOf } from './item-limits.js';
import type { KeyedEvent } from './keyed-event.js';
import { mappedEvent, withWholeCharacters } from './mapped-event.js';
import type { MappedRecord } from './mapped-record.js';
import type { MappedEvent } from './mapping.js';
import type { NamedMapping } from './ready/index.js';
import { checkOwnConsents, checkVendorAnswers } from './unknown-consent.js';

const SHOWN_MAX = 30;
export const NO_CUSTOMER = 'without a customer';
export const ERASED_BUYER = 'of a buyer whom the shop has erased';

/** A webhook leaves the normal form to `identify`, which knows what is stored. */
const asWritten: StoredId = (written) => written;

export type RecordEvents =
  | { readonly customerId: string; readonly events: readonly KeyedEvent[]; readonly isRowOfList: boolean }
  /** `leftOut` is the reason, as a phrase that follows "3 rows". `events` are what the record would have produced. */
  | { readonly leftOut: string; readonly events: readonly KeyedEvent[] };

/** Chooses a record's customer id, given as it is written and in its normal form, which is empty for a placeholder. */
export type StoredId = (written: string, normal: string) => string;

/** Returns a record's customer id and events, or the reason to leave it out. @throws BadLine */
export function recordEventsOf(
  scope: Scope,
  chosen: NamedMapping,
  storedId: StoredId = asWritten,
): RecordEvents {
  const { record } = scope;
  const { mapping, sales } = chosen;
  const reason = chosen.reasonToLeaveOut?.(record);
  if (reason !== undefined) return { leftOut: reason, events: [] };
  // An erased buyer is recognised by the placeholder email address. The placeholder name varies with the shop's
  // language.
  if (sales !== undefined && isOfErasedBuyer(normalEmail(record.text('email'))))
    return { leftOut: ERASED_BUYER, events: readableEventsOf(scope, chosen) };
  const customerId = customerIdOf(record, chosen, storedId);
  if (customerId === '') return { leftOut: NO_CUSTOMER, events: readableEventsOf(scope, chosen) };
  if (chosen.vendor === undefined) checkOwnConsents(scope, mapping);
  else checkVendorAnswers(record, chosen);
  const events = eventsOf(scope, chosen).map((event) => withWholeCharacters(event, record));
  // A list row without events is not left out, because it may refuse every consent.
  const isRowOfList = sales === undefined && isList(mapping);
  if (events.length === 0 && !isRowOfList)
    return { leftOut: reasonForNoEvent(scope, mapping.events), events };
  return { customerId, events, isRowOfList };
}

/**
 * Returns the id in its normal form, or an empty string for a record without a customer. A placeholder counts as an
 * empty cell.
 * @throws BadLine
 */
export function customerIdOf(
  record: MappedRecord,
  { mapping, sales }: NamedMapping,
  storedId: StoredId,
): string {
  const idIn = (text: string) => {
    const written = addressOrCode(codeOf(text));
    if (written === sales?.guestId) return written;
    const id = isEmail(written) ? normalEmail(written) : trimmed(written);
    return storedId(written, isPlaceholderId(id) ? '' : id);
  };
  const remedy = 'a record belongs to one customer';
  const withoutPlaceholders = (rest: MappedRecord, name: string) =>
    rest.withCells(name, (text) => (isPlaceholderCell(text) && idIn(text) === '' ? '' : text));
  const hasPlaceholder = record.cells(mapping.customerId)?.texts.some(isPlaceholderCell);
  const usable = hasPlaceholder ? [mapping.customerId].flat().reduce(withoutPlaceholders, record) : record;
  const customerId = usable.agreed(mapping.customerId, idIn, remedy) ?? '';
  return customerId === sales?.guestId ? '' : customerId;
}

/** A spreadsheet may have written the number 0 as `0.0` or `="0"`. */
function isPlaceholderCell(text: string): boolean {
  return isPlaceholderId(plainCode(text));
}

/** Extracts an email address in lower case from a text like `Ann <Ann.Lee@example.com>`. Other ids stay as they are. */
function addressOrCode(code: string): string {
  return EMAIL.exec(code)?.[0].toLowerCase() ?? code;
}

function eventsOf(scope: Scope, { mapping, sales }: NamedMapping): KeyedEvent[] {
  const { record } = scope;
  const applying = mapping.events.filter(
    (event) => (event.when ?? []).every((one) => holds(one, scope)) && !lacksConsentCell(record, event),
  );
  const optsOut = applying.some(({ type }) => type === 'consent-withdrawn') && isList(mapping);
  const described = applying.flatMap((event) =>
    itemsOf(record, event).flatMap(
      (item) => mappedEvent(event, { ...scope, item, optsOut }, mapping.aggregate) ?? [],
    ),
  );
  const events = [...described, ...(sales?.eventsOf(record) ?? [])];
  if (events.length === 0) return events;
  const common = evaluateMetadata(mapping, scope);
  if (common.customerNumber === sales?.guestId) delete common.customerNumber;
  return events.map((event) => {
    const metadata = { ...common, ...event.metadata };
    return Object.keys(metadata).length === 0 ? event : { ...event, metadata };
  });
}

/**
 * Returns the events of a record that is left out, or none if it is unreadable. Such a record must not stop the import.
 */
function readableEventsOf(scope: Scope, chosen: NamedMapping): KeyedEvent[] {
  try {
    return eventsOf(scope, chosen);
  } catch (thrown) {
    if (thrown instanceof BadLine) return [];
    throw thrown;
  }
}

function reasonForNoEvent(scope: Scope, events: readonly MappedEvent[]): string {
  const failed = events.flatMap(({ when = [] }) => when).find((condition) => !holds(condition, scope));
  const cells = failed && scope.record.cells(failed.column);
  if (cells === undefined) return failed ? `without "${[failed.column].flat()[0]}"` : 'without an event';
  const isWord = 'is' in failed! || 'isNot' in failed!;
  return isWord
    ? `with ${cells.column} "${shorten(cells.texts[0], SHOWN_MAX)}"`
    : `whose "${cells.column}" meets no condition`;
}

function itemsOf(record: MappedRecord, { forEach }: MappedEvent): (Item | undefined)[] {
  if (forEach === undefined) return [undefined];
  const { column = '', texts = [] } = record.cells(forEach.column) ?? {};
  const items = partsOf(column, texts, forEach.separator);
  return [...new Set(items.map((item) => item.trim()).filter(Boolean))].map((text) => ({ column, text }));
}
