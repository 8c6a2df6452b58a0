import type { KeyRange } from '../core/key-range.js';
import type { ringfold } from './generated/messages.js';

export function rangeFromMessage({ start, end }: ringfold.internal.IHashRange): KeyRange {
  return { start: start ?? 0, end: end ?? 0 };
}
