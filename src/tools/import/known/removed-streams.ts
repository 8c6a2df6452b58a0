import type { CallOptions } from '../../../client/types.js';
import type { ImportStore } from '../import-store.js';
import type { ImportedAppend } from '../imported-append.js';
import { recentEntries } from '../recent-entries.js';

const STREAMS_REMEMBERED_MAX = 100_000;
const READS_AT_ONCE_MAX = 64;

/**
 * Tells events that are in the store from events that were removed from it: append ids outlive removals, so the node
 * answers for both that it has had them.
 */
export class RemovedStreams {
  readonly #client: ImportStore;
  readonly #callOptions: CallOptions;
  /** The first revision that a stream still has; -1 when it has none. */
  readonly #firstRevisions = recentEntries<bigint>(STREAMS_REMEMBERED_MAX);

  constructor(client: ImportStore, callOptions: CallOptions) {
    this.#client = client;
    this.#callOptions = callOptions;
  }

  /** @param known appends with the first revision that their events had */
  async among<Append extends ImportedAppend>(known: ReadonlyMap<Append, bigint>): Promise<Set<Append>> {
    await this.#lookUp([...known.keys()]);
    const gone = new Set<Append>();
    for (const [append, revision] of known) {
      const first = this.#firstRevisions.get(streamOf(append)) ?? 0n;
      if (first < 0n || revision < first) gone.add(append);
    }
    return gone;
  }

  /** Call it when events were added to a stream that had none. */
  forget(append: ImportedAppend): void {
    this.#firstRevisions.delete(streamOf(append));
  }

  async #lookUp(appends: readonly ImportedAppend[]): Promise<void> {
    const streams = new Map<string, ImportedAppend>();
    for (const append of appends) {
      const stream = streamOf(append);
      if (!this.#firstRevisions.has(stream)) streams.set(stream, append);
    }
    const unknown = [...streams];
    for (let at = 0; at < unknown.length; at += READS_AT_ONCE_MAX) {
      const some = unknown.slice(at, at + READS_AT_ONCE_MAX);
      await Promise.all(some.map(([stream, append]) => this.#read(stream, append)));
    }
  }

  async #read(stream: string, { customerId, aggregate }: ImportedAppend): Promise<void> {
    let first = -1n;
    const options = { ...this.#callOptions, aggregate, limit: 1 };
    for await (const { revision } of this.#client.read(customerId, options)) first = revision;
    this.#firstRevisions.set(stream, first);
  }
}

export function streamOf({
  customerId,
  aggregate,
}: Pick<ImportedAppend, 'customerId' | 'aggregate'>): string {
  return JSON.stringify([customerId, aggregate]);
}
