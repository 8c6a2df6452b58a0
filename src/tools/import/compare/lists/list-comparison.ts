import type { CallOptions, NewEvent, RecordedEvent } from '../../../../client/types.js';
import { canonicalJson } from '../../../../lib/canonical-json.js';
import { UNDATED_AT_MS } from '../../../../lib/undated.js';
import { followingId } from '../../append-ids.js';
import type { ImportStore } from '../../import-store.js';
import type { NumberedAppend } from '../../imported-append.js';
import { digestOf, OccurrenceCounter } from '../../occurrence-counter.js';
import type { CompareResult } from '../compare-result.js';
import type { Comparison, Decision, WritePolicy } from '../comparison.js';
import { isKnownIn, question } from '../impossible-revision.js';
import { asRecorded, type StoredStreams } from '../stored-streams.js';
import { compareConsents, GIVEN, WITHDRAWN } from './consent-difference.js';
import { isAboutProfile, ListHistory } from './list-history.js';
import { NOT_COMPARED, UNDATED } from './list-remarks.js';
import { LIST_FIELD, type ListRow, REFUSED_FIELD } from './list-row.js';
import { compareNotes, compareProfile, compareTags } from './profile-difference.js';
import { noDifference, type RowDifference } from './row-difference.js';

const UNDATED_AT = new Date(UNDATED_AT_MS);

/** Turns each row of a customer list into the events by which it differs from the store. */
export class ListComparison implements Comparison {
  readonly #result: CompareResult;
  readonly #store: ImportStore;
  readonly #callOptions: CallOptions;
  readonly #policy: WritePolicy;
  /** Prevents double counting, because a row is compared again if another writer was faster. */
  readonly #counted = new WeakSet<NumberedAppend>();
  readonly #occurrences = new OccurrenceCounter();

  constructor(store: ImportStore, callOptions: CallOptions, policy: WritePolicy, result: CompareResult) {
    this.#store = store;
    this.#callOptions = callOptions;
    this.#result = result;
    this.#policy = policy;
  }

  async decide(batch: readonly NumberedAppend[], streams: StoredStreams) {
    const decisions = new Map<NumberedAppend, Decision>();
    const rows = batch.filter(({ row }) => row !== undefined);
    const stored = await streams.readIfAllowed(rows);
    const removed = rows.filter((append) => stored?.get(append)?.status === 'removed');
    for (const append of await this.#importedBefore(removed)) decisions.set(append, 'removed');
    // By customer: the stored events, and the events that earlier rows of this batch will add.
    const foreseen = new Map<string, readonly RecordedEvent[]>();
    for (const append of rows) {
      if (decisions.has(append)) continue;
      const stream = stored?.get(append);
      const events = foreseen.get(append.customerId) ?? stream?.events ?? [];
      if (!this.#counted.has(append)) this.#markRepeat(append);
      const difference = this.#compare(append, events);
      if (stream === undefined) difference.remarks.push(NOT_COMPARED);
      const appends = this.#appendsFor(append, difference, events);
      this.#count(append, difference);
      decisions.set(append, appends);
      const all = [...events];
      for (const next of appends)
        all.push(...asRecorded(next, (all.at(-1)?.revision ?? stream?.revision ?? -1n) + 1n));
      foreseen.set(append.customerId, all);
    }
    return decisions;
  }

  /**
   * Finds rows whose customers were in a list before their removal. New data in such a row must not bring them back.
   */
  async #importedBefore(removed: readonly NumberedAppend[]): Promise<NumberedAppend[]> {
    const rows = removed.filter(({ events }) => events.length > 0);
    if (rows.length === 0 || this.#policy.onRemoved === 'restore') return [];
    const questions = rows.map((append) => question(append, append.row!.appendIds[0]!));
    const outcomes = await this.#store.appendMany(questions, this.#callOptions);
    return rows.filter((_, at) => isKnownIn(outcomes[at]!));
  }

  /** Two rows of one customer get separate histories. Otherwise each import would undo one row with the other. */
  #markRepeat({ customerId, row }: NumberedAppend): void {
    const name = JSON.stringify([customerId, row!.metadata.customerNumber]);
    const occurrence = this.#occurrences.next(digestOf(name));
    if (occurrence > 1) row!.list.repeat = occurrence;
  }

  #compare({ events, row }: NumberedAppend, stored: readonly RecordedEvent[]): RowDifference {
    const history = new ListHistory(stored, row!);
    const compared = { events, row: row!, history, onChange: this.#policy.onChange };
    const difference = noDifference();
    if (history.isMasked) {
      for (const [at, event] of events.entries()) {
        if (event.type === GIVEN || event.type === WITHDRAWN) continue;
        const isStored = stored.some(({ appendId }) => appendId === row!.appendIds[at]);
        (isStored ? difference.repeated : difference.added).push(event);
      }
      difference.remarks.push(NOT_COMPARED);
      compareConsents(events, row!, history, difference);
    } else {
      compareProfile(compared, difference);
      compareConsents(events, row!, history, difference);
      compareTags(compared, difference);
      compareNotes(compared, difference);
    }
    return difference;
  }

  /**
   * An event is stored under its key if that is free, so the node still knows it after a removal. The other events form
   * one append, which is valid only for the revision that it was computed from.
   */
  #appendsFor(
    original: NumberedAppend,
    { added, changes, remarks }: RowDifference,
    stored: readonly RecordedEvent[],
  ): NumberedAppend[] {
    const { row, ...append } = original as NumberedAppend & { row: ListRow };
    const taken = new Set(stored.map(({ appendId }) => appendId));
    const since = append.events.find(({ type }) => type === 'registered')?.occurredAt ?? UNDATED_AT;
    const refused = [...row.refusals].flatMap(([purpose, answer]) => (answer === 'no' ? [purpose] : []));
    const marked = (event: NewEvent): NewEvent => ({
      ...event,
      metadata: {
        ...row.metadata,
        ...event.metadata,
        [LIST_FIELD]: row.list,
        ...(event.type === 'registered' && refused.length > 0 && { [REFUSED_FIELD]: refused }),
      },
    });
    const keyed: NumberedAppend[] = [];
    const others: NewEvent[] = [];
    for (const event of added) {
      const appendId = row.appendIds[append.events.indexOf(event)]!;
      // An undated opt-out must override every consent that is stored later with a past date.
      const dated = marked(
        event.type === WITHDRAWN ? event : { ...event, occurredAt: event.occurredAt ?? since },
      );
      if (taken.has(appendId)) others.push(dated);
      else keyed.push({ ...append, appendId, events: [dated], sizeBytes: 0 });
      taken.add(appendId);
    }
    if (
      since === UNDATED_AT &&
      added.some(({ type, occurredAt }) => type !== WITHDRAWN && occurredAt === undefined)
    )
      remarks.push(UNDATED);
    const events = [...others, ...changes.map(marked)];
    if (events.length === 0) return keyed;
    const revision = stored.at(-1)?.revision;
    const appendId = followingId(
      `${append.appendId}\0${canonicalJson(events)}`,
      'list',
      Number(revision ?? -1),
    );
    const isCorrection = this.#policy.onChange === 'correct' && changes.some(isAboutProfile);
    const expected = revision ?? 'any';
    return [
      { ...append, appendId, events, expected, ...(isCorrection && { writtenAs: 'corrected' }) },
      ...keyed,
    ];
  }

  #count(append: NumberedAppend, { repeated, kept, skipped, remarks }: RowDifference): void {
    if (this.#counted.has(append)) return;
    this.#counted.add(append);
    if (repeated.length > 0) this.#result.unsent.add('repeated', append, repeated.length);
    if (kept.length > 0) this.#result.unsent.add('changed', append, kept.length);
    for (const [remark, event] of skipped) this.#result.skip(remark, { ...append, events: [event] });
    for (const remark of remarks) this.#result.remarks.add(remark, append);
  }
}
