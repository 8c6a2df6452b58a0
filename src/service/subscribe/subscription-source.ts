import { decodeCheckpoint } from '../../codec/checkpoint.js';
import type { SubscriptionStep } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { ABORTED } from '../../lib/async/cancellation.js';
import type { WakeUp } from '../../lib/async/wake-up.js';
import type { Cursors } from './subscription-start.js';

/** The share of a subscription that one node serves. It holds at most one step, and fetches the next when that is taken. */
export class SubscriptionSource {
  readonly nodeId: string;
  readonly partitions: readonly number[];
  /** Whether a step has arrived, which shows that the node serves all of these partitions. */
  hasServed = false;
  private readonly steps: AsyncIterator<SubscriptionStep>;
  private readonly abort = new AbortController();
  private readonly wakeUp: Pick<WakeUp, 'ring'>;
  private waiting: SubscriptionStep | undefined;
  private failure: RingfoldError | undefined;
  private taken: { checkpoint: string; cursors: Cursors | undefined };

  /** @param wakeUp is rung when a step is waiting or the source has failed */
  constructor(
    { nodeId, partitions, checkpoint }: { nodeId: string; partitions: readonly number[]; checkpoint: string },
    open: (signal: AbortSignal) => AsyncIterable<SubscriptionStep>,
    wakeUp: Pick<WakeUp, 'ring'>,
  ) {
    this.nodeId = nodeId;
    this.partitions = partitions;
    this.wakeUp = wakeUp;
    this.taken = { checkpoint, cursors: undefined };
    this.steps = open(this.abort.signal)[Symbol.asyncIterator]();
    this.pull();
  }

  /** Why the source has ended. Undefined until its last step is taken. */
  get failedBy(): RingfoldError | undefined {
    return this.waiting === undefined ? this.failure : undefined;
  }

  take(): SubscriptionStep | undefined {
    const step = this.waiting;
    if (step === undefined) return undefined;
    this.waiting = undefined;
    this.taken = { checkpoint: step.checkpoint, cursors: undefined };
    this.pull();
    return step;
  }

  /** The position after the last step that was taken, in this source's partitions. */
  get checkpoint(): string {
    return this.taken.checkpoint;
  }

  get cursors(): Cursors {
    this.taken.cursors ??= decodeCheckpoint(this.taken.checkpoint).cursors;
    return this.taken.cursors;
  }

  /** Drops a waiting step. The next source continues at `checkpoint`. */
  close(): void {
    this.waiting = undefined;
    this.abort.abort(ABORTED);
    // A generator ends only after its current step, so do not wait for it.
    this.steps.return?.().catch(() => undefined);
  }

  private pull(): void {
    this.steps.next().then(
      ({ done, value }) => {
        if (this.abort.signal.aborted) return;
        if (done) this.failure = new RingfoldError('UNAVAILABLE', 'another node has ended its part');
        else {
          this.waiting = value;
          this.hasServed = true;
        }
        this.wakeUp.ring();
      },
      (thrown: unknown) => {
        if (this.abort.signal.aborted) return;
        this.failure = RingfoldError.from(thrown);
        this.wakeUp.ring();
      },
    );
  }
}
