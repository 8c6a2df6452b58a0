/**
 * Liveness with a sick minority, after the liveness mode of TigerBeetle's simulator. Random faults hide a node that
 * blocks the others, because the next fault or the healing frees them. Here the faults end, but a minority stays sick.
 * The cluster gets a bounded time to adapt, is then watched while it works, and must take the nodes back once they heal.
 *
 * Run it with `npm run soak -- --world sickMinority --seeds 300`. The world has three or five nodes with the default
 * timeouts, and the safety checkers stay on. sicknesses.ts has the faults of disks and networks, and those of a node
 * that comes and goes. For such a node, the time to adapt begins with its third failure. The checks are:
 * - `calls-succeed`: each append, lookup, search and report of an order succeeds within 3 s, at whichever node it
 *   begins. A caller moves to the next node after a retryable error, or if the process is paused. It stays with a
 *   running node that hangs.
 * - `feeds-advance`: each event reaches a consumer, and a subscription that began at each node, within 5 s.
 * - `leaders-rest`: no sick node is elected, and after another 5 s no leader changes at all.
 * - `status-names-it`: the findings of `status` at each node name the sick node and the cause, and blame no other. For
 *   one broken link, they may blame either end.
 * - `recovers`: once the sickness has ended, the node is well and leads again within 50 s. A well node that failed
 *   three times during the random faults may still be reported as coming and going, and get its leaders back late.
 *
 * The world has no lost or damaged disks, drains or removals, and does not run the real clients. The gate runs each
 * sickness once in `briefSickMinority`, which has three nodes and no other faults. It allows 20 s for the recovery, and
 * skips that check for a node that comes and goes.
 *
 * To test the safety of handovers, add frequent hung writes to any world, as in `--world leasesCutOff+hungDisks`.
 */
import { LEADERSHIP_SETTLE_MS } from '../../../src/core/cluster/plan-replica-moves.js';
import { Prng } from '../../../src/lib/numbers/prng.js';
import { Violation } from '../checkers/violation.js';
import type { SimClient } from '../clients.js';
import type { SimConsumer } from '../consumer.js';
import type { ConsumerHistory } from '../consumer-history.js';
import type { SimTime } from '../sim-clock.js';
import type { SimMachine } from '../sim-machine.js';
import { Caller, type CallerSurroundings } from './caller.js';
import { Feed } from './feed.js';
import { heal, type Rhythm, type SimSickness, sicknessOf } from './sicknesses.js';
import { askStatus, checkStatus, findingsAbout, withoutProbations } from './status.js';

/** The time in which the cluster must adapt to a sickness. */
const ADAPT_MS = 10_000;
/** For a node that comes and goes, that time begins with this failure. */
const NOTICED_FAILURE = 3;
/** The cluster is watched for this long, or for a whole cycle of a node that comes and goes. */
const WATCH_MS = 10_000;
/** An acknowledged event must reach each feed and the consumer within this time. */
const DELIVERY_MS = 5000;
/** A healed node must be well and lead again within this time. */
const RECOVERY_MS = 20_000;
/** A node that came and went gets no leaders for this long. */
const PROBATION_MS = 30_000;
/** The sickness begins amid the recovery from the faults, or after it. */
const ONSETS_MS = [300, 3000, 3000];
/** By then the nodes have counted the last random fault, and no failure of the sickness. */
const FAULTS_COUNTED_MS = 2900;
const ROUND_MS = 4000;
const RECOVERY_POLL_MS = 1000;
const CLIENT_THINK_MS_MEAN = 2500;
const LEADER_SICK_PROBABILITY = 0.9;

export interface SickRun extends CallerSurroundings {
  /** The run had no random faults, and does not wait for the end of a probation. */
  readonly isBrief: boolean;
  readonly clients: readonly SimClient[];
  readonly consumers: readonly SimConsumer[];
  readonly consumerHistory: ConsumerHistory;
}

export class SickPhase {
  readonly feeds: readonly Feed[];
  readonly #run: SickRun;
  readonly #time: SimTime;
  readonly #random: Prng;
  readonly #sickness: SimSickness;
  readonly #rhythm: Rhythm | undefined;
  readonly #sickCount: number;
  #sick: readonly SimMachine[] = [];
  #onsetMs = 0;
  #settledAtMs = 0;
  /** Nodes that the random faults have made unsteady. `status` may say so, and they get their leaders back late. */
  #probationIds: readonly string[] = [];
  #stage: 'adapting' | 'watched' | 'healed' = 'adapting';

  constructor(seed: number, replicationFactor: number, run: SickRun) {
    this.#run = run;
    this.#time = run.network.time;
    this.#random = Prng.seeded(seed, 20);
    this.#sickness = sicknessOf(seed);
    this.#rhythm = this.#sickness.rhythm?.(this.#random);
    this.#sickCount = this.#sickness.isSingle ? 1 : this.#random.between(1, (replicationFactor - 1) / 2);
    this.feeds = run.machines.map((machine) => new Feed(machine, run));
  }

  /** Call it when the faults have ended. It returns after the healing. @throws Violation */
  async run(): Promise<void> {
    let isOver = false;
    this.#stages().then(
      () => {
        isOver = true;
      },
      (thrown) => this.#time.fail(thrown),
    );
    try {
      await this.#time.run(Number.POSITIVE_INFINITY, () => isOver);
    } catch (thrown) {
      if (!(thrown instanceof Violation)) throw thrown;
      const seconds = ((this.#time.nowMs - this.#onsetMs) / 1000).toFixed(1);
      const when = `${seconds} s after ${this.#sickIds.join(' and ')} got ${this.#sickness.name}`;
      thrown.message += ` (${when})`;
      throw thrown;
    }
  }

  /** @throws Violation */
  leaderElected(nodeId: string, group: number): void {
    // A sick node hands over to a node that it reaches, which may pass the group on to the preferred one.
    if (this.#time.nowMs < this.#settledAtMs && !this.#sickIds.includes(nodeId)) return;
    if (this.#stage === 'watched' && !this.#probationIds.includes(nodeId))
      throw new Violation('leaders-rest', `${nodeId} was elected in group ${group}`);
  }

  get #sickIds(): string[] {
    return this.#sick.map(({ nodeId }) => nodeId);
  }

  get #cycleMs(): number {
    return this.#rhythm === undefined ? 0 : this.#rhythm.downMs + this.#rhythm.upMs;
  }

  async #stages(): Promise<void> {
    const { clients, consumers, machines } = this.#run;
    for (const client of clients) client.slowDown(CLIENT_THINK_MS_MEAN);
    for (const consumer of consumers) consumer.steady();
    for (const feed of this.feeds) feed.start();
    await this.#time.sleep(this.#random.pick(ONSETS_MS));
    this.#onsetMs = this.#time.nowMs;
    this.#sick = this.#chooseSick();
    this.#strike();
    const fromMs = this.#onsetMs + (NOTICED_FAILURE - 1) * this.#cycleMs + ADAPT_MS;
    const untilMs = fromMs + Math.max(WATCH_MS, this.#cycleMs);
    this.#settledAtMs = fromMs + LEADERSHIP_SETTLE_MS;
    this.#time.scheduleAt(fromMs, () => {
      this.#stage = 'watched';
    });
    await Promise.all([
      ...machines.map((machine) => this.#watchCalls(machine, fromMs, untilMs)),
      ...machines.map((machine) => this.#inRounds(fromMs, untilMs, () => this.#checkStatus(machine))),
      this.#watchDeliveries(fromMs, untilMs),
      this.#findProbations(),
    ]);
    this.#stage = 'healed';
    this.#heal();
    await this.#awaitRecovery();
  }

  #chooseSick(): SimMachine[] {
    const leads = ({ node }: SimMachine) =>
      node?.status().some(({ group, voters }) => group > 0 && voters) === true;
    const machines = this.#random.shuffled(this.#run.machines);
    if (this.#random.chance(LEADER_SICK_PROBABILITY))
      machines.sort((a, b) => Number(leads(b)) - Number(leads(a)));
    return machines.slice(0, this.#sickCount);
  }

  #strike(): void {
    if (this.#stage === 'healed') return;
    for (const machine of this.#sick) {
      this.#run.network.trace.tell(machine.nodeId, 'sick', this.#sickness.name);
      this.#sickness.strike(machine, this.#run, this.#random);
    }
    if (this.#rhythm === undefined) return;
    const { downMs, upMs } = this.#rhythm;
    this.#time.schedule(downMs, () => this.#heal());
    this.#time.schedule(downMs + upMs, () => this.#strike());
  }

  #heal(): void {
    this.#run.network.trace.tell('simulation', 'heal', this.#sickIds.join(' '));
    heal(this.#run);
  }

  async #findProbations(): Promise<void> {
    await this.#time.sleep(FAULTS_COUNTED_MS);
    const well = this.#run.machines.filter((machine) => !this.#sick.includes(machine));
    const answer = await askStatus(well[0]!, this.#run, this.#random);
    const unsteadyIds = answer?.status.members.flatMap(({ node }) => node?.unsteadyNodeIds ?? []) ?? [];
    // Either end of a broken link may stay well, but a node that comes and goes must be named for that.
    const mayBeWell = (nodeId: string) => !this.#sickIds.includes(nodeId) || this.#rhythm === undefined;
    this.#probationIds = unsteadyIds.filter(mayBeWell);
    this.#time.schedule(PROBATION_MS + ADAPT_MS, () => {
      this.#probationIds = [];
    });
  }

  async #inRounds(fromMs: number, untilMs: number, check: () => Promise<void>): Promise<void> {
    for (let atMs = fromMs; atMs < untilMs; atMs += ROUND_MS * (0.5 + this.#random.float())) {
      await this.#time.sleep(atMs - this.#time.nowMs);
      await check();
    }
  }

  /** The first calls meet each failure before anybody has noticed it. Without a write, nobody would notice a hung disk. */
  async #watchCalls(home: SimMachine, fromMs: number, untilMs: number): Promise<void> {
    const caller = new Caller(home, this.#run, this.#random, fromMs);
    for (let failure = 0; failure < (this.#rhythm === undefined ? 1 : NOTICED_FAILURE); failure++) {
      await this.#time.sleep(this.#onsetMs + failure * this.#cycleMs - this.#time.nowMs);
      await caller.callAll();
    }
    await this.#inRounds(fromMs, untilMs, () => caller.callAll());
  }

  async #checkStatus(machine: SimMachine): Promise<void> {
    const answer = await askStatus(machine, this.#run, this.#random);
    if (answer !== undefined)
      checkStatus(
        withoutProbations(answer, this.#probationIds),
        this.#sickIds,
        this.#sickness.diagnoses,
        this.#run,
      );
    else if (this.#rhythm === undefined || !this.#sick.includes(machine))
      throw new Violation('status-names-it', `${machine.nodeId} does not answer status`);
  }

  /** Checks the feeds that were open when the sickness began, and then feeds that begin at each node. */
  async #watchDeliveries(fromMs: number, untilMs: number): Promise<void> {
    await this.#time.sleep(fromMs - DELIVERY_MS - this.#time.nowMs);
    await this.#checkDeliveries();
    for (const feed of this.feeds) feed.returnHome();
    while (this.#time.nowMs + 1 < untilMs) await this.#checkDeliveries();
  }

  async #checkDeliveries(): Promise<void> {
    const { history, consumerHistory } = this.#run;
    const due = history.appends.filter(({ outcome }) => outcome === 'ok').map(placeOf);
    await this.#time.sleep(DELIVERY_MS);
    const readers = [
      ...this.feeds.map(({ name, route, record }) => ({
        name: `${name} at ${route.machine.name}`,
        got: record.told,
      })),
      { name: 'the consumer', got: consumerHistory.deliveries },
    ];
    for (const { name, got } of readers) {
      const places = new Set(got.map(placeOf));
      const missing = due.find((place) => !places.has(place));
      if (missing !== undefined)
        throw new Violation('feeds-advance', `${name} lacks ${missing}, ${DELIVERY_MS} ms after its append`);
    }
  }

  async #awaitRecovery(): Promise<void> {
    const { isBrief } = this.#run;
    if (isBrief && this.#rhythm !== undefined) return;
    // After random faults, even a single sickness can be a node's third failure.
    const boundMs = RECOVERY_MS + (isBrief ? 0 : PROBATION_MS);
    const untilMs = this.#time.nowMs + boundMs;
    for (;;) {
      await this.#time.sleep(RECOVERY_POLL_MS);
      const reason = await this.#whyNotRecovered();
      if (reason === undefined) return;
      if (this.#time.nowMs >= untilMs)
        throw new Violation('recovers', `${boundMs} ms after the healing: ${reason}`);
    }
  }

  async #whyNotRecovered(): Promise<string | undefined> {
    const { machines } = this.#run;
    for (const { nodeId, node } of machines) {
      const unled = node?.status().find(({ isPreferred, voters }) => isPreferred && voters === undefined);
      if (unled !== undefined) return `${nodeId} does not lead group ${unled.group} again`;
    }
    for (const machine of machines) {
      const answer = await askStatus(machine, this.#run, this.#random);
      if (answer === undefined) return `${machine.nodeId} does not answer status`;
      const [finding] = machines.flatMap(({ nodeId }) => findingsAbout(nodeId, answer));
      if (finding !== undefined) return finding.message;
    }
    return undefined;
  }
}

function placeOf({ key, revision }: { readonly key: string; readonly revision: number | undefined }): string {
  return `${key}/${revision}`;
}
