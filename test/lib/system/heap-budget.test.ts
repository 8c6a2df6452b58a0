import { expect, it } from 'vitest';
import { ledgerBytesMax } from '../../../src/lib/system/heap-budget.js';

const MIB = 1024 * 1024;
const IDLE_NODE_MIB = 35;

it.each([
  [96, 24, '--max-old-space-size=96 --max-semi-space-size=8'],
  [96, 192, '--max-old-space-size=4096 --max_old_space_size=96'],
  [256, 3, ''],
  [4096, 192, '--max-old-space-size=0'],
])(
  'keeps a ledger within 80 percent of %i MiB, beside a young generation of %i MiB',
  (oldMib, youngMib, flags) => {
    const usedMib = IDLE_NODE_MIB + ledgerBytesMax((oldMib + youngMib) * MIB, flags) / MIB;
    expect(usedMib).toBeLessThan(0.8 * oldMib);
    expect(usedMib).toBeGreaterThan(0.6 * oldMib);
  },
);
