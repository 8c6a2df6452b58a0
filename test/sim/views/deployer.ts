import type { Prng } from '../../../src/lib/numbers/prng.js';
import type { Role } from '../readings/client.js';
import type { ViewCounts } from './counts.js';
import type { Versions } from './facts.js';
import type { Surroundings } from './surroundings.js';

const RESTART_MS = 20;
/** A model that is not the last of its plan runs for at least this long, which is enough for elections. */
const INTERIM_MS = 400;

/** Restarts the nodes with other models. Each step ends with one version of all views on every node. */
export class Deployer implements Role {
  readonly thinkMsMean: number;
  readonly #surroundings: Surroundings;
  readonly #random: Prng;

  constructor(surroundings: Surroundings, random: Prng) {
    this.thinkMsMean = random.pick([1000, 2000]);
    this.#surroundings = surroundings;
    this.#random = random;
  }

  /** The model of a node that starts now. */
  get versions(): Versions {
    return this.#surroundings.facts.deployments.at(-1)!.versions;
  }

  async step(): Promise<boolean> {
    const { counts, network, pace } = this.#surroundings;
    if (pace.isCalm) return true;
    const now = this.versions[0]!;
    const next = now + 1;
    const plans: { kind: keyof ViewCounts; weight: number; models: Versions[] }[] = [
      { kind: 'new version', weight: 2, models: [[next]] },
      { kind: 'new version', weight: 1, models: [[next], [now]] },
      { kind: 'first step of a rollout', weight: 1, models: [[next, now], [next]] },
      { kind: 'first step of a rollout', weight: 1, models: [[next, now], [now]] },
      { kind: 'run without views', weight: 4, models: [[], [now]] },
    ];
    const { kind, models } = this.#random.weighted(plans, ({ weight }) => weight);
    for (const [at, versions] of models.entries()) {
      if (at > 0) await network.time.sleep(INTERIM_MS * (1 + this.#random.float()));
      await this.#deploy(versions);
    }
    counts[kind]++;
    return true;
  }

  async #deploy(versions: Versions): Promise<void> {
    const { facts, machines, network } = this.#surroundings;
    const { time, trace } = network;
    const deployment = { versions, beganAtMs: time.nowMs, endedAtMs: Number.POSITIVE_INFINITY };
    facts.deployments.push(deployment);
    trace.tell('deployer', 'deploy', `versions [${versions}]`);
    const pauseMs = this.#random.pick([0, 0, 200]);
    for (const [at, machine] of this.#random.shuffled(machines).entries()) {
      if (at > 0) await time.sleep(pauseMs);
      machine.crash('for another model');
      time.schedule(RESTART_MS, () => machine.start());
    }
    deployment.endedAtMs = time.nowMs;
  }
}
