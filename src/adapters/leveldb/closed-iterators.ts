/**
 * A closed iterator of classic-level 3.0 keeps a copy of its last page until a full garbage collection. V8 does not know
 * of that memory, so a scan that leaves little other garbage would pile up hundreds of MiB. V8 starts an incremental
 * collection when buffers have grown by 64 MiB, and a buffer that is never written takes no memory.
 */
import { getHeapStatistics } from 'node:v8';

const MIB = 1024 * 1024;
const COLLECTED_FROM_BYTES = 24 * MIB;
/** A collection takes longer in a large heap, so more may pile up beside one. */
const COLLECTED_FROM_HEAP_SHARE = 0.25;
const TRIGGER_BYTES = 65 * MIB;
/** Two C++ strings for each row that was asked for. */
const SLOT_BYTES = 64;
/** The allocator's overhead for a key and a value. */
const ROW_OVERHEAD_BYTES = 32;

let keptBytes = 0;
let keptBytesMax = COLLECTED_FROM_BYTES;

/** Counts what a closed iterator keeps, and starts a collection when enough has piled up. */
export function countClosedIterator(rowsMax: number, lastPage: readonly (readonly Uint8Array[])[]): void {
  keptBytes += rowsMax * SLOT_BYTES;
  for (const [key, value] of lastPage) keptBytes += ROW_OVERHEAD_BYTES + key!.length + (value?.length ?? 0);
  if (keptBytes < keptBytesMax) return;
  keptBytes = 0;
  keptBytesMax = Math.max(
    COLLECTED_FROM_BYTES,
    getHeapStatistics().used_heap_size * COLLECTED_FROM_HEAP_SHARE,
  );
  Buffer.allocUnsafeSlow(TRIGGER_BYTES);
}
