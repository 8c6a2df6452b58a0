import { createHook } from 'node:async_hooks';
import { expect, test } from 'vitest';
import { SegmentFiles } from '../../src/adapters/data-directory/segment-files.js';
import { MemoryLogFiles } from '../../src/adapters/memory/memory-log-files.js';
import { CrashLogDisk } from '../support/crash-log-disk.js';
import { PerTurn } from '../support/per-turn.js';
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

test('SegmentFiles grows a file in few turns of the event loop, since commits wait for that', async () => {
  const files = new SegmentFiles(await temporaryDirectory());
  const requests = new PerTurn();
  const hook = createHook({ init: (_, type) => type === 'FSREQPROMISE' && requests.count() }).enable();
  await files.write(0, 4 * 2 ** 20, Buffer.of(7)).finally(() => hook.disable());
  const bytes = await files.read(0);
  await files.close();
  expect(bytes.findIndex((byte) => byte !== 0)).toBe(4 * 2 ** 20);
  expect(requests.total).toBeGreaterThan(256);
  expect(requests.counts.length).toBeLessThan(30);
});
