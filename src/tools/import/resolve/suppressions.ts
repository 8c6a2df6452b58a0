/**
 * Keeps the data of removed persons out of an import. A removal suppresses the person's ids and sales. Records up to
 * the time of the removal stay out, and a later order, payment or registration lets the person begin anew.
 *
 * The checks are listed in the order in which a record meets them:
 * 1. `screenRecord`, before a customer is chosen, so that a removed sale cannot influence any choice.
 * 2. `matchedByRemovedAddress`, before the chosen customer claims the record's email address.
 * 3. `drops`, with the final customer id. A record that `identify` has accepted gets `admit` instead.
 * 4. `dropsRefused`, if the node refuses the write because its customer was removed.
 */

import type { Identifiers } from '../../../client/people-types.js';
import { RingfoldError } from '../../../core/errors.js';
import { HIDDEN_ID_PREFIX } from '../../../core/reserved-names.js';
import { REMOVED_RECORD } from '../../../core/shop/people.js';
import type { Report } from '../../../core/shop/sales/report.js';
import { type Screening, screenSale } from '../../../core/shop/sales/screen-sale.js';
import { namesOfPaidOrders } from '../../../core/shop/sales/suppression-names.js';
import { accountNameOf, vendorNumber } from '../../../core/shop/vendor-customer-numbers.js';
import { vendorOf } from '../../../core/shop/vendors.js';
import { accountOf, payerOf } from '../../../sources/person.js';
import { isSale, SaleRecord } from '../compare/sales/sale-record.js';
import type { NumberedAppend, SourceRecord } from '../imported-append.js';
import type { ResolvedRecord } from './candidate-customers.js';
import { type Answer, holderIdOf, type Identities, isUsable, removedAtMs } from './identity-calls.js';
import { hasRecord } from './known-customer.js';
import { idOf, isGuestId, occurrenceOf, type PersonRecord, personOf } from './person-record.js';

/** How often a cluster without identifiers is asked again, because its first removal may happen during the import. */
const PROBE_INTERVAL_MS = 100;

/** Shows that a record has passed the check for removed persons. */
export interface Clearance {
  /** The time of the latest removal that the check has seen for this person, or 0. */
  readonly followsRemovalAtMs: number;
  /** Gives the customer its identifiers again after a removal, unless its person is suppressed. */
  readonly identifyAgain?: () => Promise<'identified' | 'suppressed'>;
}

/** Decides whether a record belongs to a removed person. */
export class Suppressions {
  readonly #identities: Identities;
  readonly #source: string;
  readonly #asOfMs: number | undefined;
  readonly #clearances = new WeakMap<SourceRecord, Clearance>();
  /** Whether the cluster has ever had an identifier or a removed person. Undefined until the node has answered. */
  #hasIdentities: boolean | undefined;
  #probeAtMs = 0;

  constructor(identities: Identities, source: string, asOf?: Date) {
    this.#asOfMs = asOf?.getTime();
    this.#identities = identities;
    this.#source = source;
  }

  /** Decides whether a vendor's record must stay out whichever customer it would get. */
  async screenRecord(appends: readonly NumberedAppend[]): Promise<Screening> {
    if (!(await this.#identities.existed())) return {};
    const sales = appends.filter(isSale);
    const [first] = sales;
    const screening = first && (await this.#screen(SaleRecord.reportOf(sales, first.person!.source)));
    if (screening?.keptOutAs) return screening;
    return (await this.#isBuyerRemoved(appends)) ? { keptOutAs: 'removed' } : (screening ?? {});
  }

  async #screen(report: Report): Promise<Screening> {
    if (!(await this.#identities.existed())) return {};
    return await screenSale({ ...report, asOfMs: this.#asOfMs }, async (name) => {
      const answer = await this.#identities.ask({ [REMOVED_RECORD]: name });
      if (answer instanceof RingfoldError) return { removedAtMs: 0 };
      return { removedAtMs: removedAtMs(answer), tombstones: answer.tombstones };
    });
  }

  async #isBuyerRemoved(appends: readonly NumberedAppend[]): Promise<boolean> {
    const first = appends[0]!;
    const person = first.person!;
    if (await this.#hasRemovedName(() => namesOf(appends))) return true;
    if (await this.#isLatePayment(appends)) return true;
    // Earlier releases took a local number for the vendor's, and a removal may have suppressed nothing else of this record.
    const former =
      person.isNumberLocal && person.email === '' && accountOf({ ...person, isNumberLocal: false });
    if (former && precedesRemoval(appends, await this.#removalOf(former))) return true;
    // Earlier releases suppressed an address only as it was spelled.
    const written = person.contact === undefined && person.writtenEmail;
    if (written && (await this.#removalOf({ email: person.email })) === 0)
      return precedesRemoval(appends, await this.#removalOf({ email: written }));
    if (person.contact === undefined) return false;
    // The sale may be stored under its contact address, where the later checks would miss that its buyer was removed.
    const account = { email: person.ownEmail, ...accountOf(person), ...payerOf(person) };
    return precedesRemoval(appends, await this.#removalOf(account));
  }

  /** Whether a sale is suppressed whoever its buyer is. */
  async isSaleRemoved(report: Report): Promise<boolean> {
    return (await this.#screen(report)).keptOutAs !== undefined;
  }

  /**
   * Finds the records of a removed person that were matched to another customer only by their email address. That
   * customer is not suppressed, so `drops` would let the records through.
   */
  async matchedByRemovedAddress(resolved: readonly ResolvedRecord[]): Promise<PersonRecord[]> {
    const matched = resolved.filter(isMatchedByAddress).map(({ record }) => record);
    if (matched.length === 0 || !(await this.#identities.existed())) return [];
    const answers = await Promise.all(
      matched.map((record) => this.#identities.ask({ customerId: idOf(record), email: record.person.email })),
    );
    return matched.filter(({ appends }, at) => precedesRemoval(appends, removedAtMs(answers[at]!)));
  }

  /**
   * Whether a record needs `drops`. None does while the cluster has never had an identifier or a removed person.
   * @returns a promise only if it is time to ask the node again
   */
  needsCheck(append: NumberedAppend): boolean | Promise<boolean> {
    if (this.#hasIdentities) return true;
    return performance.now() < this.#probeAtMs ? false : this.#probe(append);
  }

  /** Asks about all records at once, and returns an answer for each. */
  ask(records: readonly (readonly NumberedAppend[])[]): Promise<(Answer | undefined)[]> {
    const asked = new Map<string, Promise<Answer>>();
    return Promise.all(
      records.map((appends) => {
        const ids = this.#idsOf(appends);
        if (ids === undefined) return undefined;
        const key = JSON.stringify(ids);
        if (!asked.has(key)) asked.set(key, this.#identities.ask(ids));
        return asked.get(key);
      }),
    );
  }

  /**
   * Whether the record belongs to a removed person. Call it in file order, because a record may let its person begin anew.
   * @param answer what `ask` has returned for the record
   */
  async drops(appends: readonly NumberedAppend[], answer: Answer | undefined): Promise<boolean> {
    return await this.#isRemoved(appends, answer);
  }

  /** Like `drops`, for a record that the node has refused because its customer was removed. */
  async dropsRefused(appends: readonly NumberedAppend[], answer: Answer | undefined): Promise<boolean> {
    if (await this.#isRemoved(appends, answer)) return true;
    // Claim the identifiers again, as the removal has freed them. Otherwise no access request would find the record.
    return (await this.#clearances.get(appends[0]!.record)?.identifyAgain?.()) === 'suppressed';
  }

  admit(record: SourceRecord, clearance: Clearance): void {
    this.#clearances.set(record, clearance);
  }

  async #probe(append: NumberedAppend): Promise<boolean> {
    const identities = this.#identities;
    this.#hasIdentities = await (this.#hasIdentities === undefined
      ? identities.existed()
      : identities.exist());
    // Stop asking during a Ringfold export, whose own identifiers would change the answer. Its lines have only customer
    // ids, and the guard on each write checks those.
    const isFinal = append.stored !== undefined;
    this.#probeAtMs = isFinal ? Number.POSITIVE_INFINITY : performance.now() + PROBE_INTERVAL_MS;
    return this.#hasIdentities;
  }

  /** Whether the record is a removed person's payment for a removed order, which must not bring that person back. */
  async #isLatePayment(appends: readonly NumberedAppend[]): Promise<boolean> {
    const sales = appends.filter(isSale);
    if (sales[0]?.events[0]?.type !== 'payment-received' || !(await this.#identities.existed())) return false;
    const namesOfOrders = () => namesOfPaidOrders(SaleRecord.reportOf(sales, sales[0]!.person!.source));
    if (!(await this.#hasRemovedName(namesOfOrders))) return false;
    const [answer] = await this.ask([appends]);
    return Object(answer).status === 'suppressed' && !(await this.#hasReturned(sales[0]));
  }

  /**
   * Whether the removed person with the record's email address has begun anew. The record's customer id stays suppressed
   * if they have returned under another one.
   */
  async #hasReturned(append: NumberedAppend): Promise<boolean> {
    const { email } = append.person!;
    const answer = email === '' ? undefined : await this.#identities.ask({ email });
    return holderIdOf(answer) !== '' && removedAtMs(answer!) > 0;
  }

  /**
   * Whether a removal has suppressed one of the names of a sale or shop account.
   * @param namesOf called only if the cluster can have such removals
   */
  async #hasRemovedName(namesOf: () => readonly string[]): Promise<boolean> {
    if (!(await this.#identities.existed())) return false;
    const timesMs = await Promise.all(namesOf().map((name) => this.#removalOf({ [REMOVED_RECORD]: name })));
    return timesMs.some((atMs) => atMs > 0);
  }

  /** Returns when the person with these ids was removed, or 0. */
  async #removalOf(ids: Identifiers): Promise<number> {
    return (await this.#identities.existed()) ? removedAtMs(await this.#identities.ask(ids)) : 0;
  }

  /**
   * Returns the ids under which the record's person may be suppressed. Undefined for an export's line without personal
   * data.
   */
  #idsOf(appends: readonly NumberedAppend[]) {
    const { customerId, stored, aggregate, events } = appends[0]!;
    if (stored === undefined) {
      const person = personOf(appends, this.#source);
      return {
        customerId,
        email: person.email,
        phone: person.phone,
        ...accountOf(person),
        ...payerOf(person),
      };
    }
    // These streams have internal ids. The customer that they are about is in the event's data.
    if (aggregate === '$claim' || aggregate === '$removal')
      return { customerId: String(Object(events[0]?.data).customerId) };
    const hasData = events.length > 0 || stored.values !== undefined;
    return hasData && !customerId.startsWith(HIDDEN_ID_PREFIX) ? { customerId } : undefined;
  }

  /** Checks the record against the latest removal of its person, unless it has passed that check before. */
  async #isRemoved(appends: readonly NumberedAppend[], answer: Answer | undefined): Promise<boolean> {
    const { record } = appends[0]!;
    const clearance = this.#clearances.get(record);
    if (answer === undefined || removedAtMs(answer) <= (clearance?.followsRemovalAtMs ?? 0)) return false;
    if (await this.#isSuppressed(appends, answer)) return true;
    this.admit(record, { ...clearance, followsRemovalAtMs: removedAtMs(answer) });
    return false;
  }

  async #isSuppressed(appends: readonly NumberedAppend[], answer: Answer): Promise<boolean> {
    const sinceMs = removedAtMs(answer);
    const { customerId, stored } = appends[0]!;
    // An exported event stays out if it was recorded before the removal. A value has no time, so it stays out while its
    // person is suppressed.
    if (stored !== undefined)
      return stored.events[0] === undefined ? !isUsable(answer) : stored.events[0].recordedAtMs <= sinceMs;
    if (precedesRemoval(appends, sinceMs)) return true;
    if (isUsable(answer)) return false;
    // The record is newer than the removal. `identify` ends the suppression, so that later records of this order are
    // kept too.
    const person = personOf(appends, this.#source);
    const ids = { customerId, email: person.email, phone: person.email === '' ? person.phone : '' };
    const when = occurrenceOf(appends);
    return !isUsable(await this.#identities.identify(ids, isGuestId(customerId, person), when, customerId));
  }
}

/** Whether the record dates from before a removal, or from the same instant. An undated record precedes every removal. */
export function precedesRemoval(appends: readonly NumberedAppend[], removalAtMs: number): boolean {
  return occurrenceOf(appends).atMs <= removalAtMs;
}

function isMatchedByAddress({ record, evidence, resolution }: ResolvedRecord): boolean {
  const { byEmail, byNumber } = evidence;
  if (byNumber?.customerId === resolution.customerId) return false;
  const customer = byEmail.find((one) => one.customerId === resolution.customerId);
  return customer !== undefined && !hasRecord(customer, record);
}

/** Returns the names under which a removal would have suppressed this shop account. */
function namesOf(appends: readonly NumberedAppend[]): string[] {
  const { vendor, source, number } = appends[0]!.person!;
  if (appends.some(isSale)) return [];
  const isAccount = vendorOf(vendor).numbers === 'site' && number !== '';
  return isAccount ? [accountNameOf(vendorNumber(vendor!, source, number), occurrenceOf(appends).atMs)] : [];
}
