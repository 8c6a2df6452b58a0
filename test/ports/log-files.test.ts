import { SegmentFiles } from '../../src/adapters/data-directory/segment-files.js';
import { MemoryLogFiles } from '../../src/adapters/memory/memory-log-files.js';
import { CrashLogDisk } from '../support/crash-log-disk.js';
import { seededPrng } from '../support/seeds.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { logFilesConformance } from './log-files.js';

logFilesConformance('SegmentFiles', async () => new SegmentFiles(await temporaryDirectory()));
logFilesConformance('MemoryLogFiles', async () => new MemoryLogFiles());
logFilesConformance('CrashLogDisk', async () => new CrashLogDisk(seededPrng(1)).files());
