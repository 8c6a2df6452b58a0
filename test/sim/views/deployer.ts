import type { Model } from '../../../src/core/model/index.js';
import type { Prng } from '../../../src/lib/numbers/prng.js';
import { CallPort } from '../call-port.js';
import type { Role } from '../readings/client.js';
import type { SimMachine } from '../sim-machine.js';
import type { ViewCounts } from './counts.js';
import { FOLD_LETTERS, SLIPS, type Slip, type Versions } from './facts.js';
import { modelWith } from './model.js';
import type { Surroundings } from './surroundings.js';

const RESTART_MS = 20;
/** A model that is not the last of its plan runs for at least this long, which is enough for elections. */
const INTERIM_MS = 400;

/** Restarts the nodes with other models. Each step ends with one version of all views on every node. */
export class Deployer implements Role {
  readonly thinkMsMean: number;
  readonly #surroundings: Surroundings;
  readonly #random: Prng;
  /** The machines that are started with a wrong model, by name. */
  readonly #slips = new Map<string, Slip>();

  constructor(surroundings: Surroundings, random: Prng) {
    this.thinkMsMean = random.pick([1000, 2000]);
    this.#surroundings = surroundings;
    this.#random = random;
  }

  /** The model of a node that starts now. */
  modelOf(machineName: string): Model {
    return modelWith(this.#surroundings.facts.deployments.at(-1)!, this.#slips.get(machineName));
  }

  async step(): Promise<boolean> {
    const { counts, network, pace } = this.#surroundings;
    if (!pace.isCalm && this.#random.chance(0.5)) await this.#slip();
    if (pace.isCalm) return true;
    const now = this.#surroundings.facts.deployments.at(-1)!.versions[0]!;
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

  /** Restarts some nodes with a wrong model. Each gets the right one when it is refused, or after a while. */
  async #slip(): Promise<void> {
    const { machines, network, counts } = this.#surroundings;
    if (!(await this.#haveAllServed())) return;
    const slip = this.#random.pick(SLIPS);
    const chosen = this.#random.shuffled(machines).slice(0, this.#random.between(1, machines.length));
    network.trace.tell('deployer', 'slip', `${slip} on ${chosen.map(({ name }) => name)}`);
    const correct = (machine: SimMachine) => {
      machine.onModelRefused = undefined;
      if (this.#slips.delete(machine.name)) this.#restart(machine);
    };
    for (const machine of chosen) {
      this.#slips.set(machine.name, slip);
      machine.onModelRefused = () => {
        counts[`refusal of a ${slip}`]++;
        correct(machine);
      };
      this.#restart(machine);
    }
    await network.time.sleep(2 * INTERIM_MS);
    for (const machine of chosen) correct(machine);
  }

  /** The cluster knows a model once every node has served with it. */
  async #haveAllServed(): Promise<boolean> {
    const { machines, network } = this.#surroundings;
    const request = {
      customerId: 'nobody',
      aggregateType: 'customer',
      consistency: 'linearizable',
      sessionToken: '',
    } as const;
    const answers = await Promise.allSettled(
      machines.map(({ name }) =>
        new CallPort('deployer', { nodeIds: [name], network }, this.#random, [INTERIM_MS]).call(
          'get',
          request,
        ),
      ),
    );
    return answers.every(({ status }) => status === 'fulfilled');
  }

  #restart(machine: SimMachine): void {
    machine.crash('for another model');
    this.#surroundings.network.time.schedule(RESTART_MS, () => machine.start());
  }

  async #deploy(versions: Versions): Promise<void> {
    const { facts, machines, network } = this.#surroundings;
    const { time, trace } = network;
    const fold = this.#random.below(FOLD_LETTERS.length);
    const deployment = { versions, fold, beganAtMs: time.nowMs, endedAtMs: Number.POSITIVE_INFINITY };
    facts.deployments.push(deployment);
    trace.tell('deployer', 'deploy', `versions [${versions}], fold ${fold}`);
    const pauseMs = this.#random.pick([0, 0, 200]);
    for (const [at, machine] of this.#random.shuffled(machines).entries()) {
      if (at > 0) await time.sleep(pauseMs);
      this.#restart(machine);
    }
    deployment.endedAtMs = time.nowMs;
  }
}
