import type { AppendItem, AppendOutcome, CallOptions, RestoreOutcome } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import type { ReportResult } from '../../../core/reports.js';
import { NEVER_REMOVED, removalPositionOf } from '../../../core/stream/removal-guard.js';
import { groupBy } from '../../../lib/group-by.js';
import { type RowStatement, reportOf } from '../compare/lists/row-statement.js';
import type { ImportStore } from '../import-store.js';
import { type NumberedAppend, recordOf } from '../imported-append.js';
import type { Identities } from '../resolve/identities.js';
import type { Suppressions } from '../resolve/suppressions.js';

/** How an import asks its cluster about people. */
export interface PeopleChecks {
  readonly identities: Identities;
  readonly suppressions: Suppressions;
}

interface Attempt {
  /** Its place in the batch. */
  readonly at: number;
  readonly notRemovedAfter: number | undefined;
}

/**
 * Sends all that an import writes, guarded against removals. After a refusal it checks the record again. The outcome
 * remains the guard's refusal only if the record belongs to a removed person.
 */
export class GuardedWrites {
  readonly #store: ImportStore;
  readonly #callOptions: CallOptions;
  readonly #people: PeopleChecks | undefined;
  #hasGuards: Promise<boolean> | undefined;

  /** @param people undefined: nothing is guarded */
  constructor(store: ImportStore, callOptions: CallOptions, people: PeopleChecks | undefined) {
    this.#store = store;
    this.#callOptions = callOptions;
    this.#people = people;
  }

  /** @param items what to send for each append */
  append(appends: readonly NumberedAppend[], items: readonly AppendItem[]): Promise<AppendOutcome[]> {
    const guarded = ({ at, notRemovedAfter }: Attempt) => ({ notRemovedAfter, ...items[at]! });
    return this.#send(
      appends,
      (attempts) => this.#store.appendMany(attempts.map(guarded), this.#callOptions),
      (outcome) => (outcome.ok ? undefined : removalPositionOf(outcome.error)),
    );
  }

  /** @param lines of an export */
  restore(lines: readonly NumberedAppend[]): Promise<RestoreOutcome[]> {
    const guarded = ({ at, notRemovedAfter }: Attempt) => {
      const history = lines[at]!.stored!;
      return history.customerId === '' ? history : { notRemovedAfter, ...history };
    };
    return this.#send(
      lines,
      (attempts) => this.#store.restore(attempts.map(guarded), this.#callOptions),
      removalPositionOf,
    );
  }

  async report({
    append,
    statement,
    metadata,
  }: Pick<RowStatement, 'append' | 'statement' | 'metadata'>): Promise<ReportResult | RingfoldError> {
    const send = ({ notRemovedAfter }: Attempt) =>
      this.#store
        .report(reportOf(append.customerId, statement, { metadata, notRemovedAfter }), this.#callOptions)
        .catch(RingfoldError.from);
    const [outcome] = await this.#send(
      [append],
      (attempts) => Promise.all(attempts.map(send)),
      removalPositionOf,
    );
    return outcome!;
  }

  /** Each further round takes another removal of the customer. */
  async #send<Outcome>(
    appends: readonly NumberedAppend[],
    send: (attempts: readonly Attempt[]) => Promise<Outcome[]>,
    positionIn: (outcome: Outcome) => number | undefined,
  ): Promise<Outcome[]> {
    this.#hasGuards ??= this.#people?.identities.hasGuards();
    const notRemovedAfter = (await this.#hasGuards) ? NEVER_REMOVED : undefined;
    const outcomes = new Array<Outcome>(appends.length);
    let attempts: Attempt[] = appends.map((_, at) => ({ at, notRemovedAfter }));
    while (attempts.length > 0) {
      const refused: Attempt[] = [];
      for (const [index, outcome] of (await send(attempts)).entries()) {
        const { at } = attempts[index]!;
        const position = positionIn(outcome);
        outcomes[at] = outcome;
        if (position !== undefined) refused.push({ at, notRemovedAfter: position });
      }
      if (refused.length === 0) break;
      const dropped = await this.#droppedAmong(refused.map(({ at }) => appends[at]!));
      attempts = refused.filter(({ at }) => !dropped.has(appends[at]!));
    }
    return outcomes;
  }

  async #droppedAmong(appends: readonly NumberedAppend[]): Promise<Set<NumberedAppend>> {
    const { suppressions } = this.#people!;
    const records = [...groupBy(appends, recordOf).values()];
    const answers = await suppressions.ask(records);
    const dropped: NumberedAppend[] = [];
    for (const [at, record] of records.entries()) {
      if (await suppressions.dropsRefused(record, answers[at])) dropped.push(...record);
    }
    return new Set(dropped);
  }
}
