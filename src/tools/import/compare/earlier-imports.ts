import type { CallOptions } from '../../../client/types.js';
import type { ImportStore } from '../import-store.js';
import type { ImportedAppend } from '../imported-append.js';
import { recentEntries } from '../recent-entries.js';
import { firstRevisionOf, question } from './impossible-revision.js';
import { streamOf } from './removed-streams.js';

const STREAMS_REMEMBERED_MAX = 100_000;

/**
 * Finds lines with a business key that an earlier import wrote under their content id, before they had a key. Only
 * customers that existed before this import can have such events.
 */
export class EarlierImports {
  readonly #client: ImportStore;
  readonly #callOptions: CallOptions;
  /** Whether a stream had events or was removed before this import. */
  readonly #isOlder = recentEntries<boolean>(STREAMS_REMEMBERED_MAX);

  constructor(client: ImportStore, callOptions: CallOptions) {
    this.#client = client;
    this.#callOptions = callOptions;
  }

  /** Returns the appends that are known under their content id, with their first revision. */
  async among<Append extends ImportedAppend>(batch: readonly Append[]): Promise<Map<Append, bigint>> {
    const found = new Map<Append, bigint>();
    const keyed = batch.filter(({ contentAppendId }) => contentAppendId !== undefined);
    await this.#lookUp(keyed);
    const candidates = keyed.filter((append) => this.#isOlder.get(streamOf(append)) !== false);
    if (candidates.length === 0) return found;
    const questions = candidates.map((append) => question(append, append.contentAppendId!));
    const outcomes = await this.#client.appendMany(questions, this.#callOptions);
    for (const [at, outcome] of outcomes.entries()) {
      // Other errors can be ignored here: they occur again when the line itself is sent.
      if (!outcome.ok && !['REVISION_CONFLICT', 'APPEND_ID_REUSED'].includes(outcome.error.code)) continue;
      const firstRevision = firstRevisionOf(outcome);
      if (firstRevision !== undefined) found.set(candidates[at]!, firstRevision);
    }
    return found;
  }

  async #lookUp(appends: readonly ImportedAppend[]): Promise<void> {
    const unknown = new Map<string, Set<string>>();
    for (const append of appends) {
      if (this.#isOlder.has(streamOf(append))) continue;
      const { aggregate, customerId } = append;
      const customerIds = unknown.get(aggregate) ?? new Set();
      unknown.set(aggregate, customerIds.add(customerId));
    }
    for (const [aggregate, customerIds] of unknown) {
      const ids = [...customerIds];
      const lookups = await this.#client.getMany(ids, { ...this.#callOptions, aggregate });
      for (const [at, { status }] of lookups.entries()) {
        this.#isOlder.set(streamOf({ aggregate, customerId: ids[at]! }), status !== 'not_found');
      }
    }
  }
}
