import { type Claim, claimOf, isCharge, restated } from './claim.js';
import { ClaimIndex } from './claim-index.js';
import { derivedId, followingName, type Sha256 } from './derived-ids.js';
import { orderKey, referencesIn, textOf } from './evidence.js';
import { factOf, type Line, type Report, type SaleEvent } from './report.js';
import { claimId } from './sale-report.js';
import { type StoredReport, storedReportOf } from './stored-report.js';

/** Returns the orders and payments of one stream, or of a person's streams. Each stream's events must be in order. */
export function ledgerOf(events: Iterable<SaleEvent>, sha256: Sha256): Ledger {
  const ledger = new Ledger(sha256);
  for (const event of events) ledger.add(event);
  return ledger;
}

/** Reads stored events as claims. It stores no matches: they follow from the set of claims, whatever their order. */
export class Ledger {
  readonly index = new ClaimIndex();
  /** Whether any claim has ever left for another customer. */
  hasWithdrawals = false;
  readonly #sha256: Sha256;
  /** By customer. */
  readonly #previous = new Map<string, { readonly event: SaleEvent; readonly claim: Claim }>();
  /** An import's correction names its claim only by a derived append id. Most streams never need these digests. */
  readonly #unhashed: Claim[] = [];
  readonly #byNextId = new Map<string, Claim>();
  readonly #correctionCounts = new Map<Claim, number>();

  constructor(sha256: Sha256) {
    this.#sha256 = sha256;
  }

  /** Ignores events that are not about sales. */
  add(event: SaleEvent): void {
    if (factOf(event.type) === undefined) return;
    const report = this.#reportOf(event);
    this.hasWithdrawals ||= report.move === 'out';
    const line = report.lines[0]!;
    const known = this.#claimBehind(event, report);
    // A new claim starts with its event, because `push` would reserve room for 16 more.
    const claim =
      known !== undefined && report.isMend ? known : this.#state(event, report, line, known, [event]);
    known?.events.push(event);
    if (claim.events.length === 1) this.#unhashed.push(claim);
    for (const other of report.lines.slice(1))
      this.#state(event, report, other, this.find(event.customerId, report, other), []);
    this.#previous.set(event.customerId, { event, claim });
  }

  /** Returns the claim that a line restates. Earlier releases stored some lines of files without their source. */
  find(customerId: string, { source, entrance, shop }: Omit<Report, 'lines'>, line: Line): Claim | undefined {
    const fact = factOf(line.type)!;
    const withId = (id: string) =>
      this.index.withId(id).filter((one) => one.customerId === customerId && one.fact === fact);
    const claims = withId(line.id);
    const isOfFile = (one: Claim) => entrance === 'file' && one.entrance !== 'report';
    const found = claims.find((one) => one.source === source) ?? claims.find(isOfFile);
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
    return withId(claimId(this.#sha256, shop, fact, spelling)).find((one) => one.source === source);
  }

  /** An unmarked event that names a vendor is an early import only if it has the id that an import gives it. */
  #reportOf(event: SaleEvent): StoredReport {
    const report = storedReportOf(event);
    if (report.entrance !== 'file' || event.isImported || report.isNamed || report.isQuoted) return report;
    const name = textOf(Object(event.data).orderId) ?? referencesIn(event.metadata)[0];
    const isImport =
      name === undefined || claimId(this.#sha256, '', factOf(event.type)!, name) === event.appendId;
    return isImport ? report : { ...report, entrance: 'append' };
  }

  #claimBehind(event: SaleEvent, report: StoredReport): Claim | undefined {
    const { customerId, appendId } = event;
    const previous = this.#previous.get(customerId);
    if (report.isNamed) {
      if (report.isQuoted && report.entrance === 'file') this.#correctedBy(event);
      return this.find(customerId, report, report.lines[0]!);
    }
    if (previous?.event.appendId === appendId) return report.isQuoted ? previous.claim : undefined;
    const corrected = report.isQuoted ? this.#correctedBy(event) : undefined;
    return corrected ?? this.find(customerId, report, report.lines[0]!);
  }

  #correctedBy({ customerId, appendId }: SaleEvent): Claim | undefined {
    for (const claim of this.#unhashed.splice(0)) {
      const number = (this.#correctionCounts.get(claim) ?? 0) + 1;
      const nextId = derivedId(this.#sha256, followingName(claim.events[0]!.appendId, 'correction', number));
      this.#byNextId.set(nextId + claim.customerId, claim);
    }
    const claim = this.#byNextId.get(appendId + customerId);
    if (claim === undefined) return undefined;
    this.#byNextId.delete(appendId + customerId);
    this.#correctionCounts.set(claim, (this.#correctionCounts.get(claim) ?? 0) + 1);
    this.#unhashed.push(claim);
    return claim;
  }

  #state(
    event: SaleEvent,
    report: StoredReport,
    line: Line,
    known: Claim | undefined,
    eventsIfNew: SaleEvent[],
  ): Claim {
    const fresh = claimOf(report, line, event, eventsIfNew);
    if (known === undefined) return this.index.add(this.#inContext(fresh, event, report));
    // Earlier releases marked a charge that had moved to another customer only by its amount.
    const hasLeft = !report.isNamed && isCharge(known) && fresh.amount?.amountMinor === 0;
    return this.index.replace(known, restated(known, hasLeft ? { ...fresh, move: 'out' } : fresh));
  }

  #inContext(claim: Claim, event: SaleEvent, { isNamed }: StoredReport): Claim {
    const previous = this.#previous.get(event.customerId);
    if (previous === undefined || isNamed) return claim;
    if (previous.event.appendId === event.appendId) return { ...claim, id: `${claim.id}/${event.revision}` };
    // Earlier releases stored a provider's refund without references, right after its payment.
    const isAnonymous = (one: Claim) => isCharge(one) && one.references.length === 0;
    const follows = claim.fact === 'refund' && previous.claim.fact === 'payment';
    return follows && isAnonymous(claim) && isAnonymous(previous.claim)
      ? { ...claim, sameAs: [...claim.sameAs, previous.claim.id] }
      : claim;
  }
}
