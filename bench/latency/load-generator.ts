import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { builtProgram, type Scale, type WarmUpOutcome } from '../harness.js';
import type { Commands, GeneratorOptions, Reply } from './generator-program.js';
import type { LatencyRound } from './latency-figure.js';

/** Calls at the start of a turn that do not count. The processes were idle during the turns of other systems. */
const LEAD_IN_MS: Record<Scale['name'], number> = { full: 500, small: 10 };

/**
 * A new process that makes one kind of call to one system at fixed rates. In the benchmark's own process, the garbage of
 * earlier scenarios and the client's side of bulk work would count as the system's latency.
 */
export class LoadGenerator implements AsyncDisposable {
  readonly #child = spawn(process.execPath, [builtProgram('latency/generator-program.js')], {
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  readonly #ended = new Promise<Reply>((resolve) => {
    this.#child.on('error', ({ message }) => resolve({ error: message }));
    this.#child.on('exit', (code, signal) => resolve({ error: `its process ended (${signal ?? code})` }));
  });
  readonly #scale: Scale;

  constructor(scale: Scale) {
    this.#scale = scale;
  }

  /** Connects, and warms up both the servers and the generator. Call it once, before any other method. */
  async prepare(options: GeneratorOptions): Promise<{ how: string; warmUps: WarmUpOutcome[] }> {
    const how = await this.#ask('connect', options);
    return { how, warmUps: await this.#ask('warmUp', this.#scale.comparison.steady) };
  }

  /** Calls at the rate for as long as the work takes, and waits for the last answer. */
  async during(ratePerSecond: number, work: () => Promise<unknown>): Promise<LatencyRound> {
    await this.#ask('start', ratePerSecond, LEAD_IN_MS[this.#scale.name]);
    await work();
    return await this.#ask('stop');
  }

  /** Checks that the system has exactly the appends of this generator. */
  async check(): Promise<void> {
    await this.#ask('check');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#ended;
  }

  async #ask<Name extends keyof Commands>(name: Name, ...args: Parameters<Commands[Name]>) {
    this.#child.send([name, ...args]);
    const answered = once(this.#child, 'message').then(([message]) => message as Reply);
    const reply = await Promise.race([this.#ended, answered]);
    if ('error' in reply) throw new Error(`the load generator failed: ${reply.error}`);
    return reply.result as Awaited<ReturnType<Commands[Name]>>;
  }
}
