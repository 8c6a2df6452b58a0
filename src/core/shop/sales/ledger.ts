/**
 * The ledger makes an order or payment count once, however many sources report it and in whatever order. It reads a
 * stream's events back as what each source has stated, matches those statements, and computes the sums that the stream
 * should have. A writer appends the difference. docs/reference/sales.md states the rules for users.
 *
 * Terms:
 * - A *report* is what one source says about one order or payment at one time. It has a *line* for each of the order,
 *   its cancellation, its payment and its refund. It is *dated* if it says when the source knew this (`asOfMs`).
 * - An *entry* is a source's current version of one line in one stream, with the events that were appended for it.
 * - A *sale* is an order with its payments and refunds: all entries that match each other. Its *holder* is the customer
 *   whose stream has them.
 * - A *charge* is a payment or refund with an id of its own, such as Stripe's. An *ad hoc* entry comes from a plain
 *   append or from a file of no known vendor.
 * - A *balance* is the amount that a sale's entries of one kind should add up to.
 *
 * Example: a shop reports order 1001 of 50 as paid, so the stream gets `order-placed` and `payment-received`. Stripe
 * then reports a charge of 50 for that order. The sale has two payment entries, but its balance stays 50. So the stream
 * gets only a `payment-corrected` of 0, whose metadata records Stripe's line.
 *
 * Invariants:
 * - The code is pure, so nodes, imports and SQL tables apply the same rules.
 * - The events are the only state. Matches are computed anew, except those of undated files and the user's choices.
 * - Every decision is a difference. A repeated report changes no sum, and the next report repairs a wrong one.
 * - A decision is about one stream, and holds only at the revision that was read.
 *
 * Writers start at `planSale` and `decide`, and readers at `viewsOf`.
 *
 * Steps:
 * - `stored-report.ts` and `ledger-entry.ts` read events as entries.
 * - `match-orders.ts`, `match-payments.ts` and `possible-duplicates.ts` group the entries into orders and sales.
 * - `order-value.ts`, `source-totals.ts`, `provider-parts.ts` and `balances.ts` compare what a sale is worth with what
 *   its events have counted.
 * - `plan-sale.ts` and `decide.ts` choose a writer's stream, and return the difference as events.
 * - `copies-of-other-sources.ts` finds one order among the records that two sources have for unlinked customers.
 * - `sales-view.ts` lists a reader's orders, and the events that a person's fold skips or adds.
 */

import { derivedId, followingName, isOneRestored, type Sha256 } from './derived-ids.js';
import { EntryIndex } from './entry-index.js';
import { entryOf, isCharge, type LedgerEntry, restated } from './ledger-entry.js';
import { OrderTimeRepairs } from './order-time-repairs.js';
import { orderKey, referencesIn } from './payment-references.js';
import { entryKindOf, type Line, type Report, type SaleEvent } from './report.js';
import { entryId } from './report-request.js';
import { parseSaleData } from './sale-data.js';
import { type StoredReport, storedReportOf } from './stored-report.js';

/** Returns the orders and payments of one stream, or of a person's streams. Each stream's events must be in order. */
export function ledgerOf(events: Iterable<SaleEvent>, sha256: Sha256): Ledger {
  const ledger = new Ledger(sha256);
  for (const event of events) ledger.add(event);
  return ledger;
}

/** Turns stored events into entries. It does not match the entries; `salesOf` does that on demand. */
export class Ledger {
  readonly index = new EntryIndex();
  /** Meaningful only in the ledger of one whole stream. */
  readonly orderTimes = new OrderTimeRepairs(this.index);
  /** Whether any entry has ever moved to another customer. */
  hasMovesOut = false;
  hasNamesakes = false;
  readonly sha256: Sha256;
  /** The last event that was added for each customer, with its entry. */
  readonly #previous = new Map<string, { readonly event: SaleEvent; readonly entry: LedgerEntry }>();
  /**
   * The entries that are not in `#byNextId` yet. An import's correction refers to its entry only by a hashed append id.
   * Most streams have no such correction, so the hashes are computed on first use.
   */
  readonly #unhashed: LedgerEntry[] = [];
  readonly #byNextId = new Map<string, LedgerEntry>();
  readonly #correctionCounts = new Map<LedgerEntry, number>();

  constructor(sha256: Sha256) {
    this.sha256 = sha256;
  }

  /** Ignores events that are not about sales. */
  add(event: SaleEvent): void {
    if (entryKindOf(event.type) === undefined) return;
    const report = this.#reportOf(event);
    this.hasMovesOut ||= report.move === 'out';
    this.hasNamesakes ||= report.namesakeId !== undefined;
    const line = report.lines[0]!;
    const known = this.#entryOfEvent(event, report);
    // Create a new entry's array with its event in it. Pushing to an empty array would reserve memory for 16 more.
    const entry =
      known !== undefined && report.isRepair ? known : this.#applyLine(event, report, line, known, [event]);
    known?.events.push(event);
    this.orderTimes.add(event, entry);
    if (entry.events.length === 1) this.#unhashed.push(entry);
    for (const other of report.lines.slice(1))
      this.#applyLine(event, report, other, this.find(event.customerId, report, other), []);
    this.#previous.set(event.customerId, { event, entry });
  }

  /**
   * Returns the stored entry that a line updates, if any. A file's line also matches an entry with another source,
   * because earlier releases stored some lines without theirs.
   */
  find(
    customerId: string,
    { source, entrance, shop, namesakeId, asOfMs, move }: Omit<Report, 'lines'>,
    line: Line,
  ): LedgerEntry | undefined {
    const kind = entryKindOf(line.type)!;
    const withId = (id: string) =>
      this.index.withId(id).filter((one) => one.customerId === customerId && one.kind === kind);
    const entries = withId(line.id);
    const isOfFile = (one: LedgerEntry) => entrance === 'file' && one.entrance !== 'report';
    const found = entries.find((one) => one.source === source) ?? entries.find(isOfFile);
    const { orderId } = parseSaleData(line.data);
    if (found === undefined && entrance === 'tracking' && move !== undefined && orderId !== undefined)
      return this.index
        .withNumber(orderKey(orderId))
        .filter((one) => one.customerId === customerId && one.kind === kind && one.entrance === entrance)
        .find((one) => one.asOfMs === asOfMs && isOneRestored(one.id, line.id));
    if (
      found !== undefined ||
      entrance !== 'report' ||
      shop === undefined ||
      namesakeId !== undefined ||
      orderId === undefined ||
      line.scope
    )
      return found;
    // Earlier releases stored the shop only in the append id, together with the file's spelling of the order id.
    const spelling = orderId.startsWith('#') ? orderKey(orderId) : `#${orderId}`;
    return withId(entryId(this.sha256, shop, kind, spelling)).find((one) => one.source === source);
  }

  /**
   * Reads an event as a report. Early releases did not mark imported events, and a program may name a vendor as its
   * source too. So an unmarked event counts as imported only if it has the append id that an import would give it.
   */
  #reportOf(event: SaleEvent): StoredReport {
    const report = storedReportOf(event);
    if (report.entrance !== 'file' || event.isImported || report.isNamed || report.isQuoted) return report;
    const name = parseSaleData(event.data).orderId ?? referencesIn(event.metadata)[0];
    const isImport =
      name === undefined || entryId(this.sha256, '', entryKindOf(event.type)!, name) === event.appendId;
    return isImport ? report : { ...report, entrance: 'append' };
  }

  #entryOfEvent(event: SaleEvent, report: StoredReport): LedgerEntry | undefined {
    const { customerId, appendId } = event;
    const previous = this.#previous.get(customerId);
    if (report.isNamed) {
      if (report.isQuoted && report.entrance === 'file') this.#correctedBy(event);
      return this.find(customerId, report, report.lines[0]!);
    }
    if (previous?.event.appendId === appendId) return report.isQuoted ? previous.entry : undefined;
    const corrected = report.isQuoted ? this.#correctedBy(event) : undefined;
    return corrected ?? this.find(customerId, report, report.lines[0]!);
  }

  /** Returns the entry that an imported correction belongs to, and from then on expects that entry's next correction. */
  #correctedBy({ customerId, appendId }: SaleEvent): LedgerEntry | undefined {
    for (const entry of this.#unhashed.splice(0)) {
      const number = (this.#correctionCounts.get(entry) ?? 0) + 1;
      const nextId = derivedId(this.sha256, followingName(entry.events[0]!.appendId, 'correction', number));
      this.#byNextId.set(nextId + entry.customerId, entry);
    }
    const entry = this.#byNextId.get(appendId + customerId);
    if (entry === undefined) return undefined;
    this.#byNextId.delete(appendId + customerId);
    this.#correctionCounts.set(entry, (this.#correctionCounts.get(entry) ?? 0) + 1);
    this.#unhashed.push(entry);
    return entry;
  }

  #applyLine(
    event: SaleEvent,
    report: StoredReport,
    line: Line,
    known: LedgerEntry | undefined,
    eventsIfNew: SaleEvent[],
  ): LedgerEntry {
    const fresh = entryOf(report, line, event, eventsIfNew);
    if (known === undefined) return this.index.add(this.#inContext(fresh, event, report));
    // Earlier releases marked a charge that had moved to another customer only by its amount.
    const hasLeft = !report.isNamed && isCharge(known) && fresh.amount?.amountMinor === 0;
    return this.index.replace(known, restated(known, hasLeft ? { ...fresh, move: 'out' } : fresh));
  }

  /** Adjusts a new entry by the event before it. Several events of one plain append each get an id of their own. */
  #inContext(entry: LedgerEntry, event: SaleEvent, { isNamed }: StoredReport): LedgerEntry {
    const previous = this.#previous.get(event.customerId);
    if (previous === undefined || isNamed) return entry;
    if (previous.event.appendId === event.appendId) return { ...entry, id: `${entry.id}/${event.revision}` };
    // Earlier releases stored a provider's refund without references, right after its payment.
    const isAnonymous = (one: LedgerEntry) => isCharge(one) && one.references.length === 0;
    const follows = entry.kind === 'refund' && previous.entry.kind === 'payment';
    return follows && isAnonymous(entry) && isAnonymous(previous.entry)
      ? { ...entry, sameAs: [...entry.sameAs, previous.entry.id] }
      : entry;
  }
}
