import type { RecordedEvent, StreamGuard } from '../../core/customer-store.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { newestShape } from '../../core/model/upcast.js';
import type { ScannedCustomer } from '../../core/scanned-customer.js';
import { headOf } from '../../core/stream/records.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { LinkedCustomers } from '../identity/person-reading.js';
import type { Reading } from '../reading/reading.js';
import { unchanged } from '../reserved-streams.js';
import type { FactOrder } from './evaluate.js';
import type { OnMatches } from './event-matches.js';
import { type FactSources, PersonFacts } from './person-facts.js';
import type { EventPredicate } from './predicate.js';

/** The facts of a customer without links, from a scan. It makes calls only for what the scan lacks. */
export class ScannedFacts extends PersonFacts {
  readonly customer: ScannedCustomer;
  readonly #sources: FactSources;
  readonly #reading: Reading;

  constructor(
    sources: FactSources,
    customer: ScannedCustomer,
    identity: CustomerIdentity,
    reading: Reading,
    past?: ConstructorParameters<typeof PersonFacts>[3],
  ) {
    super(sources, new LinkedCustomers([identity]), reading, past);
    this.customer = customer;
    this.#sources = sources;
    this.#reading = reading;
  }

  /** Returns guards that fail an append if any stream that a condition can read has changed since the scan. */
  guards(): StreamGuard[] {
    return this.#sources.services.model.aggregates.map(({ type }) => ({
      aggregateType: type,
      expected: unchanged({ revision: headOf(this.customer, type)?.lastRevision }),
    }));
  }

  override at(timeMs: number): PersonFacts {
    const { customer, customers, budget } = this;
    if (customer.streams.some(({ lastRecordedAtMs }) => lastRecordedAtMs > timeMs)) return super.at(timeMs);
    return new ScannedFacts(this.#sources, customer, customers[0]!, this.#reading, { timeMs, budget });
  }

  override async firstStream() {
    const first = this.#sources.services.model.aggregates.find(({ type }) => headOf(this.customer, type));
    return first && { customerId: this.customer.customerId, aggregateType: first.type };
  }

  protected override async holdersOf(): Promise<Iterable<string>> {
    return [this.customer.customerId];
  }

  override states(aggregate: Aggregate): Promise<readonly unknown[]> {
    const folded = this.customer.folded(aggregate);
    return folded === undefined ? super.states(aggregate) : Promise.resolve([folded.state]);
  }

  override visitMatches(predicate: EventPredicate, onMatches: OnMatches): Promise<boolean> {
    const isScanned = this.customer.events(predicate.aggregate.type) !== undefined;
    return isScanned ? Promise.resolve(false) : super.visitMatches(predicate, onMatches);
  }

  override orders(): Promise<readonly FactOrder[]> {
    return headOf(this.customer, 'customer') === undefined ? Promise.resolve([]) : super.orders();
  }

  override async *recordedAfter(
    customerId: string,
    aggregateType: string,
    afterMs: number,
  ): AsyncIterable<readonly RecordedEvent[]> {
    const events = this.customer.events(aggregateType);
    if (events === undefined) yield* super.recordedAfter(customerId, aggregateType, afterMs);
    else yield events.map(newestShape(this.#sources.services.model)).reverse();
  }
}
