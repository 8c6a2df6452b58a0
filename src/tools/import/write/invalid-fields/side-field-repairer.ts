import { randomUUID } from 'node:crypto';
import type { CallOptions, NewEvent } from '../../../../client/types.js';
import {
  hasEmptyPart,
  withEmptyParts,
  withoutPartialAddress,
} from '../../../../core/shop/profile/partial-address.js';
import { counted } from '../../../../lib/text/printable.js';
import type { Remark } from '../../../../sources/remark.js';
import type { CompareResult } from '../../compare/compare-result.js';
import { differenceOf } from '../../compare/event-difference.js';
import { SupportedEvents } from '../../compare/supported-events.js';
import type { ImportStore } from '../../import-store.js';
import type { NumberedAppend } from '../../imported-append.js';
import { issuesOf } from './repair-values.js';
import { usableData } from './usable-fields.js';

const CONSENT_OF_BAD_ROW: Remark = {
  code: 'consent-of-bad-row',
  text: (count) =>
    `${counted(count, 'consent')} not stored, because the row is bad. Correct it and import it again.`,
};

const PARTIAL_ADDRESS: Remark = {
  code: 'partial-address-not-stored',
  text: (count) =>
    `The address of ${counted(count, 'record')} was left out, because it lacks a street, city or country. Let your own model accept empty parts, and import the file again.`,
};

/**
 * Repairs or leaves out the unusable optional fields of mapped records. The node is asked about each such event, because a
 * user's own model may accept what the built-in one refuses.
 */
export class SideFieldRepairer {
  readonly #store: ImportStore;
  readonly #callOptions: CallOptions;
  readonly #result: CompareResult;

  constructor(store: ImportStore, callOptions: CallOptions, result: CompareResult) {
    this.#store = store;
    this.#callOptions = callOptions;
    this.#result = result;
  }

  /** Replaces the events of appends that need it. An append may have no event afterwards. */
  async repair(batch: readonly NumberedAppend[]): Promise<void> {
    const mapped = batch.filter(({ person, aggregate }) => person !== undefined && aggregate === 'customer');
    const refused = await this.#refusedEvents(mapped);
    for (const append of mapped)
      if (append.events.some((event) => refused.has(event))) this.#repair(append, refused);
    await this.#dropUnstorableAddresses(mapped);
  }

  async #dropUnstorableAddresses(appends: readonly NumberedAppend[]): Promise<void> {
    const partial = appends.flatMap((append) =>
      append.events
        .filter(({ data }) => hasEmptyPart(Object(data).address))
        .map((event) => ({ append, event })),
    );
    const probe = new SupportedEvents(this.#store, this.#callOptions);
    const answers = await probe.ask(
      partial.map(({ append, event }) => ({ ...append, appendId: randomUUID(), events: [event] })),
    );
    for (const [at, { append, event }] of partial.entries()) {
      if (answers[at]) continue;
      this.#result.remarks.add(PARTIAL_ADDRESS, append);
      const rest =
        event.type === 'address-changed' ? undefined : { ...event, data: withoutPartialAddress(event.data) };
      if (rest === undefined) this.#result.skippedEvents++;
      replaceEvents(
        append,
        append.events.map((other) => (other === event ? rest : other)),
      );
    }
  }

  async #refusedEvents(appends: readonly NumberedAppend[]): Promise<Set<NewEvent>> {
    const doubtful = appends.flatMap((append) =>
      append.events
        // Skip traits, because `ListComparison` decides which of them fit.
        .filter(({ type, data }) => type !== 'traits-changed' && issuesOf(type, data).length > 0)
        .map((event) => ({ ...append, appendId: randomUUID(), events: [event] })),
    );
    const refused = new Set<NewEvent>();
    for (const [at, check] of (await this.#store.checkAppends(doubtful, this.#callOptions)).entries())
      if (check.status === 'refused' && check.error.code === 'INVALID_EVENT')
        refused.add(doubtful[at]!.events[0]!);
    return refused;
  }

  #repair(append: NumberedAppend, refused: ReadonlySet<NewEvent>): void {
    const events = append.events.map((event) => (refused.has(event) ? this.#usable(event, append) : event));
    // The events of a row are stored one by one. If one is invalid, the row's opt-outs are still stored, but not its
    // consents.
    const isBad = events.some((event) => event !== undefined && refused.has(event));
    for (const [at, event] of events.entries()) {
      if (!isBad || event?.type !== 'consent-given' || refused.has(event)) continue;
      this.#result.skip(CONSENT_OF_BAD_ROW, { ...append, events: [event] });
      events[at] = undefined;
    }
    replaceEvents(append, events);
  }

  /** Returns the same event if it cannot be repaired, and undefined if nothing remains of it. */
  #usable(event: NewEvent, append: NumberedAppend): NewEvent | undefined {
    const usable = usableData(event.type, event.data, append.customerId);
    if (usable === undefined) return event;
    const repaired = { ...event, data: usable.data };
    for (const remark of usable.remarks) this.#result.remarks.add(remark, append);
    if (usable.remarks.length === 0) append.repair ??= differenceOf([withWholeAddress(event)], [repaired]);
    if (usable.data !== undefined) return repaired;
    this.#result.skippedEvents++;
    return undefined;
  }
}

/** @param events undefined in place of each event that is left out */
function replaceEvents(append: NumberedAppend, events: readonly (NewEvent | undefined)[]): void {
  append.events = events.filter((event) => event !== undefined);
  append.row &&= {
    ...append.row,
    appendIds: append.row.appendIds.filter((_, at) => events[at] !== undefined),
  };
}

/** Adds the missing parts of an address as empty texts, so that they are not reported as a repair. */
function withWholeAddress(event: NewEvent): NewEvent {
  const data = Object(event.data);
  return data.address instanceof Object
    ? { ...event, data: { ...data, address: withEmptyParts(data.address) } }
    : event;
}
