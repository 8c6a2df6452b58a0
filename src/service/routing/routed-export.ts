import type { CustomerKey } from '../../api/call.js';
import { DATA_CALLS } from '../../api/data-calls.js';
import { decodeExportCursor, type ExportCursor, encodeExportCursor } from '../../codec/export-cursor.js';
import type { CallContext, CustomerStore, ExportRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../core/hash.js';
import type { PartitionMap } from '../../core/partition-map.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import { hashAfterSlot } from '../../partition/rows/keys.js';
import type { Engine } from '../../ports/engine.js';
import { serveStream } from './forwarding.js';
import type { Router } from './router.js';

/** Returns the handler of exports, which asks each partition's owner where this node cannot serve the partition. */
export function routedExport(
  { ownership, peers }: Pick<Engine, 'ownership' | 'peers'>,
  router: Router,
  store: Pick<CustomerStore, 'export'>,
): CustomerStore['export'] {
  serveStream(peers, DATA_CALLS.export, (request, context) => store.export(request, context));
  const exportPart = (request: ExportRequest, customer: CustomerKey, context: CallContext) =>
    router.stream(DATA_CALLS.export, store.export(request, context), customer, request, context);
  return async function* (request, context) {
    const { customerId, partition, after } = request;
    if (customerId !== undefined) return yield* exportPart(request, customerId, context);
    // The store refuses, because the node belongs to no cluster yet.
    if (ownership.map.isEmpty) return yield* store.export(request, context);
    if (partition !== undefined) {
      const range = ownership.map.rangeOf(partition);
      if (range === undefined)
        throw new RingfoldError('INVALID_ARGUMENT', `this cluster has no partition ${partition}`);
      return yield* exportPart(request, range.start, context);
    }
    // Going by hashes, with the current map at each step, exports every customer once even if partitions split.
    const cursor = after.length === 0 ? undefined : decodeExportCursor(after);
    for (let hash = cursor === undefined ? 0 : hashReached(cursor, ownership.map); hash < HASH_SPACE_SIZE;) {
      const partition = ownership.map.numberOf(hash);
      const { start, end } = ownership.map.ranges[partition]!;
      const rest = cursor === undefined ? NO_BYTES : encodeExportCursor(partOf(cursor, partition, start));
      yield* exportPart({ partition, after: rest, lastHash: end - 1 }, start, context);
      hash = end;
    }
  };
}

/**
 * Returns the hash at which an export resumes. All customers with lower hashes are done. Removals, values and append
 * ids may be further.
 */
function hashReached({ partition, commit }: ExportCursor, { ranges }: PartitionMap): number {
  const hash = commit.length === 0 ? ranges[partition]?.start : hashAfterSlot(commit);
  if (hash !== undefined) return hash;
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    `\`after\` is no cursor of this cluster; begin the export anew`,
  );
}

/** The part of a cursor that lies in the partition which begins at `start`. */
function partOf(cursor: ExportCursor, partition: number, start: number): ExportCursor {
  const inPartition = (place: Uint8Array) => ((hashAfterSlot(place) ?? 0) < start ? NO_BYTES : place);
  return {
    partition,
    commit: inPartition(cursor.commit),
    tombstone: inPartition(cursor.tombstone),
    value: inPartition(cursor.value),
    appendId: inPartition(cursor.appendId),
  };
}
