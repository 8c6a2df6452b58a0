import { describe, expect, it } from 'vitest';
import { SECTOR_BYTES } from '../../src/ports/log-files.js';
import { CrashLogDisk } from './crash-log-disk.js';
import { seededPrng } from './seeds.js';

/** Returns what 200 seeds leave of three sectors `old` that were being overwritten with `NEW`. */
async function outcomesOf(fault: (disk: CrashLogDisk) => unknown): Promise<string[]> {
  const sectors = (letters: string) =>
    Buffer.concat([...letters].map((one) => Buffer.alloc(SECTOR_BYTES, one)));
  const outcomes = new Set<string>();
  for (let seed = 1; seed <= 200; seed++) {
    const disk = new CrashLogDisk(seededPrng(seed));
    const files = disk.files();
    await files.write(0, 0, sectors('old'));
    disk.holdWrites();
    const refused = expect(files.write(0, 0, sectors('NEW'))).rejects.toMatchObject({ reason: 'closed' });
    await fault(disk);
    await refused;
    const bytes = await disk.files().read(0);
    outcomes.add(String.fromCharCode(...[0, 1, 2].map((sector) => bytes[sector * SECTOR_BYTES]!)));
  }
  return [...outcomes].sort();
}

describe('the simulated disk of the write-ahead log', () => {
  it('keeps any subset of the sectors in flight when the power fails', async () => {
    expect(await outcomesOf((disk) => disk.powerLoss())).toHaveLength(8);
  });

  it('keeps the beginning of the write of a killed process', async () => {
    expect(await outcomesOf((disk) => disk.kill())).toEqual(['NEW', 'NEd', 'Nld', 'old']);
  });

  it('may still lose those sectors, until a read has synced them', async () => {
    const losePower = (isRead: boolean) => async (disk: CrashLogDisk) => {
      disk.kill();
      if (isRead) await disk.files().read(0);
      disk.powerLoss();
    };
    expect(await outcomesOf(losePower(false))).toContain('oEW');
    expect(await outcomesOf(losePower(true))).toEqual(['NEW', 'NEd', 'Nld', 'old']);
  });

  it('lets no crashed process write', async () => {
    const disk = new CrashLogDisk(seededPrng(1));
    const files = disk.files();
    disk.kill();
    await expect(files.write(1, 0, Buffer.from('late'))).rejects.toMatchObject({ reason: 'closed' });
    expect(await disk.files().read(1)).toHaveLength(0);
  });
});
