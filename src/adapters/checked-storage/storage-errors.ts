import { RingfoldError } from '../../core/errors.js';
import { hexText } from '../../lib/binary/bytes.js';
import { StoreError } from '../../ports/key-value-store.js';

/** How long clients wait before they retry a write to a full disk. Space is seldom freed sooner. */
export const FULL_RETRY_AFTER_MS = 1000;

/** Like `readError`, but a shortage of file descriptors is temporary and no fault of the disk. */
export function openError(thrown: unknown): unknown {
  return thrown instanceof StoreError && thrown.reason === 'outOfFiles'
    ? writeError(thrown)
    : readError(thrown);
}

/** Translates the failure of a read or an open. Anything but a StoreError is returned unchanged. */
export function readError(thrown: unknown): unknown {
  if (!(thrown instanceof StoreError)) return thrown;
  switch (thrown.reason) {
    case 'locked':
      return new RingfoldError(
        'DATA_DIRECTORY_IN_USE',
        `the data directory is in use by another process (${thrown.message})`,
        { cause: thrown },
      );
    case 'damaged':
      return new RingfoldError('STORAGE_DAMAGED', `the store cannot be read: ${thrown.message}`, {
        cause: thrown,
      });
    case 'outOfFiles':
    case 'failed':
      return new RingfoldError(
        'STORAGE_FAILED',
        `the store cannot be read (${thrown.message}). Check the disk and the system's log`,
        { cause: thrown },
      );
    default:
      return writeError(thrown);
  }
}

/** Translates the failed write that stopped the store. Every later commit fails with the same error. */
export function writeError(thrown: unknown): unknown {
  if (!(thrown instanceof StoreError)) return thrown;
  switch (thrown.reason) {
    case 'closed':
      return closedError(thrown);
    case 'full':
      return new RingfoldError(
        'STORAGE_FULL',
        'no room is left for the store, so nothing more is written; reads go on. Free space on its disk: ' +
          'the node recovers by itself',
        { cause: thrown, retryAfterMs: FULL_RETRY_AFTER_MS },
      );
    case 'outOfFiles':
      // Like a full disk, this is temporary and casts no doubt on the data.
      return new RingfoldError(
        'STORAGE_FULL',
        'the node may open no more files, so nothing more is written; reads go on. Raise its limit (`ulimit -n`, or ' +
          'LimitNOFILE of systemd); it recovers by itself when files or connections are closed',
        { cause: thrown, retryAfterMs: FULL_RETRY_AFTER_MS },
      );
    default:
      return new RingfoldError(
        'STORAGE_FAILED',
        `the store failed (${thrown.message}), so nothing more is written; reads go on. Check the disk and the ` +
          "system's log, then restart the node",
        { cause: thrown },
      );
  }
}

export function closedError(cause?: unknown): RingfoldError {
  return new RingfoldError('CLOSED', 'the store is closed', { cause });
}

export function damagedRowError(key: Uint8Array): RingfoldError {
  const keyHex = hexText(key);
  return new RingfoldError(
    'STORAGE_DAMAGED',
    `the row ${keyHex} is damaged: its checksum is wrong. Check the disk; this node's copy must be replaced`,
    { details: { keyHex } },
  );
}
