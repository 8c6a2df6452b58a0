import type { ReadBatch, RecordedEvent } from '../../core/customer-store.js';
import type { CallMemory } from '../memory-budget.js';
import { eventJson } from './json-text.js';
import { PAGE_BUILD_BYTES } from './limits.js';

/** A page that has reached this size may need several more reads. */
const LONG_PAGE_BYTES = 128 * 1024;

/**
 * Collects the events that fit into a page, and at least one. `next` is the event that begins the next page.
 * @param isFirst finds the page's first event
 */
export async function eventPage(
  batches: AsyncIterable<ReadBatch>,
  { limit, bytesMax, memory }: { limit: number; bytesMax: number; memory: CallMemory },
  isFirst: (event: RecordedEvent) => boolean = () => true,
) {
  const events: ReturnType<typeof eventJson>[] = [];
  let [sizeBytes, chargedBytes] = [0, 0];
  let lastRevision: number | undefined;
  try {
    for await (const batch of batches) {
      lastRevision ??= batch.lastRevision;
      for (const event of batch.events) {
        if (events.length === 0 && !isFirst(event)) continue;
        sizeBytes += event.data.length + event.metadata.length;
        if (events.length === limit || (events.length > 0 && sizeBytes > bytesMax))
          return { events, lastRevision, next: event };
        events.push(eventJson(event));
      }
      if (chargedBytes > 0 || sizeBytes < LONG_PAGE_BYTES) continue;
      // On a busy node a long page outlasts its reservation. Without this charge, ever more pages would begin.
      chargedBytes = PAGE_BUILD_BYTES;
      memory.addWorking(chargedBytes);
    }
    return { events, lastRevision };
  } finally {
    memory.addWorking(-chargedBytes);
  }
}
