/**
 * A row of a customer list describes a state, and the store holds events. This directory turns the row into the events that
 * make up the difference. The rules are pure, and live in core/shop/profile/lists; the code here fetches what they need.
 *
 * An undated row is compared here with the customer's events. A dated row (`--as-of`) becomes a statement, which the node
 * weighs against the times that it has stored. Either way, an old list must not undo a withdrawal or a removal.
 */

import type { CallOptions } from '../../../../client/types.js';
import { customerEvents } from '../../../../core/shop/customer-events.js';
import {
  compareRow,
  mayBeErased,
  renewedConsents,
  withConsentsStated,
} from '../../../../core/shop/profile/lists/compare-row.js';
import { compareDatedRow } from '../../../../core/shop/profile/lists/dated-row.js';
import {
  isAboutProfile,
  isAboutTraits,
  ListHistory,
} from '../../../../core/shop/profile/lists/list-history.js';
import { LIST_FIELD, type ListRow } from '../../../../core/shop/profile/lists/list-row.js';
import { withoutKnownAddress } from '../../../../core/shop/profile/lists/profile-difference.js';
import { setsRedactedField } from '../../../../core/shop/profile/lists/redacted-in-history.js';
import { withStoredValues } from '../../../../core/shop/profile/lists/redacted-values.js';
import type { ComparedRow, RowDifference } from '../../../../core/shop/profile/lists/row-difference.js';
import { storedNumber } from '../../../../core/shop/profile/lists/shopify-ids.js';
import { setsTraits } from '../../../../core/shop/profile/lists/trait-difference.js';
import { labelOf } from '../../../../sources/labels-and-booleans.js';
import type { ImportStore } from '../../import-store.js';
import type { NumberedAppend } from '../../imported-append.js';
import { hasUsedId } from '../../imported-append.js';
import { digestOf, OccurrenceCounter } from '../../occurrence-counter.js';
import type { CompareResult } from '../compare-result.js';
import type { Comparison, Decision, WritePolicy } from '../comparison.js';
import type { StoredStreams } from '../stored-streams.js';
import { StreamOverlay } from '../stream-overlay.js';
import { findRedacted } from './find-redacted.js';
import { rowEventsOf, storedEventOf } from './list-events.js';
import { listRemark } from './list-remarks.js';
import { doubtfulConsents, hasRowOfStranger, MixedCustomers } from './mixed-customers.js';
import { rowAppends } from './row-appends.js';
import type { RowStatement } from './row-statement.js';
import { ListSupport } from './supported-list-features.js';

/** Turns each row of a customer list into the events by which it differs from the store. */
export class ListComparison implements Comparison {
  readonly #result: CompareResult;
  readonly #store: ImportStore;
  readonly #callOptions: CallOptions;
  readonly #policy: WritePolicy;
  readonly #support: ListSupport;
  /** The rows that are already in the totals. A row is compared again if another writer was faster. */
  readonly #counted = new WeakSet<NumberedAppend>();
  readonly #statements = new WeakMap<NumberedAppend, RowStatement>();
  readonly #occurrences = new OccurrenceCounter();
  readonly #mixed = new MixedCustomers();

  constructor(store: ImportStore, callOptions: CallOptions, policy: WritePolicy, result: CompareResult) {
    this.#store = store;
    this.#callOptions = callOptions;
    this.#result = result;
    this.#policy = policy;
    this.#support = new ListSupport(store, callOptions, policy.asOfMs);
  }

  async decide(batch: readonly NumberedAppend[], streams: StoredStreams) {
    const decisions = new Map<NumberedAppend, Decision>();
    const rows = batch.filter(({ row }) => row !== undefined);
    if (rows.length === 0) return decisions;
    const isDated = this.#policy.asOfMs !== undefined && (await this.#support.hasStatements(rows[0]!));
    const statesTags = isDated && (await this.#support.takesTags());
    const stored = await streams.read(rows);
    const truncated = await streams.truncatedAmong(stored);
    const removed = rows.filter((append) => stored.get(append)!.status === 'removed');
    for (const append of await this.#importedBefore(removed, isDated)) decisions.set(append, 'removed');
    const histories = new Map<NumberedAppend, ListHistory>();
    for (const append of rows.filter((one) => !decisions.has(one))) {
      if (!this.#counted.has(append)) this.#markRepeat(append);
      const events = stored.get(append)!.events;
      if (events.length > 0) histories.set(append, new ListHistory(events.map(storedEventOf), append.row!));
    }
    const redacted = await findRedacted(this.#store, this.#callOptions, histories, isDated);
    // For dated rows, `StatementWriter` leaves out what a removal has erased.
    const erased = new Set(isDated ? [] : await this.#erasedBeforeReturn(histories));
    const overlays = new Map<string, StreamOverlay>();
    for (const append of rows) {
      this.#statements.delete(append);
      if (decisions.has(append)) continue;
      const stream = stored.get(append)!;
      const overlay = overlays.get(append.customerId) ?? new StreamOverlay(stream);
      overlays.set(append.customerId, overlay);
      const { events } = overlay;
      const row = isDated ? datedRow(append.row!, this.#policy.asOfMs!) : append.row!;
      const history = new ListHistory(events.map(storedEventOf), row);
      const replaced = redacted.get(append) ?? [];
      const stillRedacted = replaced.filter(({ isSuperseded }) => !isSuperseded);
      const stated = withStoredValues(rowEventsOf(append), stillRedacted).map((event) =>
        withoutKnownAddress(event, row, history),
      );
      const withheld = erased.has(append) ? stated.filter((event) => mayBeErased(event, history)) : [];
      const compared = {
        events: stated.filter((event) => !withheld.includes(event)),
        row,
        history,
        onChange: this.#policy.onChange,
        isTruncated: truncated.has(stream),
      };
      const difference = isDated
        ? compareDatedRow(compared, this.#policy.asOfMs!, statesTags)
        : await this.#compareUndated(append, compared);
      if (replaced.length === 0 && hasRowOfStranger(compared))
        this.#reportMixed(append, compared, difference);
      for (const event of withheld) difference.skipped.push(['erased-row', event]);
      if (stillRedacted.length > 0) difference.remarks.push('redaction-stands');
      if (
        (replaced.length > stillRedacted.length && difference.changes.length > 0) ||
        setsRedactedField(difference, events)
      )
        difference.remarks.push('may-undo-redaction');
      if (compared.isTruncated) difference.remarks.push('list-history-truncated');
      const sent = rowAppends(append, compared, difference, events);
      // Lists share the keys of their events, so a concurrent import of another list may take an append id first.
      for (const next of sent) next.comparedAtRevision = stream.revision ?? -1n;
      const { statement, tagChanges = [] } = difference;
      if (statement !== undefined)
        this.#statements.set(append, {
          append,
          statement,
          tagChanges,
          sent,
          metadata: { ...row.metadata, [LIST_FIELD]: row.list },
        });
      this.#count(append, difference);
      decisions.set(append, sent);
      for (const next of sent) overlay.plan(next);
    }
    return decisions;
  }

  /** Returns what the last comparison of these rows has left for the node to decide. */
  statementsOf(batch: readonly NumberedAppend[]): RowStatement[] {
    return batch.flatMap((append) => this.#statements.get(append) ?? []);
  }

  /**
   * Finds rows whose customers were in a list before their removal. New data in such a row must not bring them back.
   * Traits and dated consents have no key that could show this, so they never bring a customer back.
   */
  async #importedBefore(removed: readonly NumberedAppend[], isDated: boolean): Promise<NumberedAppend[]> {
    if (this.#policy.onRemoved === 'restore') return [];
    const known = new Set<NumberedAppend>();
    const asked = removed.flatMap((append) => {
      const { events, row } = append;
      const registrationAt = events.findIndex(({ type }) => type === 'registered');
      if (registrationAt < 0 && (isDated || events.some(isAboutTraits))) known.add(append);
      if (known.has(append) || events.length === 0) return [];
      const places = new Set([0, Math.max(registrationAt, 0)]);
      return [...places].map((at) => ({
        append,
        item: { ...append, appendId: row!.appendIds[at]!, events: events[at]! },
      }));
    });
    const checks = await this.#store.checkAppends(
      asked.map(({ item }) => item),
      this.#callOptions,
    );
    for (const [at, { append }] of asked.entries()) if (hasUsedId(checks[at]!)) known.add(append);
    return [...known];
  }

  /** Finds rows whose registration was removed, and whose customer has come back in another way. */
  #erasedBeforeReturn(histories: ReadonlyMap<NumberedAppend, ListHistory>): Promise<NumberedAppend[]> {
    const returned = [...histories].flatMap(([append, { events, own }]) => {
      const isListed =
        own.some(isAboutProfile) ||
        events.some((event) => isAboutProfile(event) && append.row!.hasKeyOf(event));
      return events[0]!.revision > 0 && !isListed && append.events.some(isAboutProfile) ? [append] : [];
    });
    return this.#importedBefore(returned, false);
  }

  /**
   * Numbers a customer's repeated rows. Two rows of one customer get separate histories. Otherwise each import would
   * undo one row with the other.
   */
  #markRepeat({ customerId, row }: NumberedAppend): void {
    const name = JSON.stringify([customerId, storedNumber(row!.metadata)]);
    const occurrence = this.#occurrences.next(digestOf(name));
    if (occurrence > 1) row!.list.repeat = occurrence;
  }

  async #compareUndated(append: NumberedAppend, compared: ComparedRow): Promise<RowDifference> {
    const traits = compared.events.find(isAboutTraits);
    const unstored = traits && !(await this.#support.hasTraits(append)) ? traits : undefined;
    const difference = compareRow({
      ...compared,
      events: compared.events.filter((event) => event !== unstored),
    });
    if (unstored && setsTraits(unstored)) difference.skipped.push(['traits-not-stored', unstored]);
    if (this.#policy.asOfMs !== undefined) difference.remarks.push('list-date-not-kept');
    const renewed = renewedConsents(compared, difference, Date.now());
    const isForNode = renewed.length > 0 && (await this.#support.hasStatements(append));
    return isForNode ? withConsentsStated(difference, renewed) : difference;
  }

  #reportMixed(append: NumberedAppend, compared: ComparedRow, difference: RowDifference): void {
    difference.changes.push(...doubtfulConsents(compared));
    this.#mixed.add(append.customerId);
    if (!this.#counted.has(append)) this.#result.remarks.add(this.#mixed, append);
  }

  #count(append: NumberedAppend, { repeated, kept, skipped, remarks }: RowDifference): void {
    if (this.#counted.has(append)) return;
    this.#counted.add(append);
    if (repeated.length > 0) this.#result.unsent.add('repeated', append, repeated.length);
    if (kept.length > 0) this.#result.unsent.add('changed', append, kept.length);
    for (const [remark, event] of skipped)
      this.#result.skip(listRemark(remark), { ...append, events: [event] });
    for (const remark of remarks) this.#result.remarks.add(listRemark(remark), append);
  }
}

/** Adds the date. It also normalises the purposes of refusals, which have no event whose values could be repaired. */
function datedRow(row: ListRow, asOfMs: number): ListRow {
  const { purpose: label } = customerEvents.consentWithdrawn.shape;
  const repaired = <Value>(byPurpose: ReadonlyMap<string, Value>) =>
    new Map(
      [...byPurpose].map(([purpose, value]) => [label.safeParse(purpose).data ?? labelOf(purpose), value]),
    );
  return {
    ...row,
    list: { ...row.list, asOfMs },
    refusals: repaired(row.refusals),
    refusedAtMs: repaired(row.refusedAtMs),
  };
}
