import type { PartitionScope } from '../partition-scope.js';
import { expiredTotals, Sweep } from './stale-rows.js';
import type { Track } from './view-track.js';

const SWEEP_INTERVAL_MS_MIN = 60_000;
const SWEEPS_IN_A_LIFE = 10;

/** Deletes the expired totals of a partition's projections from time to time. */
export class ExpiredSweep {
  readonly #scope: PartitionScope;
  readonly #running = new WeakMap<Track, Sweep>();
  readonly #endedAtMs = new WeakMap<Track, number>();

  constructor(scope: PartitionScope) {
    this.#scope = scope;
  }

  /** Deletes some expired totals, if a sweep is due. Returns false if there are none. */
  async step(tracks: readonly Track[]): Promise<boolean> {
    const nowMs = this.#scope.clock.monotonicMs();
    const track = tracks.find((one) => this.#isDue(one, nowMs));
    if (track === undefined) return false;
    const sweep = this.#running.get(track) ?? new Sweep();
    this.#running.set(track, sweep);
    const hasDeleted = await track.amend((_, { number }) => expiredTotals(this.#scope, number, sweep));
    if (hasDeleted || !sweep.isDone) return true;
    this.#running.delete(track);
    this.#endedAtMs.set(track, nowMs);
    return false;
  }

  #isDue(track: Track, nowMs: number): boolean {
    const livesMs = [...track.views.keys()].flatMap((view) =>
      view.kind === 'projection' && view.expiresAfterMs !== undefined ? [view.expiresAfterMs] : [],
    );
    const intervalMs = Math.max(SWEEP_INTERVAL_MS_MIN, Math.min(...livesMs) / SWEEPS_IN_A_LIFE);
    const endedAtMs = this.#endedAtMs.get(track) ?? Number.NEGATIVE_INFINITY;
    return livesMs.length > 0 && nowMs - endedAtMs >= intervalMs;
  }
}
