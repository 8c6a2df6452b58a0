/**
 * Enumerates crashes of the write-ahead log: at each write around a change of segment, with each subset of its sectors,
 * and again at each write of the next run. The store must then open with all acknowledged batches, and must refuse
 * damage to any unflushed record but the last.
 */
import { describe, expect, it } from 'vitest';
import { HEADER_BYTES } from '../../../src/adapters/logged-storage/log-record.js';
import type { LoggedStorage } from '../../../src/adapters/logged-storage.js';
import { SECTOR_BYTES } from '../../../src/ports/log-files.js';
import { type DiskImage, provenRecords, replayImage } from '../../support/disk-image.js';
import { textsOf } from '../../support/logged-disk.js';
import { isThorough } from '../../support/thorough.js';
import { RecordingDisk, type RecordingDiskOptions } from './recording-disk.js';

const ROWS = { start: Buffer.from('a'), end: Buffer.from('z') };
const SLOT = 1;
const SEGMENT_SIZE_BYTES = 700;

/** A number commits a row of that size. An entry comes with a small row, and every later segment carries it. */
type Step = number | 'entry' | 'erase';

/** Begins the log, reuses both segments, and zeroes them. Each run ends with a close, which changes segment too. */
const FIRST_RUN: Step[] = ['entry', 400, 400, 1, 'erase', 1];
const SECOND_RUNS: Step[][] = [[1, 650], ['erase']];
if (isThorough) SECOND_RUNS.push([650, 650], [1, 'erase'], FIRST_RUN);

interface Contents {
  rows: string[];
  entries: string[];
}

interface Crash {
  image: DiskImage;
  places: string[];
  /** What was acknowledged, and the same with the batch in flight. */
  allowed: Contents[];
}

const NEW_DISK: Crash = {
  image: { rows: [], log: [Buffer.alloc(0), Buffer.alloc(0)] },
  places: [],
  allowed: [{ rows: [], entries: [] }],
};

/** Starts after a crash, and checks what the storage holds. */
async function start({ image, places, allowed }: Crash, options: RecordingDiskOptions) {
  const { storage, suspicion } = await new RecordingDisk(image, options).openStorage(
    0x5eed1e55 + places.length,
  );
  const story = places.join('; then ');
  expect(suspicion, story).toBeUndefined();
  const contents: Contents = {
    rows: (await textsOf(storage.scan(ROWS))).map(([, value]) => value),
    entries: storage.entriesOf(SLOT).map(({ payload }) => Buffer.from(payload).toString()),
  };
  expect(allowed, story).toContainEqual(contents);
  return { storage, contents };
}

function batchFor(
  storage: LoggedStorage,
  step: number | 'entry',
  filler: string,
  { rows, entries }: Contents,
) {
  const batch = storage.batch();
  const value = filler.repeat(step === 'entry' ? 1 : step);
  batch.put(Buffer.from(`key-${100 + rows.length}`), Buffer.from(value));
  const after = { rows: [...rows, value], entries: [...entries] };
  if (step === 'entry') {
    const payload = Buffer.alloc(SECTOR_BYTES, filler);
    const index = after.entries.push(payload.toString());
    storage.append(batch, SLOT, index, [{ index, term: 1, kind: 'command', payload }]);
  }
  return { batch, after };
}

/** Runs the steps after a crash, and returns every crash of that run, those of its start included. */
async function crashesAfter(crash: Crash, steps: Step[], options: RecordingDiskOptions): Promise<Crash[]> {
  const crashes: Crash[] = [];
  let { allowed } = crash;
  const { storage, contents } = await start(crash, {
    ...options,
    onCrashImage: (image, place) => crashes.push({ image, places: [...crash.places, place], allowed }),
  });
  allowed = [contents];
  await storage.begin();
  for (const step of steps) {
    if (step === 'erase') {
      await storage.compact(ROWS);
      continue;
    }
    const { batch, after } = batchFor(storage, step, String(crash.places.length), allowed[0]!);
    allowed = [...allowed, after];
    await storage.commit(batch);
    allowed = [after];
  }
  await storage.close();
  return crashes;
}

/** Damages each record that has a successor, one at a time. Returns their number. */
function expectDamageRefused({ image, places }: Crash): number {
  const records = provenRecords(image);
  for (const { segment, position, sizeBytes } of records) {
    const log = [Buffer.from(image.log[0]), Buffer.from(image.log[1])] as const;
    log[segment][position + sizeBytes - 1]! ^= 1;
    const story = `${places.join('; then ')}; then damage at ${position} of segment ${segment}`;
    expect(typeof replayImage({ rows: image.rows, log }), story).toBe('string');
  }
  return records.length;
}

describe.each(['store', 'log'] as const)('with a slower %s', (slower) => {
  const options = { slower, segmentSizeBytes: SEGMENT_SIZE_BYTES };

  it.for(SECOND_RUNS.map((steps) => ({ steps })))(
    'two crashes lose nothing and hide no damage, with $steps between them',
    async ({ steps }) => {
      let [crashCount, damageCount] = [0, 0];
      for (const first of await crashesAfter(NEW_DISK, FIRST_RUN, options)) {
        for (const second of await crashesAfter(first, steps, options)) {
          await start(second, options);
          crashCount++;
          damageCount += expectDamageRefused(second);
        }
      }
      expect(crashCount).toBeGreaterThan(500);
      expect(damageCount).toBeGreaterThan(200);
    },
  );
});

it('two torn headers do not pass for a truncated file, wherever a sector ends in them', async () => {
  const options = { slower: 'log', segmentSizeBytes: 10_000 } as const;
  const positions = new Set<number>();
  for (let padding = 400; padding < 450; padding++) {
    // The first size has the greater low byte, and the second one the greater high byte.
    for (const first of await crashesAfter(NEW_DISK, [padding, 190], options)) {
      const position = Number(/^record at (\d+)/.exec(first.places[0]!)?.[1] ?? 0);
      if (position < padding) continue;
      positions.add(position);
      for (const second of await crashesAfter(first, [220], options)) await start(second, options);
    }
  }
  for (let offset = 0; offset < HEADER_BYTES; offset++) expect(positions).toContain(SECTOR_BYTES - offset);
});
