import { decodePeerFrame } from '../../src/codec/peer-frame.js';
import { customerHash } from '../../src/core/hash.js';
import type { Prng } from '../../src/lib/numbers/prng.js';
import { canSpareVoter } from './can-spare-voter.js';
import { Cuts } from './cuts.js';
import { DateFaults } from './date-faults.js';
import { DiskFaults } from './disk-faults.js';
import { exponential } from './exponential.js';
import { type FaultKind, noFaultsYet } from './fault-kinds.js';
import { ELECTION_TIMEOUT_MS, type FaultProfile } from './fault-profile.js';
import { OldDisks } from './old-disks.js';
import { Operator } from './operator.js';
import type { Pace } from './pace.js';
import type { SimMachine } from './sim-machine.js';
import type { SimNetwork } from './sim-network.js';
import type { WriteKind } from './sim-store.js';
import { SnapshotHunt } from './snapshot-hunt.js';
import { groupOf, type SnapshotCall } from './snapshots-under-way.js';

/** Between looks whether a voter can be spared. */
const POLL_MS = 50;

const OUTAGE_MS_MIN = 20;

/** The mean time between jumps of a date, and the share of them that a restart follows at once. */
const DATE_JUMP_MS = 400;
const DATE_RESTART_SHARE = 0.25;

const DRAINED_FROM_MIN = 4;
/** Enough for a node to leave, when nothing is in the way. */
const LEAVING_MS = 8000;
/** Enough for some groups to give up a voter, which they get back under the same faults. */
const SHRINKING_MS = 700;

/** Most writes are records, so a crash at a random write would seldom hit these. */
const AIMED_CRASHES: readonly { write: WriteKind; fault: FaultKind }[] = [
  { write: 'rows', fault: 'crash in a flush' },
  { write: 'start of a segment', fault: 'crash in a change of segment' },
  { write: 'zeros', fault: 'crash while zeroing' },
];

/** Does what a profile says goes wrong, until it is told to stop; then everything is made good. */
export class Nemesis {
  private readonly profile: FaultProfile;
  private readonly network: SimNetwork;
  private readonly machines: readonly SimMachine[];
  private readonly random: Prng;
  private readonly groupCount: number;
  private readonly keys: readonly string[];
  private readonly operator: Operator;
  private readonly cuts: Cuts;
  private readonly disks: DiskFaults;
  private readonly oldDisks: OldDisks;
  private readonly pace: Pace;
  /** How often each has happened. */
  readonly counts = noFaultsYet();
  private isStopped = false;
  private lastLeader: SimMachine | undefined;
  /** The fault that waits for the next node that renews or asks for a lease. */
  private aimed: ((machine: SimMachine) => void) | undefined;
  /** What is to happen when a voter can be spared. */
  private readonly waiting = new Set<FaultKind>();
  /** Their end is planned. */
  private readonly hunted = new Set<string>();

  /** @param groupCount of the subject; 0 when its nodes cannot be replaced */
  constructor(
    profile: FaultProfile,
    network: SimNetwork,
    machines: readonly SimMachine[],
    random: Prng,
    groupCount: number,
    pace: Pace,
    keys: readonly string[],
  ) {
    this.keys = keys;
    this.groupCount = groupCount;
    this.pace = pace;
    this.profile = profile;
    this.network = network;
    this.machines = machines;
    this.random = random;
    this.operator = new Operator(network, machines, random);
    const outageMs = () => this.outageMs();
    this.cuts = new Cuts(network, machines, random, this.counts, outageMs);
    this.disks = new DiskFaults(network, random, this.counts, outageMs);
    this.oldDisks = new OldDisks({
      network,
      machines,
      random,
      pace,
      canSpareVoter: () => this.canSpareVoter(),
      restart: (machine, why) => this.restart(machine, why),
      onRevert: () => this.counts['old disk']++,
    });
    this.huntSnapshots();
    for (const machine of machines) {
      machine.onDiskFailed = () => this.restart(machine, 'its disk failed');
      machine.onRefused = () => this.replace(machine);
      machine.onRemoved = () => this.replace(machine);
    }
  }

  start(): void {
    const { intervals, upgradeAfterMs } = this.profile;
    if (upgradeAfterMs > 0) this.network.time.schedule(upgradeAfterMs, () => this.upgrade());
    this.every(intervals.crashMs, () => this.crash(this.anyMachine(), 'by chance'));
    this.every(intervals.blackoutMs, () => this.blackout());
    this.every(intervals.crashInWriteMs, () => this.crashInWrite(this.anyMachine()));
    this.every(intervals.splitMs, () => this.cuts.split());
    this.every(intervals.oneWayMs, () => this.cuts.cutOneWay(this.anyMachine()));
    this.every(intervals.isolateMs, () => this.aim((machine) => this.cuts.isolate([machine])));
    this.every(intervals.pauseMs, () => this.aim((machine) => this.pause(machine)));
    this.every(intervals.disturbMs, () =>
      this.profile.huntsLeases ? this.aim((leader) => this.handOverUnheard(leader)) : this.disturb(),
    );
    this.every(intervals.clockJumpMs, () => this.jumpClock(this.anyMachine()));
    if (this.profile.hasWrongDates) this.jumpDates();
    this.every(intervals.fullDiskMs, () => this.disks.fill(this.anyMachine()));
    const { electionTimeoutMs = ELECTION_TIMEOUT_MS } = this.profile.tuning;
    this.every(intervals.hungDiskMs, () => this.disks.hang(this.anyMachine(), electionTimeoutMs));
    this.every(intervals.diskErrorMs, () => this.disks.failWrite(this.anyMachine()));
    this.every(intervals.diskLossMs, () => this.whenSpared('lost disk', () => this.loseDisk()));
    this.every(intervals.readErrorMs, () => this.disks.failRead(this.anyMachine()));
    this.every(intervals.drainMs, () =>
      this.profile.drainsSmallClusters
        ? this.drain(SHRINKING_MS)
        : this.whenSpared('drain', () => this.drainOfMany()),
    );
    this.every(intervals.divideMs, () => this.divide());
    this.every(intervals.damageMs, () => this.whenSpared('damaged row', () => this.damageRow()));
    this.every(intervals.logDamageMs, () => this.whenSpared('damaged record', () => this.damageRecord()));
    if (this.profile.hasOldDisks) this.oldDisks.start();
  }

  /** Whether a fault that the world is named after has not happened yet. */
  get owesFault(): boolean {
    return this.oldDisks.isOwed;
  }

  /** Somebody was elected: the moment at which much is undecided. */
  leaderElected(nodeId: string): void {
    const leader = this.machines.find((machine) => machine.nodeId === nodeId)!;
    this.lastLeader = leader;
    if (this.isStopped || this.oldDisks.needsCalm || !this.random.chance(this.profile.huntProbability))
      return;
    this.hunted.add(nodeId);
    this.network.time.schedule(exponential(this.random, this.profile.huntMsMean), () => {
      this.hunted.delete(nodeId);
      if (!this.isStopped && !this.pace.areFaultsAhead) this.hunt(leader);
    });
  }

  /** Whether what it inherited is committed must not depend on when it goes. */
  leaderInherits(nodeId: string): void {
    if (!this.hunted.has(nodeId)) this.leaderElected(nodeId);
  }

  frameSent(nodeId: string, frame: Uint8Array): void {
    const hit = this.aimed;
    if (hit === undefined || decodePeerFrame(frame, () => undefined).readProbe === undefined) return;
    this.aimed = undefined;
    const leader = this.machines.find((machine) => machine.nodeId === nodeId)!;
    // It strikes before or soon after the answer arrives.
    const delayMs = exponential(this.random, 2 * this.profile.network.delayMsMean);
    this.network.time.schedule(delayMs, () => !this.isStopped && hit(leader));
  }

  /** No more faults: cuts heal and all nodes run. */
  stop(): void {
    this.isStopped = true;
    this.cuts.stop();
    this.oldDisks.stop();
    this.disks.stop(this.machines);
    for (const machine of this.machines) {
      machine.store.onWriteStarted = () => undefined;
      machine.resume();
      machine.start();
    }
  }

  private every(meanMs: number, act: () => void): void {
    if (meanMs === 0) return;
    this.network.time.schedule(exponential(this.random, meanMs), () => {
      if (this.isStopped) return;
      if (!this.pace.areFaultsAhead && !this.oldDisks.needsCalm) act();
      this.every(meanMs, act);
    });
  }

  private aim(hit: (machine: SimMachine) => void): void {
    if (this.profile.huntsLeases) this.aimed = hit;
    else hit(this.anyMachine());
  }

  private hunt(leader: SimMachine): void {
    const companions = this.random.shuffled(this.machines.filter((machine) => machine !== leader));
    const minority = companions.slice(0, this.random.below(Math.ceil(this.machines.length / 2)));
    const alone = [() => this.crash(leader, 'soon after it was elected'), () => this.pause(leader)];
    const cuts = [() => this.cuts.isolate([leader, ...minority]), () => this.cuts.cutOneWay(leader)];
    this.random.pick(companions.length === 0 ? alone : [...alone, ...cuts])();
  }

  private huntSnapshots(): void {
    const { profile, network, random } = this;
    const blows = {
      crash: (nodeId: string) => {
        const machine = this.machines.find((one) => one.nodeId === nodeId);
        if (machine !== undefined) this.crash(machine, 'while a snapshot is sent');
      },
      cut: (from: string, to: string) => this.cuts.cutWays([[from, to]]),
      handOver: (snapshot: SnapshotCall) => this.transfer(groupOf(snapshot)),
    };
    const isToHit = () => !this.isStopped && !this.oldDisks.needsCalm && !this.pace.areFaultsAhead;
    new SnapshotHunt(profile, network, random, blows, isToHit);
  }

  private crash(machine: SimMachine, why: string, kind: FaultKind = 'crash'): void {
    if (machine.isUp) this.counts[kind] += 1;
    this.restart(machine, why);
  }

  private restart(machine: SimMachine, why: string): void {
    machine.crash(why);
    this.network.time.schedule(this.outageMs(), () => machine.start());
  }

  private blackout(): void {
    this.counts.blackout += 1;
    for (const machine of this.machines) this.restart(machine, 'with all others');
  }

  /** Within the shortest time that a write takes. */
  private crashInWrite(machine: SimMachine): void {
    const { store } = machine;
    const isAimed = this.random.chance(this.profile.aimedCrashProbability);
    const aim = isAimed ? this.random.pick(AIMED_CRASHES) : undefined;
    store.onWriteStarted = (kind) => {
      if (aim !== undefined && kind !== aim.write) return;
      store.onWriteStarted = () => undefined;
      const delayMs = this.random.float() * store.options.writeMsMin;
      this.network.time.schedule(delayMs, () => {
        if (!this.isStopped) this.crash(machine, `during a write: ${kind}`, aim?.fault ?? 'crash in a write');
      });
    };
  }

  /** A process that wakes up does not know what it missed, even less so when nobody can tell it. */
  private pause(machine: SimMachine): void {
    const durationMs = this.outageMs();
    if (machine.isUp) this.counts.pause += 1;
    machine.pause(durationMs, this.random.pick(['pause', 'suspension'] as const));
    const isCutOff = this.machines.length > 1 && this.random.chance(0.5);
    if (!isCutOff) return;
    // Answers that are under way may still arrive, and are old when the process reads them.
    this.network.time.schedule(this.random.float() * OUTAGE_MS_MIN, () => {
      if (!this.isStopped) this.cuts.isolate([machine], 'isolation', durationMs + this.outageMs());
    });
  }

  /** Undisturbed, or just before or after a cut. */
  private disturb(): void {
    const cut = this.random.pick(['before', 'after', 'none', 'none'] as const);
    if (cut === 'before') this.cuts.split(this.lastLeader);
    if (cut === 'after') {
      const delayMs = exponential(this.random, this.profile.network.delayMsMean);
      this.network.time.schedule(delayMs, () => !this.isStopped && this.cuts.split());
    }
    this.transfer();
  }

  /** The leader asks for a successor, and hears nothing of the election. */
  private handOverUnheard(leader: SimMachine): void {
    for (let group = 0; group < this.groupCount; group++) leader.node?.disturb?.(this.random, group);
    const others = this.machines.filter((machine) => machine !== leader);
    this.cuts.cutWays(others.map(({ nodeId }) => [nodeId, leader.nodeId]));
  }

  /** Of one group each leader has, or of the given one. */
  private transfer(group?: number): void {
    for (const { node } of this.machines)
      if (node?.disturb?.(this.random, group) === true) this.counts.transfer += 1;
  }

  private jumpClock(machine: SimMachine): void {
    const { clockSkewMsMax } = this.profile;
    if (clockSkewMsMax > 0) this.counts['clock jump'] += 1;
    machine.jumpClock(Math.round((2 * this.random.float() - 1) * clockSkewMsMax));
  }

  private jumpDates(): void {
    const dates = new DateFaults(this.machines, this.random, this.network.trace);
    this.every(DATE_JUMP_MS, () => {
      this.counts['clock jump'] += 1;
      const machine = dates.jump();
      if (this.random.chance(DATE_RESTART_SHARE)) this.crash(machine, 'and starts with that date');
    });
  }

  /** Of three nodes, two would be left, which survive no lost disk. */
  private drainOfMany(): void {
    if (this.machines.length >= DRAINED_FROM_MIN) this.drain(this.outageMs());
  }

  /** Drains a node for a while, or until it has left. */
  private drain(whileMs: number): void {
    const durationMs = this.random.chance(0.8) ? whileMs : LEAVING_MS;
    this.operator.drain(this.anyMachine(), durationMs, () => {
      this.counts.drain += 1;
    });
  }

  /** Between two of the customers that there are. */
  private divide(): void {
    const atHash = customerHash('', this.random.pick(this.keys));
    this.operator.divide(atHash, () => {
      this.counts['partition split'] += 1;
    });
  }

  private upgrade(): void {
    this.operator.upgrade(() => {
      this.counts.upgrade += 1;
    });
  }

  private loseDisk(): void {
    this.counts['lost disk'] += 1;
    this.replace(this.anyMachine());
  }

  private replace(machine: SimMachine): void {
    const { nodeId } = machine;
    machine.loseDisk();
    this.operator.lost(nodeId, machine);
    this.network.time.schedule(this.outageMs(), () => machine.start());
  }

  /** Some damage is met at the next start alone. */
  private damageRow(): void {
    const machine = this.anyMachine();
    if (!machine.store.damageRow()) return;
    this.counts['damaged row'] += 1;
    this.network.trace.tell(machine.nodeId, 'damage', 'a row');
    if (this.random.chance(0.5)) this.restart(machine, 'a row is damaged');
  }

  /** Only a start reads the log, and the segment may soon be reused. */
  private damageRecord(): void {
    const machine = this.anyMachine();
    if (!machine.store.damageRecord()) return;
    this.counts['damaged record'] += 1;
    this.network.trace.tell(machine.nodeId, 'damage', 'a record of the write-ahead log');
    if (this.random.chance(0.75)) this.restart(machine, 'a record is damaged');
  }

  /** As soon as all groups can do without one of their voters for good. */
  private whenSpared(kind: FaultKind, act: () => void): void {
    if (this.isStopped || this.waiting.has(kind)) return;
    if (!this.oldDisks.isUnderWay && this.canSpareVoter()) {
      act();
      return;
    }
    this.waiting.add(kind);
    this.network.time.schedule(POLL_MS, () => {
      this.waiting.delete(kind);
      this.whenSpared(kind, act);
    });
  }

  private canSpareVoter(): boolean {
    return canSpareVoter(this.machines, this.groupCount + this.counts['partition split']);
  }

  private anyMachine(): SimMachine {
    return this.random.pick(this.machines);
  }

  private outageMs(): number {
    return OUTAGE_MS_MIN + exponential(this.random, this.profile.outageMsMean);
  }
}
