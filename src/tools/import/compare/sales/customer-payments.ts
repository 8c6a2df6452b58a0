import type { RecordedEvent } from '../../../../client/types.js';
import { RingfoldError } from '../../../../core/errors.js';
import type { NumberedAppend } from '../../imported-append.js';
import type { Decision } from '../comparison.js';
import { isSame } from '../event-difference.js';
import { isComparable, refusalOfAmount, wasMisread } from './changed-amounts.js';
import { differenceEvent, refusalByCluster } from './difference-events.js';
import { type EventVersions, quoting, type Versions } from './event-versions.js';
import { MoneyLedger, shortfallOf } from './money-ledger.js';
import {
  addEvidence,
  amountText,
  count,
  type MoneyLine,
  type MoneyReport,
  nounOf,
  reportOf,
  SEPARATE_FROM,
} from './money-report.js';
import { hasOtherTime, passedOn, type SalesContext } from './sales-context.js';
import {
  AMOUNT_MISREAD,
  COUNTED_ONCE,
  COUNTED_TWICE_BEFORE,
  MAY_COUNT_TWICE,
  TIME_STAYS,
} from './sales-remarks.js';
import { STRIPE, sourceOf } from './sources.js';

/** Bounds the metadata of an event. Later imports report any further similar payments again. */
const SEPARATE_FROM_MAX = 100;

/**
 * Compares the payments and refunds of a file with those of one customer, and appends what the sums lack.
 *
 * A line whose money another source has reported is stored as a `payment-corrected` of zero, with a link to that report.
 * Without it, a later file could match a second payment with the same report.
 */
export class CustomerPayments {
  readonly #context: SalesContext;
  readonly #versions: EventVersions;
  readonly #events: readonly RecordedEvent[];
  readonly #ledger: MoneyLedger;

  /** @param appends all appends that will be passed to `decide` */
  constructor(
    context: SalesContext,
    versions: EventVersions,
    events: readonly RecordedEvent[],
    appends: readonly NumberedAppend[],
  ) {
    this.#context = context;
    this.#versions = versions;
    this.#events = events;
    this.#ledger = new MoneyLedger(versions, eventsThatMatter(versions, events, appends));
  }

  /**
   * Payments come before their refunds, and proven matches before guesses, so no guess takes a proven match's partner.
   */
  inOrderOfDecision(appends: readonly NumberedAppend[]): NumberedAppend[] {
    const rank = (append: NumberedAppend) => {
      const report = reportOf(append.appendId, append.events[0]!);
      if (report?.type !== 'payment-received') return 2;
      return this.#ledger.overlapOf(report).proven.length > 0 ? 0 : 1;
    };
    const ranks = new Map(appends.map((append) => [append, rank(append)]));
    return [...appends].sort((a, b) => ranks.get(a)! - ranks.get(b)!);
  }

  async decide(append: NumberedAppend): Promise<Decision> {
    const event = append.events[0]!;
    const fresh = reportOf(append.appendId, event);
    const stored = this.#versions.find(append);
    if (stored === undefined)
      return fresh === undefined
        ? [append]
        : await this.#new({ append, report: fresh, amount: fresh.amount, stored });
    const report = this.#ledger.get(stored.appendId);
    if (fresh === undefined || report?.type !== fresh.type) return passedOn(append, stored);
    addEvidence(report, event);
    report.source = fresh.source;
    report.atMs = fresh.atMs ?? report.atMs;
    this.#ledger.add(report);
    return await this.#known({ append, report, amount: fresh.amount, stored }, stored);
  }

  /** Reverses what the line added to this customer, because it belongs to another one. */
  async withdraw(append: NumberedAppend): Promise<Decision> {
    const stored = this.#versions.find(append);
    const report = stored && this.#ledger.get(stored.appendId);
    if (report === undefined || report.amount.amountMinor === 0) return 'repeated';
    const amount = { ...report.amount, amountMinor: 0 };
    const events = append.events.map((event) => ({ ...event, data: { ...Object(event.data), amount } }));
    return await this.#settle({ append: { ...append, events }, report, amount, stored }, []);
  }

  async #new(line: MoneyLine): Promise<Decision> {
    const { append, report } = line;
    const { onOverlap, undecided } = this.#context;
    const refusal = append.record && undecided.get(append.record);
    if (refusal !== undefined) return refusal;
    const { proven, similar } = this.#ledger.overlapOf(report);
    const [likeliest] = similar;
    if (proven.length > 0) return await this.#settle(line, proven);
    if (likeliest !== undefined && onOverlap === 'fail') {
      const error = undecidedError(report, likeliest);
      if (append.record !== undefined) undecided.set(append.record, error);
      return error;
    }
    if (likeliest !== undefined && onOverlap === 'merge') return await this.#settle(line, [likeliest]);
    count(report, report.amount);
    this.#ledger.add(report);
    if (likeliest === undefined) return [this.#versions.add(append)];
    const ids = similar.slice(0, SEPARATE_FROM_MAX).map(({ id }) => id);
    for (const id of ids) report.separateFrom.add(id);
    const events = append.events.map((event) => ({
      ...event,
      metadata: { ...event.metadata, [SEPARATE_FROM]: ids },
    }));
    return [this.#versions.add({ ...append, events })];
  }

  async #known(line: MoneyLine, stored: Versions): Promise<Decision> {
    const { append, report } = line;
    const { onOverlap, remarks, changing } = this.#context;
    const isAlone = this.#ledger.groupWith(report).size === 1;
    const isCharge = report.source === STRIPE && report.type === 'payment-received';
    if (isCharge && hasOtherTime(stored.appends[0]![0]!, append.events[0]!)) remarks.add(TIME_STAYS, append);
    const hasChanged = !isSame(report.amount, line.amount);
    // The payment of an edited order waits for the same decision as the order.
    const isEdited = changing.has(append) && report.type === 'payment-received';
    if (hasChanged && isAlone && (isEdited || !isComparable(line))) return passedOn(append, stored);
    const isMisread = hasChanged && wasMisread(line, stored, this.#events);
    const refusal = hasChanged ? refusalOfAmount(line, stored, isMisread, this.#context) : undefined;
    if (refusal !== undefined) return refusal;
    const { proven, similar } = this.#ledger.overlapOf(report);
    if (similar.length > 0 && onOverlap === 'fail') remarks.add(MAY_COUNT_TWICE, append, append.events);
    const partners = onOverlap === 'merge' ? [...proven, ...similar.slice(0, 1)] : proven;
    if (isAlone && !hasChanged && partners.length === 0)
      return isComparable(line) ? 'repeated' : passedOn(append, stored);
    const decision = await this.#settle(line, partners);
    if (isMisread && !(decision instanceof RingfoldError)) remarks.add(AMOUNT_MISREAD, append);
    return decision;
  }

  /** Joins the report with its partners, takes its amount from the file, and appends what the group then lacks. */
  async #settle(line: MoneyLine, partners: readonly MoneyReport[]): Promise<Decision> {
    const { append, report, amount, stored } = line;
    const before = report.amount;
    report.amount = amount;
    const group = this.#ledger.groupWith(report, partners);
    const shortfall = shortfallOf(group);
    const differences = shortfall.filter(({ amountMinor }) => amountMinor !== 0);
    const isAsStored = stored !== undefined && partners.length === 0 && isSame(before, amount);
    if (group.size > 1 && differences.every(({ amountMinor }) => amountMinor > 0))
      this.#context.remarks.add(COUNTED_ONCE, append, append.events);
    if (isAsStored && differences.length === 0) return 'repeated';
    const events = (differences.length > 0 ? differences : shortfall.slice(0, 1)).map((difference) =>
      differenceEvent(line, difference, partners),
    );
    const refusal = await refusalByCluster(append, events, this.#context.probe);
    if (refusal !== undefined) {
      report.amount = before;
      if (differences.length > 0) return refusal;
      // The sums are right without the link, which the model cannot store.
      this.#ledger.join(report, partners);
      return 'repeated';
    }
    for (const difference of differences) count(report, difference);
    this.#ledger.add(report);
    this.#ledger.join(report, partners);
    const isTakenBack = differences.some(({ amountMinor }) => amountMinor < 0);
    if (isTakenBack && partners.length > 0) this.#context.remarks.add(COUNTED_TWICE_BEFORE, append);
    const statement = append.events[0]!;
    if (stored === undefined)
      return [this.#versions.add({ ...append, events: events.map((event) => quoting(event, statement)) })];
    const correction = this.#versions.correct(append, stored, statement, events);
    return [
      isTakenBack || this.#context.onChange === 'correct'
        ? { ...correction, writtenAs: 'corrected' }
        : correction,
    ];
  }
}

/** A source never overlaps with itself, so a long stream from one source need not be analysed again for each batch. */
function eventsThatMatter(
  versions: EventVersions,
  events: readonly RecordedEvent[],
  appends: readonly NumberedAppend[],
): readonly RecordedEvent[] {
  const sources = new Set(appends.map((append) => sourceOf(append.events[0]!)));
  for (const event of events) if (event.type.startsWith('payment-')) sources.add(sourceOf(event));
  return sources.size > 1 ? events : appends.flatMap((append) => versions.find(append)?.appends[0] ?? []);
}

function undecidedError(report: MoneyReport, other: MoneyReport): RingfoldError {
  const facts = [
    other.source === '' ? '' : ` from ${other.source}`,
    other.orderId === undefined ? '' : ` for order ${other.orderId}`,
    other.atMs === undefined ? '' : ` at ${new Date(other.atMs).toISOString()}`,
  ];
  return new RingfoldError(
    'APPEND_ID_REUSED',
    `its ${nounOf(report)} of ${amountText(report.amount)} may be the one that is stored${facts.join('')}, ` +
      'but no order number or payment reference proves it; --on-overlap merge counts such money once, ' +
      '--on-overlap keep counts both',
  );
}
