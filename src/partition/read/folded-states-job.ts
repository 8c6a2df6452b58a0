import { encodeCachedState } from '../../codec/rows.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import type { FoldedState } from '../../core/stream/records.js';
import { WakeUp } from '../../lib/async/wake-up.js';
import type { Job } from '../jobs.js';
import type { PartitionScope } from '../partition-scope.js';
import type { CustomerAddress } from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';

interface OfferedState {
  address: CustomerAddress;
  aggregate: Aggregate;
  folded: FoldedState;
  /** The applied index at which the stream still had the folded events. */
  readAtIndex: number;
}

/** Bounds on the states that wait to be written. More are ignored, since the rows only make lookups faster. */
const WAITING_MAX = 256;
const WAITING_BYTES_MAX = 1024 * 1024;
/** States gather for up to this time, so that those of all partitions share an fsync. */
const GATHERING_MS = 100;

/**
 * Stores states that took many events to fold, so that the next lookup of a customer who is not in the cache is fast.
 * The rows are this replica's own and can be lost without harm. Reading and folding ten commits takes about seven times
 * the CPU time of reading a stored state.
 */
export class FoldedStatesJob implements Job {
  readonly name = 'foldedStates';
  readonly on = 'replica';
  private readonly waiting = new Map<string, OfferedState>();
  private readonly offered = new WakeUp();
  private waitingBytes = 0;

  offer(state: OfferedState): void {
    if (this.waiting.size >= WAITING_MAX || this.waitingBytes >= WAITING_BYTES_MAX) return;
    this.waitingBytes += state.folded.state.length;
    this.waiting.set(`${state.aggregate.type}\0${state.address.customerId}`, state);
    this.offered.ring();
  }

  async run(scope: PartitionScope): Promise<void> {
    for (;;) {
      while (this.waiting.size === 0) await scope.sleep(Number.POSITIVE_INFINITY, this.offered);
      await scope.nextRound(GATHERING_MS);
      const taken = [...this.waiting];
      const states = [...this.waiting.values()];
      await withRows(
        scope,
        () => write(scope, states),
        (hold) => {
          for (const { address } of states) hold.add(scope.keys.customer(address));
        },
      );
      for (const [stream, state] of taken)
        if (this.waiting.get(stream) === state) this.waiting.delete(stream);
      this.waitingBytes = [...this.waiting.values()].reduce(
        (sum, { folded }) => sum + folded.state.length,
        0,
      );
    }
  }
}

function write(scope: PartitionScope, states: readonly OfferedState[]): Promise<void> {
  return scope.write(
    (batch) => {
      for (const { address, aggregate, folded } of states) {
        // Retention may have truncated the stream past this state, and erased it already.
        if ((scope.head(address, aggregate.type)?.firstRevision ?? 0) > folded.revision) continue;
        batch.put(
          scope.keys.foldedState(address, aggregate.type),
          encodeCachedState(folded, aggregate.codeFingerprint),
        );
      }
    },
    Math.min(...states.map(({ readAtIndex }) => readAtIndex)),
  );
}
