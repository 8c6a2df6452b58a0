/**
 * Finds the views and consumers that a truncation waits for, and remembers since when. The times are in the leader's
 * memory, so they begin again after a restart or with another leader.
 */
import { decodeCursor } from '../../codec/checkpoint.js';
import { decodeConsumedStream } from '../../codec/consumed-stream.js';
import { decodeTotal } from '../../codec/derived-rows.js';
import type { RetentionHold } from '../../core/cluster-admin.js';
import { encodeKey } from '../../core/model/ordered-key.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import { type ParkedEvent, refusedRevisions } from '../../core/stream/consumer-stream-state.js';
import { consumerOf } from '../consumers/consumer-checkpoints.js';
import type { PartitionScope } from '../partition-scope.js';
import type { CustomerAddress } from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';

/** Truncations that are remembered for one checkpoint. If it lets them all pass, the next round finds the others. */
const REMEMBERED_MAX = 16;
/** A hold that has ended is reported for up to this long. */
const REVIEW_INTERVAL_MS = 2_000;

/** A truncation that is due. */
export interface DueTruncation {
  readonly address: CustomerAddress;
  readonly aggregateType: string;
  /** The first revision to keep. */
  readonly firstRevision: number;
  /** Views and consumers must have passed this index. */
  readonly countedIndex: number;
}

interface HeldTruncation extends DueTruncation {
  readonly sinceMs: number;
}

export class RetentionHolds {
  /** By checkpoint id, oldest first. */
  readonly #held = new Map<string, HeldTruncation[]>();
  #nextReviewAtMs = 0;

  list(monotonicMs: number): RetentionHold[] {
    return [...this.#held].map(([id, [oldest]]) => {
      const [kind = '', name = ''] = id.split('/');
      return {
        kind,
        name,
        aggregateType: oldest!.aggregateType,
        heldMs: Math.ceil(monotonicMs - oldest!.sinceMs),
      };
    });
  }

  /** Returns the checkpoints that still need the events, and remembers them. */
  async find(scope: PartitionScope, due: DueTruncation): Promise<CheckpointRecord[]> {
    const holders = await withRows(scope, () =>
      scope.checkpoints().keepers.filter((checkpoint) => holdsBack(scope, checkpoint, due)),
    );
    const truncation = { ...due, sinceMs: scope.clock.monotonicMs() };
    for (const { id } of holders) {
      const held = this.#held.get(id) ?? [];
      const isKnown = held.some(({ address }) => address.customerId === due.address.customerId);
      if (!isKnown && held.length < REMEMBERED_MAX) held.push(truncation);
      this.#held.set(id, held);
    }
    return holders;
  }

  /** Forgets the holds that have ended. It cannot wait for the next round of truncations, which may be an hour away. */
  async review(scope: PartitionScope): Promise<void> {
    if (this.#held.size === 0 || scope.clock.monotonicMs() < this.#nextReviewAtMs) return;
    this.#nextReviewAtMs = scope.clock.monotonicMs() + REVIEW_INTERVAL_MS;
    const checkpoints = new Map(scope.checkpoints().keepers.map((checkpoint) => [checkpoint.id, checkpoint]));
    for (const [id, held] of this.#held) {
      const checkpoint = checkpoints.get(id);
      const isHeld = (due: DueTruncation) =>
        checkpoint !== undefined && isPending(scope, due) && holdsBack(scope, checkpoint, due);
      const firstHeld = await withRows(scope, () => held.findIndex(isHeld));
      if (firstHeld === -1) this.#held.delete(id);
      else held.splice(0, firstHeld);
    }
  }
}

function isPending(scope: PartitionScope, { address, aggregateType, firstRevision }: DueTruncation): boolean {
  const head = scope.head(address, aggregateType, 'peek');
  return head !== undefined && head.firstRevision < firstRevision;
}

function holdsBack(scope: PartitionScope, checkpoint: CheckpointRecord, due: DueTruncation): boolean {
  if (checkpoint.aggregateType !== due.aggregateType) return false;
  if (decodeCursor(checkpoint.cursor).fromIndex < due.countedIndex) return true;
  return consumerOf(checkpoint) !== undefined && willRetry(scope, checkpoint, due);
}

/** Whether a consumer has failed on an event that is to go, and will try it again. */
function willRetry(
  scope: PartitionScope,
  checkpoint: CheckpointRecord,
  { address, firstRevision }: DueTruncation,
): boolean {
  const row = scope.get(scope.keys.ofCheckpoint('total', checkpoint.number, encodeKey(address.customerId)));
  if (row === undefined) return false;
  const stream = decodeConsumedStream(decodeTotal(row).value);
  if (refusedRevisions(stream).some((revision) => revision < firstRevision)) return true;
  const { waiting, nextRevision, parked } = stream;
  const isLeft = ({ revision, timer }: ParkedEvent) => timer === undefined && revision < firstRevision;
  return (waiting !== undefined && nextRevision < firstRevision) || parked.some(isLeft);
}
