import { RingfoldError } from '../../core/errors.js';
import type { Model } from '../../core/model/model.js';
import { encodeKey } from '../../core/model/ordered-key.js';
import type { Index } from '../../core/model/view-types.js';
import { type Checkpoints, hasKeyRows } from '../../core/stream/checkpoints.js';
import type { AppendEntry, IndexKey, StreamAppend } from '../../core/stream/log-entry.js';
import type { PartitionCopy } from '../partition-copy.js';
import { UnparsedEvent } from '../views/built-in-keys.js';
import { idOf } from '../views/derive-step.js';

/** All requests wait while an entry is applied. So an append with more keys leaves them to the views job, which takes steps. */
const APPEND_KEYS_MAX = 2048;

const NO_KEYS: readonly IndexKey[] = [];

/** An index with key rows, and the number of its checkpoint. */
interface StoredIndex {
  readonly index: Index;
  readonly checkpoint: number;
}

/** Puts the keys that events bring into their entries, so that replicas need no model to store them. See `rows/key-rows.ts`. */
export class EventKeyWriter {
  readonly #model: Model;
  readonly #copy: PartitionCopy;
  readonly #indexes: ReadonlyMap<string, readonly Index[]>;
  /** Has an aggregate only if the checkpoints have all its indexes with key rows. */
  readonly #stored = new WeakMap<Checkpoints, ReadonlyMap<string, readonly StoredIndex[]>>();

  constructor(model: Model, copy: PartitionCopy) {
    this.#model = model;
    this.#copy = copy;
    this.#indexes = Map.groupBy(model.indexes.filter(hasKeyRows), ({ aggregateType }) => aggregateType);
  }

  /** Call it last, because a key may depend on the entry's time. */
  addTo(entry: AppendEntry): void {
    for (const stream of entry.streams) {
      if (!this.#indexes.has(stream.aggregateType)) continue;
      try {
        stream.keys = this.#keysOf(entry, stream);
      } catch (thrown) {
        // The append goes on without keys. The views job then meets the same failure, and reports it.
        if (!(thrown instanceof RingfoldError)) throw thrown;
      }
    }
  }

  #keysOf(
    { customerId, stampedAtMs, isImported }: AppendEntry,
    { aggregateType, events }: StreamAppend,
  ): readonly IndexKey[] | undefined {
    const stored = this.#storedIndexesOf(aggregateType);
    if (stored === undefined) return undefined;
    let keys: IndexKey[] | undefined;
    for (const { type, version, data, metadata, occurredAtMs } of events) {
      let event: UnparsedEvent | undefined;
      for (const { index, checkpoint } of stored) {
        if (!index.eventTypes.has(type)) continue;
        if (!this.#model.aggregate(aggregateType).isNewest(type, version)) return undefined;
        event ??= new UnparsedEvent({
          customerId,
          aggregateType,
          type,
          version,
          data,
          metadata,
          occurredAtMs: occurredAtMs ?? stampedAtMs,
          isTimeGiven: occurredAtMs !== undefined,
          isImported,
          // These two are decided when the entry is applied, so no key depends on them.
          revision: 0,
          recordedAtMs: stampedAtMs,
        });
        for (const key of index.keysOfEvent!(event)) {
          const indexKey = { checkpoint, key: encodeKey(key) };
          if (keys === undefined) keys = [indexKey];
          else if (keys.push(indexKey) > APPEND_KEYS_MAX) return undefined;
        }
      }
    }
    return keys ?? NO_KEYS;
  }

  #storedIndexesOf(aggregateType: string): readonly StoredIndex[] | undefined {
    const checkpoints = this.#copy.checkpoints.latest();
    return this.#stored.getOrInsertComputed(checkpoints, this.#storedIn).get(aggregateType);
  }

  readonly #storedIn = ({ keepers }: Checkpoints): ReadonlyMap<string, readonly StoredIndex[]> => {
    const numbers = new Map(keepers.map(({ id, number }) => [id, number]));
    const byType = new Map<string, readonly StoredIndex[]>();
    for (const [type, indexes] of this.#indexes) {
      const stored = indexes.map((index) => ({ index, checkpoint: numbers.get(idOf(index)) ?? 0 }));
      if (stored.every(({ checkpoint }) => checkpoint > 0)) byType.set(type, stored);
    }
    return byType;
  };
}
