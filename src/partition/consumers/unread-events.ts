import { decodeCommit, indexOfCommit } from '../../codec/rows.js';
import { customerHash } from '../../core/hash.js';
import type { Cursor } from '../../core/stream/cursor.js';
import type { Storage } from '../../ports/storage.js';
import { PassedBeforeRestore, passedEndOf } from '../feed/passed-events.js';
import { customerAddress, parseStreamKey, type SlotKeys } from '../rows/keys.js';
import type { StreamName } from './consumed-streams.js';

/** The search usually ends at the stream's last commit. */
const FIRST_PAGE_ROWS = 2;
const PAGE_ROWS_MAX = 256;

/**
 * The first revision of a stream that a feed at `cursor` has not passed. A feed passes the events of a stream in order, so
 * the search goes backwards from `lastRevision`.
 *
 * @returns `lastRevision` + 1 if the feed has passed them all, and never less than `firstRevision`
 */
export async function firstUnreadRevision(
  { storage, keys }: { storage: Storage; keys: SlotKeys },
  stream: StreamName & { firstRevision: number; lastRevision: number },
  cursor: Cursor,
): Promise<number> {
  const { customerId, aggregateType, firstRevision, lastRevision } = stream;
  const address = customerAddress('', customerId, customerHash('', customerId));
  const passedBefore = cursor.inherited && new PassedBeforeRestore(keys, cursor.inherited);
  let unread = lastRevision + 1;
  for (let limit = FIRST_PAGE_ROWS; unread > firstRevision; limit = Math.min(limit * 2, PAGE_ROWS_MAX)) {
    const page = storage.scan(keys.commits(address, aggregateType, 0, unread), { reverse: true, limit });
    const rows = await page.next(limit).finally(() => page.close());
    if (rows.length === 0) break;
    for (const { key, value } of rows) {
      const start = parseStreamKey(key)!.firstRevision;
      const commit = { customerId, aggregateType, firstRevision: start, index: indexOfCommit(value) };
      const readBeforeEnd = passedBefore?.endOf(commit, decodeCommit(value).originIndex) ?? 0;
      const readEnd = Math.max(passedEndOf(keys, cursor, commit), readBeforeEnd);
      unread = Math.min(unread, readEnd);
      if (readEnd > start) return Math.max(unread, firstRevision);
    }
  }
  return Math.max(unread, firstRevision);
}
