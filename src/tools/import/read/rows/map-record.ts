import type { NewEvent } from '../../../../client/types.js';
import { normalEmail } from '../../../../core/model/normal-forms.js';
import { NAME_CHANGED } from '../../../../core/shop/profile/billing-names.js';
import { BadLine } from '../../../../sources/bad-line.js';
import type { Scope } from '../../../../sources/evaluate-mapping.js';
import { undeniedTypesOf } from '../../../../sources/keyed-event.js';
import type { MappedRecord } from '../../../../sources/mapped-record.js';
import { readPerson } from '../../../../sources/person.js';
import type { NamedMapping } from '../../../../sources/ready/index.js';
import { internalIdOf } from '../../../../sources/ready/shop-order.js';
import {
  ERASED_BUYER,
  NO_CUSTOMER,
  recordEventsOf,
  type StoredId,
} from '../../../../sources/record-events.js';
import type { AppendIds } from '../../append-ids.js';
import type { ImportedAppend } from '../../imported-append.js';
import type { UnplacedOrder } from '../read-lines.js';
import { listAppend, withTraitsEvent } from './read-list-row.js';
import type { RowTraits } from './trait-columns.js';

/** A generous estimate of an event's size on the wire, without its data. */
const EVENT_BYTES = 300;
const ORDER_ID_LENGTH_MAX = 256;

export type MappedAppends =
  | { readonly appends: readonly ImportedAppend[] }
  /** `leftOut` is the reason, as a phrase that follows "3 rows". `events` are what the record would have produced. */
  | { readonly leftOut: string; readonly events: readonly NewEvent[]; readonly order?: UnplacedOrder };

/** Returns the events of a record, each as an append with its own key. @throws BadLine */
export function mapRecord(
  scope: Scope,
  chosen: NamedMapping,
  appendIds: AppendIds,
  storedId: StoredId,
  traits?: RowTraits,
): MappedAppends {
  const { record } = scope;
  const read = recordEventsOf(scope, chosen, storedId);
  if ('leftOut' in read)
    return read.leftOut === NO_CUSTOMER
      ? read
      : { ...read, order: unplacedOrder(record, chosen, appendIds, read.leftOut === ERASED_BUYER) };
  const { customerId, events: keyed, isRowOfList } = read;
  const { aggregate } = chosen.mapping;
  const person =
    aggregate === 'customer' ? readPerson(record, chosen, customerId, appendIds.source) : undefined;
  const recordTypes = undeniedTypesOf(keyed);
  const order = chosen.sales && keyed.find(({ type }) => type === 'order-placed');
  const appends = keyed.map(
    ({ key, formerData, misreading, internalId, statedAtMs, silentOn: _, ...event }) => {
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
        misreading,
        internalId,
        billedOn: order && event.type === NAME_CHANGED ? appendIds.ofKey(aggregate, order.key) : undefined,
        statedAtMs,
      };
    },
  );
  return {
    appends: isRowOfList
      ? [{ ...withTraitsEvent(listAppend(record, chosen, appendIds, customerId, appends), traits), person }]
      : appends,
  };
}

/** Identifies the order of a record that is left out, because an earlier import may have stored that order. */
function unplacedOrder(
  record: MappedRecord,
  { vendor: source, mapping, sales }: NamedMapping,
  ids: AppendIds,
  isErased: boolean,
): UnplacedOrder | undefined {
  if (source === undefined || !('number' in mapping.columns)) return undefined;
  const orderId = record.text('number');
  if (orderId === '' || orderId.length > ORDER_ID_LENGTH_MAX) return undefined;
  const placedAtMs = sales && readableTimeOf(record, sales.dates[0]!);
  // A file whose only column for both is `order_id` may have the order's number there.
  const hasId =
    'internalId' in mapping.columns && record.cells('internalId')?.column !== record.cells('number')?.column;
  const internalId = hasId ? internalIdOf(record) : undefined;
  const email = 'email' in mapping.columns ? normalEmail(record.text('email')) : '';
  return {
    orderId,
    internalId,
    email,
    source,
    placedAtMs,
    isErased,
    appendId: ids.ofKey('customer', `order-${orderId}`),
  };
}

/** Returns undefined for an unreadable time, because a record that is left out must not stop the import. */
function readableTimeOf(record: MappedRecord, column: string): number | undefined {
  try {
    return record.date(column)?.getTime();
  } catch (thrown) {
    if (!(thrown instanceof BadLine)) throw thrown;
  }
}
