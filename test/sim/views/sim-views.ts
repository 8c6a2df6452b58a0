/**
 * The world `changingViews`: `npm run soak -- --world changingViews --seeds 300`.
 *
 * The law: at any moment, a read of a view either fails or equals a plain fold over the acknowledged events. It fails
 * for good only with a reason, and in the end every view either answers or names its reason.
 *
 * Six writers append to a customer each, and redact, remove, back up and restore it. Some events make a function throw,
 * and half of the streams are truncated. A deployer restarts the nodes with new versions, in one step or two, or without
 * the views. Meanwhile leaders change, partitions split, and nodes crash, pause or are cut off. oracle.ts says how
 * removed and redacted events count.
 *
 * Each deployment also changes a wallet's fold, and keeps its `stateVersion`: a lookup must show one fold alone. And the
 * deployer slips: it forgets the model, or changes a view or a fold without a version. None of that may have an effect,
 * and no node with the right model may be refused.
 *
 * The world has no expiring totals, new versions of events, reads of single keys, or restores of a whole backup.
 */
import type { Model } from '../../../src/core/model/index.js';
import { Prng } from '../../../src/lib/numbers/prng.js';
import { Violation } from '../checkers/violation.js';
import { RepeatingClient, type Role } from '../readings/client.js';
import { noViewCounts } from './counts.js';
import { Deployer } from './deployer.js';
import { AGGREGATE_TYPES, type Customer, VIEWS } from './facts.js';
import { Payer } from './payer.js';
import { Reader } from './reader.js';
import { NAMES } from './sums.js';
import type { Surroundings, ViewsRun } from './surroundings.js';
import { Writer } from './writer.js';

const READER_COUNT = 3;
const AT_START = { beganAtMs: 0, endedAtMs: 0 };
/** Without faults, a view may take this long to be built. */
const ANSWER_WITHIN_MS = 10_000;
const RETRY_MS = 100;

/** The clients of the world `changingViews`, and the facts that their answers are checked against. */
export class SimViews {
  readonly clients: readonly RepeatingClient[];
  readonly counts = noViewCounts();
  readonly #run: ViewsRun;
  readonly #writers: readonly Writer[];
  readonly #deployer: Deployer;
  readonly #lastReader: Reader;

  constructor(seed: number, run: ViewsRun) {
    this.#run = run;
    // Each seed has other ids, and so puts the customers into other partitions.
    const customers = NAMES.map(
      (name, at): Customer => ({
        id: `${name}${seed}`,
        aggregateType: AGGREGATE_TYPES[at % AGGREGATE_TYPES.length]!,
        changes: [{ ...AT_START, kind: 'start', events: [] }],
      }),
    );
    const facts = { customers, deployments: [{ ...AT_START, versions: [1], fold: 0 }], answers: [] };
    const surroundings: Surroundings = { ...run, facts, counts: this.counts };
    let chances = 0;
    const chance = () => Prng.seeded(seed, 15, chances++);
    const badProbability = chance().pick([0, 0.05, 0.15]);
    // A read lets its view catch up, so frequent reads would hide what only a lagging view gets wrong.
    const readerThinkMs = chance().pick([15, 50]);
    this.#writers = customers.map((customer) => new Writer(customer, surroundings, chance(), badProbability));
    this.#deployer = new Deployer(surroundings, chance());
    this.#lastReader = new Reader('last-reader', surroundings, chance(), 0);
    const readers = Array.from(
      { length: READER_COUNT },
      (_, at) => new Reader(`reader${at + 1}`, surroundings, chance(), readerThinkMs),
    );
    const clientOf = (role: Role, at: number) =>
      new RepeatingClient(`views${at + 1}`, role, run, chance(), async () => undefined);
    this.clients = [...this.#writers, ...readers, this.#deployer, new Payer(surroundings, chance())].map(
      clientOf,
    );
  }

  /** The model of a node that starts now. */
  modelOf(machineName: string): Model {
    return this.#deployer.modelOf(machineName);
  }

  /** Reads every view, and again when no function has anything to throw for. Call it when the clients are done. */
  async judge(): Promise<void> {
    await this.#readAll();
    for (const writer of this.#writers) await writer.mend();
    await this.#run.network.time.sleep(RETRY_MS);
    await this.#readAll();
  }

  async #readAll(): Promise<void> {
    const { time } = this.#run.network;
    const untilMs = time.nowMs + ANSWER_WITHIN_MS;
    for (const view of VIEWS) {
      while (!(await this.#lastReader.check(view))) {
        if (time.nowMs >= untilMs)
          throw new Violation(
            'liveness',
            `${view.name} does not answer: ${this.#lastReader.lastError?.message}`,
          );
        await time.sleep(RETRY_MS);
      }
    }
  }
}
