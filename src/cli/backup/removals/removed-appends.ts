import type { RecordedEvent, RemovedAppend } from '../../../core/customer-store.js';
import { compareBytes, NO_BYTES } from '../../../lib/bytes.js';

/** What stays of removed events, so that a late retry brings nothing back. Format 1 has no digests of their requests. */
export function appendsOf(events: readonly RecordedEvent[]): RemovedAppend[] {
  const appends: RemovedAppend[] = [];
  for (const { appendId, revision } of events) {
    const last = appends.at(-1);
    if (last !== undefined && compareBytes(last.appendId, appendId) === 0) last.lastRevision = revision;
    else appends.push({ appendId, firstRevision: revision, lastRevision: revision, requestDigest: NO_BYTES });
  }
  return appends;
}
