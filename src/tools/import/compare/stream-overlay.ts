import type { AppendItem, RecordedEvent, StreamHead } from '../../../client/types.js';
import { asRecorded } from './stored-streams.js';

const NO_EVENTS: readonly RecordedEvent[] = [];

/**
 * A stream as it will be: its stored events, and on top of them the appends that are planned but not written. A comparison
 * keeps an overlay for one batch, so that each line sees the lines before it. A dry run keeps one for the whole file.
 */
export class StreamOverlay {
  readonly #storedHead: StreamHead;
  readonly #storedEvents: readonly RecordedEvent[];
  readonly #plannedEvents: RecordedEvent[] = [];
  readonly #plannedById = new Map<string | undefined, readonly RecordedEvent[]>();

  /** @param stored its events may be left out if nobody reads `events`; default: a stream that does not exist */
  constructor(stored?: StreamHead & { readonly events?: readonly RecordedEvent[] }) {
    this.#storedHead = stored ?? { status: 'not_found', revision: undefined };
    this.#storedEvents = stored?.events ?? NO_EVENTS;
  }

  /** Where the stream will end. */
  get head(): StreamHead {
    const last = this.#plannedEvents.at(-1);
    return last === undefined ? this.#storedHead : { status: 'found', revision: last.revision };
  }

  /** Revisions continue after a removal. */
  get nextRevision(): bigint {
    return (this.#storedHead.revision ?? -1n) + BigInt(this.#plannedEvents.length + 1);
  }

  /** The stored and the planned events, oldest first. */
  get events(): readonly RecordedEvent[] {
    return this.#storedEvents.concat(this.#plannedEvents);
  }

  get plannedEvents(): readonly RecordedEvent[] {
    return this.#plannedEvents;
  }

  plannedUnder(appendId: string | undefined): readonly RecordedEvent[] | undefined {
    return this.#plannedById.get(appendId);
  }

  /** Adds an append without any check, and returns its events as a node would record them. */
  plan(append: AppendItem): readonly RecordedEvent[] {
    const events = asRecorded(append, this.nextRevision);
    this.#plannedEvents.push(...events);
    this.#plannedById.set(append.appendId, events);
    return events;
  }
}
