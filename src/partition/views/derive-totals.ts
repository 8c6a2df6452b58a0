import { decodeTotal } from '../../codec/derived-rows.js';
import { encodeKey } from '../../core/model/ordered-key.js';
import type { ProjectedEvent, Projection } from '../../core/model/view-types.js';
import type { TotalChange } from '../../core/stream/log-entry.js';
import { parseJsonBytes, utf8Bytes } from '../../lib/binary/bytes.js';
import { decodeRuns, hasRuns, totalOfRuns } from './expiring-total-runs.js';

interface Counted {
  readonly key: Uint8Array;
  /** Undefined: the key has no total, and the next event starts from the initial value. */
  total: unknown;
}

/** The estimated size of a row without its key and without a text or object. */
const TOTAL_BYTES = 24;

/** Collects one step's changes to the totals of a projection without `expiresAfterMs`. */
export class Totals {
  private readonly definition: Projection;
  private readonly totalRowOf: (key: Uint8Array) => Uint8Array | undefined;
  private readonly byKey = new Map<string | number, Counted>();
  /** Keys that are lists, by their JSON. */
  private readonly byList = new Map<string | number, Counted>();
  sizeBytes = 0;

  constructor(definition: Projection, totalRowOf: (key: Uint8Array) => Uint8Array | undefined) {
    this.definition = definition;
    this.totalRowOf = totalRowOf;
  }

  /** @throws FOLD_FAILED when the author's functions fail for the event */
  count(event: ProjectedEvent): void {
    const { definition } = this;
    const key = definition.keyOf(event);
    if (key === undefined) return;
    const isList = typeof key === 'object';
    const name = isList ? JSON.stringify(key) : key;
    const counted = isList ? this.byList : this.byKey;
    const known = counted.get(name);
    const encoded = known?.key ?? encodeKey(key);
    const before = known === undefined ? this.stored(encoded) : known.total;
    const total = definition.add(before === undefined ? definition.initial : before, event);
    if (known === undefined) {
      counted.set(name, { key: encoded, total });
      this.sizeBytes += encoded.length + sizeOf(total);
    } else {
      known.total = total;
    }
  }

  changes(): { totals: TotalChange[] } {
    const totals = [...this.byKey.values(), ...this.byList.values()].map(({ key, total }) => ({
      key,
      value: total === undefined ? undefined : utf8Bytes(JSON.stringify(total)),
      expiresAtMs: 0,
    }));
    return { totals };
  }

  private stored(key: Uint8Array): unknown {
    const row = this.totalRowOf(key);
    if (row === undefined) return undefined;
    const { value } = decodeTotal(row);
    // Runs are left when `expiresAfterMs` is taken out of a projection that keeps its version.
    return hasRuns(value) ? totalOfRuns(this.definition, key, decodeRuns(value, 0)) : parseJsonBytes(value);
  }
}

function sizeOf(total: unknown): number {
  return typeof total === 'object' || typeof total === 'string'
    ? TOTAL_BYTES + JSON.stringify(total).length
    : TOTAL_BYTES;
}
