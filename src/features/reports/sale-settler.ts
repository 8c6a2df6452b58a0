/**
 * Finishes stored sales without their senders: docs/internals/decisions/0072-the-cluster-finishes-a-sale.md.
 *
 * - A marked statement goes to `planSale` as if it had just arrived. Its copy is voided if a later statement has given
 *   the order to a removed buyer.
 * - A step is planned anew if another writer has changed the sale in that stream.
 * - Several marked copies of a sale are settled in the order of their marks, and before a new statement is planned.
 * - The model's rules are asked before a move, so a refused move writes nothing. The job keeps the mark, and backs off.
 */

import { CUSTOMER } from '../../core/access/caller.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { untilDecided } from '../../core/retry-budget.js';
import type { LedgerEntry } from '../../core/shop/sales/ledger-entry.js';
import { type Step, stepsOutOf } from '../../core/shop/sales/moves-between-customers.js';
import { isFormerBuyer } from '../../core/shop/sales/order-holders.js';
import type { NewSaleEvent, Report } from '../../core/shop/sales/report.js';
import {
  canHaveOtherHolders,
  copiesIn,
  isTakenBackByHand,
  mainEntryAt,
  statementOf,
} from '../../core/shop/sales/stored-sale.js';
import { saleNameOf } from '../../core/shop/sales/suppression-names.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { searchHolders } from '../base/find-customers-by-index.js';
import { waitingForIndexes } from '../base/patient-calls.js';
import { InnerContext } from '../base/reserved-streams.js';
import { IDENTITY_LIMITS } from '../identity/limits.js';
import { entryFieldsOf, isSaleMark, type Mark, type SaleMark, type TaskOf } from '../identity/sale-marks.js';
import { entriesHeldBy } from '../identity/sales-for-removal.js';
import type { StoredRange } from '../profiles/checked-writes.js';
import { retractNames } from './billing-names.js';
import { finishAccountClaim } from './imported-account.js';
import { SaleMoves } from './sale-moves.js';
import { SaleStreams, type WriteParts } from './sale-streams.js';
import { type Arrival, type BlockedSale, blockedBy, entryOf, Settlement } from './settlement.js';

const SEARCHES_AT_ONCE_MAX = 16;
/** Finished marks are cleared in groups, so that an interruption repeats little work. */
const CLEARED_AT_ONCE_MAX = 64;

export interface SettleOptions {
  /** Default: all of the customer's sales. */
  readonly isWanted?: (entry: LedgerEntry) => boolean;
  /** The customer's copies come from a backup, so they lose a tie. */
  readonly isRestored?: boolean;
}

/** Every search here is complete, so each method fails retryably while a partition is down. */
export class SaleSettler {
  readonly #parts: WriteParts;

  constructor(parts: WriteParts) {
    // Clients do not repeat a removal by themselves, so it must not fail for an index that lags.
    this.#parts = { ...parts, calls: waitingForIndexes(parts.calls, parts.clock) };
  }

  /** Does what the marks of a customer's sales ask for, oldest first, and clears them. A blocked sale keeps its mark. */
  async finishMarks(customerId: string, context: CallContext): Promise<BlockedSale[]> {
    const { marks, clock } = this.#parts;
    const slice = new TimeSlice(clock, 'ledger', context);
    const blocked: BlockedSale[] = [];
    const finished: Mark[] = [];
    const triedTasks = new Set<string>();
    for (const mark of (await marks.openAt(customerId, context)).filter(isSaleMark)) {
      if (slice.isOver) await slice.next();
      const name = JSON.stringify(mark.task);
      const result = triedTasks.has(name) ? undefined : await this.#finish(customerId, mark, context);
      if (result === 'waiting') continue;
      triedTasks.add(name);
      if (result === undefined) finished.push(mark);
      else blocked.push(result);
      if (finished.length === CLEARED_AT_ONCE_MAX) await marks.clear(customerId, finished.splice(0), context);
    }
    await marks.clear(customerId, finished, context);
    return blocked;
  }

  /** Brings each of a customer's latest sales to one holder, whether it is marked or not. A blocked sale gets a mark. */
  async settleSalesOf(
    customerId: string,
    options: SettleOptions,
    context: CallContext,
  ): Promise<BlockedSale[]> {
    const { marks } = this.#parts;
    const shared = await this.#sharedSales(customerId, options, context).catch(unlessTooLarge);
    // Marks come first, because they know which copy has arrived last.
    const blocked: BlockedSale[] = [];
    for (const id of new Set([customerId, ...shared.flatMap(({ holderIds }) => holderIds)])) {
      blocked.push(...(await this.finishMarks(id, context).catch(unlessTooLarge)));
      if (shared.length > 0) await this.retractLeftNames(id, context).catch(unlessTooLarge);
    }
    const before = options.isRestored ? 'left' : 'held';
    for (const { entry } of shared) {
      if (blocked.some((sale) => sale.entry.id === entry.id && concerns(sale, customerId))) continue;
      const sale = await this.#settle(entry, { before, mayVoid: false }, context);
      if (sale === undefined) continue;
      blocked.push(sale);
      await marks.add(customerId, marks.create({ kind: 'sale', ...entryFieldsOf(entry), before }), context);
    }
    return blocked.filter((sale) => concerns(sale, customerId));
  }

  /** Returns the events about sales that an append has stored. */
  storedSales(customerId: string, appended: StoredRange, context: CallContext): Promise<NewSaleEvent[]> {
    return this.#streamsOfSale(context).eventsOf(customerId, appended);
  }

  voidAppendedCopies(customerId: string, appended: StoredRange, context: CallContext): Promise<void> {
    return this.#streamsOfSale(context).voidAppendedCopies(customerId, appended);
  }

  /** Retracts the billing names of the sales that an import has moved away. An import itself only appends. */
  async retractLeftNames(customerId: string, context: CallContext): Promise<void> {
    await retractNames(this.#parts, await this.#parts.ledgers.read(customerId, context), context);
  }

  /** Gives a blocked sale's entries to their new holder, as far as the model allows. Call it before the old one is removed. */
  async handOver({ entry }: BlockedSale, stepsIn: readonly Step[], context: CallContext): Promise<void> {
    for (const step of stepsIn)
      await new SaleMoves(this.#streamsOfSale(context), [])
        .step(step)
        .catch((thrown) => blockedBy(thrown, entry));
  }

  /**
   * Settles a restored customer's sales. Returns how many may be wrong: they cannot move, or a person's removal keeps
   * their later statements out.
   */
  async settleRestored(customerId: string, context: CallContext): Promise<number> {
    const { people, model } = this.#parts;
    if (!model.aggregates.some(({ type }) => type === CUSTOMER)) return 0;
    let count = (await this.settleSalesOf(customerId, { isRestored: true }, context)).length;
    const held = (await entriesHeldBy(people.services, customerId, context)).filter(canHaveOtherHolders);
    const names = [...new Set(held.flatMap((entry) => saleNameOf(entry) ?? []))];
    while (names.length > 0) {
      const checks = names
        .splice(0, SEARCHES_AT_ONCE_MAX)
        .map((name) => people.isRecordRemoved([name], context));
      count += (await Promise.all(checks)).filter(Boolean).length;
    }
    return count;
  }

  /**
   * Takes an order from its former buyers, because the buyer whom the report names was removed. The report is stored
   * with them first, so that its date keeps older statements from bringing the order back.
   */
  async takeFromFormerBuyers(report: Report, context: CallContext): Promise<void> {
    const { marks } = this.#parts;
    const streams = new SaleStreams(this.#parts, context);
    const customerIds = new Set((await searchHolders(this.#parts, report, context)).customerIds);
    // An unfinished move could bring the order back to a customer who has just lost it.
    if (customerIds.size > 1) for (const id of customerIds) await this.finishMarks(id, context);
    for (const customerId of customerIds) {
      const stream = await streams.read(customerId);
      if (stream.isTruncated || !isFormerBuyer(report, stream)) continue;
      const task = voidTaskOf(mainEntryAt(stream, report));
      const mark = marks.create(task);
      const end = await new SaleMoves(streams, []).step({ customerId, report }, mark);
      if (end === 'blocked') await marks.add(customerId, mark, context);
      const entry =
        entryOf(task, await streams.read(customerId)) ??
        copiesIn(stream.ledger, mainEntryAt(stream, report))[0]!;
      const blocked = await this.#void(entry, task.asOfMs, streams);
      if (mark !== undefined && blocked === undefined) await marks.clear(customerId, [mark], context);
    }
  }

  /** Returns `waiting` if the writer of the mark may still be at work. */
  async #finish(
    customerId: string,
    { task, atMs }: SaleMark,
    context: CallContext,
  ): Promise<BlockedSale | 'waiting' | undefined> {
    if (task.kind === 'account')
      return (await finishAccountClaim(this.#parts.people, customerId, task, atMs, context))
        ? undefined
        : 'waiting';
    if (task.kind === 'all') {
      let blocked: BlockedSale | undefined;
      for (const { entry } of await this.#sharedSales(customerId, {}, context))
        blocked = (await this.#settle(entry, { before: 'held', mayVoid: false }, context)) ?? blocked;
      return blocked;
    }
    const streams = this.#streamsOfSale(context);
    const entry = entryOf(task, await streams.read(customerId));
    if (entry === undefined) return undefined;
    return task.kind === 'void'
      ? await this.#void(entry, task.asOfMs, streams).catch((thrown) => blockedBy(thrown, entry))
      : await this.#settle(entry, { before: task.before, mayVoid: true }, context);
  }

  /** Returns the customer's sales for which the indexes list another customer too. */
  async #sharedSales(customerId: string, { isWanted = () => true }: SettleOptions, context: CallContext) {
    const { ledger } = await this.#parts.ledgers.read(customerId, context);
    const entries = ledger.index.all
      .filter(canHaveOtherHolders)
      .slice(-IDENTITY_LIMITS.removedSaleEventsMax)
      .filter(isWanted);
    const slice = new TimeSlice(this.#parts.clock, 'ledger', context);
    const shared: { entry: LedgerEntry; holderIds: string[] }[] = [];
    while (entries.length > 0) {
      if (slice.isOver) await slice.next();
      const searches = entries.splice(0, SEARCHES_AT_ONCE_MAX).map(async (entry) => {
        const { customerIds } = await searchHolders(this.#parts, statementOf(ledger, entry), context);
        return { entry, holderIds: [...new Set([customerId, ...customerIds])] };
      });
      shared.push(...(await Promise.all(searches)).filter(({ holderIds }) => holderIds.length > 1));
    }
    return shared;
  }

  #settle(entry: LedgerEntry, arrival: Arrival, context: CallContext): Promise<BlockedSale | undefined> {
    return new Settlement(this.#streamsOfSale(context), entry, arrival).run();
  }

  async #void(entry: LedgerEntry, asOfMs: number, streams: SaleStreams): Promise<BlockedSale | undefined> {
    const stepsOut = await untilDecided('the customer of the sale', streams.context, async () => {
      const stream = await streams.read(entry.customerId);
      // The ledger may add a millisecond to a report's date.
      const isGivenBack = copiesIn(stream.ledger, entry).some((copy) => (copy.asOfMs ?? 0) > asOfMs + 1);
      const steps = stepsOutOf(statementOf(stream.ledger, entry), stream).filter(
        (step) => !isGivenBack && !isTakenBackByHand(stream.ledger, step),
      );
      const end = await new SaleMoves(streams, [stream]).takeOut(steps);
      if (end === 'blocked') return steps;
      return end === 'stored' ? [] : undefined;
    });
    return stepsOut.length === 0 ? undefined : { entry, stepsOut };
  }

  /** Each sale gets a budget of attempts of its own, because one call may settle thousands. */
  #streamsOfSale({ principal, deadlineMs, signal, place, trace, isHistory }: CallContext): SaleStreams {
    return new SaleStreams(
      this.#parts,
      new InnerContext({ principal, deadlineMs, signal, place, trace, isHistory }),
    );
  }
}

export function voidTaskOf(entry: LedgerEntry): TaskOf<'void'> {
  return { kind: 'void', ...entryFieldsOf(entry), asOfMs: entry.asOfMs ?? 0 };
}

/** No sale can move to or from a ledger that does not fit into memory, and its customer must still be removable. */
function unlessTooLarge(thrown: unknown): [] {
  if (RingfoldError.from(thrown).code !== 'REQUEST_TOO_LARGE') throw thrown;
  return [];
}

function concerns({ entry, stepsOut }: BlockedSale, customerId: string): boolean {
  return [entry, ...stepsOut].some((one) => one.customerId === customerId);
}
