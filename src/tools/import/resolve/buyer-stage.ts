import { accountNameOf, vendorNumber } from '../../../core/shop/imported-numbers.js';
import { namesOfPaidOrders, namesToCheck } from '../../../core/shop/sales/sale-names.js';
import { vendorOf } from '../../../core/shop/vendors.js';
import { accountOf, payerOf } from '../../../sources/person.js';
import { isSale, SaleRecord } from '../compare/sales/sale-record.js';
import type { ImportTarget } from '../import-target.js';
import type { NumberedAppend } from '../imported-append.js';
import type { PeopleChecks } from '../write/guarded-writes.js';
import { forAccount } from './contact-appends.js';
import { occurrenceOf } from './record-facts.js';
import { RecordWindows } from './record-windows.js';
import type { ResolveOutput } from './resolve-result.js';

/** Drops a vendor's records that were removed under any buyer, and lets an account name its buyer in place of a contact. */
export class BuyerStage extends RecordWindows {
  readonly #people: PeopleChecks;
  readonly #identifies: boolean;

  /** @param identifies whether the import runs with `--identify` */
  constructor(target: ImportTarget, output: ResolveOutput, people: PeopleChecks, identifies: boolean) {
    super(target, output);
    this.#people = people;
    this.#identifies = identifies;
  }

  override add(append: NumberedAppend): Promise<void> | undefined {
    return append.person?.vendor === undefined ? this.target.add(append) : super.add(append);
  }

  protected async pass(records: readonly NumberedAppend[][]): Promise<void> {
    const passed = await Promise.all(records.map((appends) => this.#passedOf(appends)));
    for (const [at, appends] of records.entries()) {
      if (this.isAfterStop(appends)) return;
      if (passed[at] === undefined) this.result.suppressed.add(appends);
      for (const append of passed[at] ?? []) await this.target.add(append);
    }
  }

  /** Undefined for a removed record. */
  async #passedOf(appends: NumberedAppend[]): Promise<NumberedAppend[] | undefined> {
    const { identities, suppressions } = this.#people;
    const first = appends[0]!;
    const person = first.person!;
    const { contact, ownEmail } = person;
    if (await suppressions.hasRemovedName(() => namesOf(appends), first)) return undefined;
    if (await this.#isLatePayment(appends)) return undefined;
    if (contact === undefined) return appends;
    const account = { email: ownEmail, ...accountOf(person), ...payerOf(person) };
    const accountRemovedAtMs = await suppressions.removalOf(account, first);
    // Under its contact, the sale would escape the suppression of its buyer.
    if (occurrenceOf(appends).atMs <= accountRemovedAtMs) return undefined;
    // Below feature level 9, a node cannot let a contact stand in.
    if (this.#identifies)
      return ownEmail || (await identities.knowsContacts()) ? forAccount(appends) : appends;
    // Under its contact, an order would bring a removed friend back.
    return ownEmail && (await suppressions.removalOf({ email: contact }, first)) > 0
      ? forAccount(appends)
      : appends;
  }

  /** A payment for a removed order does not bring its payer back. Below feature level 9, any payment may be one. */
  async #isLatePayment(appends: readonly NumberedAppend[]): Promise<boolean> {
    const { identities, suppressions } = this.#people;
    const sales = appends.filter(isSale);
    if (sales[0]?.events[0]?.type !== 'payment-received' || !(await identities.existed())) return false;
    const namesOfOrders = () => namesOfPaidOrders(SaleRecord.reportOf(sales, sales[0]!.person!.source));
    if ((await identities.knowsContacts()) && !(await suppressions.hasRemovedName(namesOfOrders, sales[0])))
      return false;
    const [answer] = await suppressions.ask([appends]);
    return Object(answer).status === 'suppressed';
  }
}

function namesOf(appends: readonly NumberedAppend[]): string[] {
  const { vendor, source, number } = appends[0]!.person!;
  const sales = appends.filter(isSale);
  if (sales.length > 0) return namesToCheck(SaleRecord.reportOf(sales, source));
  const isAccount = vendorOf(vendor).numbers === 'site' && number !== '';
  return isAccount ? [accountNameOf(vendorNumber(vendor!, source, number), occurrenceOf(appends).atMs)] : [];
}
