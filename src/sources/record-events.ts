import { isOfErasedBuyer } from '../core/email-address.js';
import { normalEmail } from '../core/model/normal-forms.js';
import { shorten } from '../lib/shorten.js';
import { BadLine } from './bad-line.js';
import { codeOf, EMAIL } from './cells.js';
import { partsOf } from './item-limits.js';
import type { KeyedEvent } from './keyed-event.js';
import { isList } from './list-cells.js';
import { mappedEvent, withWholeCharacters } from './mapped-event.js';
import type { MappedRecord } from './mapped-record.js';
import type { MappedEvent } from './mapping.js';
import { checkConsentWords } from './ready/consent-words.js';
import type { NamedMapping } from './ready/index.js';
import { evaluateAll, holds, type Item, type Scope } from './values.js';

const SHOWN_MAX = 30;
export const NO_CUSTOMER = 'without a customer';
export const ERASED_BUYER = 'of a buyer whom the shop has erased';

export type RecordEvents =
  | { readonly customerId: string; readonly events: readonly KeyedEvent[]; readonly isRowOfList: boolean }
  /** `leftOut` is a reason that reads well after "3 rows". `events` are what the record would have produced. */
  | { readonly leftOut: string; readonly events: readonly KeyedEvent[] };

/** @throws BadLine */
export function recordEventsOf(scope: Scope, chosen: NamedMapping): RecordEvents {
  const { record } = scope;
  const { mapping, sales } = chosen;
  const reason = chosen.reasonToLeaveOut?.(record);
  if (reason !== undefined) return { leftOut: reason, events: [] };
  // The name is a placeholder too, but each language has its own.
  if (sales !== undefined && isOfErasedBuyer(normalEmail(record.text('email'))))
    return { leftOut: ERASED_BUYER, events: readableEventsOf(scope, chosen) };
  const customerId = customerIdOf(record, chosen);
  if (customerId === '') return { leftOut: NO_CUSTOMER, events: readableEventsOf(scope, chosen) };
  checkConsentWords(record, chosen);
  const events = eventsOf(scope, chosen).map((event) => withWholeCharacters(event, record));
  // A list row without events still counts, because it may refuse every consent.
  const isRowOfList = sales === undefined && isList(mapping);
  if (events.length === 0 && !isRowOfList)
    return { leftOut: reasonForNoEvent(scope, mapping.events), events };
  return { customerId, events, isRowOfList };
}

/** Returns an empty string for a record without a customer. @throws BadLine */
function customerIdOf(record: MappedRecord, { mapping, sales }: NamedMapping): string {
  const remedy = 'a record belongs to one customer';
  const customerId = record.agreed(mapping.customerId, (text) => addressOrCode(codeOf(text)), remedy) ?? '';
  return customerId === sales?.guestId ? '' : customerId;
}

/** An email address may appear beside a name, and in any case: `Ann.Lee@…` or `ann.lee@…`. */
function addressOrCode(code: string): string {
  return EMAIL.exec(code)?.[0].toLowerCase() ?? code;
}

function eventsOf(scope: Scope, { mapping, sales }: NamedMapping): KeyedEvent[] {
  const { record } = scope;
  const applying = mapping.events.filter(({ when = [] }) =>
    when.every((condition) => holds(condition, scope)),
  );
  const optsOut = applying.some(({ type }) => type === 'consent-withdrawn') && isList(mapping);
  const described = applying.flatMap((event) =>
    itemsOf(record, event).flatMap(
      (item) => mappedEvent(event, { ...scope, item, optsOut }, mapping.aggregate) ?? [],
    ),
  );
  const events = [...described, ...(sales?.eventsOf(record) ?? [])];
  if (events.length === 0) return events;
  const common = evaluateAll(mapping.metadata, scope);
  if (common.customerNumber === sales?.guestId) delete common.customerNumber;
  return events.map((event) => {
    const metadata = { ...common, ...event.metadata };
    return Object.keys(metadata).length === 0 ? event : { ...event, metadata };
  });
}

/** A record without a customer never stops the import, even if it cannot be read. */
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
