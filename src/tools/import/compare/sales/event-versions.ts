import type { NewEvent, RecordedEvent } from '../../../../client/types.js';
import { CORRECTED_TO_FIELD } from '../../../../core/names.js';
import { groupBy } from '../../../../lib/group-by.js';
import { followingId } from '../../append-ids.js';
import type { NumberedAppend } from '../../imported-append.js';
import type { Statement } from '../event-difference.js';
import { asRecorded } from '../stored-streams.js';

/** A customer who was removed and imported again more often than this is compared by append ids alone. */
const RESTORATIONS_MAX = 10;

/** An imported event and its corrections. Each correction is an append whose id is derived from the event's id. */
export interface Versions {
  readonly appendId: string;
  /** The events of the first append, then those of each correction. */
  readonly appends: readonly (readonly RecordedEvent[])[];
}

/** A stream's events grouped by append, including the appends that the current batch will add. */
export class EventVersions {
  readonly #byAppendId: Map<string, RecordedEvent[]>;
  readonly #wasRemoved: boolean;

  constructor(events: readonly RecordedEvent[]) {
    this.#byAppendId = groupBy(events, ({ appendId }) => appendId);
    this.#wasRemoved = (events[0]?.revision ?? 0n) > 0n;
  }

  /** Finds a line of the file under any id that an import may have given it. */
  find({ appendId, contentAppendId }: NumberedAppend): Versions | undefined {
    const ids = [appendId, contentAppendId];
    for (let number = 1; this.#wasRemoved && number <= RESTORATIONS_MAX; number++)
      ids.push(followingId(appendId, 'restored', number));
    const found = ids.find((id) => id !== undefined && this.#byAppendId.has(id));
    return found === undefined ? undefined : this.of(found);
  }

  of(appendId: string): Versions {
    const appends: RecordedEvent[][] = [];
    for (let next = this.#byAppendId.get(appendId); next !== undefined; ) {
      appends.push(next);
      next = this.#byAppendId.get(correctionId(appendId, appends.length));
    }
    return { appendId, appends };
  }

  /** Later lines of the batch find the append as if it were stored. */
  add(append: NumberedAppend): NumberedAppend {
    this.#byAppendId.set(append.appendId, asRecorded(append, 0n));
    return append;
  }

  /** Adds the next correction of a stored event, which changes it to `statement`. */
  correct(
    append: NumberedAppend,
    { appendId, appends }: Versions,
    statement: Statement,
    events: readonly NewEvent[],
  ): NumberedAppend {
    return this.add({
      ...append,
      appendId: correctionId(appendId, appends.length),
      isNamed: false,
      contentAppendId: undefined,
      expected: undefined,
      events: events.map((event) => quoting(event, statement)),
    });
  }
}

export function correctionId(appendId: string, number: number): string {
  return followingId(appendId, 'correction', number);
}

/** Keeps a line's data in the metadata of an event that represents the line but has other data. */
export function quoting(event: NewEvent, { type, data }: Statement): NewEvent {
  return { ...event, metadata: { ...event.metadata, [CORRECTED_TO_FIELD]: [{ type, data }] } };
}

/** What the file said when the event was imported and at each correction, oldest first. */
export function statementsOf({ appends }: Versions): Statement[] {
  return appends.map(([event]) => {
    const quoted = event!.metadata[CORRECTED_TO_FIELD];
    return Array.isArray(quoted) && quoted.length === 1 ? Object(quoted[0]) : event!;
  });
}

/** A masked account sees no metadata, so it cannot see which line a correction represents. */
export function areMasked({ appends }: Versions): boolean {
  const { type, metadata } = appends.at(-1)![0]!;
  return (appends.length > 1 || type === 'payment-corrected') && metadata[CORRECTED_TO_FIELD] === undefined;
}
