import { RingfoldError } from '../core/errors.js';
import { ringfold } from './generated/messages.js';

const message = ringfold.internal.ExportCursor;

/** An export's position: the last key sent of each kind, from its hash on. A key is empty before the first row. */
export interface ExportCursor {
  partition: number;
  commit: Uint8Array;
  tombstone: Uint8Array;
  value: Uint8Array;
  appendId: Uint8Array;
}

export function encodeExportCursor(cursor: ExportCursor): Uint8Array {
  return message.encode(cursor).finish();
}

/** @throws INVALID_ARGUMENT for invalid bytes */
export function decodeExportCursor(bytes: Uint8Array): ExportCursor {
  try {
    const { partition, commit, tombstone, value, appendId } = message.decode(bytes);
    return { partition, commit, tombstone, value, appendId };
  } catch (cause) {
    throw new RingfoldError('INVALID_ARGUMENT', '`after` is no cursor that an export has given', { cause });
  }
}
