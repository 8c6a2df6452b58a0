import type {
  AppendItem,
  AppendResult,
  CallOptions,
  Lookup,
  RecordedEvent,
  StreamHead,
} from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { mapInBatches } from '../../../lib/async/batches.js';
import { dateOf } from '../../../lib/time/temporal.js';
import type { ImportStore } from '../import-store.js';
import type { ImportedAppend } from '../imported-append.js';
import { streamOf } from '../imported-append.js';
import { readRange } from '../read-range.js';
import { firstCountedRevision } from '../truncated-events.js';
import { EventCache } from './event-cache.js';

const REMEMBERED_BYTES_MAX = 32 * 1024 * 1024;
const READS_AT_ONCE_MAX = 64;

type ReadStore = Pick<ImportStore, 'getMany' | 'read'>;
export type StreamName = Pick<ImportedAppend, 'customerId' | 'aggregate'>;

export interface StoredStream extends StreamHead {
  /** Undefined unless the stream was found. The node's model decides its shape, and it may be masked. */
  readonly state: unknown;
  /** Oldest first. Retention may have dropped the oldest, and their data may be masked. */
  readonly events: readonly RecordedEvent[];
}

/** Whether the stream has events, and earlier ones were removed or truncated. */
export function lacksStart({ events }: StoredStream): boolean {
  return (events[0]?.revision ?? 0n) > 0n;
}

/** Reads the streams of a batch: one lookup for all of them, then only the events that this import has not seen. */
export class StoredStreams {
  readonly #store: ReadStore;
  readonly #callOptions: CallOptions;
  /** Caches streams between batches, because reading a long one again for each batch would take quadratic time. */
  readonly #events = new EventCache(REMEMBERED_BYTES_MAX, REMEMBERED_BYTES_MAX / 4);

  constructor(store: ReadStore, callOptions: CallOptions) {
    this.#store = store;
    this.#callOptions = callOptions;
  }

  /**
   * @returns the current stream for each name
   * @throws the error of a failed lookup or read
   */
  async read<Name extends StreamName>(names: readonly Name[]): Promise<Map<Name, StoredStream>> {
    const streams = new Map<string, StoredStream>();
    for (const [aggregate, some] of Map.groupBy(names, (name) => name.aggregate)) {
      const ids = [...new Set(some.map(({ customerId }) => customerId))];
      const lookups = await this.#store.getMany(ids, { ...this.#callOptions, aggregate });
      await mapInBatches([...lookups.entries()], READS_AT_ONCE_MAX, async ([at, lookup]) => {
        if (lookup.status === 'failed') throw lookup.error;
        const name = { aggregate, customerId: ids[at]! };
        streams.set(streamOf(name), await this.#complete(name, lookup));
      });
    }
    return new Map(names.map((name) => [name, streams.get(streamOf(name))!]));
  }

  /** Like `read`, but returns undefined for an account that may only append. */
  async readIfAllowed<Name extends StreamName>(
    names: readonly Name[],
  ): Promise<Map<Name, StoredStream> | undefined> {
    try {
      return await this.read(names);
    } catch (thrown) {
      if (RingfoldError.from(thrown).code === 'PERMISSION_DENIED') return undefined;
      throw thrown;
    }
  }

  /** Returns the streams whose oldest events were dropped by retention. @param streams a result of `read` */
  async truncatedAmong(streams: Iterable<[StreamName, StoredStream]> = []): Promise<Set<StoredStream>> {
    const names = new Map<StoredStream, StreamName>();
    for (const [name, stream] of streams) if (lacksStart(stream)) names.set(stream, name);
    const revisions = await mapInBatches([...names.values()], READS_AT_ONCE_MAX, (name) =>
      firstCountedRevision(this.#store, name, this.#callOptions),
    );
    return new Set([...names.keys()].filter((_, at) => revisions[at] === 0n));
  }

  /** Returns the events that this import has last seen in a stream, without a call. */
  seenIn(name: StreamName): readonly RecordedEvent[] {
    return this.#events.get(streamOf(name)) ?? [];
  }

  /** Caches the events that this import wrote, so they need not be read back. */
  recordWritten(append: ImportedAppend, { firstRevision, filteredEvents }: AppendResult): void {
    const stream = streamOf(append);
    const known = this.#events.get(stream);
    if (known === undefined || filteredEvents !== undefined) return;
    if ((known.at(-1)?.revision ?? -1n) + 1n !== firstRevision) return;
    this.#events.add(stream, asRecorded(append, firstRevision));
  }

  async #complete(name: StreamName, lookup: Lookup<unknown>): Promise<StoredStream> {
    const stream = streamOf(name);
    if (lookup.status !== 'found') {
      this.#events.delete(stream);
      this.#events.add(stream, []);
      return lookup.status === 'removed'
        ? { status: 'removed', revision: lookup.revision, state: undefined, events: [] }
        : { status: 'not_found', revision: undefined, state: undefined, events: [] };
    }
    const { revision, state } = lookup;
    const known = this.#events.get(stream) ?? [];
    if (known.at(-1)?.revision === revision) return { status: 'found', revision, state, events: [...known] };
    const earlier = known.filter((event) => event.revision < revision);
    const range = { ...name, afterRevision: earlier.at(-1)?.revision, toRevision: revision };
    const events = earlier.concat(await readRange(this.#store, range, this.#callOptions));
    this.#events.delete(stream);
    this.#events.add(stream, events);
    return { status: 'found', revision, state, events };
  }
}

/** Returns the events of an append as a node would record them now. */
export function asRecorded(item: AppendItem, firstRevision: bigint): RecordedEvent[] {
  const { customerId, aggregate = 'customer', appendId = '' } = item;
  const recordedAt = new Date();
  return [item.events].flat().map(({ type, version = 1, data, metadata = {}, occurredAt }, at) => ({
    customerId,
    aggregate,
    revision: firstRevision + BigInt(at),
    type,
    version,
    data,
    metadata,
    occurredAt: occurredAt === undefined ? recordedAt : dateOf(occurredAt),
    isTimeGiven: occurredAt !== undefined,
    recordedAt,
    appendId,
    imported: true,
  }));
}
