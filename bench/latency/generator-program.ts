/** A program: the process of a `LoadGenerator`. It runs its parent's commands one at a time, and ends with its parent. */
import { setTimeout as pause } from 'node:timers/promises';
import { type Sample, startSample } from '../cpu-time.js';
import type { WarmUpOutcome, WarmUpRule } from '../harness.js';
import { Load } from '../open-loop.js';
import type { Connection, Holding, Operation, Target } from '../peers/peer.js';
import { continuing, sampleLoop } from '../timed-loop.js';
import { warmUpTogether } from '../warm-up.js';
import type { LatencyRound } from './latency-figure.js';

const WARM_UP_CALLERS = 64;

export interface GeneratorOptions extends Holding {
  readonly target: Target;
  /** The servers whose CPU time counts. */
  readonly pids: readonly number[];
  readonly operation: 'lookup' | 'append';
}

export type Commands = typeof commands;
export type Reply = { readonly result: unknown } | { readonly error: string };

let system: { connection: Connection; operation: Operation; pids: readonly number[] };
let turn: { load: Load; endSample: (calls: number) => Sample };

const commands = {
  /** Returns the description of the operation. */
  async connect(options: GeneratorOptions): Promise<string> {
    const connection = await connectTo(options.target, options);
    system = { connection, operation: continuing(connection[options.operation]), pids: options.pids };
    return system.operation.how;
  },

  /**
   * Returns the outcomes of the servers and of this process. It uses a closed loop: at a fixed rate, a cold server that
   * is always busy would look level.
   */
  warmUp(rule: WarmUpRule): Promise<WarmUpOutcome[]> {
    const times = { warmUpMs: 0, durationMs: rule.stepMs };
    return warmUpTogether(async () => {
      const sample = await sampleLoop(system.operation, WARM_UP_CALLERS, times, system.pids);
      return [sample, { ...sample, serversCpuUs: sample.clientCpuUs }];
    }, rule);
  },

  async start(ratePerSecond: number, leadInMs: number): Promise<void> {
    const load = new Load(system.operation.call, ratePerSecond);
    await pause(leadInMs);
    load.take();
    turn = { load, endSample: startSample(system.pids) };
  },

  async stop(): Promise<LatencyRound> {
    await turn.load.stop();
    const latencies = turn.load.take();
    return { ...latencies, serversCpuUs: turn.endSample(latencies.calls).serversCpuUs };
  },

  check: (): Promise<void> => system.connection.check(),
};

/** Loads only the client that it needs, to keep the heap small. */
async function connectTo({ client, address }: Target, holding: Holding): Promise<Connection> {
  switch (client) {
    case 'ringfold':
      return (await import('../ringfold-nodes.js')).connectToRingfold(address, holding);
    case 'redis':
      return (await import('../peers/redis.js')).connectToRedis(address, holding);
    case 'postgresql':
      return (await import('../peers/postgresql.js')).connectToPostgresql(address, holding);
  }
}

process.on('disconnect', () => process.exit());
process.on('message', async ([name, ...args]: [keyof Commands, ...unknown[]]) => {
  const command = commands[name] as (...args: unknown[]) => Promise<unknown>;
  const reply: Reply = await command(...args).then(
    (result) => ({ result }),
    (error) => ({ error: error instanceof Error ? error.message : String(error) }),
  );
  process.send!(reply);
});
