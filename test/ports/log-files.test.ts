import { expect, test } from 'vitest';
import { SegmentFiles } from '../../src/adapters/data-directory/segment-files.js';
import { MemoryLogFiles } from '../../src/adapters/memory/memory-log-files.js';
import { CrashLogDisk } from '../support/crash-log-disk.js';
import { seededPrng } from '../support/seeds.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { logFilesConformance } from './log-files.js';

logFilesConformance('SegmentFiles', async () => new SegmentFiles(await temporaryDirectory()));
logFilesConformance('MemoryLogFiles', async () => new MemoryLogFiles());
logFilesConformance('CrashLogDisk', async () => new CrashLogDisk(seededPrng(1)).files());

test('SegmentFiles leaves a small write to another thread if it must not block', async () => {
  const files = new SegmentFiles(await temporaryDirectory());
  await files.write(0, 0, Buffer.alloc(4096));
  const written = files.write(0, 0, Buffer.of(7), true).then(() => 'blocked');
  for (let step = 0; step < 10; step++) await undefined;
  expect(await Promise.race([written, 'pending'])).toBe('pending');
  await written;
  expect((await files.read(0))[0]).toBe(7);
  await files.close();
});
