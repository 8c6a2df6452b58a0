import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { isModelFault } from '../../core/model/model-fault.js';
import { checkOrdinary } from '../../core/reserved-names.js';
import type { Identifier, IdentifyRequest } from '../../core/shop/people.js';
import { withdrawalsOf } from '../../core/shop/profile/decide.js';
import { accountsAmong } from '../../core/shop/remaining-records.js';
import { type NodeReportResult, SUPPRESSED } from '../../core/shop/reports.js';
import type { Report } from '../../core/shop/sales/report.js';
import { reportedSaleOf, saleNameOf } from '../../core/shop/sales/suppression-names.js';
import type { RejectionReason } from '../../core/shop/write-keys.js';
import { uuidBytes } from '../../lib/uuid/uuid.js';
import { searchPayers } from '../base/find-customers-by-index.js';
import { writesBuiltInCustomer } from '../base/read-built-in-customer.js';
import { ANY, InnerContext } from '../base/reserved-streams.js';
import { byStrength, CUSTOMER_ID } from '../identity/identifiers.js';
import { screenReport } from '../identity/order-tombstones.js';
import { forCustomer } from '../people/write-for-sender.js';
import { keepRequest } from '../removal/vendor-deletions.js';
import type { DeliveredCustomer } from '../reports/delivered-customer.js';
import { claimImportedAccount, isAccountRemoved } from '../reports/imported-account.js';
import { reportProfile } from '../reports/report-profile.js';
import type { Reporter, ReporterParts, SaleOptions, SaleResult } from '../reports/reporter.js';
import type { SaleSettler } from '../reports/sale-settler.js';
import { proposed } from '../reports/sale-streams.js';
import { asRejection } from '../tracking/message-writer.js';
import type { DeliveryResult } from '../write-keys/delivery-counts.js';
import { Rejection } from '../write-keys/rejections.js';
import { WEBHOOK_LIMITS } from '../write-keys/webhook-limits.js';
import { findAnonymisedOrder, suppressAnonymisedOrder } from './anonymised-order.js';
import { cancelDeletedOrder, cancelIfDeleted, dateDeletion } from './deleted-order.js';
import type { DeletionRequests } from './deletion-requests.js';
import type { LostWebhooks } from './lost-webhooks.js';
import { besideLocalNumber, checkSharedNumber, checkSharedPhone } from './shared-number.js';
import type { DeliveryWarning, DeliveryWrite, Meaning } from './vendors/delivery.js';
import { withNameOnSale } from './vendors/read-sale.js';

const REASONS: Record<Extract<Meaning, { kind: 'rejected' }>['reason'], RejectionReason> = {
  unreadable: 'invalid-message',
  'no-customer': 'no-identity',
  'api-version': 'api-version',
  'test-mode': 'test-mode',
  'other-account': 'invalid-message',
};

export interface DeliveryParts extends ReporterParts {
  readonly reporter: Reporter;
  readonly settler: SaleSettler;
  readonly deletions: DeletionRequests;
  readonly losses: LostWebhooks;
}

/** Does what one webhook asks for, and collects what its operator should see. Every step can be repeated. */
export class DeliveryWriter {
  readonly rejections: Rejection[] = [];
  /** The writes that the model's code has failed on. They count as rejected, and the receiver decides on the answer. */
  readonly faults: RingfoldError[] = [];
  readonly warnings: DeliveryWarning[] = [];
  /** The ids and identifiers of the customers that the webhook is about. */
  readonly names: Identifier[] = [];
  readonly #parts: DeliveryParts;
  readonly #keyName: string;
  readonly #onLoss: () => void;
  readonly #context: CallContext;
  /** A partition that an opt-out could not search. The webhook fails after all who can be reached have it. */
  #unreached: RingfoldError | undefined;

  /** @param onLoss is called if the webhook cannot be applied, although the model has not refused it */
  constructor(parts: DeliveryParts, keyName: string, onLoss: () => void, context: CallContext) {
    this.#onLoss = onLoss;
    this.#parts = parts;
    this.#keyName = keyName;
    this.#context = new InnerContext(context);
  }

  /** @throws a failure after which the vendor should send the webhook again */
  async write(meaning: Meaning & { readonly topic?: string }): Promise<DeliveryResult> {
    const { topic = '' } = meaning;
    switch (meaning.kind) {
      case 'ignored':
        return 'ignored';
      case 'unread':
        this.warnings.push({ code: 'topic-unread', message: meaning.message });
        return 'unread';
      case 'rejected':
        return this.#rejectAsLost(new Rejection(REASONS[meaning.reason], meaning.message));
      case 'deletion':
        return await this.#requestDeletion(meaning.number, meaning.customer, topic).catch((thrown) =>
          this.#rejectAsLost(thrown),
        );
      case 'erased-buyer':
        return await this.#requestBuyerDeletion(meaning.report, topic).catch((thrown) =>
          this.#rejectAsLost(thrown),
        );
      case 'writes':
        this.warnings.push(...meaning.warnings);
        return await this.#writeAll(
          writesBuiltInCustomer(this.#parts.model) ? withNameOnSale(meaning.writes) : meaning.writes,
        );
    }
  }

  /** A rejected write does not stop the others, because one of them may withdraw a consent. */
  async #writeAll(writes: readonly DeliveryWrite[]): Promise<DeliveryResult> {
    const results: DeliveryResult[] = [];
    let stored: NodeReportResult | undefined;
    for (const [at, write] of writes.entries()) {
      if ('customer' in write) this.names.push(...namesOf(write.customer));
      if ('customer' in write && write.customer.contact)
        this.names.push({ kind: 'email', value: write.customer.contact });
      try {
        const result: SaleResult =
          stored ?? (await this.#writeOne(await this.#withFreeId(write), writes[at + 1]));
        const { status, customerId, warnings } = result;
        stored = result.ofProfile;
        results.push(status);
        if (status === 'suppressed') break;
        if (customerId !== '') this.names.push({ kind: CUSTOMER_ID, value: customerId });
        // Drop the warning `outdated`, because webhooks arrive out of order all the time.
        this.warnings.push(...warnings.filter(({ code }) => code !== 'outdated'));
        if (write.kind === 'profile')
          this.warnings.push(...(await checkSharedNumber(this.#parts, write, result, this.#context)));
      } catch (thrown) {
        results.push(this.#reject(thrown));
      }
    }
    if (this.#unreached !== undefined) throw this.#unreached;
    const [first] = writes;
    if (first?.kind === 'sale' && !results.includes('suppressed'))
      this.warnings.push(...(await checkSharedPhone(this.#parts.people, first.customer, this.#context)));
    return (
      (['rejected', 'stored', 'suppressed'] as const).find((one) => results.includes(one)) ?? 'unchanged'
    );
  }

  async #withFreeId(write: DeliveryWrite): Promise<DeliveryWrite> {
    if (!('customer' in write)) return write;
    return { ...write, customer: await besideLocalNumber(this.#parts.people, write.customer, this.#context) };
  }

  /** @param next the following write. If it is the profile of a sale's buyer, the sale may store it too. */
  async #writeOne(write: DeliveryWrite, next: DeliveryWrite | undefined): Promise<SaleResult> {
    const firstReads =
      write.kind === 'sale'
        ? this.#parts.reporter.startReads(write.report, write.customer, this.#context)
        : undefined;
    if ('customer' in write && write.customer.account !== undefined) {
      const { people } = this.#parts;
      if (write.kind === 'profile') people.earlyReads.start(write.customer, this.#context);
      if (await isAccountRemoved(people, write.customer.account, this.#context)) return SUPPRESSED;
      const withdraws = write.kind === 'profile' && withdrawalsOf(write.statement) !== undefined;
      const missing = await claimImportedAccount(people, write.customer, withdraws, this.#context);
      if (withdraws) this.#unreached ??= missing;
    }
    return await this.#store(write, next, firstReads);
  }

  #store(
    write: DeliveryWrite,
    next: DeliveryWrite | undefined,
    firstReads: SaleOptions['firstReads'],
  ): Promise<SaleResult> {
    switch (write.kind) {
      case 'sale':
        return this.#writeSale(
          write,
          next?.kind === 'profile' && next.customer === write.customer ? next : undefined,
          firstReads,
        );
      case 'profile':
        return reportProfile(this.#parts, write, write.customer, this.#context);
      case 'refund':
        return this.#writeRefund(write);
      case 'deleted-order':
        return cancelDeletedOrder(this.#parts, write, this.#onLoss, this.#context);
      case 'event':
        return this.#writeEvent(write);
    }
  }

  async #writeSale(
    { report, billingName, customer: { importedId, ...customer } }: Extract<DeliveryWrite, { kind: 'sale' }>,
    profile: SaleOptions['profile'],
    firstReads: SaleOptions['firstReads'],
  ): Promise<SaleResult> {
    const { people, reporter } = this.#parts;
    if (importedId !== undefined && (await this.#hasExisted(importedId))) {
      // The imported customer claims its phone number, so that the number links the buyer to it.
      const { status } = await people.identify({ ...customer, customerId: importedId }, this.#context);
      if (status === 'suppressed') return SUPPRESSED;
    }
    const hasDated = await dateDeletion(this.#parts, report, await firstReads!.screening, this.#context);
    const result = await reporter.reportSale(
      report,
      customer,
      { keepsAddress: true, profile, billingName, firstReads: hasDated ? undefined : firstReads },
      this.#context,
    );
    if (result.customerId === '') await cancelIfDeleted(this.#parts, report, this.#context);
    return result;
  }

  async #hasExisted(customerId: string): Promise<boolean> {
    const { people } = this.#parts;
    if ((await people.holderOf(customerId, this.#context)) !== undefined) return true;
    return await people.wasRemoved({ kind: CUSTOMER_ID, value: customerId }, this.#context);
  }

  async #writeRefund({
    paymentId,
    report,
  }: Extract<DeliveryWrite, { kind: 'refund' }>): Promise<NodeReportResult> {
    const { people, reporter, clock } = this.#parts;
    const {
      customerIds: [customerId],
      lacksIndex,
    } = await searchPayers(this.#parts, paymentId, this.#context);
    if (lacksIndex)
      throw new Rejection(
        'unknown-order',
        'it names no customer, and the model lacks the built-in index `payment`',
      );
    if (customerId === undefined) {
      if ((await screenReport(people.services, report, this.#context)).keptOutAs) return SUPPRESSED;
      const cause = 'no customer has the payment that it refunds';
      if (clock.nowMs() - (report.asOfMs ?? 0) < WEBHOOK_LIMITS.waitingMsMax)
        throw new RingfoldError('UNAVAILABLE', cause);
      this.#onLoss();
      throw new Rejection('unknown-order', `${cause}; import the payment, and send the webhook again`);
    }
    this.names.push({ kind: CUSTOMER_ID, value: customerId });
    // If several customers have had the payment, the ledger chooses among them.
    const customer = { customerId, identifiers: [], isPassive: true };
    return await reporter.reportSale(report, customer, { keepsAddress: false }, this.#context);
  }

  async #writeEvent({
    customer,
    aggregate,
    appendId,
    event,
  }: Extract<DeliveryWrite, { kind: 'event' }>): Promise<NodeReportResult> {
    // Refuse reserved names. The internal calls below could append to reserved aggregates, and a mapping must not.
    checkOrdinary(customer.customerId ?? '', aggregate);
    const append = {
      aggregateType: aggregate,
      appendId: uuidBytes(appendId)!,
      expected: ANY,
      events: [proposed(event)],
    };
    const { people, calls } = this.#parts;
    const result = await forCustomer(
      people,
      customer,
      this.#context,
      async ({ customerId, notRemovedAfter }) => {
        try {
          const { repeated } = await calls.append({ ...append, customerId, notRemovedAfter }, this.#context);
          return { status: repeated ? 'unchanged' : 'stored', customerId } as const;
        } catch (thrown) {
          if (Object(thrown).code !== 'APPEND_ID_REUSED') throw thrown;
          throw new Rejection(
            'invalid-message',
            "another event is stored under this event's key; make the key in the mapping unique",
          );
        }
      },
    );
    return result === 'suppressed' ? SUPPRESSED : { ...result, events: [], warnings: [] };
  }

  /**
   * Lists a deletion request without linking customers. If no customer matches, it is listed under an id that begins
   * with `not-found/`.
   */
  async #requestDeletion(number: string, named: DeliveredCustomer, topic: string): Promise<DeliveryResult> {
    const { people, deletions, clock } = this.#parts;
    const customer = await besideLocalNumber(people, named, this.#context);
    const missing = await claimImportedAccount(people, { ...customer, isPassive: true }, true, this.#context);
    if (missing !== undefined) throw missing;
    const names = namesOf(customer);
    this.names.push(...names);
    const cause = { kind: 'customer', id: number, topic, name: accountsAmong(names)[0] ?? number };
    for (const name of names) {
      const customerId = await people.holderOf(name.kind === CUSTOMER_ID ? name.value : name, this.#context);
      if (customerId === undefined) continue;
      await deletions.add(this.#keyName, customerId, this.#context, cause);
      return 'deletion-request';
    }
    for (const name of names) {
      if (!(await people.wasRemoved(name, this.#context))) continue;
      await keepRequest(people.services, name, { ...cause, keyName: this.#keyName }, this.#context);
      return 'suppressed';
    }
    const customerId = `not-found/${this.#keyName}/${number || clock.nowMs()}`;
    // Attach only the strongest identifier. The vendor's number finds the customer if its webhooks come late, while an
    // address would also match a later account.
    const identifiers = customer.identifiers.toSorted(byStrength).slice(0, 1);
    await people.identify({ customerId, identifiers, isGuest: true, isPassive: true }, this.#context);
    await deletions.add(this.#keyName, customerId, this.#context, cause);
    return 'deletion-request';
  }

  /** Requests the deletion of an order's buyer. An unknown order is suppressed, in case its webhooks come late. */
  async #requestBuyerDeletion(report: Report, topic: string): Promise<DeliveryResult> {
    const { people, deletions } = this.#parts;
    const sale = reportedSaleOf(report);
    if (sale === undefined) return 'ignored';
    const cause = { kind: 'order', id: String(Object(report.lines[0]!.data).orderId), topic, name: sale };
    const { orders, lacksIndex } = await findAnonymisedOrder(this.#parts, report, this.#context);
    if (lacksIndex)
      throw new Rejection(
        'unknown-order',
        "the shop has erased this order's buyer, but the model lacks the built-in index `order`; remove the buyer yourself",
      );
    for (const order of orders) {
      const { customerId } = order;
      this.names.push({ kind: CUSTOMER_ID, value: customerId });
      await deletions.add(this.#keyName, customerId, this.#context, {
        ...cause,
        name: saleNameOf(order) ?? sale,
      });
    }
    if (orders.length > 0) return 'deletion-request';
    await suppressAnonymisedOrder(
      people.services,
      report,
      { ...cause, keyName: this.#keyName },
      this.#context,
    );
    return 'suppressed';
  }

  #rejectAsLost(thrown: unknown): 'rejected' {
    this.#reject(thrown);
    if (this.faults.length === 0) this.#onLoss();
    return 'rejected';
  }

  /** @throws a failure that will pass */
  #reject(thrown: unknown): 'rejected' {
    const rejection = asRejection(thrown, 'refused-by-model');
    if (rejection instanceof Rejection) this.rejections.push(rejection);
    else if (isModelFault(thrown)) this.faults.push(thrown);
    else throw thrown;
    return 'rejected';
  }
}

/** Returns the request's customer id and then its identifiers, the strongest first. */
function namesOf({ customerId, identifiers }: IdentifyRequest): Identifier[] {
  return [
    ...(customerId ? [{ kind: CUSTOMER_ID, value: customerId }] : []),
    ...identifiers.toSorted(byStrength),
  ];
}
