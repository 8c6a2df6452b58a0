import { xxHash32 } from '../../core/hash.js';
import type { Index } from '../../core/model/view-types.js';
import type { LogEntry, StreamAppend } from '../../core/stream/log-entry.js';
import { takes } from '../views/derive-step.js';

/** Keys in each of the two generations. An index that lags by more makes the searches wait. */
const GENERATION_KEYS_MAX = 1024;

/** Keys are personal data and may be long, so only their hashes are kept. A collision costs a wait. */
export function keyHashOf(key: Uint8Array): number {
  return xxHash32(key) >> 2;
}

export function changesKeys({ aggregateType, events }: StreamAppend, index: Index): boolean {
  return (
    aggregateType === index.aggregateType && events.some(({ type }) => takes(index, aggregateType, type))
  );
}

/**
 * Remembers which keys a partition's latest entries have added to unique indexes. A search for any other key can read an
 * index that lags. Otherwise each write with a new key would wait for a second round through the log.
 *
 * An entry that does not list its keys may have added any: a history, a redaction, or an earlier leader's append.
 */
export class RecentKeys {
  readonly indexes: readonly Index[];
  /** An index must have counted the log up to here, because the keys of these entries are not remembered. */
  neededIndex = 0;
  #current = new Set<number>();
  #previous = new Set<number>();
  #currentFromIndex = 0;

  /** @param indexes as `enforcedIndexesOf` */
  constructor(indexes: readonly Index[]) {
    this.indexes = indexes;
  }

  mayHave(hash: number): boolean {
    return this.#current.has(hash) || this.#previous.has(hash);
  }

  /** Call it for each entry that is applied. */
  record(entry: LogEntry, index: number): void {
    if (entry.kind === 'set' || entry.kind === 'cut' || entry.kind === 'remove') return;
    if (entry.kind === 'append' && entry.newKeyHashes !== undefined) this.#add(entry.newKeyHashes, index);
    else if (entry.kind !== 'append' || entry.streams.some(this.#changesKeys)) this.neededIndex = index;
  }

  readonly #changesKeys = (stream: StreamAppend) => this.indexes.some((index) => changesKeys(stream, index));

  #add(hashes: readonly number[], index: number): void {
    for (const hash of hashes) this.#current.add(hash);
    if (this.#current.size < GENERATION_KEYS_MAX) return;
    this.neededIndex = Math.max(this.neededIndex, this.#currentFromIndex);
    [this.#previous, this.#current, this.#currentFromIndex] = [this.#current, new Set(), index];
  }
}
