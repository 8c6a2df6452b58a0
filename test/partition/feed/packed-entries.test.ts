import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  isRemoval,
  PackedEntries,
  type TailCommit,
  type TailEntry,
} from '../../../src/partition/feed/packed-entries.js';

const stream = fc.record({
  customerId: fc.constantFrom('ada', 'adam', 'eda', 'zoë', '顧客'.repeat(40)),
  aggregateType: fc.constantFrom('customer', 'cart'),
});

const commit = fc.record({
  stream,
  firstRevision: fc.maxSafeNat(),
  rowSizeBytes: fc.constantFrom(0, 1, 100, 700, 70_000),
  isHistory: fc.boolean(),
});

const step = fc.oneof(
  { weight: 6, arbitrary: commit.map((one) => ({ kind: 'commit', ...one }) as const) },
  { weight: 4, arbitrary: fc.constant({ kind: 'shift' } as const) },
  { weight: 1, arbitrary: fc.constant({ kind: 'removal' } as const) },
  { weight: 1, arbitrary: stream.map((one) => ({ kind: 'drop', stream: one }) as const) },
);

/** Comparing large rows as buffers would take most of the time. */
const comparable = (entry: TailEntry | undefined) =>
  entry === undefined || isRemoval(entry)
    ? entry
    : { ...entry, row: Buffer.from(entry.row).toString('latin1') };

it('packed entries behave like an array, and rows that were read never change', async () => {
  const property = fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
    const packed = new PackedEntries();
    let plain: TailEntry[] = [];
    let lastDropped: TailCommit | undefined;
    const read: [TailEntry, TailEntry][] = [];
    for (const [index, next] of steps.entries()) {
      if (next.kind === 'shift') {
        packed.shift();
        const dropped = plain.shift();
        if (dropped !== undefined && !isRemoval(dropped)) lastDropped = dropped;
      } else if (next.kind === 'drop') {
        const { customerId, aggregateType } = next.stream;
        packed.dropCommits([next.stream]);
        plain = plain.filter(
          (entry) =>
            isRemoval(entry) || entry.customerId !== customerId || entry.aggregateType !== aggregateType,
        );
      } else {
        const entry: TailEntry =
          next.kind === 'removal'
            ? { index, removals: [] }
            : {
                ...next.stream,
                index,
                firstRevision: next.firstRevision,
                isHistory: next.isHistory,
                row: Buffer.alloc(next.rowSizeBytes, `row ${index} `),
              };
        packed.push(entry);
        plain.push(entry);
      }
      expect(plain.map((_, place) => packed.indexAt(place))).toEqual(plain.map((entry) => entry.index));
      expect(packed.size).toBe(plain.length);
      if (plain.length > 0) read.push([packed.at(index % plain.length), plain[index % plain.length]!]);
    }
    expect(comparable(packed.lastDropped)).toEqual(comparable(lastDropped));
    for (const [found, expected] of read) expect(comparable(found)).toEqual(comparable(expected));
  });
  await fc.assert(property, { numRuns: 100 });
});
