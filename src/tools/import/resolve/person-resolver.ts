import { RingfoldError } from '../../../core/errors.js';
import { fieldOf, WITHDRAWN } from '../../../core/shop/profile/lists/list-history.js';
import { isCopyOfLine, isPlacedByLedger } from '../../../core/shop/sales/match-imported-order.js';
import { isFiledWithOthers } from '../../../core/shop/vendor-customer-numbers.js';
import { isIdOfAddress } from '../../../lib/network/email-spellings.js';
import type { Person } from '../../../sources/person.js';
import { asAccount, derivedCustomerId, hasOnlyPhone } from '../../../sources/person.js';
import type { NumberedAppend } from '../imported-append.js';
import { lruCache } from '../lru-cache.js';
import type { OnChange, OnRemoved } from '../option-values.js';
import type { Remarks } from '../report/remarks.js';
import { customersIn, type Evidence } from './candidate-customers.js';
import { CustomersInFile } from './customers-in-file.js';
import type { Identities } from './identity-calls.js';
import {
  customerOfFile,
  hasForeignId,
  hasName,
  hasRecord,
  type KnownCustomer,
  mayHaveName,
  wasImportedTo,
} from './known-customer.js';
import {
  ADDRESS_TAKEN_OVER,
  JOINED,
  ONLY_NUMBER_SHARED,
  PERHAPS_ONE,
  SEVERAL_PEOPLE,
  SHARED_ID,
  STORED_UNDER_CONTACT,
} from './match-remarks.js';
import { idFromNumber, isLocalMatch, provesNumber, sharesOnlyNumber } from './number-match.js';
import { hasLostOrder, hasOrder, namesOtherBuyer, orderKeyOf } from './order-match.js';
import {
  idOf,
  isAccountRow,
  isListRow,
  orderOf,
  type PersonRecord,
  type Resolution,
  standsForAddress,
} from './person-record.js';
import { mayBeSeveralPeople, mayJoinByPhone, ownerByPhone, sharesPhone } from './phone-match.js';
import { currentAddresses, isOtherAccount, successorOf } from './reused-email-addresses.js';

const REMEMBERED_MAX = 200_000;
const OTHER_BUYER_ADVICE = '; if the order has another buyer now, use --as-of and --on-change correct';

/** Why no customer can be chosen. */
interface Conflict {
  readonly reason: string;
  /** If these customers are linked, there is no conflict, and the record belongs to the first. */
  readonly conflictingIds?: readonly string[];
  /** Otherwise the record gets this new customer, if it needs none of them. */
  readonly separateId?: string | undefined;
}

type Decision = Resolution | Conflict;

export interface ResolverOptions {
  readonly asOf?: Date;
  readonly onChange?: OnChange;
  readonly onRemoved?: OnRemoved;
}

/** Decides which customer each record belongs to. It joins only what the files prove (docs/reference/import-customers.md). */
export class PersonResolver {
  readonly #remarks: Remarks;
  readonly #identities: Identities;
  readonly #options: ResolverOptions;
  /** Maps a customer id in the file to the customer that was chosen for it. */
  readonly #decided = lruCache<string>(REMEMBERED_MAX);
  readonly #file = new CustomersInFile();

  constructor(remarks: Remarks, identities: Identities, options: ResolverOptions) {
    this.#remarks = remarks;
    this.#identities = identities;
    this.#options = options;
  }

  /** @returns for each record its customer, or why none can be chosen */
  resolve(
    records: readonly PersonRecord[],
    evidence: readonly Evidence[],
  ): Promise<(Resolution | RingfoldError)[]> {
    // Check stored orders first, because they also identify the customer of newer orders earlier in the file.
    const decisions = records.map((record, at) => this.#holderOfOrder(record, evidence[at]!));
    const addresses = currentAddresses(records);
    // Records with weak evidence come last, so that they see all their candidates in any order of the rows.
    const strongestFirst = [...records.keys()].sort(
      (a, b) => weaknessOf(records[a]!.person) - weaknessOf(records[b]!.person),
    );
    for (const at of strongestFirst) {
      const [record, found] = [records[at]!, evidence[at]!];
      const decision =
        decisions[at] ??
        this.#holderInFile(record, found) ??
        this.#besideForeignId(record, found) ??
        successorOf(record, found, addresses) ??
        this.#choose(record, found);
      decisions[at] = 'reason' in decision ? decision : this.#accept(record, found, decision);
    }
    return Promise.all(decisions.map((one) => ('reason' in one! ? this.#unlessLinked(one) : one!)));
  }

  async #unlessLinked({ reason, conflictingIds, separateId }: Conflict): Promise<Resolution | RingfoldError> {
    if (conflictingIds !== undefined && (await this.#identities.areLinked(conflictingIds)))
      return { customerId: conflictingIds[0]! };
    if (separateId !== undefined) return { customerId: separateId, isNew: true };
    return new RingfoldError('APPEND_ID_REUSED', reason);
  }

  /** Remembers the choice, and warns if it may join two persons or split one. */
  #accept(record: PersonRecord, evidence: Evidence, chosen: Resolution): Resolution {
    const { person, appends } = record;
    const { customerId } = chosen;
    const stored = customersIn(evidence).find((one) => one.customerId === customerId);
    const known = this.#file.withId(customerId, stored);
    if (known !== undefined && sharesOnlyNumber(known, record))
      this.#remarks.add(ONLY_NUMBER_SHARED, { lineNumber: appends[0]!.lineNumber, customerId });
    const resolution =
      known !== undefined && hasForeignId(known) ? { ...chosen, hasForeignId: true } : chosen;
    if (person.contact === undefined) return this.#remember(record, evidence, resolution);
    const buyer = resolution.buyer ?? buyerOf(person, customerId, known);
    if (buyer === 'account')
      return { ...this.#remember({ person: asAccount(person), appends }, evidence, resolution), buyer };
    if (!person.ownEmail) return this.#remember(record, evidence, resolution);
    this.#remarks.add(STORED_UNDER_CONTACT, { lineNumber: appends[0]!.lineNumber, customerId });
    const ofContact = { ...person, email: person.contact, number: '', name: '', phone: '' };
    this.#file.add(customerOfFile(customerId, { person: ofContact, appends }), orderKeyOf(record));
    return { ...resolution, buyer };
  }

  /**
   * The record's email address may be the id of a buyer who only gave it as a contact address. If so, returns a
   * separate customer for the real owner of the address.
   */
  #besideForeignId(record: PersonRecord, { own, byNumber, byEmail }: Evidence): Resolution | undefined {
    const { person } = record;
    const { number, email } = person;
    const known = this.#file.withId(idOf(record), own === 'removed' ? undefined : own);
    if (
      known === undefined ||
      !hasForeignId(known) ||
      person.isIdChosen ||
      !isIdOfAddress(idOf(record), email)
    )
      return undefined;
    const hasNumbers = number !== '' && known.numbers.length > 0;
    if (hasNumbers ? known.numbers.includes(number) : mayHaveName(known, person)) return undefined;
    const other =
      [byNumber, this.#file.withNumber(number)].find(
        (one) => one !== undefined && (!isLocalMatch(one, person) || provesNumber(one, record)),
      ) ?? byEmail[0];
    return {
      customerId: other?.customerId ?? (number === '' ? derivedCustomerId(email) : idFromNumber(record)),
      isNew: other === undefined,
      claimsAddress: true,
    };
  }

  /**
   * Remembers the choice for later records with the same id, unless that id is only the contact address of another
   * buyer's sale.
   */
  #decide(record: PersonRecord, customerId: string): void {
    const isByContact = isIdOfAddress(idOf(record), record.person.contact);
    if (!isByContact || customerId === idOf(record)) this.#decided.set(idOf(record), customerId);
  }

  #remember(record: PersonRecord, evidence: Evidence, chosen: Resolution): Resolution {
    const { customerId, isNew, isAddressOfOther, duplicateIds = [] } = chosen;
    const where = { lineNumber: record.appends[0]!.lineNumber, customerId };
    const { own } = evidence;
    const earlier = this.#file.withId(customerId);
    this.#file.add(customerOfFile(customerId, record), orderKeyOf(record));
    const stored = customersIn(evidence).find((customer) => customer.customerId === customerId);
    const isMixed = stored !== undefined && mayBeSeveralPeople(stored, record.person);
    if (isMixed) this.#remarks.add(SEVERAL_PEOPLE, where);
    const resolution = isMixed ? { ...chosen, isMixed } : chosen;
    if (isAddressOfOther) this.#remarks.add(ADDRESS_TAKEN_OVER, where);
    else if (customerId !== idOf(record) && !isNew) this.#remarks.add(JOINED, where);
    if (customerId !== idOf(record) || own === 'removed') return resolution;
    const known = own ?? earlier;
    if (known !== undefined && isOtherAccount(known, record)) this.#remarks.add(SHARED_ID, where);
    if (own === undefined) return { ...resolution, isNew: true };
    const duplicates = this.#duplicatesOf(record, own, evidence).map((duplicate) => duplicate.customerId);
    return { ...resolution, duplicateIds: [...duplicateIds, ...duplicates] };
  }

  /** Returns other stored customers that are the same person as `own`. Earlier releases could store a person twice. */
  #duplicatesOf(
    record: PersonRecord,
    own: KnownCustomer,
    { duplicates, byOrder, byPhone }: Evidence,
  ): KnownCustomer[] {
    const { person } = record;
    const order = orderOf(record);
    const isOld = own.events[0]?.imported !== true;
    return [
      ...duplicates.filter((one) => provesNumber(one, record)),
      ...byOrder.filter(
        (one) =>
          order !== undefined &&
          this.#mayBeBuyer(one, record) &&
          !hasLostOrder(own, order) &&
          !this.#isLeftToLedger(one, order),
      ),
      ...byPhone.filter((one) => isOld && sharesPhone(one, person) && mayJoinByPhone(one, record)),
    ];
  }

  #holderOfOrder(record: PersonRecord, evidence: Evidence): Decision | undefined {
    const order = orderOf(record);
    const holder = order && evidence.byOrder.find((customer) => this.#mayBeBuyer(customer, record));
    if (order === undefined || holder === undefined) return undefined;
    const own = evidence.own === 'removed' ? undefined : evidence.own;
    if (own !== undefined && hasOrder(own, order)) return undefined;
    const { customerId } = order;
    const { person } = record;
    const atHolder = { customerId: holder.customerId };
    // If the order is stored under its contact address, it stays there, and the contact is not linked to the buyer.
    if (person.ownEmail && buyerOf(person, holder.customerId, holder) === 'contact')
      return { ...atHolder, buyer: 'contact' };
    if (own !== undefined && hasForeignId(own)) return atHolder;
    if (isIdOfAddress(customerId, person.contact) && holder.numbers.includes(person.number)) return atHolder;
    const decided = this.#decided.get(customerId);
    if (decided === holder.customerId || (own !== undefined && areMerged(own, holder))) return atHolder;
    // A phone number may be shared, and an address reused. The stored order then decides only for this one record.
    const isShared =
      hasOnlyPhone(person) ||
      (own !== undefined &&
        own.email !== person.email &&
        holder.email === person.email &&
        !mayHaveName(own, person));
    if (isShared && mayHaveName(holder, person))
      return { ...atHolder, isAddressOfOther: person.email !== '' };
    const conflict = `order ${fieldOf(order.events[0]!, 'orderId')} is stored for customer ${holder.customerId}, but here it belongs to ${customerId}`;
    const isProven = this.#provesOrder(holder, record);
    if (own !== undefined || decided !== undefined) {
      if (this.#isLeftToLedger(holder, order)) return undefined;
      if (!isProven) return bothExist(conflict, decided ?? customerId, holder);
      return { ...atHolder, duplicateIds: [decided ?? customerId] };
    }
    if (!isProven) {
      const reason =
        `${conflict}, and nothing shows that they are one person. Keep the stored customer in the line and use the same ` +
        `--customer-id for all files of a shop; if the file is from another shop, name that with --source${OTHER_BUYER_ADVICE}`;
      return { reason };
    }
    this.#decide(record, holder.customerId);
    this.#file.add(customerOfFile(holder.customerId, { ...record, person: asAccount(person) }), '');
    return atHolder;
  }

  /**
   * Whether the customer has the record's order and keeps it. With `--as-of` and `--on-change correct`, an order can
   * move to a new buyer.
   */
  #mayBeBuyer(customer: KnownCustomer, record: PersonRecord): boolean {
    const order = orderOf(record)!;
    if (!hasOrder(customer, order) || hasLostOrder(customer, order)) return false;
    const { asOf, onChange } = this.#options;
    const mayMove = asOf !== undefined && onChange === 'correct' && hasOrder(customer, order, isCopyOfLine);
    return !(mayMove && namesOtherBuyer(record.person, customer));
  }

  #provesOrder(holder: KnownCustomer, record: PersonRecord): boolean {
    const { person } = record;
    // A customer known only by phone may hold several people's orders. Only the first email address in the file joins
    // it.
    const { email } = this.#file.withId(holder.customerId, holder)!;
    if (!holder.hasEmail && holder.numbers.length === 0 && email !== '' && email !== person.email)
      return false;
    const isNewAddress = [idOf(record), holder.customerId].every(standsForAddress);
    return mayHaveName(holder, person) && (!person.isIdChosen || isNewAddress);
  }

  /**
   * Whether the sales ledger decides who keeps the order, so that two candidates are no conflict. `identify` links them
   * instead, unless the ledger has only matched the line to another source's order.
   */
  #isLeftToLedger(holder: KnownCustomer, order: NumberedAppend): boolean {
    return hasOrder(
      holder,
      order,
      (stored, line) => isPlacedByLedger(stored, line) && stored.type !== 'order-placed',
    );
  }

  /**
   * Finds the customer of the same order earlier in the file. Concatenated exports may list it under two email
   * addresses.
   */
  #holderInFile(record: PersonRecord, { own }: Evidence): Resolution | undefined {
    const holder = this.#file.withOrder(orderKeyOf(record));
    if (holder === undefined || own !== undefined || !mayHaveName(holder, record.person)) return undefined;
    if (!this.#decided.has(idOf(record))) this.#decide(record, holder.customerId);
    return { customerId: holder.customerId };
  }

  #choose(record: PersonRecord, evidence: Evidence): Decision {
    if (hasOnlyPhone(record.person)) return this.#chooseByPhone(record, evidence);
    const customerId = idOf(record);
    const { own, byNumber } = evidence;
    if (own !== undefined && own !== 'removed')
      return byNumber === undefined ? { customerId } : this.#ownOrOther(record, own, byNumber);
    const decided = this.#decided.get(customerId);
    if (decided !== undefined) return { customerId: decided };
    // With `--as-of`, a row keeps the user's own customer id. A guest with its email address is linked to it later.
    if (this.#options.asOf !== undefined && isAccountRow(record) && byNumber === undefined)
      return { customerId };
    if (this.#staysRemoved(evidence)) return this.#ownerOfEmail(record, evidence) ?? { customerId };
    const chosen = this.#ownerOfNumber(record, byNumber) ??
      this.#ownerOfEmail(record, evidence) ??
      this.#ownerOfPhone(record, this.#sharersOfPhone(record, evidence)) ?? { customerId };
    if (!('reason' in chosen)) this.#decide(record, chosen.customerId);
    return chosen;
  }

  /**
   * Whether the record's customer was removed and is not to be restored. A weak match must then not store it under
   * another id.
   */
  #staysRemoved({ own }: Evidence): boolean {
    return own === 'removed' && this.#options.onRemoved !== 'restore';
  }

  /** The record's id is a phone number, so the customer with that id is only one of the candidates. */
  #chooseByPhone(record: PersonRecord, evidence: Evidence): Resolution {
    const fileId = idOf(record);
    const own = this.#file.withId(fileId, evidence.own === 'removed' ? undefined : evidence.own);
    const others = this.#sharersOfPhone(record, evidence).filter(({ customerId }) => customerId !== fileId);
    const all = own === undefined ? others : [own, ...others];
    const earlier = all.find(
      (one) => (one === own || (isListRow(record) && !one.hasEmail)) && hasRecord(one, record),
    );
    if (earlier !== undefined) return { customerId: earlier.customerId };
    const isOwn = own !== undefined && hasName(own, record.person) && mayJoinByPhone(own, record);
    if (isOwn || this.#staysRemoved(evidence)) return { customerId: fileId };
    const freeId = own === undefined ? fileId : derivedCustomerId(record.person.phone, record.person.name);
    return (
      this.#ownerOfPhone(record, all) ?? {
        customerId: freeId,
        isNew: evidence.own !== 'removed' || freeId !== fileId,
      }
    );
  }

  /** Chooses between two stored customers: one has the record's id, and the other has its customer number. */
  #ownOrOther(record: PersonRecord, own: KnownCustomer, other: KnownCustomer): Resolution {
    const { appends } = record;
    if (areMerged(own, other))
      return { customerId: (own.mergedInto === other.customerId ? other : own).customerId };
    if (!isListRow(record) || !other.isRegistered || !provesNumber(other, record)) {
      this.#remarks.add(PERHAPS_ONE, appends[0]!);
      return { customerId: own.customerId };
    }
    // Prefer the customer that got this row in earlier imports, because the row may withdraw a consent stored there.
    return { customerId: other.customerId, duplicateIds: [own.customerId] };
  }

  #ownerOfNumber(record: PersonRecord, stored: KnownCustomer | undefined): Resolution | undefined {
    const { person, appends } = record;
    const inFile =
      stored === undefined || isLocalMatch(stored, person) ? this.#file.withNumber(person.number) : undefined;
    const owner = [stored, inFile].find((one) => one !== undefined && provesNumber(one, record));
    if (owner !== undefined) return { customerId: owner.customerId };
    if (stored !== undefined || inFile !== undefined) this.#remarks.add(PERHAPS_ONE, appends[0]!);
    return undefined;
  }

  #sharersOfPhone({ person }: PersonRecord, { byPhone }: Evidence): KnownCustomer[] {
    if (person.phone === '') return [];
    return this.#file.withPhone(person.phone, byPhone).filter((customer) => sharesPhone(customer, person));
  }

  #ownerOfPhone(record: PersonRecord, sharers: readonly KnownCustomer[]): Resolution | undefined {
    const { person, appends } = record;
    const owner = ownerByPhone(sharers, record);
    if (owner !== undefined) return { customerId: owner.customerId };
    if (sharers.some((one) => person.email === '' || (one.hasEmail ? hasName : mayHaveName)(one, person)))
      this.#remarks.add(PERHAPS_ONE, appends[0]!);
    return undefined;
  }

  /**
   * Prefers the one customer whose profile has this email address. The customer that claimed it may have changed it
   * since.
   */
  #ownerOfEmail(record: PersonRecord, { byEmail }: Evidence): Decision | undefined {
    const isAnyId = !record.person.isIdChosen || idOf(record).includes('@');
    // Users may share an address, so one from the user's own table keeps its id, and is linked to a guest later.
    const mayJoin = (one: KnownCustomer) =>
      one.customerId.includes('@') && (record.person.vendor !== undefined || wasImportedTo(one, record));
    const fits = (one: KnownCustomer) => one.mergedInto === undefined && (isAnyId || mayJoin(one));
    const ids = byEmail.filter(fits).map(({ customerId }) => customerId);
    if (ids.length === 1) return { customerId: ids[0]! };
    if (ids.length === 0) return undefined;
    const reason =
      `its email address is that of several customers: ${ids.join(', ')}. If they are one person, join them with ` +
      '`ringfold link`; otherwise name the column with the customer id with --customer-id';
    // An opt-out by address reaches them all, wherever its record is stored.
    const events = record.appends.flatMap((append) => append.events);
    const isOptOut =
      idOf(record).includes('@') && events.length > 0 && events.every(({ type }) => type === WITHDRAWN);
    return { reason, conflictingIds: ids.sort(), separateId: isOptOut ? idOf(record) : undefined };
  }
}

/**
 * For a sale with a contact address, says whether the chosen customer is the buyer's account or the contact. If the
 * account has an address of its own, a new customer counts as the account, because the contact is most often its former
 * address.
 */
function buyerOf(person: Person, customerId: string, known: KnownCustomer | undefined): Resolution['buyer'] {
  const { contact, ownEmail, vendor = '', number } = person;
  const isEmpty =
    known !== undefined && !known.hasEmail && known.numbers.length === 0 && person.email === contact;
  // A customer without an email address or a number was found only by its claim of the contact address.
  if (!isIdOfAddress(customerId, contact) && known?.email !== contact)
    return isEmpty && !person.isIdChosen ? 'contact' : 'account';
  if (!ownEmail)
    return !isIdOfAddress(customerId, contact) && known?.numbers.includes(number) ? 'account' : 'contact';
  if (known === undefined || known.storedEmails.includes(asAccount(person).email)) return 'account';
  const hasOnlyNumber = known.numbers.length === 1 && known.numbers[0] === number;
  return hasOnlyNumber && !isFiledWithOthers({ vendor, number }, known.events) ? 'account' : 'contact';
}

function weaknessOf(person: Person): number {
  if (!hasOnlyPhone(person)) return person.email === '' ? 1 : 0;
  return person.name === '' ? 3 : 2;
}

function areMerged(one: KnownCustomer, other: KnownCustomer): boolean {
  return one.mergedInto === other.customerId || other.mergedInto === one.customerId;
}

function bothExist(conflict: string, customerId: string, other: KnownCustomer): Conflict {
  const reason =
    `${conflict}, and both customers exist. If they are one person, join them with \`ringfold link\`; ` +
    `if the file is from another shop, name that with --source${OTHER_BUYER_ADVICE}`;
  return { reason, conflictingIds: [other.customerId, customerId] };
}
