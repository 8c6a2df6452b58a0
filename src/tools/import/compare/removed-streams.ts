import type { CallOptions } from '../../../client/types.js';
import { mapInBatches } from '../../../lib/batches.js';
import type { ImportStore } from '../import-store.js';
import type { ImportedAppend } from '../imported-append.js';
import { recentEntries } from '../recent-entries.js';

const STREAMS_REMEMBERED_MAX = 100_000;
const READS_AT_ONCE_MAX = 64;

/** Distinguishes stored events from removed ones. Append ids outlive a removal, so the node reports both as repeats. */
export class RemovedStreams {
  readonly #client: ImportStore;
  readonly #callOptions: CallOptions;
  /** The first remaining revision of each stream, or -1 if it has no events. */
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

  /** Call this after adding events to a stream that had none. */
  forget(append: ImportedAppend): void {
    this.#firstRevisions.delete(streamOf(append));
  }

  async #lookUp(appends: readonly ImportedAppend[]): Promise<void> {
    const streams = new Map<string, ImportedAppend>();
    for (const append of appends) {
      const stream = streamOf(append);
      if (!this.#firstRevisions.has(stream)) streams.set(stream, append);
    }
    await mapInBatches([...streams], READS_AT_ONCE_MAX, ([stream, append]) => this.#read(stream, append));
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
