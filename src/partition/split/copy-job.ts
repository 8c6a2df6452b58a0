import { encodeSplitCopy } from '../../codec/replica-rows.js';
import type { PartitionSplit } from '../../core/cluster/cluster-record.js';
import { WakeUp } from '../../lib/async/wake-up.js';
import type { Job } from '../jobs.js';
import type { PartitionScope, RowBatch } from '../partition-scope.js';
import { COPIED_KINDS, type SplitCopy } from './split-copy.js';
import type { Splitting } from './splitting.js';

/** Where copies go. The engine provides it. */
export interface CopySlots {
  /** Resolves with a slot that was never used. Its rows are cleared later, unless it is switched on. */
  allocate(): Promise<number>;
  /** Keeps the slot's rows from this batch on. */
  switchOn(batch: RowBatch, slot: number): void;
  /** Gives the slot up, unless it was switched on. The job writes nothing more to it. */
  abandon(slot: number): void;
}

/** Holds copies back, so that they leave the disk to requests. */
export interface CopyPace {
  take(sizeBytes: number): Promise<void>;
}

interface CopyRequest {
  split: PartitionSplit;
  slots: CopySlots;
  pace: CopyPace;
  /** Called once the copy is complete and durable. */
  onComplete(): void;
}

/** Rows copied in one batch. */
const ROWS_PER_BATCH = 500;

/** Copies the rows of the part that is to be split off into a slot of their own. */
export class SplitCopyJob implements Job {
  readonly name = 'splitCopy';
  readonly on = 'replica';
  /** No pause is needed after a failure, because the job waits for the engine's next request. */
  readonly retryMs = 0;
  private readonly splitting: Splitting;
  private readonly machine: { readonly lastIndex: number };
  private readonly requested = new WakeUp();
  private current: CopyRequest | undefined;

  constructor(splitting: Splitting, machine: { readonly lastIndex: number }) {
    this.splitting = splitting;
    this.machine = machine;
  }

  /** Whether a request is pending or in progress. While this is true, a complete copy may not be durable yet. */
  get isBusy(): boolean {
    return this.current !== undefined;
  }

  /**
   * Asks for a copy. The request is dropped if the job fails or its scope ends, so the engine repeats it for as long as
   * it needs the copy.
   */
  request(request: CopyRequest): void {
    this.current ??= request;
    this.requested.ring();
  }

  async run(scope: PartitionScope): Promise<void> {
    this.current = undefined;
    for (;;) {
      const request = await this.nextRequest(scope);
      try {
        await this.makeCopy(scope, request);
      } finally {
        this.current = undefined;
      }
      request.onComplete();
    }
  }

  private async nextRequest(scope: PartitionScope): Promise<CopyRequest> {
    while (this.current === undefined) await scope.sleep(Number.POSITIVE_INFINITY, this.requested);
    return this.current;
  }

  private async makeCopy(scope: PartitionScope, { split, slots, pace }: CopyRequest): Promise<void> {
    const { child, atHash } = split;
    // This is not awaited through the scope, because a slot that comes late must be abandoned too.
    const slot = await slots.allocate();
    try {
      const copy = scope.read(() => this.splitting.begin({ child, atHash, slot }));
      // Earlier entries did not go to both slots, so their rows must be in the store before they are copied.
      await scope.whenApplied(this.machine.lastIndex);
      await copyRows(scope, copy, pace);
      await scope.write((batch) => {
        batch.put(scope.keys.splitCopy(), encodeSplitCopy({ child, atHash, slot }));
        slots.switchOn(batch, slot);
        copy.isComplete = true;
      });
    } finally {
      this.splitting.dropIncompleteCopy();
      slots.abandon(slot);
    }
  }
}

async function copyRows(scope: PartitionScope, copy: SplitCopy, pace: CopyPace): Promise<void> {
  for (const kind of COPIED_KINDS) {
    for await (const page of scope.pages(scope.keys.ofHashes(kind, copy.range), ROWS_PER_BATCH)) {
      const rows = page.filter(({ key }) => copy.includes(key));
      if (rows.length === 0) continue;
      await scope.wait(pace.take(rows.reduce((sum, { key, value }) => sum + key.length + value.length, 0)));
      await scope.write((batch) => {
        // Read each row again, because it may have changed or gone since the page was read.
        for (const { key } of rows) {
          const value = scope.get(key);
          if (value !== undefined) batch.put(copy.keys.moved(key), value);
        }
      });
    }
  }
}
