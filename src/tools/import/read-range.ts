import type { CallOptions, RecordedEvent } from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';
import type { ImportStore } from './import-store.js';

interface StreamRange {
  readonly customerId: string;
  readonly aggregate: string;
  /** Undefined for the start of the stream. */
  readonly afterRevision: bigint | undefined;
  readonly toRevision: bigint;
}

/** Reads a part of a stream. The client abandons a read after a short silence, so this retries until the deadline. */
export async function readRange(
  store: Pick<ImportStore, 'read'>,
  { customerId, aggregate, afterRevision, toRevision }: StreamRange,
  options: CallOptions = {},
): Promise<RecordedEvent[]> {
  const endMs = performance.now() + (options.deadlineMs ?? 0);
  const events: RecordedEvent[] = [];
  for (let last = afterRevision; last !== toRevision; last = events.at(-1)?.revision ?? last) {
    const range = { ...(last !== undefined && { fromRevision: last + 1n }), toRevision };
    try {
      for await (const event of store.read(customerId, { ...options, aggregate, ...range }))
        events.push(event);
      break;
    } catch (thrown) {
      if (RingfoldError.from(thrown).code !== 'UNAVAILABLE' || performance.now() >= endMs) throw thrown;
    }
  }
  return events;
}
