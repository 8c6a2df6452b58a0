import { expect, test } from 'vitest';
import { COMPRESSION, readBlock } from '../../../src/adapters/leveldb/verify/block-format.js';
import { FormatError } from '../../../src/adapters/leveldb/verify/byte-reader.js';

// Real blocks, which LevelDB packed, are unpacked in verify-files.gate.test.ts.
test.each([
  ['refers to bytes before its start', [4, 0b000_000_01, 1], 'Invalid Snappy'],
  ['is larger than the bound', [0x80, 0x80, 0x80, 0x21], 'too big'],
  ['claims 4 GiB', [0xff, 0xff, 0xff, 0xff, 0x0f], 'cannot be unpacked'],
])('refuses a packed block that %s', (_, bytes, message) => {
  const read = () =>
    readBlock(Buffer.of(...bytes, COMPRESSION.snappy), { offset: 0, sizeBytes: bytes.length });
  expect(read).toThrow(FormatError);
  expect(read).toThrow(message);
});
