import { entryOf, isCharge, type LedgerEntry, restated } from './claim.js';
import { derivedId, followingName, type Sha256 } from './derived-ids.js';
import { EntryIndex } from './entry-index.js';
import { orderKey, referencesIn, textOf } from './evidence.js';
import { entryKindOf, type Line, type Report, type SaleEvent } from './report.js';
import { entryId } from './sale-report.js';
import { type StoredReport, storedReportOf } from './stored-report.js';

/** Returns the orders and payments of one stream, or of a person's streams. Each stream's events must be in order. */
export function ledgerOf(events: Iterable<SaleEvent>, sha256: Sha256): Ledger {
  const ledger = new Ledger(sha256);
  for (const event of events) ledger.add(event);
  return ledger;
}

/** Reads stored events as claims. It stores no matches: they follow from the set of claims, whatever their order. */
export class Ledger {
  readonly index = new EntryIndex();
  /** Whether any claim has ever left for another customer. */
  hasMovesOut = false;
  readonly #sha256: Sha256;
  /** By customer. */
  readonly #previous = new Map<string, { readonly event: SaleEvent; readonly entry: LedgerEntry }>();
  /** An import's correction names its claim only by a derived append id. Most streams never need these digests. */
  readonly #unhashed: LedgerEntry[] = [];
  readonly #byNextId = new Map<string, LedgerEntry>();
  readonly #correctionCounts = new Map<LedgerEntry, number>();

  constructor(sha256: Sha256) {
    this.#sha256 = sha256;
  }

  /** Ignores events that are not about sales. */
  add(event: SaleEvent): void {
    if (entryKindOf(event.type) === undefined) return;
    const report = this.#reportOf(event);
    this.hasMovesOut ||= report.move === 'out';
    const line = report.lines[0]!;
    const known = this.#entryOfEvent(event, report);
    // A new claim starts with its event, because `push` would reserve room for 16 more.
    const entry =
      known !== undefined && report.isRepair ? known : this.#applyLine(event, report, line, known, [event]);
    known?.events.push(event);
    if (entry.events.length === 1) this.#unhashed.push(entry);
    for (const other of report.lines.slice(1))
      this.#applyLine(event, report, other, this.find(event.customerId, report, other), []);
    this.#previous.set(event.customerId, { event, entry });
  }

  /** Returns the claim that a line restates. Earlier releases stored some lines of files without their source. */
  find(
    customerId: string,
    { source, entrance, shop }: Omit<Report, 'lines'>,
    line: Line,
  ): LedgerEntry | undefined {
    const kind = entryKindOf(line.type)!;
    const withId = (id: string) =>
      this.index.withId(id).filter((one) => one.customerId === customerId && one.kind === kind);
    const entries = withId(line.id);
    const isOfFile = (one: LedgerEntry) => entrance === 'file' && one.entrance !== 'report';
    const found = entries.find((one) => one.source === source) ?? entries.find(isOfFile);
    const orderId = textOf(Object(line.data).orderId);
    if (
      found !== undefined ||
      entrance !== 'report' ||
      shop === undefined ||
      orderId === undefined ||
      line.scope
    )
      return found;
    // Earlier releases stored the shop only in the append id, together with the file's spelling of the order id.
    const spelling = orderId.startsWith('#') ? orderKey(orderId) : `#${orderId}`;
    return withId(entryId(this.#sha256, shop, kind, spelling)).find((one) => one.source === source);
  }

  /** An unmarked event that names a vendor is an early import only if it has the id that an import gives it. */
  #reportOf(event: SaleEvent): StoredReport {
    const report = storedReportOf(event);
    if (report.entrance !== 'file' || event.isImported || report.isNamed || report.isQuoted) return report;
    const name = textOf(Object(event.data).orderId) ?? referencesIn(event.metadata)[0];
    const isImport =
      name === undefined || entryId(this.#sha256, '', entryKindOf(event.type)!, name) === event.appendId;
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

  #correctedBy({ customerId, appendId }: SaleEvent): LedgerEntry | undefined {
    for (const entry of this.#unhashed.splice(0)) {
      const number = (this.#correctionCounts.get(entry) ?? 0) + 1;
      const nextId = derivedId(this.#sha256, followingName(entry.events[0]!.appendId, 'correction', number));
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
