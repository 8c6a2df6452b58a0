// A world changes the faults and clients that a seed drew, so that a rare bug shows within a few seeds.
// Every export of this file is a world, and `npm run sim -- --world` knows it by its name.

import { FEATURE_LEVEL, PREVIOUS_LEVEL } from '../../src/core/feature-levels.js';
import { DISTANT_MS } from './checkers/majority-time.js';
import {
  ELECTION_TIMEOUT_MS,
  type FaultIntervals,
  type FaultProfile,
  LEASE_DRIFT_MAX,
} from './fault-profile.js';
import { CALM_NETWORK } from './network-options.js';
import { CALM_DISK } from './sim-store.js';

/** No fault is injected. */
const NO_FAULTS: FaultIntervals = {
  crashMs: 0,
  blackoutMs: 0,
  crashInWriteMs: 0,
  splitMs: 0,
  oneWayMs: 0,
  isolateMs: 0,
  pauseMs: 0,
  disturbMs: 0,
  clockJumpMs: 0,
  fullDiskMs: 0,
  hungDiskMs: 0,
  diskErrorMs: 0,
  diskLossMs: 0,
  damageMs: 0,
  logDamageMs: 0,
  readErrorMs: 0,
  drainMs: 0,
  divideMs: 0,
};

/** A founded cluster, with clients that only append and read. */
const THREE_NODES = {
  nodeCount: 3,
  founderCount: 3,
  beginsWhole: true,
  clientRemoveProbability: 0,
  subscriberCount: 0,
  valueClientCount: 0,
  askerCount: 0,
  consumerCount: 0,
} satisfies Partial<FaultProfile>;

/** No leader lasts: every election is soon followed by a network split, a crash or a pause. */
export function leaderHunt(profile: FaultProfile): FaultProfile {
  return {
    ...profile,
    clientRemoveProbability: 0,
    subscriberCount: 0,
    valueClientCount: 0,
    askerCount: 0,
    consumerCount: 0,
    nodeCount: 5,
    beginsWhole: true,
    founderCount: 5,
    network: { ...CALM_NETWORK, delayMsMean: 10 },
    disk: CALM_DISK,
    intervals: NO_FAULTS,
    huntProbability: 0.9,
    huntMsMean: 30,
    outageMsMean: 400,
    tuning: { ...profile.tuning, appendBytesMax: 1, inFlightMessagesMax: 1 },
  };
}

/** Clients often end a call after a few attempts, and believe its error. No removal hides what was stored. */
export function givingUp(profile: FaultProfile): FaultProfile {
  const tuning = { ...profile.tuning, retainedEvents: 0 };
  return { ...profile, tuning, clientGiveUpProbability: 0.4, clientRemoveProbability: 0 };
}

/** The configuration changes all the time, during network splits. */
export function restlessConfiguration(profile: FaultProfile): FaultProfile {
  return {
    ...profile,
    clientRemoveProbability: 0,
    subscriberCount: 0,
    valueClientCount: 0,
    askerCount: 0,
    consumerCount: 0,
    nodeCount: 5,
    beginsWhole: true,
    founderCount: 5,
    network: { ...CALM_NETWORK, delayMsMean: 2 },
    disk: CALM_DISK,
    intervals: { ...NO_FAULTS, disturbMs: 100 },
    huntProbability: 0,
    outageMsMean: 800,
  };
}

/** Nodes pause and wake up cut off, unaware of what they missed. Clients keep asking them. */
export function sleepyNodes(profile: FaultProfile): FaultProfile {
  return {
    ...profile,
    clientRemoveProbability: 0,
    subscriberCount: 0,
    valueClientCount: 0,
    askerCount: 0,
    consumerCount: 0,
    nodeCount: 3,
    beginsWhole: true,
    founderCount: 3,
    clientCount: 12,
    clientThinkMsMean: 20,
    clientTimeoutMs: 100,
    clientStrayProbability: 0.4,
    keyCount: 1,
    network: CALM_NETWORK,
    disk: CALM_DISK,
    intervals: { ...NO_FAULTS, pauseMs: 700 },
    huntProbability: 0.5,
    huntMsMean: 300,
    outageMsMean: 700,
  };
}

/**
 * `sleepyNodes` for whole nodes, which take longer to elect a leader and do more for each request. Clients wait for a
 * paused node, so it sees their requests before it learns of the new leader.
 */
export function sleepyWholeNodes(profile: FaultProfile): FaultProfile {
  return {
    ...sleepyNodes(profile),
    clientThinkMsMean: 40,
    clientStrayProbability: 0.6,
    clientCount: 12,
    clientTimeoutMs: 1000,
    keyCount: 4,
    intervals: { ...NO_FAULTS, pauseMs: 1500 },
    huntProbability: 0,
    outageMsMean: 1500,
  };
}

/** Reads keep one partition's lease renewed, and clocks drift as far as leases allow. */
function underLease(profile: FaultProfile, electionTimeoutMs: number): FaultProfile {
  return {
    ...profile,
    ...THREE_NODES,
    clientCount: 8,
    clientThinkMsMean: 80,
    clientTimeoutMs: 30,
    clientStrayProbability: 0.5,
    clientsReadBack: true,
    operationsBegunMin: 1000,
    keyCount: 1,
    network: CALM_NETWORK,
    disk: CALM_DISK,
    huntProbability: 0,
    huntsLeases: true,
    clockDriftMax: LEASE_DRIFT_MAX,
    tuning: {
      ...profile.tuning,
      logEntriesMax: 1000,
      inFlightMessagesMax: 64,
      appendBytesMax: 64 * 1024,
      confirmEveryRead: false,
      electionTimeoutMs,
    },
  };
}

/** A leader with a lease is cut off, and its followers may see its connections break. */
export function leasesCutOff(profile: FaultProfile): FaultProfile {
  return { ...underLease(profile, 600), intervals: { ...NO_FAULTS, isolateMs: 300 }, outageMsMean: 150 };
}

/** A leader with a lease hands over, and learns late that its successor was elected. */
export function leasesHandedOver(profile: FaultProfile): FaultProfile {
  return {
    ...underLease(profile, 600),
    intervals: { ...NO_FAULTS, disturbMs: 300 },
    outageMsMean: 100,
  };
}

/** A leader with a lease pauses or is suspended, often while the answers to its probe are on their way. */
export function leasesAsleep(profile: FaultProfile): FaultProfile {
  return {
    ...underLease(profile, 200),
    clientTimeoutMs: 100,
    network: { ...CALM_NETWORK, delayMsMean: 2 },
    intervals: { ...NO_FAULTS, pauseMs: 800 },
    outageMsMean: 600,
  };
}

/** Nodes join, so that configurations change, during network splits. */
export function joiningInCuts(profile: FaultProfile): FaultProfile {
  return {
    ...restlessConfiguration(profile),
    network: { ...CALM_NETWORK, delayMsMean: 15 },
    intervals: { ...NO_FAULTS, splitMs: 500 },
    outageMsMean: 400,
    beginsWhole: false,
  };
}

/** Two nodes, which need each other, with the faults that the seed drew. */
export function twoNodes(profile: FaultProfile): FaultProfile {
  return { ...profile, nodeCount: 2, founderCount: 2, outageMsMean: Math.min(profile.outageMsMean, 150) };
}

/** One of two or three nodes is drained, and comes back. No disk is lost or damaged, because none can be spared. */
export function throughTwoNodes(profile: FaultProfile): FaultProfile {
  const nodeCount = profile.clientCount % 3 === 0 ? 2 : 3;
  return {
    ...twoNodes(profile),
    drainsSmallClusters: true,
    operationsBegunMin: 600,
    nodeCount,
    founderCount: nodeCount,
    intervals: { ...profile.intervals, diskLossMs: 0, damageMs: 0, logDamageMs: 0, drainMs: 100 },
  };
}

/** Disks are often full, in addition to the faults that the seed drew. */
export function fullDisks(profile: FaultProfile): FaultProfile {
  return { ...profile, intervals: { ...profile.intervals, fullDiskMs: 700 } };
}

/** Nodes are started on earlier copies of their disks, in addition to the faults that the seed drew. */
export function oldDisks(profile: FaultProfile): FaultProfile {
  const nodeCount = Math.max(3, profile.nodeCount);
  return {
    ...profile,
    hasOldDisks: true,
    nodeCount,
    founderCount: Math.max(3, profile.founderCount),
    beginsWhole: true,
    // A damaged row can stay for the whole run, and no other voter may be lost meanwhile.
    intervals: { ...profile.intervals, damageMs: 0 },
    // Some copies date from before the upgrade.
    featureLevel: profile.upgradeAfterMs > 0 ? profile.featureLevel : FEATURE_LEVEL,
  };
}

/** Writes often hang, in addition to the faults that the seed drew. */
export function hungDisks(profile: FaultProfile): FaultProfile {
  const { electionTimeoutMs = ELECTION_TIMEOUT_MS } = profile.tuning;
  return { ...profile, intervals: { ...profile.intervals, hungDiskMs: 5 * electionTimeoutMs } };
}

/**
 * After the faults a minority stays sick, and the cluster must work all the same: see liveness/sick-phase.ts. The bounds
 * are promises to users, so the nodes have the default timeouts, and limits that do not slow them down.
 */
export function sickMinority(profile: FaultProfile): FaultProfile {
  const nodeCount = profile.nodeCount <= 3 ? 3 : 5;
  return {
    ...profile,
    ...THREE_NODES,
    hasSickMinority: true,
    nodeCount,
    founderCount: nodeCount,
    layout: { partitions: 4, replicationFactor: profile.founderCount < 5 ? 3 : 5 },
    featureLevel: FEATURE_LEVEL,
    upgradeAfterMs: 0,
    clientCount: 8,
    consumerCount: 1,
    keyCount: 16,
    // The timers of consumers follow the wall clock.
    clockSkewMsMax: Math.min(profile.clockSkewMsMax, 1000),
    clockDriftMax: Math.min(profile.clockDriftMax, 0.001),
    // A voter that is lost for good would leave its groups without a well majority.
    intervals: { ...profile.intervals, diskLossMs: 0, damageMs: 0, logDamageMs: 0, drainMs: 0 },
    tuning: {
      ...profile.tuning,
      electionTimeoutMs: 600,
      heartbeatMs: 150,
      replaceAfterMs: 300_000,
      logEntriesMax: Math.max(profile.tuning.logEntriesMax, 40),
      inFlightMessagesMax: 64,
      appendBytesMax: 64 * 1024,
      snapshotBytesPerSecond: 64 * 1024 * 1024,
      stepEventsMax: 1000,
      tailCommitsMax: 1000,
      retainedEvents: 0,
      hasBuiltInModel: true,
    },
  };
}

/** The same for the gate: three nodes, a light load, and no other faults. */
export function briefSickMinority(profile: FaultProfile): FaultProfile {
  const world = sickMinority({ ...profile, nodeCount: 3 });
  return {
    ...world,
    isBrief: true,
    layout: { partitions: 2, replicationFactor: 3 },
    clientCount: 2,
    keyCount: 8,
    network: CALM_NETWORK,
    disk: CALM_DISK,
    intervals: NO_FAULTS,
    huntProbability: 0,
  };
}

/** Disks take far longer than messages do, and power fails often. */
export function slowDisks(profile: FaultProfile): FaultProfile {
  return {
    ...profile,
    ...THREE_NODES,
    clientThinkMsMean: 10,
    keyCount: 2,
    network: { ...CALM_NETWORK, delayMsMean: 0.2 },
    disk: { ...CALM_DISK, writeMsMin: 1, writeMsMean: 20, stallProbability: 0.1, stallMsMean: 200 },
    intervals: { ...NO_FAULTS, crashMs: 150 },
    huntProbability: 0,
    // A node with entries that the others lack stays down until they have elected a leader.
    outageMsMean: 400,
  };
}

/** Frames arrive twice or out of order. No connection does that, but the protocol must tolerate it. */
export function wildFrames(profile: FaultProfile): FaultProfile {
  return {
    ...leaderHunt(profile),
    network: {
      ...CALM_NETWORK,
      delayMsMean: 2,
      frameRepeatProbability: 0.2,
      frameDelayProbability: 0.2,
      frameDelayMsMean: 30,
    },
    huntProbability: 0.5,
    huntMsMean: 200,
    tuning: { ...profile.tuning, appendBytesMax: 1, inFlightMessagesMax: 64 },
  };
}

/** Leaders change often, and reads reach a new leader before its first entry is on the slow disks. */
export function manyReaders(profile: FaultProfile): FaultProfile {
  return {
    ...profile,
    ...THREE_NODES,
    clientCount: 16,
    clientThinkMsMean: 2,
    clientStrayProbability: 0.3,
    keyCount: 2,
    network: { ...CALM_NETWORK, delayMsMean: 8 },
    disk: { ...CALM_DISK, writeMsMin: 1, writeMsMean: 20 },
    intervals: { ...NO_FAULTS, disturbMs: 150 },
    huntProbability: 0,
  };
}

/** Logs are short and nodes away for long, so that they need snapshots, over connections that break. */
export function manySnapshots(profile: FaultProfile): FaultProfile {
  return {
    ...profile,
    clientRemoveProbability: 0,
    subscriberCount: 0,
    valueClientCount: 0,
    askerCount: 0,
    consumerCount: 0,
    nodeCount: 5,
    founderCount: 3,
    beginsWhole: true,
    clientThinkMsMean: 10,
    network: { ...CALM_NETWORK, delayMsMean: 2, bandwidthBytesPerSecond: 50_000, breakProbability: 0.02 },
    disk: CALM_DISK,
    intervals: { ...NO_FAULTS, isolateMs: 400, crashMs: 800 },
    outageMsMean: 400,
    tuning: { ...profile.tuning, logEntriesMax: 4 },
  };
}

/** Clients remove streams again and again. */
export function manyRemovals(profile: FaultProfile): FaultProfile {
  return {
    ...profile,
    clientRemoveProbability: 0.05,
    subscriberCount: 0,
    valueClientCount: 0,
    askerCount: 0,
  };
}

/** The same, where nodes need snapshots. */
export function removalsInSnapshots(profile: FaultProfile): FaultProfile {
  return manyRemovals(manySnapshots(profile));
}

/** Streams keep their latest events, and get many. */
export function manyCuts(profile: FaultProfile): FaultProfile {
  return {
    ...profile,
    subscriberCount: 0,
    valueClientCount: 0,
    askerCount: 0,
    keyCount: 2,
    clientThinkMsMean: 10,
    tuning: { ...profile.tuning, retainedEvents: 1 },
  };
}

/** The same, where nodes need snapshots. */
export function cutsInSnapshots(profile: FaultProfile): FaultProfile {
  return manyCuts(manySnapshots(profile));
}

/** Clients subscribe, and resume far behind the end of the log. */
export function manySubscribers(profile: FaultProfile): FaultProfile {
  return {
    ...profile,
    clientRemoveProbability: 0,
    subscriberCount: 2,
    valueClientCount: 0,
    askerCount: 0,
    consumerCount: 0,
    tuning: { ...profile.tuning, tailCommitsMax: 4, stepEventsMax: 3, retainedEvents: 0 },
  };
}

/** The same, and customers are removed meanwhile. */
export function subscribersAndRemovals(profile: FaultProfile): FaultProfile {
  return { ...manySubscribers(profile), clientRemoveProbability: 0.05 };
}

/** Retention overtakes subscribers. */
export function subscribersAndCuts(profile: FaultProfile): FaultProfile {
  return { ...manyCuts(manySubscribers(profile)), subscriberCount: 2 };
}

/** Clients put, read and delete values, while others append. */
export function manyValues(profile: FaultProfile): FaultProfile {
  return { ...profile, clientCount: 6, clientRemoveProbability: 0, subscriberCount: 0, valueClientCount: 6 };
}

/** The same, where nodes need snapshots. */
export function valuesInSnapshots(profile: FaultProfile): FaultProfile {
  return { ...manySnapshots(profile), valueClientCount: 4 };
}

/** Clients query indexes and projections all the time, while leaders change. */
export function manyQuestions(profile: FaultProfile): FaultProfile {
  return {
    ...profile,
    ...THREE_NODES,
    askerCount: 4,
    intervals: { ...NO_FAULTS, disturbMs: 150, crashMs: 700 },
    tuning: { ...profile.tuning, tailCommitsMax: 4, stepEventsMax: 3 },
  };
}

/** The same, where hardly a leader stays for long. */
export function questionsToManyLeaders(profile: FaultProfile): FaultProfile {
  const world = manyQuestions(profile);
  return { ...world, intervals: { ...world.intervals, disturbMs: 15 } };
}

/** As `manyQuestions`, and customers are removed meanwhile. */
export function questionsAndRemovals(profile: FaultProfile): FaultProfile {
  return { ...manyQuestions(profile), clientRemoveProbability: 0.05 };
}

/** The same, where nodes need snapshots. */
export function questionsInSnapshots(profile: FaultProfile): FaultProfile {
  return { ...removalsInSnapshots(profile), askerCount: 2 };
}

/** Several processes run one consumer, while leaders change. */
export function manyConsumers(profile: FaultProfile): FaultProfile {
  return {
    ...profile,
    ...THREE_NODES,
    consumerCount: 3,
    clockSkewMsMax: 10,
    intervals: { ...NO_FAULTS, disturbMs: 150, crashMs: 700 },
    tuning: { ...profile.tuning, tailCommitsMax: 4, stepEventsMax: 3 },
  };
}

/** The same, and customers are removed meanwhile. */
export function consumersAndRemovals(profile: FaultProfile): FaultProfile {
  return { ...manyConsumers(profile), clientRemoveProbability: 0.05 };
}

/** The same, and partitions are split all the time. */
export function consumersAndPartitionSplits(profile: FaultProfile): FaultProfile {
  return manyPartitionSplits(manyConsumers(profile));
}

/** Partitions are split all the time, in addition to the faults that the seed drew. */
export function manyPartitionSplits(profile: FaultProfile): FaultProfile {
  return { ...profile, intervals: { ...profile.intervals, divideMs: 250 } };
}

/** The same, and customers are removed. */
export function removalsAndPartitionSplits(profile: FaultProfile): FaultProfile {
  return manyPartitionSplits(manyRemovals(profile));
}

/** The same, and clients subscribe. */
export function subscribersAndPartitionSplits(profile: FaultProfile): FaultProfile {
  return manyPartitionSplits(manySubscribers(profile));
}

/** The same, and clients query indexes and projections. */
export function questionsAndPartitionSplits(profile: FaultProfile): FaultProfile {
  return manyPartitionSplits(manyQuestions(profile));
}

/** A segment of the write-ahead log holds a few records, flushes fall behind, and nodes crash while they write. */
export function smallSegments(profile: FaultProfile): FaultProfile {
  return {
    ...profile,
    ...THREE_NODES,
    featureLevel: FEATURE_LEVEL,
    upgradeAfterMs: 0,
    network: { ...CALM_NETWORK, delayMsMean: 2 },
    disk: { ...CALM_DISK, writeMsMean: 2, flushMsMean: 20 },
    intervals: { ...NO_FAULTS, crashInWriteMs: 100 },
    aimedCrashProbability: 0.3,
    huntProbability: 0,
    outageMsMean: 30,
    tuning: { ...profile.tuning, segmentSizeBytes: 2048 },
  };
}

/** Records in the middle of large segments are damaged. */
export function damagedLogs(profile: FaultProfile): FaultProfile {
  return {
    ...smallSegments(profile),
    intervals: { ...NO_FAULTS, logDamageMs: 100, pauseMs: 150 },
    tuning: { ...profile.tuning, segmentSizeBytes: 32 * 1024 },
  };
}

/** The cluster begins at the previous level, and is upgraded under the faults that the seed drew. */
export function upgrades(profile: FaultProfile): FaultProfile {
  const cluster = { nodeCount: 3, founderCount: 3, beginsWhole: true };
  return { ...profile, ...cluster, featureLevel: PREVIOUS_LEVEL, upgradeAfterMs: 200 };
}

/**
 * Clients track, link, redact and remove people, and define segments, under the faults that the seed drew. Subscribers,
 * askers and consumers are left out, because their checkers know only the customers of the ordinary clients.
 */
export function people(profile: FaultProfile): FaultProfile {
  const { intervals, keyCount, tuning } = profile;
  return {
    ...profile,
    peopleClientCount: 4,
    clientCount: 2,
    clientThinkMsMean: 80,
    valueClientCount: 0,
    subscriberCount: 0,
    askerCount: 0,
    consumerCount: 0,
    featureLevel: FEATURE_LEVEL,
    upgradeAfterMs: 0,
    // A split is made at one of the keys. Many keys give it many places.
    intervals: { ...intervals, divideMs: intervals.divideMs || (keyCount > 8 ? 1500 : 0) },
    tuning: { ...tuning, retainedEvents: 0, hasBuiltInModel: true },
  };
}

/**
 * Clients read three customers as persons, while others change, link and erase them. Faults are rare enough that most
 * calls are answered, because only an answer can be wrong.
 */
export function personReadings(profile: FaultProfile): FaultProfile {
  return {
    ...profile,
    ...THREE_NODES,
    personReaderCount: 3,
    clientCount: 1,
    clientThinkMsMean: 200,
    operationsBegunMin: 300,
    featureLevel: FEATURE_LEVEL,
    upgradeAfterMs: 0,
    network: { ...CALM_NETWORK, delayMsMean: Math.min(profile.network.delayMsMean, 1) },
    disk: CALM_DISK,
    intervals: {
      ...NO_FAULTS,
      disturbMs: 100,
      crashMs: 3000,
      isolateMs: 3000,
      pauseMs: 1500,
      divideMs: 1500,
    },
    falseSuspicionProbability: 0,
    huntProbability: 0,
    snapshotHuntProbability: 0,
    outageMsMean: 50,
    tuning: {
      ...profile.tuning,
      logEntriesMax: 1000,
      inFlightMessagesMax: 64,
      appendBytesMax: 64 * 1024,
      snapshotBytesPerSecond: 64 * 1024 * 1024,
      retainedEvents: 0,
      hasBuiltInModel: true,
    },
  };
}

/** The same, but several customers of a person are written without pause, so a read may find no quiet moment. */
export function busyPersonReadings(profile: FaultProfile): FaultProfile {
  return { ...personReadings(profile), arePersonsBusy: true, operationsBegunMin: 600 };
}

/**
 * Clients change customers and models, and read indexes and projections: see views/sim-views.ts. With a short tail in
 * memory, views that lag must scan the store.
 */
export function changingViews(profile: FaultProfile): FaultProfile {
  const { personReaderCount: _, ...world } = personReadings(profile);
  return {
    ...world,
    hasChangingViews: true,
    featureLevel: FEATURE_LEVEL,
    keyCount: 16,
    operationsBegunMin: 260,
    intervals: { ...world.intervals, disturbMs: 150 },
    tuning: {
      ...world.tuning,
      logEntriesMax: Math.max(40, profile.tuning.logEntriesMax),
      hasBuiltInModel: false,
    },
  };
}

/**
 * Callers race for the keys of unique indexes: see keys/sim-keys.ts. Slow writes keep an offered entry undecided while
 * rivals search, and slow scans let an entry be decided during a search.
 */
export function uniqueKeys(profile: FaultProfile): FaultProfile {
  const { hasChangingViews: _, ...world } = changingViews(profile);
  const { writeMsMean, flushMsMean = 0 } = profile.disk;
  return {
    ...world,
    hasUniqueKeys: true,
    operationsBegunMin: 300,
    disk: { ...CALM_DISK, writeMsMean: 2 * writeMsMean, readMs: flushMsMean > 0 ? 3 : CALM_DISK.readMs },
    intervals: { ...world.intervals, disturbMs: 300, splitMs: 3000, crashMs: 1500, divideMs: 400 },
  };
}

/**
 * The dates of a minority jump by months, also across restarts. Values, events and timers have weeks to live. Outages
 * are short, because a node that hears no majority for seconds follows its own clock.
 */
export function clocks(profile: FaultProfile): FaultProfile {
  const nodeCount = profile.nodeCount <= 4 ? 3 : 5;
  return {
    ...profile,
    ...THREE_NODES,
    nodeCount,
    founderCount: nodeCount,
    hasWrongDates: true,
    featureLevel: FEATURE_LEVEL,
    upgradeAfterMs: 0,
    clientCount: 4,
    clientThinkMsMean: 15,
    valueClientCount: 1,
    consumerCount: Math.min(1, profile.consumerCount),
    network: { ...CALM_NETWORK, delayMsMean: profile.network.delayMsMean },
    disk: CALM_DISK,
    intervals: { ...NO_FAULTS, disturbMs: 800, crashMs: 2000, pauseMs: 2000, isolateMs: 2000 },
    huntProbability: 0,
    outageMsMean: 100,
    clockSkewMsMax: 10,
    clockDriftMax: Math.min(profile.clockDriftMax, 0.001),
    tuning: { ...profile.tuning, retainedEvents: 0, retainedMs: DISTANT_MS },
  };
}

/** Calls preload their rows, as on a slow disk. With small segments, few rows are still in the write-ahead log's memory. */
export function slowReads(profile: FaultProfile): FaultProfile {
  return { ...profile, tuning: { ...profile.tuning, hasSlowReads: true, segmentSizeBytes: 2048 } };
}
