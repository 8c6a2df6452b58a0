import { decodeTotal } from '../../codec/derived-rows.js';
import { LIMITS } from '../../core/limits.js';
import { encodeKey } from '../../core/model/ordered-key.js';
import type { ProjectedEvent, Projection } from '../../core/model/view-types.js';
import type { TotalChange } from '../../core/stream/log-entry.js';
import { latin1Text, utf8Bytes } from '../../lib/binary/bytes.js';
import {
  decodeRuns,
  encodeRuns,
  hasRuns,
  joinNearRuns,
  joinRuns,
  mergeFor,
  type Run,
} from './expiring-total-runs.js';

/**
 * @limit model Bursts of events that expire separately under `expiresAfterMs`, per key and partition. The oldest bursts
 * are merged, so a total may include expired events. The node logs a warning when it counts such a key.
 */
const EXPIRING_RUNS_MAX = 128;
/** The estimated size of a run without its total. */
const RUN_BYTES = 40;

interface Counted {
  readonly key: Uint8Array;
  /** Oldest first. */
  runs: readonly Run[];
  /** Whether the row stores all runs. If not, it holds the latest run as a plain total, which expires by itself. */
  readonly keepsRuns: boolean;
}

/** Collects one step's changes to the totals of a projection with `expiresAfterMs`. */
export class ExpiringTotals {
  private readonly definition: Projection;
  private readonly expiresAfterMs: number;
  private readonly totalRowOf: (key: Uint8Array) => Uint8Array | undefined;
  private readonly keepsRuns: boolean;
  private readonly onMerged: () => void;
  private readonly counted = new Map<string, Counted>();
  sizeBytes = 0;

  /** @param onMerged is called when a key has too many runs to keep them apart */
  constructor(
    definition: Projection,
    totalRowOf: (key: Uint8Array) => Uint8Array | undefined,
    onMerged: () => void,
  ) {
    this.onMerged = onMerged;
    this.definition = definition;
    this.expiresAfterMs = definition.expiresAfterMs!;
    this.totalRowOf = totalRowOf;
    // Runs (bursts of events) let readers work out when a key expires across partitions. A total by customer has all its
    // events in one partition, so it needs none.
    this.keepsRuns = !definition.isByCustomer;
  }

  /**
   * Adds an event to its key's total. During a build, events come in any order.
   * @throws FOLD_FAILED
   */
  count(event: ProjectedEvent): void {
    const key = this.definition.keyOf(event);
    if (key === undefined) return;
    const encoded = encodeKey(key);
    const name = latin1Text(encoded);
    const known = this.counted.get(name);
    const counted = known ?? this.stored(encoded, event.recordedAtMs);
    const runs = this.withEvent(counted.runs, event, encoded);
    const hasGrown = runs.length > counted.runs.length;
    counted.runs = !counted.keepsRuns
      ? runs.slice(-1)
      : hasGrown
        ? boundedRuns(runs, this.definition, encoded)
        : runs;
    if (counted.keepsRuns && counted.runs.length < runs.length) this.onMerged();
    if (known === undefined) this.sizeBytes += encoded.length + sizeOf(counted.runs);
    else if (hasGrown) this.sizeBytes += sizeOf(runs.slice(-1));
    this.counted.set(name, counted);
  }

  changes(): { totals: TotalChange[] } {
    const totals = [...this.counted.values()].map(({ key, runs, keepsRuns }) => {
      if (keepsRuns) return { key, value: encodeRuns(runs), expiresAtMs: 0 };
      const { total, lastMs } = runs[0]!;
      const value = total === undefined ? undefined : utf8Bytes(JSON.stringify(total));
      return { key, value, expiresAtMs: lastMs + this.expiresAfterMs };
    });
    return { totals };
  }

  private withEvent(runs: readonly Run[], event: ProjectedEvent, key: Uint8Array): Run[] {
    const { definition, expiresAfterMs } = this;
    const atMs = event.recordedAtMs;
    const before = runs.filter(({ lastMs }) => lastMs + expiresAfterMs <= atMs);
    const after = runs.filter(({ firstMs }) => atMs + expiresAfterMs <= firstMs);
    const near = runs.slice(before.length, runs.length - after.length);
    const run = joinRuns(
      [...near, { firstMs: atMs, lastMs: atMs, total: undefined }],
      mergeFor(this.definition, key),
    );
    const total = definition.add(run.total === undefined ? definition.initial : run.total, event);
    return [...before, { ...run, total }, ...after];
  }

  private stored(key: Uint8Array, nowMs: number): Counted {
    const row = this.totalRowOf(key);
    if (row === undefined) return { key, runs: [], keepsRuns: this.keepsRuns };
    const { value, expiresAtMs } = decodeTotal(row);
    // A total that was stored before the projection had `expiresAfterMs` has no end.
    const lastMs = expiresAtMs === 0 ? nowMs : expiresAtMs - this.expiresAfterMs;
    // A restore that lacked the projection has left the runs of several partitions side by side.
    const runs = joinNearRuns(decodeRuns(value, lastMs), this.expiresAfterMs, mergeFor(this.definition, key));
    if (this.keepsRuns || hasRuns(value)) return { key, runs, keepsRuns: true };
    // A plain total does not say when it began, so it takes all earlier events.
    return { key, runs: [{ ...runs[0]!, firstMs: Number.NEGATIVE_INFINITY }], keepsRuns: false };
  }
}

/** Joins the oldest runs of a key until a partition may keep the rest. @throws FOLD_FAILED */
export function boundedRuns(runs: readonly Run[], projection: Projection, key: Uint8Array): readonly Run[] {
  let left = runs;
  while (left.length > EXPIRING_RUNS_MAX || (left.length > 2 && sizeOf(left) > 2 * LIMITS.totalBytesMax))
    left = [joinRuns(left.slice(0, 2), mergeFor(projection, key)), ...left.slice(2)];
  return left;
}

function sizeOf(runs: readonly Run[]): number {
  return runs.reduce((sum, { total }) => sum + RUN_BYTES + (JSON.stringify(total)?.length ?? 0), 0);
}
