import { beforeEach, describe, expect, it } from 'vitest';
import { EraseSchedule } from '../../../../src/engines/raft/replica/erase-schedule.js';
import { ManualClock } from '../../../support/manual-clock.js';
import { silentLogger } from '../../../support/open-node.js';

const WITHIN_MS = 60_000;

let clock: ManualClock;
let snapshots: Set<string>;
let areSlotsClear: boolean | Error;
let slotRuns: number;
let schedule: EraseSchedule;

beforeEach(() => {
  clock = new ManualClock();
  const log = { dropApplied: () => undefined, hasDropped: true };
  [snapshots, areSlotsClear, slotRuns] = [new Set(), true, 0];
  schedule = new EraseSchedule({
    groups: { replicas: { get: () => ({ log }) }, snapshots: { sentNow: () => new Set(snapshots) } },
    writes: { write: async (fill) => fill({ sizeBytes: 0, put() {}, delete() {} }) },
    slots: {
      clear: async () => {
        slotRuns++;
        if (areSlotsClear instanceof Error) throw areSlotsClear;
        return areSlotsClear;
      },
    },
    clock,
    logger: silentLogger,
    withinMs: WITHIN_MS,
  });
  schedule.start();
});

describe('removed data', () => {
  it('is looked for twice in the time that it may stay', async () => {
    await clock.advance(WITHIN_MS);
    expect(slotRuns).toBe(2);
    await schedule.stop();
    await clock.advance(WITHIN_MS);
    expect(slotRuns).toBe(2);
    expect(clock.timersLeft).toBe(0);
  });

  it('is looked for every second while open scans can see a slot', async () => {
    areSlotsClear = false;
    await clock.advance(WITHIN_MS / 2);
    const slotsBefore = slotRuns;
    await clock.advance(5_000);
    expect(slotRuns - slotsBefore).toBe(5);
  });

  it('is not looked after every second in slots that cannot be cleared', async () => {
    areSlotsClear = false;
    await clock.advance(WITHIN_MS / 2);
    areSlotsClear = new Error('a block cannot be read');
    await clock.advance(5_000);
    expect(slotRuns).toBe(2);
  });

  it('stays in the log that whoever is sent a snapshot will need', async () => {
    const isDropped = () => schedule.dropApplied(1);
    snapshots = new Set(['first', 'second']);
    expect(await isDropped()).toBe(false);
    snapshots = new Set(['second', 'third']);
    expect(await isDropped()).toBe(false);
    // There are always more.
    snapshots = new Set(['third', 'fourth']);
    expect(await isDropped()).toBe(true);
    expect(await isDropped()).toBe(false);
    snapshots = new Set();
    expect(await isDropped()).toBe(true);
  });
});
