import { asBuffer } from '../../../src/lib/binary/bytes.js';
import type { DiskImage } from '../../support/disk-image.js';
import type { StoreImage } from '../../support/sorted-store.js';
import { type FinalStreams, type History, REMOVED } from '../history.js';
import { shownAppends } from './shown-appends.js';

/** Appends that were done, as somebody was told, and of which nothing is left in the end. */
export function removedAppends(history: History, final: FinalStreams): ReadonlySet<string> {
  const removed = new Set<string>();
  for (const { appendId, key, revision } of shownAppends(history)) {
    if (final.get(key)?.[revision] === REMOVED) removed.add(appendId);
  }
  return removed;
}

/** Events and states hold append ids as texts of their own. Bytes around them may look like a quote. */
const TEXT = /"(?=([^"]{1,100})")/g;

/** One of these that is in any row, whatever row that is; undefined: none is. */
export function findRemoved(image: StoreImage, removed: ReadonlySet<string>): string | undefined {
  for (const [key, value] of image) {
    const text = removedIn(value, removed);
    if (text !== undefined) return `${text} in row ${Buffer.from(key, 'latin1').toString('hex')}`;
  }
  return undefined;
}

/** Like `findRemoved`, but it also searches all bytes of the write-ahead log, stale and torn records included. */
export function findRemovedOnDisk(
  { rows, log }: DiskImage,
  removed: ReadonlySet<string>,
): string | undefined {
  for (const [segment, bytes] of log.entries()) {
    const text = removedIn(bytes, removed);
    if (text !== undefined) return `${text} in segment ${segment} of the write-ahead log`;
  }
  return findRemoved(rows, removed);
}

/** Searches the memory of a node's cached states. */
export function findRemovedInCache(
  buffers: readonly Uint8Array[],
  removed: ReadonlySet<string>,
): string | undefined {
  const text = removedIn(Buffer.concat(buffers), removed);
  return text === undefined ? undefined : `${text} in its cache of states`;
}

/** Returns every quoted text in the rows and in the write-ahead log. */
export function textsOnDisk({ rows, log }: DiskImage): ReadonlySet<string> {
  const all = [...log, ...rows.map(([, value]) => value)];
  return new Set(
    all.flatMap((bytes) => [...asBuffer(bytes).toString('latin1').matchAll(TEXT)].map(([, text]) => text!)),
  );
}

function removedIn(bytes: Uint8Array, removed: ReadonlySet<string>): string | undefined {
  for (const [, text] of asBuffer(bytes).toString('latin1').matchAll(TEXT)) {
    if (removed.has(text!)) return text;
  }
  return undefined;
}
