import { RingfoldError } from '../../src/core/errors.js';
import { assert } from '../../src/lib/assert.js';
import { Prng } from '../../src/lib/numbers/prng.js';
import { durableRows } from '../support/disk-image.js';
import { SimAsker } from './asker.js';
import { checkAppendsKept } from './checkers/appends-kept.js';
import { Checkers } from './checkers/checkers.js';
import { checkConsumed, checkTimerOrder } from './checkers/consumed.js';
import { checkDenialsTrue } from './checkers/denials-true.js';
import { checkFitsTogether, checkKeptRows, type KeptRows, keptRowsOf } from './checkers/kept-rows.js';
import { DISTANT_MS } from './checkers/majority-time.js';
import { checkQuestions } from './checkers/questions.js';
import { checkReadsFresh } from './checkers/reads-fresh.js';
import { findRemovedInCache, findRemovedOnDisk, removedAppends } from './checkers/removed-from-disk.js';
import { checkRemovedStaysRemoved } from './checkers/removed-stays-removed.js';
import { checkSubscriptions } from './checkers/subscriptions.js';
import { checkToldRemovals } from './checkers/told-removals.js';
import { checkValuesKept } from './checkers/values-kept.js';
import { Violation } from './checkers/violation.js';
import { USUAL_CLIENT } from './client-options.js';
import { SimClient } from './clients.js';
import { SimConsumer } from './consumer.js';
import { ConsumerHistory, copyKeyOf, timerKeyOf } from './consumer-history.js';
import { totalOf } from './fault-kinds.js';
import { drawFaultProfile, type FaultProfile, profileText } from './fault-profile.js';
import { FrameObserver } from './frame-observer.js';
import { unequalGroups } from './group-judgement.js';
import { type FinalStreams, History } from './history.js';
import { noKeyCounts } from './keys/counts.js';
import { SimKeys } from './keys/sim-keys.js';
import type { Feed } from './liveness/feed.js';
import { SickPhase } from './liveness/sick-phase.js';
import { Nemesis } from './nemesis.js';
import { CALM_NETWORK } from './network-options.js';
import { Pace } from './pace.js';
import type { SimPeopleClient } from './people-client.js';
import { noPeopleSteps } from './people-history.js';
import type { RepeatingClient } from './readings/client.js';
import { noReadings } from './readings/counts.js';
import { SimReadings } from './readings/sim-readings.js';
import { SimTime } from './sim-clock.js';
import { CALM_GOSSIP, SimGossip } from './sim-gossip.js';
import { SimMachine, type SimWorld } from './sim-machine.js';
import { SimNetwork } from './sim-network.js';
import type { GroupStatus, Subject } from './sim-node.js';
import { SimPeople } from './sim-people.js';
import { CALM_DISK } from './sim-store.js';
import { failureOf, type SimulationFailure, type SimulationResult } from './simulation-result.js';
import { SimSubscriber } from './subscriber.js';
import { Trace } from './trace.js';
import { SimValueClient } from './value-client.js';
import { ValueHistory } from './value-history.js';
import { noViewCounts } from './views/counts.js';
import { SimViews } from './views/sim-views.js';

export interface SimulationOptions {
  subject: Subject;
  /** Changes what the seed drew. */
  adjust?: (profile: FaultProfile) => FaultProfile;
  /** Of the phase with faults, in simulated time, at most. Default 30 s. */
  safetyMs?: number;
  /** The phase with faults lasts until there were so many. Default 20. */
  faultsMin?: number;
  /** The phase with faults lasts until so many operations have begun. Default 200. */
  operationsBegunMin?: number;
  /** Clients go on until they know of so many operations what became of them, or will in the end. Default 300. */
  operationsMin?: number;
  /** How long everything may take to be well again once nothing goes wrong any more. Default 60 s. */
  livenessMs?: number;
}

const SAFETY_MS = 30_000;
const FAULTS_MIN = 20;
const OPERATIONS_BEGUN_MIN = 200;
const OPERATIONS_MIN = 300;
const LIVENESS_MS = 60_000;
/** A bad network may keep nodes from coming together for as long as it likes. */
const WHOLE_MS = 10_000;
/**
 * Removed data is to leave the disks within half a second, and nodes that are cut off from work look twice. A replica that
 * was removed, and does not know it, has asked about it within another half second, and is cleared as soon as it has left.
 * A log waits for a second after a snapshot was sent.
 */
const ERASED_MS = 3000;
/** Between looks whether all is well, which cost as much as a hundred events. */
const POLL_MS = 40;
const STORY_MOMENTS = 40;

/**
 * One seed: a cluster in a bad world, clients that record what they are told, and the judgement. First faults, with
 * the checkers watching; then everything is healed, and all must be well within simulated time.
 */
export async function simulate(seed: number, options: SimulationOptions): Promise<SimulationResult> {
  // Stacks are a tenth of the time that a run takes, and asked for by nobody when all is well.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  const result = await simulateOnce(seed, options);
  Error.stackTraceLimit = stackTraceLimit;
  const isStackOfUse = result.failure?.checker === 'crash' || result.failure?.checker === 'assertion';
  return isStackOfUse ? await simulateOnce(seed, options) : result;
}

async function simulateOnce(seed: number, options: SimulationOptions): Promise<SimulationResult> {
  const simulation = new Simulation(seed, options);
  await simulation.begin();
  return simulation.result(await simulation.run());
}

class Simulation {
  private readonly seed: number;
  private readonly options: SimulationOptions;
  readonly profile: FaultProfile;
  private readonly time = new SimTime();
  private readonly trace = new Trace(() => this.time.nowMs);
  private readonly network: SimNetwork;
  private readonly gossip: SimGossip;
  private readonly history = new History();
  private readonly keys: readonly string[];
  private readonly machines: readonly SimMachine[];
  private readonly clients: readonly SimClient[];
  private readonly subscribers: readonly SimSubscriber[];
  private readonly valueHistory = new ValueHistory();
  private readonly valueClients: readonly SimValueClient[];
  private readonly people: SimPeople | undefined;
  private readonly readings: SimReadings | undefined;
  private readonly views: SimViews | undefined;
  private readonly uniqueKeys: SimKeys | undefined;
  private readonly askers: readonly SimAsker[];
  private readonly consumerHistory: ConsumerHistory;
  private readonly consumers: readonly SimConsumer[];
  private readonly sickPhase: SickPhase | undefined;
  private readonly nemesis: Nemesis;
  private readonly pace: Pace;
  private operationsUnderFaults = 0;

  constructor(seed: number, options: SimulationOptions) {
    this.seed = seed;
    this.options = options;
    const drawn = drawFaultProfile(Prng.seeded(seed, 0));
    if (options.subject.waitsForRoom !== true) {
      drawn.intervals.fullDiskMs = 0;
      drawn.intervals.hungDiskMs = 0;
      drawn.intervals.diskErrorMs = 0;
    }
    const { groupCount = 0 } = options.subject;
    if (groupCount === 0) {
      drawn.intervals.diskLossMs = 0;
      drawn.intervals.damageMs = 0;
      drawn.intervals.logDamageMs = 0;
      drawn.intervals.readErrorMs = 0;
      drawn.intervals.drainMs = 0;
      drawn.intervals.divideMs = 0;
      drawn.clientRemoveProbability = 0;
      drawn.valueClientCount = 0;
      drawn.upgradeAfterMs = 0;
      drawn.aimedCrashProbability = 0;
    }
    if (options.subject.subscriptions === undefined) drawn.subscriberCount = 0;
    if (options.subject.isAsked !== true) drawn.askerCount = 0;
    if (options.subject.isAsked !== true) drawn.consumerCount = 0;
    this.profile = options.adjust?.(drawn) ?? drawn;
    this.keys = Array.from({ length: this.profile.keyCount }, (_, at) => `k${at + 1}`);
    this.network = new SimNetwork(this.time, Prng.seeded(seed, 1), this.trace, this.profile.network);
    const { falseSuspicionProbability } = this.profile;
    this.gossip = new SimGossip(this.network, { ...CALM_GOSSIP, falseSuspicionProbability });
    this.consumerHistory = new ConsumerHistory(this.keys);
    const world = this.makeWorld();
    this.machines = this.makeMachines(world);
    this.pace = this.makePace();
    this.nemesis = new Nemesis(
      this.profile,
      this.network,
      this.machines,
      Prng.seeded(seed, 2),
      this.profile.layout === undefined ? groupCount : this.profile.layout.partitions + 1,
      this.pace,
      this.keys,
    );
    this.clients = this.makeClients(world.nodeIds);
    this.subscribers = this.makeSubscribers(world.nodeIds);
    this.valueClients = this.makeValueClients(world.nodeIds);
    this.people = this.makePeople(world.nodeIds);
    this.readings = this.makeReadings(world.nodeIds);
    this.views = this.makeViews(world.nodeIds);
    this.uniqueKeys = this.makeUniqueKeys(world.nodeIds);
    this.askers = this.makeAskers(world.nodeIds);
    this.consumers = this.makeConsumers(world.nodeIds);
    this.sickPhase = this.makeSickPhase();
  }

  /** Nodes that have come together before need not do so again. */
  async begin(): Promise<void> {
    const { nodeCount, featureLevel, layout, beginsWhole } = this.profile;
    const disks = beginsWhole
      ? await this.options.subject.comeTogether?.({ nodeCount, featureLevel, layout })
      : undefined;
    for (const [at, disk] of disks?.entries() ?? []) this.machines[at]!.store.restore(disk);
  }

  async run(): Promise<SimulationFailure | undefined> {
    const { safetyMs = SAFETY_MS, livenessMs = LIVENESS_MS } = this.options;
    try {
      for (const machine of this.machines) machine.start();
      if (this.options.subject.comesTogether === true && this.profile.beginsWhole) await this.untilWhole();
      for (const client of [...this.clients, ...this.worldClients]) client.start();
      for (const one of [...this.subscribers, ...this.valueClients, ...this.askers, ...this.consumers])
        one.start();
      this.nemesis.start();
      const isEnough = () => this.pace.isEnough && !this.nemesis.owesFault;
      await this.until(this.time.nowMs + safetyMs, () => isEnough() || this.profile.isBrief === true);
      this.calm();
      await this.sickPhase?.run();
      await this.workOn();
      await this.until(this.time.nowMs + livenessMs, () => this.isWell());
      this.judgeLiveness();
      await this.judgeHistory();
      await this.judgePeople();
      if (this.views !== undefined) await this.whileTimeGoesOn(this.views.judge());
      if (this.uniqueKeys !== undefined) await this.whileTimeGoesOn(this.uniqueKeys.judge());
      return undefined;
    } catch (thrown) {
      return failureOf(thrown);
    }
  }

  result(failure: SimulationFailure | undefined): SimulationResult {
    const { seed, options, profile, history, time, trace } = this;
    trace.event('simulation', `${time.eventCount} events`);
    return {
      seed,
      failure,
      subject: options.subject.name,
      world: options.adjust?.name,
      profile: profileText(profile),
      faults: this.nemesis.counts,
      snapshots: this.network.snapshots.counts,
      operations: history.operations,
      operationsUnderFaults: this.operationsUnderFaults,
      appendsAcknowledged: history.appends.filter(({ outcome }) => outcome === 'ok').length,
      readsAnswered: history.reads.filter(({ outcome }) => outcome === 'ok').length,
      eventsTold: history.subscribers.reduce((sum, { told }) => sum + told.length, 0),
      people: this.people?.counts ?? noPeopleSteps(),
      readings: this.readings?.counts ?? noReadings(),
      views: this.views?.counts ?? noViewCounts(),
      keys: this.uniqueKeys?.counts ?? noKeyCounts(),
      simulatedMs: time.nowMs,
      eventCount: time.eventCount,
      traceHash: trace.hash,
      story: trace.story(STORY_MOMENTS),
    };
  }

  private makeWorld(): SimWorld {
    const { network, gossip, trace, profile, options, seed } = this;
    const checkers = new Checkers(trace, {
      elected: (nodeId, group) => {
        network.snapshots.elected(group);
        this.nemesis.leaderElected(nodeId);
        this.sickPhase?.leaderElected(nodeId, group);
      },
      inherits: (nodeId) => this.nemesis.leaderInherits(nodeId),
    });
    const frames = new FrameObserver(checkers);
    network.onFrameSent = (from, _to, frame) => {
      try {
        frames.saw(from, frame);
        this.nemesis.frameSent(from, frame);
      } catch (violation) {
        // Thrown into the sender, it could pass for a failed write.
        this.time.fail(violation);
      }
    };
    const nodeIds = Array.from({ length: profile.nodeCount }, (_, at) => `n${at + 1}`);
    const founderIds = nodeIds.slice(0, profile.founderCount);
    return {
      subject: options.subject,
      tuning: profile.tuning,
      isAsked: profile.askerCount > 0,
      hasWrongDates: profile.hasWrongDates,
      consumerHistory: this.consumerHistory,
      seed,
      network,
      gossip,
      checkers,
      nodeIds,
      currentIds: [...nodeIds],
      founderIds,
    };
  }

  private makePace(): Pace {
    const { faultsMin = FAULTS_MIN, operationsBegunMin = OPERATIONS_BEGUN_MIN } = this.options;
    return new Pace({
      faults: faultsMin,
      operations: this.profile.operationsBegunMin ?? operationsBegunMin,
      faultsSoFar: () => totalOf(this.nemesis.counts),
      operationsSoFar: () => this.history.begun,
    });
  }

  private makeMachines(world: SimWorld): SimMachine[] {
    const random = Prng.seeded(this.seed, 3);
    const watchPartition: SimWorld['watchPartition'] = (partition, nodeId) => {
      this.readings?.watchMachine(partition.machine);
      this.uniqueKeys?.watch(partition, nodeId);
    };
    const model = (machineName: string) => this.views?.modelOf(machineName) ?? this.uniqueKeys?.model;
    return world.nodeIds.map((_nodeId, at) => {
      const skewMs = Math.round((2 * random.float() - 1) * this.profile.clockSkewMsMax);
      const clockRate = 1 + (2 * random.float() - 1) * this.profile.clockDriftMax;
      const machine = new SimMachine({ ...world, watchPartition, model }, at, skewMs, clockRate);
      machine.store.options = this.profile.disk;
      return machine;
    });
  }

  private makeClients(nodeIds: readonly string[]): SimClient[] {
    const { clientCount } = this.profile;
    return Array.from({ length: clientCount }, (_, at) => {
      const { clientThinkMsMean, clientTimeoutMs, clientStrayProbability, clientRemoveProbability } =
        this.profile;
      const options = {
        ...USUAL_CLIENT,
        thinkMsMean: clientThinkMsMean,
        timeoutMs: clientTimeoutMs,
        strayProbability: clientStrayProbability,
        removeProbability: clientRemoveProbability,
        giveUpProbability: this.profile.clientGiveUpProbability,
        readsBack: this.profile.clientsReadBack,
        keys: this.keys,
        lastKeys: this.keys.filter((_key, place) => place % clientCount === at),
        hasLoneReplicas: this.hasLoneReplicas,
        isToWait: () => this.pace.areOperationsAhead,
        isCalm: () => this.pace.isCalm,
      };
      const random = Prng.seeded(this.seed, 4, at);
      const removals = Prng.seeded(this.seed, 5, at);
      const chance = { random, removals };
      return new SimClient(`client${at + 1}`, nodeIds, this.network, chance, this.history, options);
    });
  }

  /**
   * Whether a partition can have a single replica: on one node, before the others have joined, or on two nodes after a
   * split or a drain. A new partition starts with the voters alone.
   */
  get hasLoneReplicas(): boolean {
    const { nodeCount, beginsWhole, intervals, drainsSmallClusters = false } = this.profile;
    return (
      nodeCount === 1 || !beginsWhole || (nodeCount === 2 && (intervals.divideMs > 0 || drainsSmallClusters))
    );
  }

  private makeSubscribers(nodeIds: readonly string[]): SimSubscriber[] {
    const { seed, network, history } = this;
    return Array.from({ length: this.profile.subscriberCount }, (_, at) => {
      const random = Prng.seeded(seed, 6, at);
      const { partitionCount } = this.options.subject.subscriptions!;
      const partitions = random.chance(0.7) ? [] : [random.below(partitionCount)];
      const record = history.subscriber(`subscriber${at + 1}`, partitions);
      const options = {
        hasLoneReplicas: this.hasLoneReplicas,
        hasRetention: this.profile.tuning.retainedEvents > 0,
      };
      return new SimSubscriber(record, nodeIds, network, random, history, options);
    });
  }

  private makeValueClients(nodeIds: readonly string[]): SimValueClient[] {
    const { seed, network, valueHistory, hasLoneReplicas } = this;
    const options = { hasLoneReplicas, lastingTtlMs: this.profile.hasWrongDates ? DISTANT_MS : 0 };
    return Array.from({ length: this.profile.valueClientCount }, (_, at) => {
      const random = Prng.seeded(seed, 7, at);
      return new SimValueClient(`values${at + 1}`, nodeIds, network, random, valueHistory, options);
    });
  }

  private makePeople(nodeIds: readonly string[]): SimPeople | undefined {
    const { seed, profile, network, machines, pace, hasLoneReplicas } = this;
    if (profile.peopleClientCount === undefined) return undefined;
    return new SimPeople(seed, profile, {
      nodeIds,
      network,
      machines,
      pace,
      hasLoneReplicas,
      tally: this.history,
    });
  }

  private makeReadings(nodeIds: readonly string[]): SimReadings | undefined {
    const { seed, profile, network, pace, hasLoneReplicas } = this;
    if (profile.personReaderCount === undefined) return undefined;
    const run = {
      nodeIds,
      network,
      pace,
      hasLoneReplicas,
      tally: this.history,
      isBusy: profile.arePersonsBusy === true,
    };
    return new SimReadings(seed, profile.personReaderCount, run);
  }

  private makeViews(nodeIds: readonly string[]): SimViews | undefined {
    const { seed, profile, network, machines, pace, hasLoneReplicas } = this;
    if (profile.hasChangingViews !== true) return undefined;
    return new SimViews(seed, { nodeIds, network, machines, pace, hasLoneReplicas, tally: this.history });
  }

  private makeUniqueKeys(nodeIds: readonly string[]): SimKeys | undefined {
    const { seed, profile, network, machines, pace, hasLoneReplicas } = this;
    if (profile.hasUniqueKeys !== true) return undefined;
    return new SimKeys(seed, { nodeIds, network, machines, pace, hasLoneReplicas, tally: this.history });
  }

  /** The clients that only one world has. */
  private get worldClients(): readonly (SimPeopleClient | RepeatingClient)[] {
    return [
      ...(this.people?.clients ?? []),
      ...(this.readings?.clients ?? []),
      ...(this.views?.clients ?? []),
      ...(this.uniqueKeys?.clients ?? []),
    ];
  }

  private makeAskers(nodeIds: readonly string[]): SimAsker[] {
    const { seed, network, history, hasLoneReplicas } = this;
    const options = { hasLoneReplicas, onAnswered: () => this.lookAtKept() };
    return Array.from({ length: this.profile.askerCount }, (_, at) => {
      const random = Prng.seeded(seed, 8, at);
      return new SimAsker(`asker${at + 1}`, nodeIds, network, random, history, options);
    });
  }

  private makeConsumers(nodeIds: readonly string[]): SimConsumer[] {
    const { seed, network, consumerHistory, hasLoneReplicas } = this;
    const options = { ...this.profile, hasLoneReplicas };
    return Array.from({ length: this.profile.consumerCount }, (_, at) => {
      const random = Prng.seeded(seed, 9, at);
      return new SimConsumer(`consumer${at + 1}`, nodeIds, network, random, consumerHistory, options);
    });
  }

  private makeSickPhase(): SickPhase | undefined {
    const { seed, profile, network, gossip, machines, keys, history, consumerHistory, clients, consumers } =
      this;
    if (profile.hasSickMinority !== true) return undefined;
    const run = { network, gossip, machines, keys, history, consumerHistory, clients, consumers };
    return new SickPhase(seed, profile.layout!.replicationFactor, {
      ...run,
      isBrief: profile.isBrief === true,
    });
  }

  /** What is on all disks of indexes and projections. */
  private keptRows(): KeptRows[] {
    // The rows of a dropped view stay for a while, and would count as rows without a view.
    if (this.views !== undefined) return [];
    // The checker knows only the views of the askers' model.
    if (this.uniqueKeys !== undefined) return [];
    return this.machines.flatMap(({ nodeId, node, store }) => {
      const slots = node?.slots?.() ?? [];
      return slots.length === 0 || store.isDamaged
        ? []
        : keptRowsOf(nodeId, slots, durableRows(store.image()));
    });
  }

  /** At any moment it fits together. */
  private lookAtKept(): void {
    for (const kept of this.keptRows()) checkFitsTogether(kept, this.history);
  }

  /** From here on nothing goes wrong. */
  private calm(): void {
    this.trace.tell('simulation', 'calm', 'no more faults');
    this.network.options = { ...CALM_NETWORK, delayMsMean: this.profile.network.delayMsMean };
    this.gossip.options = CALM_GOSSIP;
    for (const machine of this.machines) machine.store.options = CALM_DISK;
    this.pace.isCalm = true;
    this.operationsUnderFaults = this.history.begun;
    this.nemesis.stop();
  }

  /** What was broken works again, under load. */
  private async workOn(): Promise<void> {
    const { operationsMin = this.profile.isBrief ? 0 : OPERATIONS_MIN, livenessMs = LIVENESS_MS } =
      this.options;
    const { history, keys } = this;
    // What clients have yet to finish once they are to stop, and the last read of each key.
    const isEnough = () => history.operations + history.retained + keys.length >= operationsMin;
    await this.time.run(this.time.nowMs + livenessMs, isEnough);
    if (!isEnough()) throw new Violation('liveness', `${history.operations} operations in all this time`);
    for (const client of this.writers) client.stop();
  }

  private async untilWhole(): Promise<void> {
    await this.until(WHOLE_MS, () => unequalGroups(this.machines).length === 0);
    this.trace.tell('simulation', 'whole', 'clients and faults begin');
  }

  private async until(untilMs: number, isOver: () => boolean): Promise<void> {
    const { time } = this;
    while (time.nowMs < untilMs && !isOver()) await time.run(Math.min(untilMs, time.nowMs + POLL_MS));
  }

  private isWell(): boolean {
    if (this.writers.some((client) => !client.isDone)) return false;
    for (const one of this.readers) one.finish();
    return this.waiting.length === 0 && unequalGroups(this.machines).length === 0;
  }

  private get writers(): (SimClient | SimValueClient | SimPeopleClient | RepeatingClient)[] {
    return [...this.clients, ...this.valueClients, ...this.worldClients];
  }

  private get readers(): (SimSubscriber | SimAsker | SimConsumer | Feed)[] {
    return [...this.subscribers, ...this.askers, ...this.consumers, ...(this.sickPhase?.feeds ?? [])];
  }

  /** Who is not done. */
  private get waiting(): string[] {
    return [...this.writers, ...this.readers].filter((one) => !one.isDone).map(({ name }) => name);
  }

  private judgeLiveness(): void {
    const { waiting } = this;
    const unequal = unequalGroups(this.machines);
    if (waiting.length === 0 && unequal.length === 0) return;
    const message =
      `${(this.time.nowMs / 1000).toFixed(1)} s after the beginning, with all healed, ` +
      `waiting clients: ${waiting.join(' ') || 'none'}; groups that are not equal everywhere: ${unequal.join('; ') || 'none'}`;
    throw new Violation('liveness', message);
  }

  /** Disks take their time. */
  private async whileTimeGoesOn<Result>(work: Promise<Result>): Promise<Result> {
    let isOver = false;
    const watched = work.finally(() => {
      isOver = true;
    });
    // It is awaited below.
    watched.catch(() => undefined);
    await this.time.run(this.time.nowMs + LIVENESS_MS, () => isOver);
    assert(isOver, 'what a replica holds can be read while nothing goes wrong');
    return await watched;
  }

  /** All replicas have the same, and it is what clients were told. */
  private async judgeHistory(): Promise<void> {
    // At once: leaders may write down how far they have come at any time.
    const statuses = this.statuses();
    const kept = this.keptRows().filter(({ nodeId, group }) => groupsAt(nodeId, statuses).has(group));
    const final = await this.finalStreams(this.keys, statuses);
    checkDenialsTrue(this.history, final);
    checkAppendsKept(this.history, final);
    checkReadsFresh(this.history, final);
    checkSubscriptions(this.history, final, (key) => this.options.subject.subscriptions!.partitionOf(key));
    checkToldRemovals(this.history, final, (key) => this.options.subject.subscriptions!.partitionOf(key));
    checkRemovedStaysRemoved(this.history, final);
    checkValuesKept(this.valueHistory);
    checkQuestions(this.history, final, this.nemesis.counts['partition split'] > 0);
    checkKeptRows(kept, final);
    if (this.consumers.length > 0) {
      const copies = await this.finalStreams(
        [...this.keys.map(copyKeyOf), ...this.keys.map(timerKeyOf)],
        statuses,
      );
      checkConsumed(this.consumerHistory, final, copies);
      const { clockSkewMsMax, clockDriftMax } = this.profile;
      checkTimerOrder(this.consumerHistory, 2 * (clockSkewMsMax + clockDriftMax * this.time.nowMs));
    }
    await this.judgeDisks(removedAppends(this.history, final));
  }

  private async judgePeople(): Promise<void> {
    if (this.people === undefined) return;
    await this.judgeDisks(await this.whileTimeGoesOn(this.people.judge()));
  }

  /** The same on all replicas. @param statuses of when all was well: leaders may change while this reads */
  private async finalStreams(
    keys: readonly string[],
    statuses: readonly GroupStatus[],
  ): Promise<FinalStreams> {
    const final = new Map<string, readonly string[]>();
    let replicas = 0;
    for (const machine of this.machines) {
      const { nodeId } = machine;
      const groups = groupsAt(nodeId, statuses);
      replicas += groups.size;
      if (groups.size === 0) continue;
      for (const [key, values] of await this.streamsAt(machine, keys, groups)) {
        const known = final.get(key) ?? values;
        final.set(key, known);
        if (known.length === values.length && known.join() === values.join()) continue;
        throw new Violation('same-state', `${nodeId} has another stream ${key} in the end than others`);
      }
    }
    assert(replicas > 0, 'a group that is equal everywhere is somewhere');
    return final;
  }

  /** What was removed leaves the disks and the caches within a while. */
  private async judgeDisks(removed: ReadonlySet<string>): Promise<void> {
    if (removed.size === 0) return;
    const untilMs = this.time.nowMs + ERASED_MS;
    for (;;) {
      const statuses = this.statuses();
      const left = this.machines.flatMap(({ nodeId, store, node }) => {
        const isThere = groupsAt(nodeId, statuses).size > 0;
        const found = isThere
          ? (findRemovedOnDisk(store.image(), removed) ??
            findRemovedInCache(node?.cacheBuffers?.() ?? [], removed))
          : undefined;
        return found === undefined ? [] : [`${nodeId} has ${found}`];
      });
      if (left.length === 0) return;
      if (this.time.nowMs >= untilMs)
        throw new Violation('removed-stays-removed', `${ERASED_MS} ms after the end ${left.join('; ')}`);
      await this.time.run(this.time.nowMs + ERASED_MS / 4);
    }
  }

  /** None of a node whose damage shows only now. */
  private async streamsAt(
    { node, store }: SimMachine,
    keys: readonly string[],
    groups: ReadonlySet<number>,
  ): Promise<FinalStreams> {
    try {
      return await this.whileTimeGoesOn(node!.streams(keys, groups));
    } catch (thrown) {
      const isDamage = thrown instanceof RingfoldError && thrown.code === 'STORAGE_DAMAGED';
      if (isDamage && store.isDamaged) return new Map();
      throw thrown;
    }
  }

  private statuses(): GroupStatus[] {
    return this.machines.flatMap(({ node }) => node?.status() ?? []);
  }
}

/** Those whose leaders say that it has a replica: one that was removed may not know yet, and is behind. */
function groupsAt(nodeId: string, statuses: readonly GroupStatus[]): ReadonlySet<number> {
  const there = statuses.filter(({ leads }) => leads?.nodeIds.includes(nodeId));
  return new Set(there.map(({ group }) => group));
}
