/**
 * Injects one fault after the other into real nodes under load. After each fault the cluster must recover, and the
 * simulator's checkers examine the result. The run also measures the time until every partition has accepted a new
 * append.
 * - Processes: SIGKILL and SIGSTOP of a leader, a follower, or all.
 * - Networks: splits, isolated nodes, one-way loss, UDP or TCP only, 20 % packet loss.
 * - Connections: delays, reordering, lost answers.
 * - Disks: a full disk; torn, flipped or zeroed bytes; an empty directory.
 * - Clocks: an hour ahead or back.
 * - Crashes: before or after the fsync of a vote, an append, a snapshot or a configuration change.
 *
 * `npm run test:all` injects one fault of each kind. `npm run test:thorough` injects all of them on three nodes, and
 * those of networks and processes on five.
 *
 * Network faults need root, network namespaces and iptables. Disk faults need the right to mount. A clock that is wrong
 * from the start needs libfaketime. Without them these tests are skipped, with a message.
 *
 * The full run takes about 20 minutes, and needs root:
 * `npm run test:thorough -- test/engines/raft/faults --no-file-parallelism`
 */

import { expect } from 'vitest';
import { leftOnDisks } from '../../../support/left-on-disks.js';
import type { LocalCluster } from '../../../support/local-cluster.js';
import { compareContents, contentsOf } from '../../../support/replica-contents.js';
import type { Fault } from './fault.js';
import { FaultRun, type FaultRunOptions } from './fault-run.js';
import { summaryOf } from './fault-summary.js';

/** Nodes clear what was removed while they are under faults and load, and have cleared all soon after it. */
export const ERASING = ['--erase-within-ms', '2s'];

/**
 * All faults, one after the other, again and again; each time with new customers, and a judgement; then one of what is on
 * disk. No node runs any more afterwards.
 */
export async function injectAll(
  faults: readonly Fault[],
  rounds: number,
  options: Omit<FaultRunOptions, 'seed'>,
): Promise<void> {
  const runs: FaultRun[] = [];
  for (let seed = 1; seed <= rounds; seed++) {
    const run = await FaultRun.begin({ ...options, seed });
    runs.push(run);
    for (const fault of faults) await run.during(fault);
    expect(await run.end()).toEqual([]);
  }
  const removed = new Set(runs.flatMap((run) => [...run.removed]));
  // The promised time is checked on the simulated clock, in test/scenarios/erasure-rounds.gate.test.ts.
  expect(await leftOnDisks(options.cluster, removed)).toEqual([]);
  expect(await differencesOnDisk(options.cluster)).toEqual([]);
  console.log(
    `${summaryOf(runs)}\n0 lost, 0 doubled, 0 stale; nothing is left of ${removed.size} removed appends`,
  );
}

async function differencesOnDisk(cluster: LocalCluster): Promise<string[]> {
  await cluster.killAll();
  return compareContents(await Promise.all(cluster.nodes.map(contentsOf))).differences;
}
