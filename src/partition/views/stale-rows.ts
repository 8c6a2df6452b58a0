/** Finds rows of a view that are no longer needed. Only a log entry may delete them, since other rows depend on them. */
import { decodeTotal } from '../../codec/derived-rows.js';
import { RingfoldError } from '../../core/errors.js';
import type { Projection } from '../../core/model/view-types.js';
import { type CheckpointRecord, hasKeyRows } from '../../core/stream/checkpoints.js';
import type { CustomerKeysChange, TotalChange } from '../../core/stream/log-entry.js';
import { latin1Text } from '../../lib/binary/bytes.js';
import type { ByteRange, PartitionScope, Row } from '../partition-scope.js';
import { parseDerivedKey, parseKeyRowKey } from '../rows/keys.js';
import { movedCustomerOf, rangesWithMoved, totalsOf } from '../split/moved-rows.js';
import {
  compactRuns,
  decodeRuns,
  encodeRuns,
  hasRuns,
  type Lifetime,
  mergeFor,
} from './expiring-total-runs.js';
import { totalsBetween } from './read-keys.js';

/** Totals of a view that one step of a sweep reads. */
const TOTALS_PER_STEP = 1000;
/** Moved customers that one entry deletes from an index. Each has several rows, and searches wait for that entry. */
const MOVED_PER_STEP = 400;

export interface KeyLifetime extends Lifetime {
  readonly key: Uint8Array;
}

/**
 * One pass over ranges of rows, a page in each step. It continues where it has stopped, because starting again would
 * pass all kept and deleted rows once more. Drop it if a step's deletions are not applied.
 */
export class Sweep {
  /** By the start of each range that was begun: where it goes on, or undefined at its end. */
  readonly #rests = new Map<string, Uint8Array | undefined>();

  get isDone(): boolean {
    return [...this.#rests.values()].every((rest) => rest === undefined);
  }

  async nextPage(scope: PartitionScope, { start, end }: ByteRange, limit: number): Promise<Row[]> {
    const name = latin1Text(start);
    const from = this.#rests.has(name) ? this.#rests.get(name) : start;
    if (from === undefined) return [];
    const rows = await scope.page({ start: from, end }, { limit });
    this.#rests.set(name, rows.length < limit ? undefined : Buffer.concat([rows.at(-1)!.key, Buffer.of(0)]));
    return rows;
  }
}

/** Deletions of the next expired totals of a projection. */
export async function expiredTotals(
  scope: PartitionScope,
  checkpoint: number,
  sweep: Sweep,
): Promise<{ totals: TotalChange[] }> {
  const nowMs = scope.clock.nowMs();
  const rows = await sweep.nextPage(scope, totalsOf(scope.keys, checkpoint), TOTALS_PER_STEP);
  const expired = rows.filter(({ value }) => {
    const { expiresAtMs } = decodeTotal(value);
    return expiresAtMs > 0 && expiresAtMs <= nowMs;
  });
  return { totals: expired.map(deletionOf) };
}

/** Deletions of the next customers of a view or consumer that a split has moved to another partition. */
export async function movedCustomers(
  scope: PartitionScope,
  record: CheckpointRecord,
  sweep: Sweep,
): Promise<{ customers: CustomerKeysChange[]; totals: TotalChange[] }> {
  const customers: CustomerKeysChange[] = [];
  const totals: TotalChange[] = [];
  // Without a range row, the partition was never split. That spares a new owner reading all totals from a remote store.
  if (scope.remote !== undefined && scope.get(scope.keys.rangeRow()) === undefined)
    return { customers, totals };
  for (const range of rangesWithMoved(scope, record)) {
    const limit = record.isByCustomer ? TOTALS_PER_STEP : MOVED_PER_STEP - customers.length;
    if (limit === 0) break;
    for (const row of await sweep.nextPage(scope, range, limit)) {
      const customerId = movedCustomerOf(scope, record, row.key);
      if (customerId === undefined) continue;
      if (record.isByCustomer) totals.push(deletionOf(row));
      else customers.push({ customerId, keys: hasKeyRows(record) ? keysOfRow(row) : [], areAdded: false });
    }
  }
  return { customers, totals };
}

/** The changes that leave these keys with fewer runs. @param lifetimes in the order of their keys; at least one */
export async function compactedTotals(
  scope: PartitionScope,
  checkpoint: number,
  projection: Projection,
  lifetimes: readonly KeyLifetime[],
): Promise<TotalChange[]> {
  const nowMs = scope.clock.nowMs();
  const byKey = new Map(lifetimes.map((lifetime) => [latin1Text(lifetime.key), lifetime]));
  const changes: TotalChange[] = [];
  for await (const { key, value } of totalsBetween(
    scope,
    checkpoint,
    lifetimes[0]!.key,
    lifetimes.at(-1)!.key,
  )) {
    const lifetime = byKey.get(latin1Text(key));
    if (lifetime === undefined || !hasRuns(value)) continue;
    const runs = decodeRuns(value, nowMs);
    try {
      const left = compactRuns(runs, lifetime, mergeFor(projection, key));
      if (left.length < runs.length)
        changes.push({ key, value: left.length === 0 ? undefined : encodeRuns(left), expiresAtMs: 0 });
    } catch (thrown) {
      // Readers of this key get the same failure of `merge`. The other keys go on.
      if (RingfoldError.from(thrown).code !== 'FOLD_FAILED') throw thrown;
    }
  }
  return changes;
}

function keysOfRow(row: Row): Uint8Array[] {
  const { key } = parseKeyRowKey(row.key);
  return key.length === 0 ? [] : [key];
}

function deletionOf({ key }: Row): TotalChange {
  return { key: parseDerivedKey(key).rest, value: undefined, expiresAtMs: 0 };
}
