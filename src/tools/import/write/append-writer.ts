/**
 * The write stage. `AppendSender` divides a file's appends among lanes, and hands this class one batch of a lane at a time.
 * A batch takes these steps:
 *
 * 1. Lines of an export are restored unchanged.
 * 2. Values that the model refuses are repaired or left out (invalid-fields/).
 * 3. The lines are compared with the store, and the resulting appends are sent. After a conflict, this step repeats.
 *    A dump takes it once for each event of a stream (dump-writer.ts).
 * 4. The node decides on the dated statements of list rows.
 * 5. Opt-outs go on to the other customers with their addresses.
 *
 * Each write goes through `GuardedWrites`, so a person who is removed during the import does not come back. All
 * appends of a customer share a lane, which keeps their order.
 */
import type { CallOptions } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import type { Fates } from '../append-fate.js';
import { ChangedLines } from '../compare/changed-lines.js';
import type { CompareResult } from '../compare/compare-result.js';
import type { Comparison, WritePolicy } from '../compare/comparison.js';
import { ListComparison } from '../compare/lists/list-comparison.js';
import { UndatedConsents } from '../compare/lists/undated-consents.js';
import { SalesComparison } from '../compare/sales/sales-comparison.js';
import { StoredStreams } from '../compare/stored-streams.js';
import type { ImportStore } from '../import-store.js';
import type { NumberedAppend } from '../imported-append.js';
import { streamOf } from '../imported-append.js';
import { DeduplicatingWriter } from './deduplicating-writer.js';
import type { DumpWriter } from './dump-writer.js';
import { FormerHolderLocks, type Lock } from './former-holder-locks.js';
import { GuardedWrites, type PeopleChecks } from './guarded-writes.js';
import { SideFieldRepairer } from './invalid-fields/side-field-repairer.js';
import { ValueRepairer } from './invalid-fields/value-repairer.js';
import { sendMovesInOrder } from './move-order.js';
import { OptOuts } from './opt-outs.js';
import { RefusedOrders, withdrawalsLeftBy } from './rule-refusals.js';
import { StatementWriter } from './statement-writer.js';

/** After this many rounds in a row without progress, the appends that still conflict become bad lines. */
const COMPARISONS_MAX = 20;
/** A retry sends at least this many appends of a stream, so that the lines of one order stay together. */
const RETRIED_APPENDS_MIN = 4;

export class AppendWriter {
  readonly streams: StoredStreams;
  /** Undefined in a dry run that reaches no node. */
  readonly optOuts: OptOuts | undefined;
  readonly #people: PeopleChecks | undefined;
  readonly #dumps: DumpWriter | undefined;
  readonly #repairer: ValueRepairer;
  readonly #sideFields: SideFieldRepairer;
  readonly #writer: DeduplicatingWriter;
  readonly #changedLines: ChangedLines;
  readonly #writes: GuardedWrites;
  readonly #lists: ListComparison;
  readonly #sales: SalesComparison;
  readonly #statements: StatementWriter;
  /** Each comparison gets the appends that the previous one left to send. */
  readonly #comparisons: readonly Comparison[];
  readonly #refusedOrders = new RefusedOrders();
  readonly #locks = new FormerHolderLocks();

  constructor(
    store: ImportStore,
    callOptions: CallOptions,
    policy: WritePolicy,
    compared: CompareResult,
    people?: PeopleChecks,
    dumps?: DumpWriter,
  ) {
    const writes = new GuardedWrites(store, callOptions, people);
    const streams = new StoredStreams(store, callOptions);
    const changedLines = new ChangedLines(store, callOptions, writes, policy.onChange, compared.remarks);
    this.streams = streams;
    this.optOuts =
      people &&
      new OptOuts({
        store,
        callOptions,
        streams,
        identities: people.identities,
        remarks: compared.remarks,
        asOfMs: policy.asOfMs,
      });
    this.#people = people;
    this.#dumps = dumps;
    this.#changedLines = changedLines;
    this.#writes = writes;
    this.#repairer = new ValueRepairer(store, callOptions);
    this.#sideFields = new SideFieldRepairer(store, callOptions, compared);
    this.#writer = new DeduplicatingWriter({ store, callOptions, policy, writes, streams, changedLines });
    this.#lists = new ListComparison(store, callOptions, policy, compared);
    this.#statements = new StatementWriter(writes, streams, compared);
    this.#sales = new SalesComparison(store, callOptions, policy, compared.remarks, people?.identities);
    this.#comparisons = [new UndatedConsents(compared), this.#lists, this.#sales];
  }

  async write(batch: readonly NumberedAppend[]): Promise<Fates> {
    await this.optOuts?.beforeWrite(batch);
    const fates = await this.#writes.restore(batch.filter(({ stored }) => stored !== undefined));
    const others = batch.filter((append) => !fates.has(append) && hasContent(append));
    const removed = [...fates].filter(([, fate]) => fate === 'removed').map(([append]) => append);
    await this.#writer.applyOnRemovedExportLines(removed, fates);
    await this.#repairer.repair(others);
    await this.#sideFields.repair(others);
    const send = (some: readonly NumberedAppend[]) =>
      this.#locks.during((lock) => this.#writeInRounds(some, fates, lock));
    const due = others.filter(hasContent);
    await (due.some(({ record }) => record.sorted) ? this.#dumps!.write(due, fates, send) : send(due));
    await this.#sales.retractNames(others);
    await this.#statements.write(this.#lists.statementsOf(others), fates);
    await this.#statements.stateWithdrawals(fates, this.#people?.identities);
    await this.#statements.restoreAfter(fates, this.#people?.identities);
    await this.optOuts?.afterWrite(batch, fates);
    return fates;
  }

  async #writeInRounds(batch: readonly NumberedAppend[], fates: Fates, lock: Lock): Promise<void> {
    let left = batch;
    const written = new Set<NumberedAppend>();
    let perStreamMax = left.length;
    for (let round = 1; left.length > 0;) {
      const sent = firstOfEachStream(left, perStreamMax);
      const again = await this.#compareAndAppend(sent, fates, written, round < COMPARISONS_MAX, lock);
      const done = new Set(sent);
      for (const append of again) done.delete(append);
      left = left.filter((append) => !done.has(append));
      round = done.size > 0 ? 1 : round + 1;
      // Limit the appends per stream in the next round. A filtered line makes all later appends of its stream conflict,
      // and sending them all each time would take quadratic time.
      perStreamMax = Math.max(RETRIED_APPENDS_MIN, 2 * done.size);
    }
  }

  /**
   * @param written the appends that an earlier round has stored something for
   * @returns the appends to compare again, because their streams have changed since they were read
   */
  async #compareAndAppend(
    batch: readonly NumberedAppend[],
    fates: Fates,
    written: Set<NumberedAppend>,
    mayRepeat: boolean,
    lock: Lock,
  ): Promise<NumberedAppend[]> {
    const originals = new Map<NumberedAppend, NumberedAppend>();
    let toSend = batch.filter((append) => !this.#refusedOrders.excludes(append));
    for (const comparison of this.#comparisons) {
      const decisions = await comparison.decide(toSend, this.streams);
      if (decisions.size === 0) continue;
      toSend = toSend.flatMap((append) => {
        const decision = decisions.get(append) ?? [append];
        if (typeof decision === 'string' || decision instanceof RingfoldError) {
          if (decision !== 'repeated' || !written.has(append)) fates.set(append, decision);
          return [];
        }
        for (const other of decision)
          if (other !== append) originals.set(other, originals.get(append) ?? append);
        return decision;
      });
    }
    if (toSend.length === 0) return [];
    await lock(toSend);
    const overtaken = new Set<NumberedAppend>();
    const changedStreams = new Set<string>();
    const outcomes = await sendMovesInOrder(toSend, (wave) => this.#writer.append(wave));
    this.#refusedOrders.record(outcomes);
    const withdrawals = withdrawalsLeftBy(outcomes);
    if (withdrawals.length > 0)
      for (const [append, fate] of await this.#writer.append(withdrawals)) outcomes.set(append, fate);
    for (const append of toSend) {
      const fate = outcomes.get(append);
      const original = originals.get(append);
      const code = fate instanceof RingfoldError ? fate.code : undefined;
      // A concurrent import of another list may have used this append id since the comparison.
      const isIdTaken = code === 'APPEND_ID_REUSED' && original?.row !== undefined;
      const isRepeatable = mayRepeat && original !== undefined && original.expected === undefined;
      if (isRepeatable && (code === 'REVISION_CONFLICT' || isIdTaken)) {
        overtaken.add(original);
        changedStreams.add(streamOf(append));
        outcomes.delete(append);
      } else if (fate === 'repeated' && isRepeatable && written.has(original)) outcomes.delete(append);
      else if (isRepeatable && original.row === undefined && (fate === 'written' || fate === 'revived')) {
        written.add(original);
        // Compare this line again although it was written. After a conflict in its stream, the other writer's events
        // may have produced the expected revision by chance.
        if (changedStreams.size > 0 && changedStreams.has(streamOf(append))) overtaken.add(original);
      }
    }
    for (const [append, fate] of outcomes)
      fates.set(append, fate === 'written' ? (append.writtenAs ?? fate) : fate);
    return batch.filter((append) => overtaken.has(append));
  }

  /** Writes the corrections that waited for the end of the file. */
  async end(): Promise<Fates> {
    return await this.#changedLines.correctAll();
  }
}

function firstOfEachStream(appends: readonly NumberedAppend[], countMax: number): readonly NumberedAppend[] {
  if (appends.length <= countMax) return appends;
  const firsts = new Set(
    [...Map.groupBy(appends, streamOf).values()].flatMap((own) => own.slice(0, countMax)),
  );
  return appends.filter((append) => firsts.has(append));
}

function hasContent({ events, row }: NumberedAppend): boolean {
  return events.length > 0 || row !== undefined;
}
