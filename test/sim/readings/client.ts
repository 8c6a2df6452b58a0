import type { Prng } from '../../../src/lib/numbers/prng.js';
import type { CallTargets } from '../call-port.js';
import type { ClientOptions } from '../client-options.js';
import { exponential } from '../exponential.js';
import type { History } from '../history.js';
import type { Pace } from '../pace.js';
import type { ReadingCounts } from './counts.js';
import type { Timeline } from './timeline.js';

/** Without a pause, a client would spend its share of the run's operations on one election. */
const FAILURE_PAUSE_MS = 100;

export interface ClientRun extends CallTargets, Pick<ClientOptions, 'hasLoneReplicas'> {
  readonly pace: Pace;
  /** The run's counts of operations, which decide its length. */
  readonly tally: Pick<History, 'begun' | 'operations'>;
}

export interface ReadingsRun extends ClientRun {
  /** Whether the writers never pause, and keep all customers busy. */
  readonly isBusy: boolean;
}

export interface ReadingsSurroundings extends ReadingsRun {
  readonly timeline: Timeline;
  readonly counts: ReadingCounts;
}

export interface Role {
  readonly thinkMsMean: number;
  /** Returns false if its call has failed in a way that a fault explains. @throws Violation */
  step(): Promise<boolean>;
}

/** Takes the steps of a reader or a writer, one after the other, until it is stopped. */
export class RepeatingClient {
  readonly name: string;
  isDone = false;
  readonly #role: Role;
  readonly #run: ClientRun;
  readonly #random: Prng;
  readonly #prepare: () => Promise<unknown>;
  #isStopping = false;

  /** @param prepare resolves when the first step may be taken */
  constructor(name: string, role: Role, run: ClientRun, random: Prng, prepare: () => Promise<unknown>) {
    this.name = name;
    this.#role = role;
    this.#run = run;
    this.#random = random;
    this.#prepare = prepare;
  }

  start(): void {
    this.#work().catch((thrown) => this.#run.network.time.fail(thrown));
  }

  stop(): void {
    this.#isStopping = true;
  }

  async #work(): Promise<void> {
    const { network, pace, tally } = this.#run;
    await this.#prepare();
    while (!this.#isStopping) {
      await network.time.sleep(exponential(this.#random, this.#role.thinkMsMean));
      if (pace.areOperationsAhead) continue;
      tally.begun++;
      const isAnswered = await this.#role.step();
      tally.operations++;
      if (!isAnswered) await network.time.sleep(FAILURE_PAUSE_MS);
    }
    this.isDone = true;
  }
}
