import type { RecordedEvent } from '../../../../client/types.js';
import type { Money } from '../../../../core/shop/customer-events.js';
import type { EventVersions } from './event-versions.js';
import { correctionId } from './event-versions.js';
import { type MoneyReport, storedReportOf } from './money-report.js';
import { areSeparate, isProvenSame, isSimilar, mayOverlap, shares, timeBetweenMs } from './same-money.js';
import { isShop } from './sources.js';

const MONEY_EVENTS: ReadonlySet<string> = new Set([
  'payment-received',
  'payment-refunded',
  'payment-corrected',
]);

/** Reports from other sources that may be about the same money as a given report, and are not yet in its group. */
export interface Overlap {
  readonly proven: readonly MoneyReport[];
  /** Empty if there is a proof. The likeliest comes first. */
  readonly similar: readonly MoneyReport[];
}

/** All reports of payments and refunds of one customer. Reports about the same money form a group, which counts once. */
export class MoneyLedger {
  readonly #byId = new Map<string, MoneyReport>();
  /** By source, order number, reference and amount. This keeps searches short for a customer with many payments. */
  readonly #byKey = new Map<string, Set<MoneyReport>>();
  readonly #sources = new Set<string>();
  readonly #groups = new Map<MoneyReport, ReadonlySet<MoneyReport>>();

  constructor(versions: EventVersions, events: readonly RecordedEvent[]) {
    const seen = new Set<string>();
    for (const { type, appendId } of events) {
      if (!MONEY_EVENTS.has(type) || seen.has(appendId)) continue;
      const stored = versions.of(appendId);
      seen.add(appendId);
      for (let number = 1; number < stored.appends.length; number++) seen.add(correctionId(appendId, number));
      const report = stored.appends[0]!.length === 1 ? storedReportOf(stored) : undefined;
      if (report !== undefined) this.add(report);
    }
    for (const report of this.#byId.values())
      this.join(
        report,
        [...report.sameAs].flatMap((id) => this.#byId.get(id) ?? []),
      );
  }

  get(id: string): MoneyReport | undefined {
    return this.#byId.get(id);
  }

  /** Call this again when a report's amount or evidence has changed. */
  add(report: MoneyReport): void {
    this.#byId.set(report.id, report);
    this.#sources.add(report.source);
    for (const key of keysOf(report, report.source))
      this.#byKey.set(key, (this.#byKey.get(key) ?? new Set<MoneyReport>()).add(report));
  }

  join(report: MoneyReport, others: readonly MoneyReport[]): void {
    if (others.length === 0) return;
    const group = this.groupWith(report, others);
    for (const member of group) this.#groups.set(member, group);
  }

  /** The group that the report would be in after joining the others. */
  groupWith(report: MoneyReport, others: readonly MoneyReport[] = []): ReadonlySet<MoneyReport> {
    return new Set([...others, report].flatMap((one) => [...(this.#groups.get(one) ?? [one])]));
  }

  overlapOf(report: MoneyReport): Overlap {
    const sources = [...this.#sources].filter((source) => source !== report.source);
    if (sources.length === 0) return { proven: [], similar: [] };
    const group = this.groupWith(report);
    const isOpen = (other: MoneyReport) => mayOverlap(report, other) && !group.has(other);
    const candidates = sources.flatMap((source) => this.#sharingKeys(report, source)).filter(isOpen);
    const { proven: byPayment, possible } = this.#refundsOfSamePayment(report, isOpen);
    const proven = this.#ofOneShop(report, [
      ...new Set([...candidates.filter((other) => isProvenSame(report, other)), ...byPayment]),
    ]);
    if (proven.length > 0 || group.size > 1) return { proven, similar: [] };
    const isUndecided = (other: MoneyReport) => !areSeparate(report, other);
    const similar = [
      ...possible.filter(isUndecided),
      ...candidates.filter((other) => this.#isSimilar(report, other)),
    ]
      .filter((other) => [...this.groupWith(other)].every((member) => mayOverlap(report, member)))
      .sort((a, b) => timeBetweenMs(report, a) - timeBetweenMs(report, b));
    return { proven, similar };
  }

  /**
   * Two shops may use the same order number, but a charge pays only one order: the one with its reference, or else the
   * nearest in time.
   */
  #ofOneShop(report: MoneyReport, others: readonly MoneyReport[]): MoneyReport[] {
    const shopOf = (one: MoneyReport) =>
      [...this.groupWith(one)].find(({ source }) => isShop(source))?.source;
    const distance = (other: MoneyReport) =>
      shares(report.references, other.references) ? -1 : timeBetweenMs(report, other);
    const shop = [report, ...others.toSorted((a, b) => distance(a) - distance(b))].map(shopOf).find(Boolean);
    return others.filter((other) => (shopOf(other) ?? shop) === shop);
  }

  /** Two refunds can be the same only if their payments can. */
  #isSimilar(one: MoneyReport, other: MoneyReport): boolean {
    if (!isSimilar(one, other)) return false;
    const [own, others] = [this.#paymentsOf(one), this.#paymentsOf(other)];
    if (own.length === 0 || others.length === 0) return true;
    const isAlone = (payment: MoneyReport) => !this.#groups.has(payment);
    return own.filter(isAlone).some((a) => others.filter(isAlone).some((b) => isSimilar(a, b)));
  }

  #refundsOfSamePayment(refund: MoneyReport, isOpen: (other: MoneyReport) => boolean) {
    const proven: MoneyReport[] = [];
    const possible: MoneyReport[] = [];
    const own = this.#paymentsOf(refund);
    for (const payment of own.flatMap((one) => [...this.groupWith(one)])) {
      if (payment.source === refund.source) continue;
      for (const other of this.#related(payment, 'payment-refunded').filter(isOpen)) {
        const payments = this.#paymentsOf(other);
        if (payments.includes(payment))
          (own.length === 1 && payments.length === 1 ? proven : possible).push(other);
      }
    }
    return { proven, possible };
  }

  /**
   * Returns the payment that a refund belongs to. Earlier versions stored no references, so there may be several
   * candidates.
   */
  #paymentsOf(refund: MoneyReport): MoneyReport[] {
    if (refund.type !== 'payment-refunded') return [];
    const payments = this.#related(refund, 'payment-received');
    const named = payments.filter((payment) =>
      refund.orderId === undefined
        ? shares(payment.references, refund.references)
        : payment.orderId === refund.orderId,
    );
    if (named.length > 0 || !isAnonymous(refund)) return named;
    const { amount, atMs = Number.POSITIVE_INFINITY } = refund;
    const covering = payments.filter(
      (payment) => covers(payment.amount, amount) && (payment.atMs ?? 0) <= atMs,
    );
    // A refund without its own time has the time of its payment.
    const simultaneous = covering.filter((payment) => payment.atMs === atMs);
    return simultaneous.length > 0 ? simultaneous : covering;
  }

  /** Reports of the same source that may be about the same payment. */
  #related(report: MoneyReport, type: MoneyReport['type']): MoneyReport[] {
    const { source } = report;
    const all = isAnonymous(report)
      ? [...(this.#byKey.get(`${source} all`) ?? [])]
      : [...this.#sharingKeys(report, source, false), ...(this.#byKey.get(`${source} anonymous`) ?? [])];
    return [...new Set(all)].filter((other) => other.type === type);
  }

  #sharingKeys(report: MoneyReport, source: string, byAmount = true): MoneyReport[] {
    const keys = [...evidenceKeys(report, source), ...(byAmount ? [amountKey(report, source)] : [])];
    return [...new Set(keys.flatMap((key) => [...(this.#byKey.get(key) ?? [])]))];
  }
}

/**
 * Returns what a group lacks in the customer's sums, which is negative if it counts too much. The source that reports
 * the most is right: it has the newer export, or knows of a second charge or a gift card. Reports in another currency
 * add nothing.
 */
export function shortfallOf(group: ReadonlySet<MoneyReport>): Money[] {
  const reports = [...group];
  const isCounted = ({ counted, amount }: MoneyReport) => (counted.get(amount.currency) ?? 0) !== 0;
  const { currency } = (reports.find(isCounted) ?? reports[0]!).amount;
  const bySource = new Map<string, number>();
  const shortfall = new Map([[currency, 0]]);
  for (const { source, amount, counted } of reports) {
    if (amount.currency === currency) bySource.set(source, (bySource.get(source) ?? 0) + amount.amountMinor);
    for (const [code, minor] of counted) shortfall.set(code, (shortfall.get(code) ?? 0) - minor);
  }
  shortfall.set(currency, shortfall.get(currency)! + Math.max(...bySource.values()));
  return [...shortfall].map(([code, amountMinor]) => ({ amountMinor, currency: code }));
}

function keysOf(report: MoneyReport, source: string): string[] {
  const anonymous = isAnonymous(report) ? [`${source} anonymous`] : [];
  return [...evidenceKeys(report, source), amountKey(report, source), `${source} all`, ...anonymous];
}

function evidenceKeys({ orderNumbers, references }: MoneyReport, source: string): string[] {
  return [...orderNumbers, ...references].map((text) => `${source} id ${text}`);
}

function amountKey({ amount }: MoneyReport, source: string): string {
  return `${source} amount ${amount.currency} ${amount.amountMinor}`;
}

function isAnonymous({ orderId, references }: MoneyReport): boolean {
  return orderId === undefined && references.size === 0;
}

function covers(payment: Money, refund: Money): boolean {
  return payment.currency === refund.currency && payment.amountMinor >= refund.amountMinor;
}
