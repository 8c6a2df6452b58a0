import { expect, onTestFinished, test } from 'vitest';
import { flush } from '../../../src/adapters/logged-storage/flush.js';
import { NO_ROW, RowTable } from '../../../src/adapters/logged-storage/row-table.js';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { PackedRows } from '../../../src/lib/binary/packed-rows.js';
import { Prng } from '../../../src/lib/numbers/prng.js';
import type { Storage } from '../../../src/ports/storage.js';
import { TimeSlice } from '../../../src/ports/time-slice.js';
import { countingScheduler } from '../../support/counting-scheduler.js';

/** Fills a table with enough rows for several runs, many of which replace earlier ones. */
function filledTable() {
  const [table, latest, random] = [new RowTable(), new Map<string, string>(), Prng.seeded(1)];
  for (let record = 0; record < 100; record++) {
    const rows = new PackedRows();
    for (let at = 0; at < 500; at++) {
      const [key, value] = [`${random.below(50)} shared start ${random.below(1000)}`, `${record} ${at}`];
      rows.put(Buffer.from(key), Buffer.from(value));
      latest.set(key, value);
    }
    table.add(rows.bytes);
  }
  return { table, latest };
}

async function flushInSteps(table: RowTable, commit: () => Promise<void>) {
  const turns: string[][] = [[]];
  const defer = (task: () => void) => {
    turns.push([]);
    setImmediate(task);
  };
  const batch = () => ({
    rowCount: 0,
    sizeBytes: 0,
    delete: () => undefined,
    put(key: Uint8Array, value: Uint8Array) {
      this.rowCount++;
      turns.at(-1)!.push(`${Buffer.from(key)} = ${Buffer.from(value)}`);
    },
  });
  const slice = new TimeSlice({ ...systemClock, scheduler: countingScheduler(2, { defer }) }, 'flush');
  await flush(table, { batch, commit } as unknown as Storage, undefined, slice);
  return turns;
}

test('a flush writes the latest row of each key once, a few in each turn', async () => {
  const { table, latest } = filledTable();
  const turns = await flushInSteps(table, async () => undefined);
  expect(turns.flat().sort()).toEqual([...latest].map(([key, value]) => `${key} = ${value}`).sort());
  expect(Math.max(...turns.map(({ length }) => length))).toBeLessThanOrEqual(256);
});

test('a scan merges the sorted runs', () => {
  const { table, latest } = filledTable();
  const cursor = table.cursor({ start: Buffer.from('0'), end: Buffer.from('z') }, false)!;
  const values: string[] = [];
  for (let row = cursor.next(); row !== NO_ROW; row = cursor.next())
    values.push(`${Buffer.from(table.valueAt(row)!)}`);
  expect(values).toEqual([...latest.keys()].sort().map((key) => latest.get(key)));
});

test('a write that fails during a yield fails the flush, and does not end the process', async () => {
  const unhandled: unknown[] = [];
  const listener = (reason: unknown) => void unhandled.push(reason);
  process.on('unhandledRejection', listener);
  onTestFinished(() => void process.off('unhandledRejection', listener));
  const failing = () => Promise.reject(new Error('the disk is full'));
  await expect(flushInSteps(filledTable().table, failing)).rejects.toThrow('the disk is full');
  expect(unhandled).toEqual([]);
});
