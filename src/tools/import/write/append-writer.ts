import type { AppendItem, AppendOutcome, CallOptions } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { LIST_FIELD } from '../../../core/shop/profile/lists/list-row.js';
import { groupBy } from '../../../lib/group-by.js';
import { followingId } from '../append-ids.js';
import { alreadyRecorded } from '../compare/already-recorded.js';
import { ChangedLines } from '../compare/changed-lines.js';
import type { CompareResult } from '../compare/compare-result.js';
import type { Comparison, WritePolicy } from '../compare/comparison.js';
import { EarlierImports } from '../compare/earlier-imports.js';
import { firstRevisionOf, question } from '../compare/impossible-revision.js';
import { ListComparison } from '../compare/lists/list-comparison.js';
import { UndatedConsents } from '../compare/lists/undated-consents.js';
import { RemovedStreams, streamOf } from '../compare/removed-streams.js';
import { SalesComparison } from '../compare/sales/sales-comparison.js';
import { StoredStreams } from '../compare/stored-streams.js';
import type { Fates } from '../fate.js';
import type { ImportStore } from '../import-store.js';
import type { NumberedAppend } from '../imported-append.js';
import { GuardedWrites, type PeopleChecks } from './guarded-writes.js';
import { RefusedOrders, withdrawalsLeftBy } from './rule-refusals.js';
import { StatementWriter } from './statement-writer.js';
import { StoredAppends } from './stored-appends.js';
import { explained } from './values/explain-refusal.js';
import { SideFieldMender } from './values/side-field-mender.js';
import { ValueMender } from './values/value-mender.js';

/** Rounds in a row that may finish no append, because other writers keep changing the streams. */
const COMPARISONS_MAX = 20;
/** Enough for the lines of one order. */
const RETRIED_APPENDS_MIN = 4;

/** Writes appends, and decides what to do with the ones that the store already knows. */
export class AppendWriter {
  readonly streams: StoredStreams;
  readonly #client: ImportStore;
  readonly #callOptions: CallOptions;
  readonly #writes: GuardedWrites;
  readonly #policy: WritePolicy;
  readonly #people: PeopleChecks | undefined;
  readonly #mender: ValueMender;
  readonly #sideFields: SideFieldMender;
  readonly #earlierImports: EarlierImports;
  readonly #removedStreams: RemovedStreams;
  readonly #changedLines: ChangedLines;
  readonly #storedAppends: StoredAppends;
  readonly #lists: ListComparison;
  readonly #statements: StatementWriter;
  readonly #sales: SalesComparison;
  /** Each comparison gets the appends that the previous one left to send. */
  readonly #comparisons: readonly Comparison[];
  readonly #refusedOrders = new RefusedOrders();
  readonly #filteredEvents = new WeakMap<NumberedAppend, number>();

  constructor(
    client: ImportStore,
    callOptions: CallOptions,
    policy: WritePolicy,
    compared: CompareResult,
    people?: PeopleChecks,
  ) {
    this.#client = client;
    this.#callOptions = callOptions;
    this.#policy = policy;
    this.#people = people;
    this.#writes = new GuardedWrites(client, callOptions, people);
    this.#storedAppends = new StoredAppends(this.#writes);
    this.#mender = new ValueMender(client, callOptions);
    this.#sideFields = new SideFieldMender(client, callOptions, compared);
    this.#earlierImports = new EarlierImports(client, callOptions);
    this.#removedStreams = new RemovedStreams(client, callOptions);
    this.#changedLines = new ChangedLines(
      client,
      callOptions,
      this.#writes,
      policy.onChange,
      compared.remarks,
    );
    this.streams = new StoredStreams(client, callOptions);
    this.#sales = new SalesComparison(client, callOptions, policy, compared.remarks, people?.identities);
    this.#lists = new ListComparison(client, callOptions, policy, compared);
    this.#statements = new StatementWriter(this.#writes, this.streams, compared);
    this.#comparisons = [new UndatedConsents(compared), this.#lists, this.#sales];
  }

  async write(batch: readonly NumberedAppend[]): Promise<Fates> {
    const fates = await this.#storedAppends.restore(batch);
    const others = batch.filter((append) => !fates.has(append) && hasContent(append));
    const restoredNot = [...fates].filter(([, fate]) => fate === 'removed').map(([append]) => append);
    if (restoredNot.length > 0) await this.#followRemoved(restoredNot, fates);
    await this.#mender.mend(others);
    await this.#sideFields.mend(others);
    let left: readonly NumberedAppend[] = others.filter(hasContent);
    const written = new Set<NumberedAppend>();
    let perStreamMax = left.length;
    for (let round = 1; left.length > 0; ) {
      const sent = firstOfEachStream(left, perStreamMax);
      const again = await this.#compareAndAppend(sent, fates, written, round < COMPARISONS_MAX);
      const done = new Set(sent);
      for (const append of again) done.delete(append);
      left = left.filter((append) => !done.has(append));
      round = done.size > 0 ? 1 : round + 1;
      // A filtered line makes all later appends of its stream conflict. Sending them all each time would be quadratic.
      perStreamMax = Math.max(RETRIED_APPENDS_MIN, 2 * done.size);
    }
    await this.#statements.write(this.#lists.statementsOf(others), fates);
    await this.#statements.restoreAfter(fates, this.#people?.identities);
    return fates;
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
    const overtaken = new Set<NumberedAppend>();
    const changedStreams = new Set<string>();
    const outcomes = await this.#append(toSend);
    this.#refusedOrders.record(outcomes);
    const withdrawals = withdrawalsLeftBy(outcomes);
    if (withdrawals.length > 0)
      for (const [append, fate] of await this.#append(withdrawals)) outcomes.set(append, fate);
    for (const append of toSend) {
      const fate = outcomes.get(append)!;
      const original = originals.get(append);
      const code = fate instanceof RingfoldError ? fate.code : undefined;
      // Another list may have taken a key that was free.
      const isIdTaken = code === 'APPEND_ID_REUSED' && original?.row !== undefined;
      const isRepeatable = mayRepeat && original !== undefined && original.expected === undefined;
      if (isRepeatable && (code === 'REVISION_CONFLICT' || isIdTaken)) {
        overtaken.add(original);
        changedStreams.add(streamOf(append));
        outcomes.delete(append);
      } else if (fate === 'repeated' && isRepeatable && written.has(original)) outcomes.delete(append);
      else if (isRepeatable && original.row === undefined && (fate === 'written' || fate === 'revived')) {
        written.add(original);
        // After a conflict, the other writer's events can bring the stream to the revision that a later append expects.
        if (changedStreams.size > 0 && changedStreams.has(streamOf(append))) overtaken.add(original);
      }
    }
    for (const [append, fate] of outcomes)
      fates.set(append, fate === 'written' ? (append.writtenAs ?? fate) : fate);
    return batch.filter((append) => overtaken.has(append));
  }

  async #append(batch: readonly NumberedAppend[]): Promise<Fates> {
    const known = await this.#earlierImports.among(batch);
    const others = known.size === 0 ? batch : batch.filter((append) => !known.has(append));
    const outcomes = await this.#writes.append(others, others.map(requestOf));
    const fates: Fates = new Map();
    const reused = new Map<NumberedAppend, RingfoldError>();
    for (const [at, append] of others.entries()) {
      const outcome = outcomes[at]!;
      if (this.#countFiltered(append, outcome)) fates.set(append, 'filtered');
      else if (outcome.ok && !outcome.repeated) {
        this.streams.recordWritten(append, outcome);
        // Only a removed stream can begin again at a revision above 0.
        const isRevived = outcome.beganStream && outcome.firstRevision > 0n;
        fates.set(append, isRevived && this.#policy.onRemoved !== 'restore' ? 'revived' : 'written');
      } else if (outcome.ok) known.set(append, outcome.firstRevision);
      else {
        fates.set(append, explained(outcome.error, append));
        if (outcome.error.code === 'APPEND_ID_REUSED') reused.set(append, outcome.error);
      }
    }
    if (reused.size > 0) await this.#compareExported(reused, fates);
    for (const [append, error] of reused) {
      if (error.details.firstRevision === undefined) continue;
      const revision = BigInt(String(error.details.firstRevision));
      if (!this.#sales.isNewerThanDecision(append, revision)) known.set(append, revision);
      else
        fates.set(
          append,
          new RingfoldError('REVISION_CONFLICT', 'another import is storing this line; try again'),
        );
    }
    if (known.size > 0) await this.#judgeKnown(known, reused, fates);
    return fates;
  }

  /** Writes the corrections that waited for the end of the file. */
  async end(): Promise<Fates> {
    return await this.#changedLines.correctAll();
  }

  /** How many events of an answered append the model's filters dropped. */
  filteredEventsOf(append: NumberedAppend): number {
    return this.#filteredEvents.get(append) ?? 0;
  }

  /** Records how many events the model's filters dropped, and returns whether they dropped all. */
  #countFiltered(append: NumberedAppend, outcome: AppendOutcome): boolean {
    if (!outcome.ok || outcome.filteredEvents === undefined) return false;
    this.#filteredEvents.set(append, outcome.filteredEvents);
    return outcome.filteredEvents === append.events.length;
  }

  /** Compares export lines with the stored events, and removes them from `reused`, which is compared by name. */
  async #compareExported(reused: Map<NumberedAppend, RingfoldError>, fates: Fates): Promise<void> {
    const exported = [...reused.keys()].filter(({ exportedRevision }) => exportedRevision !== undefined);
    for (const append of exported) reused.delete(append);
    for (const append of await alreadyRecorded(this.#client, exported, this.#callOptions)) {
      fates.set(append, 'repeated');
    }
  }

  async #judgeKnown(
    known: Map<NumberedAppend, bigint>,
    reused: ReadonlyMap<NumberedAppend, RingfoldError>,
    fates: Fates,
  ): Promise<void> {
    const removed = await this.#removedStreams.among(known);
    for (const append of removed) known.delete(append);
    await this.#followRemoved([...removed], fates);
    await this.#changedLines.compare(known, reused, fates);
  }

  /**
   * Checks which removed events were restored later, under an id derived from the original one. Restores the others if
   * the policy asks for it.
   */
  async #followRemoved(removed: readonly NumberedAppend[], fates: Fates): Promise<void> {
    const isToRestore = this.#policy.onRemoved === 'restore';
    let left = removed;
    for (let number = 1; left.length > 0; number++) {
      const items = left.map((append) => {
        const appendId = followingId(append.appendId, 'restored', number);
        return isToRestore ? { ...requestOf(append), appendId } : question(append, appendId);
      });
      const outcomes = await this.#writes.append(left, items);
      const known = new Map<NumberedAppend, bigint>();
      for (const [at, append] of left.entries()) {
        const outcome = outcomes[at]!;
        if (this.#countFiltered(append, outcome)) fates.set(append, 'filtered');
        else if (outcome.ok && outcome.repeated) known.set(append, outcome.firstRevision);
        else if (outcome.ok) fates.set(append, 'written');
        else if (this.#differsByExport(append) && outcome.error.details.firstRevision !== undefined)
          known.set(append, firstRevisionOf(outcome)!);
        else fates.set(append, isToRestore ? outcome.error : 'removed');
        if (outcome.ok && !outcome.repeated) this.#removedStreams.forget(append);
      }
      // If they were restored and removed again after that, the next id is free.
      const removedAgain = await this.#removedStreams.among(known);
      for (const append of known.keys()) if (!removedAgain.has(append)) fates.set(append, 'repeated');
      left = [...removedAgain];
    }
  }

  /** A dated line has other metadata in each export, and any list may have been imported with a date before. */
  #differsByExport({ events }: NumberedAppend): boolean {
    return this.#policy.asOfMs !== undefined || events[0]?.metadata?.[LIST_FIELD] !== undefined;
  }
}

function firstOfEachStream(appends: readonly NumberedAppend[], countMax: number): readonly NumberedAppend[] {
  if (appends.length <= countMax) return appends;
  const firsts = new Set([...groupBy(appends, streamOf).values()].flatMap((own) => own.slice(0, countMax)));
  return appends.filter((append) => firsts.has(append));
}

function requestOf({ customerId, aggregate, appendId, expected, events }: NumberedAppend): AppendItem {
  return { customerId, aggregate, appendId, expected, events };
}

function hasContent({ events, row }: NumberedAppend): boolean {
  return events.length > 0 || row !== undefined;
}
