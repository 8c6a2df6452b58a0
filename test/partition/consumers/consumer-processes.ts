import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';

const PROCESS = fileURLToPath(new URL('./consumer-process.mjs', import.meta.url));

interface Line {
  readonly process: ChildProcess;
  readonly word: string;
  readonly text: string;
  readonly atMs: number;
}

/** Processes of `consumer-process.mjs`, and all that they and those before them have said. */
export class ConsumerProcesses {
  private readonly addresses: readonly string[];
  private readonly running: ChildProcess[] = [];
  private readonly all: Line[] = [];

  constructor(addresses: readonly string[]) {
    this.addresses = addresses;
  }

  /** Kills the process that had the place. The one in place 0 asks a single node, which passes on what is for others. */
  async start(place: number): Promise<ChildProcess> {
    this.running[place]?.kill('SIGKILL');
    const known = place === 0 ? this.addresses.slice(0, 1) : this.addresses;
    const child = spawn(process.execPath, [PROCESS, ...known], { stdio: ['ignore', 'pipe', 'inherit'] });
    this.running[place] = child;
    onTestFinished(() => void child.kill('SIGKILL'));
    const note = (word: string, text: string) =>
      this.all.push({ process: child, word, text, atMs: performance.now() });
    await new Promise<void>((resolve) => {
      child.on('exit', (code) => {
        if (code !== null) note('failed', `a process ended with exit code ${code}`);
        resolve();
      });
      createInterface(child.stdout!).on('line', (line) => {
        const [word, ...rest] = line.split(' ');
        note(word!, rest.join(' '));
        if (word === 'ready') resolve();
      });
    });
    return child;
  }

  /** That begin with the word: of one process, or of all. */
  lines(word: string, of?: ChildProcess): Line[] {
    return this.all.filter((line) => line.word === word && (of === undefined || line.process === of));
  }

  said(word: string, of?: ChildProcess): string[] {
    return this.lines(word, of).map(({ text }) => text);
  }
}
