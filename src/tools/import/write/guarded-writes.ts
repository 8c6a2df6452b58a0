import type { AppendItem, AppendOutcome, CallOptions, RestoreOutcome } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { writeGuarded } from '../../../core/shop/guarded-write.js';
import type { ReportResult } from '../../../core/shop/reports.js';
import type { Fate, Fates } from '../append-fate.js';
import { type RowStatement, reportOf } from '../compare/lists/row-statement.js';
import type { ImportStore } from '../import-store.js';
import { type NumberedAppend, recordOf } from '../imported-append.js';
import type { Identities } from '../resolve/identity-calls.js';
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

  /** @param people if undefined, the writes have no guards */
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
      (outcome) => (outcome.ok ? undefined : outcome.error),
    );
  }

  /** Restores the lines of an export unchanged. */
  async restore(lines: readonly NumberedAppend[]): Promise<Fates> {
    const guarded = ({ at, notRemovedAfter }: Attempt) => {
      const history = lines[at]!.stored!;
      return history.customerId === '' ? history : { notRemovedAfter, ...history };
    };
    const outcomes = await this.#send(lines, (attempts) =>
      this.#store.restore(attempts.map(guarded), this.#callOptions),
    );
    return new Map(lines.map((line, at) => [line, fateOf(outcomes[at]!)]));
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
    const [outcome] = await this.#send([append], (attempts) => Promise.all(attempts.map(send)));
    return outcome!;
  }

  /**
   * The first attempt needs no check for removed persons, because the resolve stage has made it.
   * @param failureIn returns the error in an outcome; by default the outcome itself is the error
   */
  async #send<Outcome>(
    appends: readonly NumberedAppend[],
    send: (attempts: readonly Attempt[]) => Promise<Outcome[]>,
    failureIn: (outcome: Outcome) => unknown = (outcome) => outcome,
  ): Promise<Outcome[]> {
    // A dry run writes nothing, so it needs no guards.
    const hasGuards = this.#people?.identities.isDryRun === false;
    const outcomes = new Array<Outcome>(appends.length);
    let open = appends.map((_, at) => at);
    if (open.length === 0) return outcomes;
    return await writeGuarded({}, async (guards) => {
      const sent = await send(
        open.map((at) => ({
          at,
          notRemovedAfter: hasGuards ? guards.of(appends[at]!.customerId) : undefined,
        })),
      );
      for (const [index, at] of open.entries()) outcomes[at] = sent[index]!;
      const refused = open.filter((at) => guards.record(appends[at]!.customerId, failureIn(outcomes[at]!)));
      if (refused.length === 0) return outcomes;
      const dropped = await this.#droppedAmong(refused.map((at) => appends[at]!));
      open = refused.filter((at) => !dropped.has(appends[at]!));
      return open.length === 0 ? outcomes : undefined;
    });
  }

  async #droppedAmong(appends: readonly NumberedAppend[]): Promise<Set<NumberedAppend>> {
    const { suppressions } = this.#people!;
    const records = [...Map.groupBy(appends, recordOf).values()];
    const answers = await suppressions.ask(records);
    const dropped: NumberedAppend[] = [];
    for (const [at, record] of records.entries()) {
      if (await suppressions.dropsRefused(record, answers[at])) dropped.push(...record);
    }
    return new Set(dropped);
  }
}

function fateOf(outcome: RestoreOutcome): Fate {
  if (outcome instanceof RingfoldError) return outcome;
  if (outcome.removedEvents + outcome.removedValues > 0) return 'removed';
  return outcome.repeatedEvents + outcome.repeatedValues > 0 ? 'repeated' : 'written';
}
