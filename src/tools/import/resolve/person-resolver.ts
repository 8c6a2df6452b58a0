import { RingfoldError } from '../../../core/errors.js';
import { isPlacedByLedger, isSameLine, lineKey } from '../../../core/shop/sales/same-line.js';
import { counted } from '../../../lib/printable.js';
import type { Remark } from '../../../sources/remark.js';
import { fieldOf } from '../compare/lists/list-history.js';
import { saleEventOf } from '../compare/sales/planned-stream.js';
import { lineOf } from '../compare/sales/sale-record.js';
import type { NumberedAppend } from '../imported-append.js';
import { recentEntries } from '../recent-entries.js';
import type { Remarks } from '../report/remarks.js';
import { type Evidence, orderOf, type PersonRecord } from './evidence.js';
import { customerOfFile, hasName, hasPhone, type KnownCustomer, mayHaveName } from './known-customer.js';
import type { Person } from './person.js';
import { phoneEnding } from './phone-numbers.js';
import { PHONE_ID, standsForAddress } from './record-facts.js';

const REMEMBERED_MAX = 200_000;
/** These vendors' customer numbers are unique across shops. With other vendors, each shop starts at 1. */
const VENDORS_WITH_UNIQUE_NUMBERS = ['shopify', 'stripe'];

const JOINED: Remark = {
  code: 'joined',
  text: (count) =>
    `${counted(count, 'record')} stored under the id of a known customer, because the order, the customer number, ` +
    'the email address or the phone number is theirs.',
};
const PERHAPS_ONE: Remark = {
  code: 'perhaps-one-person',
  text: (count) =>
    `${counted(count, 'record')} kept apart from a customer with the same phone number or customer number, because ` +
    'the file does not prove that they are one person.',
};

const STORED_TWICE: Remark = {
  code: 'stored-twice',
  text: (count) =>
    `The customer of ${counted(count, 'record')} seems to be stored twice: another one has the same order, customer ` +
    'number, or phone number and name. To link them into one person, import the file with --identify. To make them ' +
    'one customer, remove either and import its files with --on-removed restore.',
};
const SHARED_ID: Remark = {
  code: 'shared-id',
  text: (count) =>
    `${counted(count, 'record')} stored for a customer with another name, because the two have the same email address or ` +
    'phone number. If they are two persons, name a column that tells them apart with --customer-id.',
};

/** Reports another customer of the person whom the record is stored for. */
type Link = (record: PersonRecord, customerId: string) => void;

/** Decides which customer each record belongs to. It joins only what the files prove (docs/reference/import-customers.md). */
export class PersonResolver {
  readonly #remarks: Remarks;
  readonly #restores: boolean;
  /** By the id that the file gives: the customer who got its records. */
  readonly #decided = recentEntries<string>(REMEMBERED_MAX);
  readonly #byNumber = recentEntries<KnownCustomer>(REMEMBERED_MAX);
  readonly #byId = recentEntries<KnownCustomer>(REMEMBERED_MAX);
  /** By `orderKeyOf`. */
  readonly #byOrder = recentEntries<KnownCustomer>(REMEMBERED_MAX);
  /** By the ending of the number. */
  readonly #byPhone = recentEntries<KnownCustomer>(REMEMBERED_MAX);

  readonly #link: Link | undefined;
  readonly #rivals = new WeakMap<RingfoldError, readonly string[]>();

  /**
   * @param restores whether the events of removed customers are imported again
   * @param link given with `--identify`. Two customers that prove to be one person are then no conflict.
   */
  constructor(remarks: Remarks, restores: boolean, link?: Link) {
    this.#link = link;
    this.#restores = restores;
    this.#remarks = remarks;
  }

  /** @returns for each record the customer id, or why none can be chosen */
  resolve(records: readonly PersonRecord[], evidence: readonly Evidence[]): (string | RingfoldError)[] {
    // Check stored orders first, because they also identify the customer of newer orders earlier in the file.
    const byOrder = records.map((record, at) => this.#holderOfOrder(record, evidence[at]!));
    return records.map((record, at) => {
      const { customerId, lineNumber } = record.appends[0]!;
      const chosen =
        byOrder[at] ?? this.#holderInFile(record, evidence[at]!) ?? this.#choose(record, evidence[at]!);
      if (chosen instanceof RingfoldError) return chosen;
      if (chosen !== customerId) this.#remarks.add(JOINED, { lineNumber, customerId: chosen });
      else this.#reportDoubts(record, evidence[at]!);
      this.#remember(chosen, record);
      return chosen;
    });
  }

  /** The customers that a conflict is between, if it ends once they are linked. The record belongs to the first. */
  rivalsIn(error: RingfoldError): readonly string[] | undefined {
    return this.#rivals.get(error);
  }

  /** Warns if keeping the record's own id may join two persons or split one. */
  #reportDoubts(record: PersonRecord, { own, byOrder, byPhone, doubles }: Evidence): void {
    if (own === 'removed') return;
    const { person } = record;
    const first = record.appends[0]!;
    const known = own ?? this.#byId.get(first.customerId);
    if (known !== undefined && !mayHaveName(known, person) && isOtherAccount(known, record))
      this.#remarks.add(SHARED_ID, first);
    if (own === undefined) return;
    const order = orderOf(record);
    const others = [
      ...doubles.filter((customer) => provesNumber(customer, person)),
      ...byOrder.filter(
        (customer) =>
          order !== undefined && hasOrder(customer, order) && !this.#isLeftToLedger(customer, order),
      ),
      ...byPhone.filter((customer) => sharesPhone(customer, person) && ownsPhone(customer, person)),
    ];
    if (this.#link !== undefined) for (const other of others) this.#link(record, other.customerId);
    else if (others.some((other) => !areMerged(own, other))) this.#remarks.add(STORED_TWICE, first);
  }

  #holderOfOrder(record: PersonRecord, evidence: Evidence): string | RingfoldError | undefined {
    const order = orderOf(record);
    const holder = order && evidence.byOrder.find((customer) => hasOrder(customer, order));
    if (order === undefined || holder === undefined) return undefined;
    const own = evidence.own === 'removed' ? undefined : evidence.own;
    if (own !== undefined && hasOrder(own, order)) return undefined;
    const { customerId } = order;
    const { person } = record;
    const decided = this.#decided.get(customerId);
    if (decided === holder.customerId || (own !== undefined && areMerged(own, holder)))
      return holder.customerId;
    const fact = `order ${fieldOf(order.events[0]!, 'orderId')} is stored for customer ${holder.customerId}, but here it belongs to ${customerId}`;
    const isNewAddress = [customerId, holder.customerId].every((id) =>
      this.#link === undefined ? id.includes('@') : standsForAddress(id),
    );
    const isProven = mayHaveName(holder, person) && (!person.isIdChosen || isNewAddress);
    if (own !== undefined || decided !== undefined) {
      if (this.#isLeftToLedger(holder, order)) return undefined;
      if (this.#link === undefined || !isProven) return this.#bothExist(fact, decided ?? customerId, holder);
      this.#link(record, decided ?? customerId);
      return holder.customerId;
    }
    if (!isProven) {
      return conflict(
        `${fact}, and nothing shows that they are one person. Keep the stored customer in the line and use the same ` +
          '--customer-id for all files of a shop; if the file is from another shop, name that with --source',
      );
    }
    this.#decided.set(customerId, holder.customerId);
    return holder.customerId;
  }

  /** With `--identify`, the order is still a reason to link the two customers. */
  #isLeftToLedger(holder: KnownCustomer, order: NumberedAppend): boolean {
    return this.#link === undefined && hasOrder(holder, order, isPlacedByLedger);
  }

  /** A file that joins two exports may have one order under an old and a new email address. */
  #holderInFile(record: PersonRecord, { own }: Evidence): string | undefined {
    const { customerId } = record.appends[0]!;
    const holder = this.#byOrder.get(orderKeyOf(record));
    if (holder === undefined || own !== undefined || !mayHaveName(holder, record.person)) return undefined;
    if (!this.#decided.has(customerId)) this.#decided.set(customerId, holder.customerId);
    return holder.customerId;
  }

  #choose(record: PersonRecord, evidence: Evidence): string | RingfoldError {
    const { customerId } = record.appends[0]!;
    const { own, byNumber } = evidence;
    // Weaker evidence would bring removed events back under another id.
    if (own === 'removed' && !this.#restores)
      return this.#decided.get(customerId) ?? this.#ownerOfEmail(record, evidence.byEmail) ?? customerId;
    if (own !== undefined && own !== 'removed')
      return byNumber === undefined ? customerId : this.#ownOrOther(record, own, byNumber);
    const chosen =
      this.#decided.get(customerId) ??
      this.#ownerOfNumber(record, byNumber) ??
      this.#ownerOfEmail(record, evidence.byEmail) ??
      this.#ownerOfPhone(record, evidence.byPhone) ??
      customerId;
    if (typeof chosen === 'string') this.#decided.set(customerId, chosen);
    return chosen;
  }

  /** The record's id and its customer number lead to two stored customers. */
  #ownOrOther(record: PersonRecord, own: KnownCustomer, other: KnownCustomer): string | RingfoldError {
    const { person, appends } = record;
    if (areMerged(own, other)) return own.mergedInto === other.customerId ? other.customerId : own.customerId;
    const isMove = appends[0]!.row !== undefined && other.events.some(({ type }) => type === 'registered');
    if (isMove && provesNumber(other, person)) {
      this.#link?.(record, other.customerId);
      if (this.#link !== undefined) return own.customerId;
      const fact = `customer number ${person.number} is stored for customer ${other.customerId}, but here it belongs to ${own.customerId}`;
      return this.#bothExist(fact, own.customerId, other);
    }
    this.#remarks.add(PERHAPS_ONE, appends[0]!);
    return own.customerId;
  }

  #ownerOfNumber({ person, appends }: PersonRecord, stored: KnownCustomer | undefined): string | undefined {
    const owner = stored ?? this.#byNumber.get(person.number);
    if (owner === undefined) return undefined;
    if (provesNumber(owner, person)) return owner.customerId;
    this.#remarks.add(PERHAPS_ONE, appends[0]!);
    return undefined;
  }

  #ownerOfPhone(record: PersonRecord, stored: readonly KnownCustomer[]): string | RingfoldError | undefined {
    const { person, appends } = record;
    const earlier = this.#byPhone.get(phoneEnding(person.phone));
    const isStored = stored.some(({ customerId }) => customerId === earlier?.customerId);
    const all = (earlier === undefined || isStored ? stored : [...stored, earlier]).filter((customer) => {
      // An earlier record of the file may have given the customer a number.
      const numbers = [...customer.numbers, ...(this.#byId.get(customer.customerId)?.numbers ?? [])];
      return sharesPhone({ ...customer, numbers }, person);
    });
    const owners = all.filter((customer) => ownsPhone(customer, person));
    if (owners.length === 1) return owners[0]!.customerId;
    if (person.email === '' && (owners.length > 1 || all.some(({ events }) => events.length > 0))) {
      return conflict(
        `it has no email address, and its phone number is that of ${idsOf(all)}, but the name does not show that it is ` +
          "one of these customers. Write the customer's stored name or an email address into the line",
      );
    }
    if (all.some((customer) => person.email === '' || hasName(customer, person)))
      this.#remarks.add(PERHAPS_ONE, appends[0]!);
    return undefined;
  }

  #ownerOfEmail(
    { person, appends }: PersonRecord,
    stored: readonly KnownCustomer[],
  ): string | RingfoldError | undefined {
    const isAnyId = !person.isIdChosen || (this.#link !== undefined && appends[0]!.customerId.includes('@'));
    const owners = stored.filter(
      ({ customerId, mergedInto }) => mergedInto === undefined && (isAnyId || customerId.includes('@')),
    );
    if (owners.length <= 1) return owners[0]?.customerId;
    const error = conflict(
      `its email address is that of several customers: ${idsOf(owners)}. If they are one person, ${this.#remedy}; ` +
        'otherwise name the column with the customer id with --customer-id',
    );
    this.#rivals.set(error, owners.map(({ customerId }) => customerId).sort());
    return error;
  }

  /** Only an import with `--identify` follows links. */
  get #remedy(): string {
    const link = 'join them with `ringfold link`';
    return this.#link === undefined ? `${link} and import with --identify` : link;
  }

  #bothExist(fact: string, customerId: string, other: KnownCustomer): RingfoldError {
    const error = conflict(
      `${fact}, and both customers exist. If they are one person, ${this.#remedy}; ` +
        'if the file is from another shop, name that with --source',
    );
    this.#rivals.set(error, [other.customerId, customerId]);
    return error;
  }

  #remember(customerId: string, record: PersonRecord): void {
    const { number, phone } = record.person;
    const order = orderKeyOf(record);
    const customer = customerOfFile(customerId, record.person);
    if (order !== '' && !this.#byOrder.has(order)) this.#byOrder.set(order, customer);
    if (number === '' && phone === '') return;
    if (number !== '' && !this.#byNumber.has(number)) this.#byNumber.set(number, customer);
    if (!this.#byId.has(customerId)) this.#byId.set(customerId, customer);
    if (phone !== '' && !this.#byPhone.has(phoneEnding(phone)))
      this.#byPhone.set(phoneEnding(phone), customer);
  }
}

function provesNumber(customer: KnownCustomer, person: Person): boolean {
  if (VENDORS_WITH_UNIQUE_NUMBERS.includes(person.vendor ?? '') || hasName(customer, person)) return true;
  // One of the two has nothing but the number.
  return (person.email === '' || !customer.hasEmail) && mayHaveName(customer, person);
}

function sharesPhone(customer: KnownCustomer, person: Person): boolean {
  return (
    customer.mergedInto === undefined &&
    hasPhone(customer, person) &&
    // The shop itself keeps them apart.
    (person.number === '' || customer.numbers.length === 0) &&
    (!person.isIdChosen || PHONE_ID.test(customer.customerId))
  );
}

/** Two email addresses with one phone number may belong to a couple. */
function ownsPhone(customer: KnownCustomer, person: Person): boolean {
  return mayHaveName(customer, person) && (person.email === '' || !customer.hasEmail);
}

/** One email address is often billed under several names, so only a phone number or another customer number counts. */
function isOtherAccount({ numbers }: KnownCustomer, { person, appends }: PersonRecord): boolean {
  if (person.number === '') return person.email === '' && person.phone !== '' && !person.isIdChosen;
  return appends[0]!.row !== undefined && numbers.length > 0 && !numbers.includes(person.number);
}

function hasOrder({ events }: KnownCustomer, order: NumberedAppend, matches = isSameLine): boolean {
  const stored = events.find(({ appendId }) => appendId === order.appendId);
  return stored !== undefined && matches(saleEventOf(stored), lineOf(order));
}

/** Empty unless the record is a shop's order. */
function orderKeyOf(record: PersonRecord): string {
  const order = record.person.isIdChosen ? undefined : orderOf(record);
  return order === undefined ? '' : lineKey(order.appendId, lineOf(order));
}

function areMerged(one: KnownCustomer, other: KnownCustomer): boolean {
  return one.mergedInto === other.customerId || other.mergedInto === one.customerId;
}

function conflict(message: string): RingfoldError {
  return new RingfoldError('APPEND_ID_REUSED', message);
}

function idsOf(customers: readonly KnownCustomer[]): string {
  return customers.map(({ customerId }) => customerId).join(', ');
}
