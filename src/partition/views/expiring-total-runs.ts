/**
 * A total with `expiresAfterMs` lives while any partition has events for its key, which no partition knows by itself.
 * So each partition keeps its events as runs without a long pause, and readers join the runs of all partitions. A pause
 * of the key is a pause in every partition, so no run spans an expiry. Asking the other partitions while counting would
 * make every partition wait for the slowest.
 *
 * Totals by customer need no runs, because they lie in one partition.
 */

import { decodeKey } from '../../core/model/ordered-key.js';
import type { Projection } from '../../core/model/view-types.js';
import { parseJsonBytes, utf8Bytes } from '../../lib/binary/bytes.js';

export interface Run {
  readonly firstMs: number;
  readonly lastMs: number;
  /** Undefined if the projection's `add` has dropped the total. The run's events still keep the key alive. */
  readonly total: unknown;
}

/** Runs of one key with no gap long enough for the key to expire, sorted by their start. */
export interface Chain {
  readonly firstMs: number;
  readonly lastMs: number;
  readonly runs: readonly Run[];
}

type Merge = (one: unknown, other: unknown) => unknown;

/** @param key is encoded */
export function mergeFor(projection: Projection, key: Uint8Array): Merge {
  return (one, other) => projection.merge(one, other, decodeKey(key).key);
}

/** No JSON begins with this, so it distinguishes runs from a plain total. */
const MARK = '~';

export function encodeRuns(runs: readonly Run[]): Uint8Array {
  const lists = runs.map(({ firstMs, lastMs, total }) =>
    total === undefined ? [firstMs, lastMs] : [firstMs, lastMs, total],
  );
  return utf8Bytes(MARK + JSON.stringify(lists));
}

export function hasRuns(value: Uint8Array): boolean {
  return value[0] === MARK.charCodeAt(0);
}

/** @param plainAtMs the start and end time to assume for a total that is stored without runs */
export function decodeRuns(value: Uint8Array, plainAtMs: number): Run[] {
  if (!hasRuns(value)) return [{ firstMs: plainAtMs, lastMs: plainAtMs, total: parseJsonBytes(value) }];
  const lists: [number, number, unknown][] = parseJsonBytes(value.subarray(1));
  return lists.map(([firstMs, lastMs, total]) => ({ firstMs, lastMs, total }));
}

/** The runs since the key last expired; undefined when it has expired at `nowMs`. */
export function liveChain(runs: readonly Run[], expiresAfterMs: number, nowMs: number): Chain | undefined {
  let chain: Run[] = [];
  let lastMs = Number.NEGATIVE_INFINITY;
  for (const run of runs.toSorted((one, other) => one.firstMs - other.firstMs)) {
    if (lastMs + expiresAfterMs <= run.firstMs) chain = [];
    chain.push(run);
    lastMs = Math.max(lastMs, run.lastMs);
  }
  return lastMs + expiresAfterMs <= nowMs ? undefined : { firstMs: chain[0]!.firstMs, lastMs, runs: chain };
}

/** Joins one or more runs. @throws FOLD_FAILED */
export function joinRuns(runs: readonly Run[], merge: Merge): Run {
  return runs.reduce((one, other) => ({
    firstMs: Math.min(one.firstMs, other.firstMs),
    lastMs: Math.max(one.lastMs, other.lastMs),
    total:
      one.total === undefined
        ? other.total
        : other.total === undefined
          ? one.total
          : merge(one.total, other.total),
  }));
}

/** Joins runs that no long pause divides. @param runs in the order of their beginnings @throws FOLD_FAILED */
export function joinNearRuns(runs: readonly Run[], expiresAfterMs: number, merge: Merge): Run[] {
  const apart: Run[] = [];
  for (const run of runs) {
    const last = apart.at(-1);
    if (last === undefined || last.lastMs + expiresAfterMs <= run.firstMs) apart.push(run);
    else apart[apart.length - 1] = joinRuns([last, run], merge);
  }
  return apart;
}

/** Undefined if the runs have no total. @throws FOLD_FAILED */
export function totalOfRuns(projection: Projection, key: Uint8Array, runs: readonly Run[]): unknown {
  return runs.length === 0 ? undefined : joinRuns(runs, mergeFor(projection, key)).total;
}

/** A key's past across all partitions: events before `firstMs` have expired, and events up to `lastMs` count together. */
export type Lifetime = Pick<Chain, 'firstMs' | 'lastMs'>;

/** @param knownUntilMs all events recorded before this time are known */
export function lifetimeOf(runs: readonly Run[], expiresAfterMs: number, knownUntilMs: number): Lifetime {
  const known = runs.filter(({ firstMs }) => firstMs <= knownUntilMs);
  const expiredUntilMs = knownUntilMs - expiresAfterMs;
  const { firstMs = expiredUntilMs + 1, lastMs = expiredUntilMs } =
    liveChain(known, expiresAfterMs, knownUntilMs) ?? {};
  return { firstMs, lastMs };
}

/**
 * Drops a partition's expired runs, and merges the runs within the key's lifetime into one.
 * @throws FOLD_FAILED
 */
export function compactRuns(runs: readonly Run[], { firstMs, lastMs }: Lifetime, merge: Merge): Run[] {
  const left = runs.filter((run) => run.lastMs >= firstMs);
  const counting = left.filter((run) => run.firstMs <= lastMs);
  return counting.length === 0 ? left : [joinRuns(counting, merge), ...left.slice(counting.length)];
}
