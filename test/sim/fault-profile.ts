import { FEATURE_LEVEL, PREVIOUS_LEVEL } from '../../src/core/feature-levels.js';
import { DRIFT_MARGIN } from '../../src/engines/raft/commit/read-leases.js';
import type { Prng } from '../../src/lib/numbers/prng.js';
import { CALM_NETWORK, type NetworkOptions } from './network-options.js';
import type { ClusterLayout, SimTuning } from './sim-node.js';
import { CALM_DISK, type DiskOptions } from './sim-store.js';

/** The mean time between two faults of each kind, which come at random moments. 0 turns a kind off. */
export interface FaultIntervals {
  crashMs: number;
  /** The power of all nodes fails at once. */
  blackoutMs: number;
  /** A node crashes during a write. */
  crashInWriteMs: number;
  splitMs: number;
  oneWayMs: number;
  isolateMs: number;
  /** A process is paused. */
  pauseMs: number;
  /** A node is made to change a leader or a configuration. */
  disturbMs: number;
  clockJumpMs: number;
  /** A disk is full for a while. */
  fullDiskMs: number;
  /** A disk's writes hang for a while. */
  hungDiskMs: number;
  /** A write fails, and with it the process. */
  diskErrorMs: number;
  /** A node loses its disk. This never hits a majority of voters. */
  diskLossMs: number;
  /** A row of a node's store is damaged, under the same condition. */
  damageMs: number;
  /** A record in the middle of a node's write-ahead log is damaged, under the same condition. */
  logDamageMs: number;
  /** A read fails. That may stop a replica for a while, or a node that is starting. */
  readErrorMs: number;
  /** An operator drains a node, and may take it back. */
  drainMs: number;
  /** An operator splits a partition. */
  divideMs: number;
}

/** The cluster, clients and faults of one seed. */
export interface FaultProfile {
  nodeCount: number;
  founderCount: number;
  /** Replaces the subject's own, in a cluster that begins whole. */
  layout?: ClusterLayout;
  /** After the faults a minority stays sick, and the cluster must work all the same. */
  hasSickMinority?: boolean;
  /** A node is started on an earlier copy of its disk. No seed draws this: the world `oldDisks` has it. */
  hasOldDisks?: boolean;
  /** Nodes are drained even if two or one remain. No seed draws this: the world `throughTwoNodes` has it. */
  drainsSmallClusters?: boolean;
  /** The run needs no minimum of faults or operations, so it skips the random faults. */
  isBrief?: boolean;
  clientCount: number;
  clientThinkMsMean: number;
  clientTimeoutMs: number;
  /** How often a client asks another node than the one that served it last. */
  clientStrayProbability: number;
  /** How often a client removes a stream; 0: never. */
  clientRemoveProbability: number;
  /** After each append, a client reads the stream on every node. A leader that was replaced would miss the append. */
  clientsReadBack?: boolean;
  clientGiveUpProbability?: number;
  /** Operations that begin while faults go on, if a world needs more than the usual number. */
  operationsBegunMin?: number;
  /** Clients that subscribe. */
  subscriberCount: number;
  /** Clients that put and read values. */
  valueClientCount: number;
  /** Clients that query indexes and projections. Without them the nodes have no views. */
  askerCount: number;
  /** No seed draws them: the world `people` has them. */
  peopleClientCount?: number;
  /** Clients that read persons while others change them. No seed draws them: the world `personReadings` has them. */
  personReaderCount?: number;
  /** The writers of that world never pause, and keep all customers busy. */
  arePersonsBusy?: boolean;
  /** Clients change customers and models, and read the views. No seed draws this: the world `changingViews` has it. */
  hasChangingViews?: boolean;
  /** Callers race for the keys of unique indexes. No seed draws this: the world `uniqueKeys` has it. */
  hasUniqueKeys?: boolean;
  /** Processes that run the consumer. */
  consumerCount: number;
  keyCount: number;
  network: NetworkOptions;
  disk: DiskOptions;
  falseSuspicionProbability: number;
  intervals: FaultIntervals;
  /** The chance that a new leader is cut off or crashes soon after its election. */
  huntProbability: number;
  huntMsMean: number;
  /** Pauses, isolations and transfers hit a leader that has just sent a read probe, instead of any node. */
  huntsLeases?: boolean;
  /** The chance that a snapshot is hit by a crash of either side, a change of leader or a network split. */
  snapshotHuntProbability: number;
  snapshotHuntMsMean: number;
  /** How long network splits and crashes last. */
  outageMsMean: number;
  clockSkewMsMax: number;
  /** The dates of a minority jump by months. No seed draws this: the world `clocks` has it. */
  hasWrongDates?: boolean;
  /** How much faster or slower a node's clocks go, as a share. */
  clockDriftMax: number;
  tuning: SimTuning;
  /** Clients and faults wait until the cluster has formed. */
  beginsWhole: boolean;
  /** The level of a cluster that begins whole. Others are founded at the newest. */
  featureLevel: number;
  /** When an operator begins to upgrade the cluster. 0: never. */
  upgradeAfterMs: number;
  /** The chance that a crash in a write waits for a flush, a change of segment or the zeroing of one. */
  aimedCrashProbability: number;
}

/** The election timeout of whole nodes, unless a world sets another. */
export const ELECTION_TIMEOUT_MS = 200;

/** Two clocks that are off by this share in opposite directions use up the margin of a lease. */
export const LEASE_DRIFT_MAX = DRIFT_MARGIN / 2;

/** Each further node costs time. */
const SIZES = [
  { nodeCount: 1, founderCount: 1, weight: 10 },
  { nodeCount: 2, founderCount: 2, weight: 8 },
  { nodeCount: 3, founderCount: 3, weight: 50 },
  { nodeCount: 4, founderCount: 3, weight: 12 },
  { nodeCount: 5, founderCount: 3, weight: 6 },
  { nodeCount: 5, founderCount: 5, weight: 6 },
  { nodeCount: 6, founderCount: 5, weight: 4 },
  { nodeCount: 7, founderCount: 7, weight: 4 },
];

/**
 * Each kind of fault is off in many seeds: the remaining kinds then find bugs that a mixture of all would
 * hide.
 */
export function drawFaultProfile(random: Prng): FaultProfile {
  const { nodeCount, founderCount } = random.weighted(SIZES, ({ weight }) => weight);
  const subscriberCount = maybe(random, () => random.pick([1, 1, 2]));
  const askerCount = maybe(random, () => 1);
  // Subscribers and askers are checked against the clients' appends. They must get all of those, and nothing else.
  const hasReadersOfAll = subscriberCount + askerCount > 0;
  const consumerCount = hasReadersOfAll ? 0 : random.pick([0, 1, 2, 3]);
  const seldom = () => maybe(random, () => random.between(200, 3000));
  const clockDriftMax = random.pick([0, 0.001, LEASE_DRIFT_MAX, 0.3]);
  const beginsWhole = random.chance(0.85);
  const isOld = beginsWhole && nodeCount <= OLD_NODES_MAX && random.chance(OLD_SHARE);
  const profile: FaultProfile = {
    nodeCount,
    founderCount,
    beginsWhole,
    featureLevel: isOld ? PREVIOUS_LEVEL : FEATURE_LEVEL,
    upgradeAfterMs: isOld && random.chance(0.75) ? random.between(1, 1000) : 0,
    aimedCrashProbability: maybe(random, () => 0.7),
    clientCount: random.between(12, 20),
    clientThinkMsMean: random.pick([3, 15]),
    clientTimeoutMs: random.pick([100, 400]),
    clientStrayProbability: 0.1,
    clientRemoveProbability: maybe(random, () => random.pick([0.01, 0.05])),
    subscriberCount,
    valueClientCount: maybe(random, () => random.pick([2, 4])),
    askerCount,
    consumerCount,
    snapshotHuntProbability: random.pick([0, 0.5, 1]),
    snapshotHuntMsMean: random.pick([1, 5, 20]),
    keyCount: random.pick([2, 8, 16]),
    network: drawNetwork(random),
    disk: drawDisk(random),
    falseSuspicionProbability: maybe(random, () => 0.02),
    intervals: {
      ...drawIntervals(random, nodeCount),
      diskLossMs: seldom(),
      damageMs: seldom(),
      logDamageMs: seldom(),
      readErrorMs: seldom(),
      drainMs: maybe(random, () => random.between(200, 1000)),
      divideMs: random.chance(DIVIDED_SHARE) ? random.between(200, 1500) : 0,
    },
    huntProbability: maybe(random, () => random.float()),
    huntMsMean: random.pick([1, 3, 10, 100]),
    outageMsMean: random.pick(nodeCount < QUORUM_LEFT_FROM ? [10, 50, 150] : [30, 100, 300]),
    clockSkewMsMax: random.pick([10, 1000, 3_600_000]),
    clockDriftMax,
    tuning: {
      logEntriesMax: random.pick([4, 8, 40, 1000]),
      // The smallest segment holds a few records, and the largest is hardly ever full.
      segmentSizeBytes: random.pick([2, 8, 32, 256]) * 1024,
      appendBytesMax: random.pick([1, 300, 64 * 1024]),
      inFlightMessagesMax: random.pick([1, 4, 64]),
      // At the low rate a snapshot takes long enough for faults to hit it.
      snapshotBytesPerSecond: random.pick([80_000, 64 * 1024 * 1024, 64 * 1024 * 1024]),
      tailCommitsMax: random.pick([1, 4, 1000]),
      stepEventsMax: random.pick([2, 8, 1000]),
      retainedEvents: hasReadersOfAll ? 0 : maybe(random, () => random.pick([1, 8])),
      confirmEveryRead: clockDriftMax > LEASE_DRIFT_MAX,
    },
  };
  if (random.chance(HUNG_SHARE)) profile.intervals.hungDiskMs = random.between(700, 3000);
  if (consumerCount === 0) return profile;
  // The timers of consumers follow the leader's wall clock, and a run cannot wait an hour for them.
  return { ...profile, clockSkewMsMax: 1000, intervals: { ...profile.intervals, clockJumpMs: 0 } };
}

/** The share of seeds in which disks hang. */
const HUNG_SHARE = 0.4;

/** The share of seeds in which partitions are split. */
const DIVIDED_SHARE = 0.2;

/** The share of small clusters that begin at the previous level. Each further size would have to be founded. */
const OLD_SHARE = 0.3;
const OLD_NODES_MAX = 4;

/** A smaller cluster stops while one node is down. */
const QUORUM_LEFT_FROM = 3;

/** Counts all kinds together. Fewer faults would make runs long, and more would leave the nodes no time to work. */
const FAULTS_PER_SECOND = 12;

const FILLERS = ['oneWayMs', 'pauseMs', 'crashInWriteMs', 'disturbMs'] as const;
const FILLERS_OF_ONE = ['pauseMs', 'crashInWriteMs'] as const;
/** One node has no network, and nobody else who could lead. */
const NOTHING_BETWEEN = { splitMs: 0, oneWayMs: 0, isolateMs: 0, disturbMs: 0 };

function drawIntervals(random: Prng, nodeCount: number): FaultIntervals {
  const often = () => maybe(random, () => random.between(400, 2000));
  const seldom = () => maybe(random, () => random.between(1500, 6000));
  const drawn = {
    crashMs: often(),
    blackoutMs: seldom(),
    crashInWriteMs: often(),
    splitMs: often(),
    oneWayMs: often(),
    isolateMs: often(),
    pauseMs: often(),
    disturbMs: often(),
    clockJumpMs: seldom(),
    fullDiskMs: often(),
    diskErrorMs: often(),
    hungDiskMs: 0,
    diskLossMs: 0,
    damageMs: 0,
    logDamageMs: 0,
    readErrorMs: 0,
    drainMs: 0,
    divideMs: 0,
    ...(nodeCount === 1 && NOTHING_BETWEEN),
  };
  // A seed with few faults gets more of one kind that a cluster survives.
  const filler = random.pick(nodeCount === 1 ? FILLERS_OF_ONE : FILLERS);
  const perSecond = Object.values(drawn).reduce((sum, one) => sum + (one === 0 ? 0 : 1000 / one), 0);
  if (perSecond < FAULTS_PER_SECOND / 2) return { ...drawn, [filler]: 1000 / FAULTS_PER_SECOND };
  const scaled = Object.entries(drawn).map(([name, one]) => [name, one * (perSecond / FAULTS_PER_SECOND)]);
  return Object.fromEntries(scaled);
}

/** The line that a run begins with. */
export function profileText(profile: FaultProfile): string {
  const { intervals, network, disk, tuning, layout, ...others } = profile;
  const parts = { ...others, ...layout, ...tuning, ...intervals, ...network, ...disk };
  return Object.entries(parts)
    .filter(([, value]) => value !== 0 && value !== false)
    .map(([name, value]) => `${name}=${Number(Number(value).toFixed(4))}`)
    .join(' ');
}

function maybe(random: Prng, draw: () => number): number {
  return random.chance(0.5) ? draw() : 0;
}

function drawNetwork(random: Prng): NetworkOptions {
  const isStress = random.chance(0.4);
  const stress = (max: number) => (isStress ? random.float() * max : 0);
  return {
    ...CALM_NETWORK,
    delayMsMean: random.pick([0.2, 0.5, 2, 8]),
    bandwidthBytesPerSecond: random.pick([50_000, 1024 * 1024, 100 * 1024 * 1024]),
    queueSizeBytesMax: random.pick([2000, 8 * 1024 * 1024]),
    breakProbability: maybe(random, () => random.float() * 0.02),
    clogProbability: maybe(random, () => random.float() * 0.02),
    clogMsMean: random.pick([20, 100]),
    keepaliveMs: random.pick([500, 3000]),
    frameLossProbability: stress(0.1),
    frameRepeatProbability: stress(0.05),
    frameDelayProbability: stress(0.1),
    frameDelayMsMean: stress(300),
  };
}

function drawDisk(random: Prng): DiskOptions {
  return {
    ...CALM_DISK,
    writeMsMean: random.pick([0.2, 0.5, 3]),
    stallProbability: maybe(random, () => random.float() * 0.05),
    flushMsMean: maybe(random, () => 10),
    isCopyOnWrite: random.chance(0.5),
  };
}
