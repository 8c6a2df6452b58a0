import {
  decodeRestoreAnswer,
  decodeRestoreStep,
  encodeRestoreAnswer,
  encodeRestoreStep,
} from '../../codec/restore-step.js';
import type { PartitionRestoreStep, RestoredPartition } from '../../core/backup-restore.js';
import type { CallContext } from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { nodeIsJoining } from '../../ports/call-checks.js';
import type { CallGate, Peers } from '../../ports/engine.js';
import { RETRY_WHEN_FULL_MS } from '../../ports/partition-log.js';
import type { PartitionDirectory } from '../partition-directory.js';
import type { OwnerWatch } from '../routing/owner-watch.js';
import { contextOfPeer } from '../routing/peer-context.js';
import type { Routes } from '../routing/routes.js';

export interface RestoreRoutingOptions {
  callGate: CallGate | undefined;
  directory: PartitionDirectory;
  peers: Peers;
  routes: Routes;
  ownerWatch: OwnerWatch;
}

/** The call between nodes that carries one partition's share of a restore. */
const RESTORE_METHOD = 'RestorePartition';

/** Restored rows waiting to be stored, per node. `ringfold restore` waits, then sends the rows again. */
const RESTORED_BYTES_MAX = 8 * 1024 * 1024;

/** After these errors the owner may succeed. Every step is safe to repeat. */
const NOT_SERVED_HERE: ReadonlySet<ErrorCode> = new Set(['NOT_OWNER', 'STORAGE_DAMAGED', 'STORAGE_FULL']);

/** Brings a step of a restore to the owner of its partition, in one hop. */
export class RestoreRouting {
  private readonly options: RestoreRoutingOptions;
  private waitingBytes = 0;

  constructor(options: RestoreRoutingOptions) {
    this.options = options;
    options.peers.handle(RESTORE_METHOD, (request, _, peer) => this.serve(request, contextOfPeer(peer, '')));
  }

  async atOwner(step: PartitionRestoreStep, context: CallContext): Promise<RestoredPartition> {
    const { routes, ownerWatch, peers } = this.options;
    try {
      return await this.here(step, context);
    } catch (thrown) {
      const nodeId = NOT_SERVED_HERE.has(RingfoldError.from(thrown).code)
        ? routes.ownerOf(step.hash)
        : undefined;
      if (nodeId === undefined) throw thrown;
      // Send no principal. Rights were checked here, and the caller may have no account by the time that the partition
      // opens.
      const answer = await ownerWatch.answer(nodeId, step.hash, context, ({ deadlineMs, signal }) =>
        peers.call(nodeId, RESTORE_METHOD, encodeRestoreStep(step), { principal: '', deadlineMs, signal }),
      );
      return decodeRestoreAnswer(answer).partitions[0]!;
    }
  }

  /** Answers another node's call. */
  private async serve(request: Uint8Array, context: CallContext): Promise<Uint8Array> {
    const step = decodeRestoreStep(request);
    if (!('hash' in step)) throw new RingfoldError('INVALID_ARGUMENT', 'the step names no partition');
    return encodeRestoreAnswer({
      partitions: [await this.here(step, context)],
      model: [],
      finished: undefined,
    });
  }

  private async here(step: PartitionRestoreStep, context: CallContext): Promise<RestoredPartition> {
    const { directory, callGate } = this.options;
    if (directory.map.isEmpty) throw nodeIsJoining();
    if (callGate?.isFounding) await callGate.pass();
    const partition = directory.partition(directory.map.numberOf(step.hash));
    const sizeBytes =
      step.kind === 'rows' ? step.rows.length : step.kind === 'keepers' ? step.content.length : 0;
    if (sizeBytes > 0 && this.waitingBytes + sizeBytes > RESTORED_BYTES_MAX) {
      const message = `rows with ${this.waitingBytes} bytes are waiting to be restored; try again`;
      throw new RingfoldError('RESOURCE_EXHAUSTED', message, { retryAfterMs: RETRY_WHEN_FULL_MS });
    }
    this.waitingBytes += sizeBytes;
    try {
      return await partition.restoreBackup(step, context);
    } finally {
      this.waitingBytes -= sizeBytes;
    }
  }
}
