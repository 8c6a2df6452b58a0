import { expect, it } from 'vitest';
import { decodeCommit, encodeCommit, indexOfCommit } from '../../src/codec/rows.js';
import { NO_BYTES } from '../../src/lib/binary/bytes.js';

it.each([0, 1, 127, 128, 300, 2 ** 31, 2 ** 32 + 5, Number.MAX_SAFE_INTEGER])(
  'the index of a commit is read without the rest of it: %d',
  (index) => {
    const row = encodeCommit({ index, recordedAtMs: 1, appendId: NO_BYTES, actor: '', events: [] });
    expect(indexOfCommit(row)).toBe(index);
    expect(decodeCommit(row).index).toBe(index);
  },
);
