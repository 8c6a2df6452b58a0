import { CUSTOMER } from '../../core/access/caller.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { foldedEvent } from '../../core/model/folded-event.js';
import { NAMING_EVENTS, namesIn, type StoredName } from '../../core/shop/sales/buyer-names.js';
import { Ledger } from '../../core/shop/sales/ledger.js';
import { itemsIn } from '../../core/shop/sales/order-value.js';
import type { SaleEvent } from '../../core/shop/sales/report.js';
import { compareBytes } from '../../lib/binary/bytes.js';
import { shortSha256 } from '../../lib/binary/sha256.js';
import { HEAP_SHARE_BYTES, LEDGER_BYTES_MAX } from '../../lib/system/heap-budget.js';
import type { TimeSlice } from '../../ports/time-slice.js';
import type { Reading } from './reading/reading.js';
import { saleEventOf } from './sale-event.js';
import { saleOutline } from './sale-outline.js';

/** Longer histories are loaded one at a time, which bounds their memory. */
export const SHORT_READ_EVENTS_MAX = 2000;
/** Roughly the memory that a ledger takes for each event, each item, each name, and each stored byte that it keeps. */
const MEMORY_BYTES = { event: 975, item: 125, byte: 3, name: 250 };

/** Builds a ledger from stored events, within a bound of memory. */
export class LedgerLoader {
  readonly ledger = new Ledger(shortSha256);
  /** Empty for outlines. */
  readonly names: StoredName[] = [];
  memoryBytes = 0;
  readonly #isWhole: boolean;
  #previous: SaleEvent | undefined;

  /** @param detail outlines are enough for sums. A writer compares whole events, and keeps its ledger for later. */
  constructor(detail: 'outlines' | 'whole') {
    this.#isWhole = detail === 'whole';
  }

  /** Adds all events about sales and names, or none. It skips other events. @throws REQUEST_TOO_LARGE */
  add(events: readonly RecordedEvent[]): void {
    let { memoryBytes } = this;
    const sales: SaleEvent[] = [];
    const names: StoredName[] = [];
    for (const event of events) {
      if (this.#isWhole && NAMING_EVENTS.includes(event.type)) names.push(...namesIn(foldedEvent(event)));
      const whole = saleEventOf(event);
      if (whole === undefined) continue;
      const sale = this.#isWhole ? whole : saleOutline(whole, this.#previous);
      const keptBytes = event.metadata.length + (this.#isWhole ? event.data.length : 0);
      const itemCount = this.#isWhole ? 0 : (itemsIn(sale)?.length ?? 0);
      memoryBytes += MEMORY_BYTES.event + itemCount * MEMORY_BYTES.item + keptBytes * MEMORY_BYTES.byte;
      this.#checkMemory(memoryBytes, event);
      this.#previous = sale;
      sales.push(sale);
    }
    this.memoryBytes = memoryBytes + names.length * MEMORY_BYTES.name;
    this.names.push(...names);
    for (const sale of sales) this.ledger.add(sale);
  }

  /**
   * Adds a customer's events, and lets other calls run between its appends. Those calls never see half an append.
   * @param onAdded gets the last revision of each append
   */
  async load(
    reading: Reading,
    range: { customerId: string; fromRevision?: number | undefined; toRevision?: number | undefined },
    slice: TimeSlice,
    onAdded?: (revision: number) => void,
  ): Promise<void> {
    let append: RecordedEvent[] = [];
    const addAppend = () => {
      this.add(append);
      onAdded?.(append.at(-1)!.revision);
      append = [];
    };
    for await (const { events } of reading.events({ ...range, aggregateType: CUSTOMER }))
      for (const event of events) {
        if (append.length > 0 && compareBytes(append[0]!.appendId, event.appendId) !== 0) {
          addAppend();
          if (slice.isOver) await slice.next();
        }
        append.push(event);
      }
    if (append.length > 0) addAppend();
  }

  #checkMemory(memoryBytes: number, { customerId }: RecordedEvent): void {
    const bytesMax = this.#isWhole ? HEAP_SHARE_BYTES : LEDGER_BYTES_MAX;
    if (memoryBytes <= bytesMax) return;
    const message =
      `the orders and payments of customer ${JSON.stringify(customerId)} need more memory than this node has for ` +
      `them (${bytesMax} bytes): give the node more memory`;
    throw new RingfoldError('REQUEST_TOO_LARGE', message);
  }
}
