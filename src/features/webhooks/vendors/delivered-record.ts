import { derivedId, keyName } from '../../../core/shop/sales/derived-ids.js';
import { vendorNumber } from '../../../core/shop/vendor-customer-numbers.js';
import { hexText, utf8Bytes } from '../../../lib/binary/bytes.js';
import { shortSha256 } from '../../../lib/binary/sha256.js';
import { timeZone } from '../../../lib/time/time-zone.js';
import { Columns } from '../../../sources/columns.js';
import { jsonTableOf } from '../../../sources/json-table.js';
import type { KeyedEvent } from '../../../sources/keyed-event.js';
import { MappedRecord } from '../../../sources/mapped-record.js';
import {
  accountOf,
  asAccount,
  derivedCustomerId,
  hasOnlyPhone,
  type Person,
  payerOf,
  readPerson,
  standInOf,
} from '../../../sources/person.js';
import { withUsableIds } from '../../../sources/ready/customer-id-cells.js';
import type { NamedMapping } from '../../../sources/ready/index.js';
import { DISPUTE_UNDECIDED } from '../../../sources/ready/stripe-payments.js';
import { ERASED_BUYER, NO_CUSTOMER, recordEventsOf } from '../../../sources/record-events.js';
import { occurrenceIn } from '../../../sources/record-time.js';
import { presumedKind } from '../../identity/customer-identities.js';
import type { DeliveredCustomer } from '../../reports/delivered-customer.js';
import type { DeliverySource } from '../../write-keys/webhook-key.js';
import type { DeliveryWrite, Meaning } from './delivery.js';
import { newTableCheck } from './payload-size-limit.js';

/** A payload as one record of an import. Its methods throw BadLine. */
export class DeliveredRecord {
  readonly source: DeliverySource;
  readonly chosen: NamedMapping;
  readonly cells: MappedRecord;
  readonly accountKind: string | undefined;
  /** Tells unnamed shops apart, whose orders may have the same ids. It stays the same when a site moves. */
  readonly siteId: string | undefined;

  constructor(source: DeliverySource, object: object, chosen: NamedMapping, site?: string) {
    const kind = site === undefined ? undefined : accountKindOf(source, site);
    this.accountKind = chosen.sales === undefined ? kind : undefined;
    this.siteId = site && !source.shop ? kind : undefined;
    this.source = source;
    this.chosen = chosen;
    const { names, rows, values } = jsonTableOf([object], newTableCheck());
    const { dates: order, decimal = 'point', currency, timeZone: zoneName } = chosen.mapping;
    const table = { rows, values, columns: new Columns(names, chosen.mapping) };
    const zone = zoneName === undefined ? undefined : timeZone(zoneName);
    this.cells = withUsableIds(new MappedRecord(table, { order, decimal, currency, zone }), chosen);
  }

  /** Applies the mapping, and passes the events to `writesOf` unless the record is left out. */
  map(
    writesOf: (customerId: string, events: readonly KeyedEvent[]) => DeliveryWrite[],
    ofErasedBuyer?: (events: readonly KeyedEvent[]) => Meaning,
  ): Meaning {
    const read = recordEventsOf({ record: this.cells, perOf: () => 'row' }, this.chosen);
    if ('leftOut' in read) {
      if (read.leftOut === ERASED_BUYER && read.events.length > 0 && ofErasedBuyer)
        return ofErasedBuyer(read.events);
      const message = `a record ${read.leftOut} is not stored`;
      return read.leftOut === NO_CUSTOMER && read.events.length > 0
        ? { kind: 'rejected', reason: 'no-customer', message }
        : { kind: 'ignored', reason: 'left-out', message };
    }
    const writes = writesOf(read.customerId, read.events);
    // Do not warn about an undecided dispute, because its outcome arrives in a separate webhook.
    const remarks = this.cells.remarks.filter((remark) => remark !== DISPUTE_UNDECIDED);
    return {
      kind: 'writes',
      writes,
      warnings: remarks.map((remark) => ({ code: remark.code, message: remark.text(1) })),
    };
  }

  person(customerId: string): Person {
    return asAccount(readPerson(this.cells, this.chosen, customerId, this.source.shop));
  }

  /**
   * Returns the request that identifies the record's customer. A record without an email address keeps the id that an
   * import gives it, and its identifiers link that customer.
   */
  customer(
    customerId: string,
    events: readonly KeyedEvent[],
    person = this.person(customerId),
  ): DeliveredCustomer {
    const { email, phone, name, number, isIdChosen } = person;
    const { atMs, isPassive } = occurrenceIn(events);
    const contact = standInOf(person);
    const numbers = {
      ...accountOf(person),
      ...payerOf(person),
      ...(this.accountKind && { [this.accountKind]: number }),
    };
    // A report of a profile expects the email address first.
    const ids = { ...(email ? { email } : phone && !contact && { phone }), ...numbers };
    const [kind] = Object.keys(numbers);
    // A buyer with only a phone number gets an id from the number and the name. A family shares a number, so it must
    // only link their customers, which can be undone.
    const ownId = hasOnlyPhone(person) ? derivedCustomerId(phone, name) : customerId;
    return {
      ...(email === '' &&
        !contact && {
          customerId: ownId,
          isGuest: !isIdChosen || presumedKind(customerId) === 'guest',
        }),
      identifiers: Object.entries(ids).map(([kind, value]) => ({ kind, value })),
      contact,
      account:
        kind === undefined || number === ''
          ? undefined
          : {
              number: vendorNumber(this.source.vendor, this.source.shop, number),
              identifier: { kind, value: number },
              registeredAtMs: atMs,
              owner: { name: this.chosen.sales === undefined ? name : this.#ownName(), email, phone },
            },
      ...(ownId !== customerId && { importedId: customerId }),
      occurredAtMs: atMs,
      isPassive,
    };
  }

  #ownName(): string {
    return `${this.cells.text('ownFirstName')} ${this.cells.text('ownLastName')}`.trim();
  }

  /** The append id that an import gives the event. */
  idOf({ key }: KeyedEvent): string {
    return derivedId(shortSha256, keyName(this.source.shop, this.chosen.mapping.aggregate, key));
  }
}

/** The kind of identifier for a site's customer numbers. */
function accountKindOf({ vendor, shop, numberScope }: DeliverySource, site: string): string {
  return `${vendor}-${hexText(shortSha256(utf8Bytes(`${numberScope ?? site} ${shop}`))).slice(0, 8)}`;
}

export function plainEvent({ type, data, metadata, occurredAt }: KeyedEvent) {
  return { type, data, metadata, occurredAtMs: occurredAt?.getTime() };
}
