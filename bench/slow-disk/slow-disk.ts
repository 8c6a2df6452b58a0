import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../harness.js';
import { type Installable, programOf, whyNotHere } from '../peers/peer.js';

const COMPILER: Installable = { name: 'slow-disk', programs: ['gcc'], debianPackage: 'gcc libc6-dev' };
/** `struct shared` has four numbers of 32 bits. */
const SHARED_BYTES = 16;

/** Reads of the disk that `uncached-tables.c` has made, by the thread that waited for them. */
export interface DiskReads {
  readonly mainThread: number;
  readonly otherThreads: number;
}

/** Returns undefined if a `SlowDisk` works on this machine. */
export function whyNoSlowDisk(): string | undefined {
  return process.platform === 'linux' ? whyNotHere(COMPILER) : 'slow-disk is skipped: it needs Linux';
}

/** Controls `uncached-tables.c` in one process. */
export class SlowDisk {
  /** The variables that load the library into a process. */
  readonly environment: Record<string, string>;
  readonly #sharedFile: string;

  /** Compiles the library into the directory. */
  constructor(directory: string) {
    const source = join(packageRoot(), 'bench', 'slow-disk', 'uncached-tables.c');
    const library = join(directory, 'uncached-tables.so');
    const compiler = programOf(COMPILER, 'gcc');
    execFileSync(compiler, ['-O2', '-shared', '-fPIC', '-o', library, source, '-ldl', '-lpthread']);
    this.#sharedFile = join(directory, 'slow-disk');
    writeFileSync(this.#sharedFile, Buffer.alloc(SHARED_BYTES));
    this.environment = { LD_PRELOAD: library, SLOW_DISK_FILE: this.#sharedFile };
  }

  /** Evicts the tables for good. From now on, each miss reads the real disk and then waits for the delay. */
  turnCold(delayMs: number): void {
    writeFileSync(this.#sharedFile, Uint32Array.of(1, 1000 * delayMs), { flag: 'r+' });
  }

  get reads(): DiskReads {
    const [, , mainThread, otherThreads] = new Uint32Array(
      Uint8Array.from(readFileSync(this.#sharedFile)).buffer,
    );
    return { mainThread: mainThread!, otherThreads: otherThreads! };
  }
}
