import { join } from 'node:path';
import { expect } from 'vitest';
import type { Calls } from '../../../../src/api/calls.js';
import type { RestoreStep } from '../../../../src/core/backup-restore.js';
import { RingfoldError } from '../../../../src/core/errors.js';
import { createModel, customer } from '../../../../src/core/model/index.js';
import { activity } from '../../../../src/core/shop/activity.js';
import type { Prng } from '../../../../src/lib/numbers/prng.js';
import { Cluster } from '../../../scenarios/support/cluster.js';
import type { StoryNode } from '../../../scenarios/support/story-node.js';
import { type CommandLineResult, run } from '../../../support/command-line.js';
import { FakeClient } from '../../../support/fake-client.js';
import { runBackup } from '../../../support/node-backups.js';
import { anyCall } from '../../../support/open-node.js';
import { temporaryDirectory } from '../../../support/temporary-directory.js';

const ATTEMPT_MS = 3000;

/** Three nodes on a simulated clock, which can jump by days. */
export class World {
  cluster!: Cluster;
  private readonly random: Prng;
  private skewMs = 0;

  constructor(random: Prng) {
    this.random = random;
  }

  get nowMs(): number {
    return this.running[0]!.clock.nowMs();
  }

  private get running(): StoryNode[] {
    return this.cluster.nodes.filter(({ isRunning }) => isRunning);
  }

  async found(name: string, partitions: number): Promise<void> {
    this.cluster = new Cluster({ settings: { partitions }, model: createModel([customer, activity]) });
    for (const number of [1, 2, 3]) await this.start(this.cluster.add(`${name}${number}`));
    await this.cluster.settle();
  }

  /** Steps all clocks, and waits, because a node keeps the earlier time until the others have confirmed the step. */
  async jump(durationMs: number): Promise<void> {
    this.skewMs += durationMs;
    for (const node of this.cluster.nodes) node.setClock(this.skewMs);
    await this.cluster.until('all nodes use the new time', () =>
      this.running.every(({ node, clock }) => node.engine.clock.nowMs() >= Math.floor(clock.nowMs())),
    );
  }

  /** Crashes a node soon, so that it hits a call or its evaluation. The result restarts the node. */
  crashSoon(): () => Promise<void> {
    const victim = this.random.pick(this.running);
    this.cluster.time.schedule(this.random.below(80), () => victim.crash());
    return async () => {
      await this.cluster.until('the crash', () => !victim.isRunning);
      await this.cluster.pass(this.random.below(1500));
      await this.start(victim);
    };
  }

  /** Calls any node, and repeats the call as a client would. */
  async call<Result>(send: (store: Calls) => Result | Promise<Result>): Promise<Result> {
    for (let attempt = 0; ; attempt++) {
      expect(attempt, 'attempts at a call').toBeLessThan(200);
      let outcome: { result: Result } | { error: RingfoldError } | undefined;
      (async () => send(this.random.pick(this.running).node.store))().then(
        (result) => (outcome = { result }),
        (thrown) => (outcome = { error: RingfoldError.from(thrown) }),
      );
      const { time } = this.cluster;
      await this.cluster.pass(0);
      await time.run(time.nowMs + ATTEMPT_MS, () => outcome !== undefined);
      if (outcome !== undefined && 'result' in outcome) return outcome.result;
      if (outcome !== undefined && !outcome.error.retryable) throw outcome.error;
      await this.cluster.pass(50);
    }
  }

  /** Runs `ringfold backup`, and returns its directory. */
  async backUp(): Promise<string> {
    const directory = join(await temporaryDirectory(), 'backup');
    await this.command(runBackup(this.running[0]!.node, [directory]));
    return directory;
  }

  /** Runs `ringfold restore` into a new cluster with other partitions. */
  async restore(directory: string): Promise<void> {
    this.skewMs += this.cluster.time.nowMs;
    await this.found('restored', 3);
    const { node } = this.running[0]!;
    const client = Object.assign(new FakeClient(), {
      featureLevel: async () => node.engine.catalog.featureLevel,
      restoreBackup: async (step: RestoreStep): Promise<unknown> => {
        for (;;) {
          try {
            return await node.store.restoreBackup(step, anyCall);
          } catch (thrown) {
            if (!RingfoldError.from(thrown).retryable) throw thrown;
            await this.cluster.time.sleep(50);
          }
        }
      },
    });
    await this.command(run(['restore', directory], { client }));
  }

  /** The command waits for real files, so simulated time passes in small steps. */
  private async command(running: Promise<CommandLineResult>): Promise<void> {
    let isOver = false;
    const result = running.finally(() => (isOver = true));
    while (!isOver) await this.cluster.pass(1);
    expect((await result).exitCode, (await result).stderr).toBe(0);
  }

  private async start(node: StoryNode): Promise<void> {
    node.setClock(this.skewMs);
    await this.cluster.run(node.start());
  }
}
