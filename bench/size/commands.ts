import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { checkThat } from '../harness.js';

/** Runs programs, and knows which of them are running, so that their cost can be measured. */
export class Commands {
  readonly #running = new Set<number>();

  get pids(): number[] {
    return [...this.#running];
  }

  /** Yields the lines of the program's output. Leaving the iteration ends the program. @throws Error when it fails */
  async *lines(program: string, args: readonly string[]): AsyncGenerator<string> {
    const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] });
    const closed = once(child, 'close');
    let errors = '';
    child.stderr.on('data', (chunk) => {
      errors += chunk;
    });
    this.#running.add(child.pid!);
    try {
      yield* createInterface(child.stdout);
      const [exitCode, signal] = await closed;
      checkThat(exitCode === 0, `${args.join(' ')} ended with ${exitCode ?? signal}: ${errors}`);
    } finally {
      child.kill('SIGKILL');
      child.stdout.destroy();
      await closed;
      this.#running.delete(child.pid!);
    }
  }

  async run(program: string, args: readonly string[]): Promise<string[]> {
    const lines: string[] = [];
    for await (const line of this.lines(program, args)) lines.push(line);
    return lines;
  }
}
