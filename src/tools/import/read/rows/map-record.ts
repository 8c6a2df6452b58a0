import type { NewEvent } from '../../../../client/types.js';
import { normalEmail, normalPhone } from '../../../../core/model/normal-forms.js';
import { shorten } from '../../../../lib/shorten.js';
import { BadLine } from '../../../../sources/bad-line.js';
import { codeOf, EMAIL } from '../../../../sources/cells.js';
import { COLUMN_IN_KEY } from '../../../../sources/column-roles.js';
import { type KeyedEvent, keyPart } from '../../../../sources/keyed-event.js';
import type { MappedRecord } from '../../../../sources/mapped-record.js';
import type { MappedEvent } from '../../../../sources/mapping.js';
import { type NamedMapping, READY_MAPPING_NAMES } from '../../../../sources/ready/index.js';
import { evaluate, evaluateAll, holds, type Item, type Scope } from '../../../../sources/values.js';
import type { AppendIds } from '../../append-ids.js';
import type { ImportedAppend } from '../../imported-append.js';
import type { Person } from '../../resolve/person.js';
import { PHONE_DIGITS_MIN } from '../../resolve/phone-numbers.js';
import type { UnplacedOrder } from '../read-lines.js';
import { isList, listAppend } from './read-list-row.js';

/** A generous estimate of an event's size on the wire, without its data. */
const EVENT_BYTES = 300;
const SHOWN_MAX = 30;
const ORDER_ID_LENGTH_MAX = 256;
/** A record that these mappings leave out may be stored as an order, from an earlier export or by an earlier version. */
const ORDER_MAPPINGS = ['shopify-orders', 'woocommerce-orders', 'hubspot-deals'];

export type MappedAppends =
  | { readonly appends: readonly ImportedAppend[] }
  /** `leftOut` is a reason that reads well after "3 rows". `events` are what the record would have produced. */
  | { readonly leftOut: string; readonly events: readonly NewEvent[]; readonly order?: UnplacedOrder };

/** Returns the events of a record, each as an append with its own key. @throws BadLine */
export function mapRecord(scope: Scope, chosen: NamedMapping, appendIds: AppendIds): MappedAppends {
  const { record } = scope;
  const { mapping, sales } = chosen;
  const reason = sales?.reasonToLeaveOut?.(record);
  const withoutEvents = (leftOut: string) => ({
    leftOut,
    events: [],
    order: unplacedOrder(record, chosen, appendIds),
  });
  if (reason !== undefined) return withoutEvents(reason);
  const customerId = customerIdOf(record, chosen);
  if (customerId === '') return { leftOut: 'without a customer', events: readableEventsOf(scope, chosen) };
  const keyed = eventsOf(scope, chosen);
  // A list row without events still counts, because it may refuse every consent.
  const isRowOfList = sales === undefined && isList(mapping);
  if (keyed.length === 0 && !isRowOfList) return withoutEvents(reasonForNoEvent(scope, mapping.events));
  const { aggregate } = mapping;
  const person =
    aggregate === 'customer' ? readPerson(record, chosen, customerId, appendIds.source) : undefined;
  const recordTypes = keyed.map(({ type }) => type);
  const appends = keyed.map(({ key, formerData, ...event }) => {
    const appendId = appendIds.ofKey(aggregate, key);
    const sizeBytes = EVENT_BYTES + Buffer.byteLength(JSON.stringify([event.data, event.metadata]));
    return {
      customerId,
      aggregate,
      appendId,
      isNamed: true,
      events: [event],
      sizeBytes,
      person,
      recordTypes,
      formerData,
    };
  });
  return {
    appends: isRowOfList
      ? [{ ...listAppend(record, chosen, appendIds, customerId, appends), person }]
      : appends,
  };
}

function unplacedOrder(
  record: MappedRecord,
  { name, mapping }: NamedMapping,
  ids: AppendIds,
): UnplacedOrder | undefined {
  const orderId = ORDER_MAPPINGS.includes(name) ? record.text('number') : '';
  if (orderId === '' || orderId.length > ORDER_ID_LENGTH_MAX) return undefined;
  const source = String(evaluate(mapping.metadata.source!, { record }));
  return { orderId, source, appendId: ids.ofKey('customer', `order-${orderId}`) };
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
  const described = mapping.events
    .filter(({ when = [] }) => when.every((condition) => holds(condition, scope)))
    .flatMap((event) => itemsOf(record, event).map((item) => newEvent(event, { ...scope, item })));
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
  const items = texts.flatMap((text) => text.split(forEach.separator));
  return [...new Set(items.map((item) => item.trim()).filter(Boolean))].map((text) => ({ column, text }));
}

function newEvent(event: MappedEvent, scope: Scope): KeyedEvent {
  const { record, item } = scope;
  const key = event.key.replace(COLUMN_IN_KEY, (_, name: string) =>
    name === 'item' ? (item?.text ?? '') : keyPart(record, name),
  );
  const occurredAt = event.time === undefined ? undefined : record.date(event.time);
  const formerData = () => formerDataOf(event, scope);
  return {
    key,
    type: event.type,
    data: evaluateAll(event.data, scope),
    formerData,
    ...(occurredAt && { occurredAt }),
  };
}

function formerDataOf(event: MappedEvent, scope: Scope): unknown {
  try {
    return evaluateAll(event.data, { ...scope, isFormer: true });
  } catch (thrown) {
    if (thrown instanceof BadLine) return undefined;
    throw thrown;
  }
}

/** Only the ready mappings have known names for these columns. */
function readPerson(record: MappedRecord, named: NamedMapping, customerId: string, source: string): Person {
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
