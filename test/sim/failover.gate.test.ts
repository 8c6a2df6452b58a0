import { expect, it } from 'vitest';
import { Prng } from '../../src/lib/numbers/prng.js';
import { raftOf } from '../support/raft-node.js';
import { Checkers } from './checkers/checkers.js';
import { AMPLE_TUNING } from './growth.js';
import { whyNotSettled } from './growth-state.js';
import type { RingfoldSimNode } from './ringfold-sim-node.js';
import { ringfoldSubject } from './ringfold-subject.js';
import { SimTime } from './sim-clock.js';
import { CALM_GOSSIP, SimGossip } from './sim-gossip.js';
import { SimMachine, type SimWorld } from './sim-machine.js';
import { SimNetwork } from './sim-network.js';
import { Trace } from './trace.js';

const ELECTION_TIMEOUT_MS = 600;
const PARTITIONS = 24;
const STOPPED_MS = 3000;
const POLL_MS = 5;
const SETTLED_WITHIN_MS = 60_000;

/** Three nodes as they are unless told otherwise. */
function cluster(time: SimTime): SimMachine[] {
  const trace = new Trace(() => time.nowMs);
  const network = new SimNetwork(time, Prng.seeded(1, 1), trace);
  const nodeIds = ['n1', 'n2', 'n3'];
  const world: SimWorld = {
    subject: ringfoldSubject({
      partitions: PARTITIONS,
      heartbeatMs: 150,
      electionTimeoutMs: ELECTION_TIMEOUT_MS,
      replaceAfterMs: 300_000,
    }),
    tuning: AMPLE_TUNING,
    seed: 1,
    network,
    gossip: new SimGossip(network, CALM_GOSSIP),
    checkers: new Checkers(trace, { elected: () => undefined, inherits: () => undefined }),
    nodeIds,
    currentIds: [...nodeIds],
    founderIds: ['n1'],
  };
  return nodeIds.map((_nodeId, at) => new SimMachine(world, at, 0, 1));
}

function ledBy(machine: SimMachine): number[] {
  const { node } = machine.node as RingfoldSimNode;
  return [...raftOf(node!).groups.replicas.all()]
    .filter(({ log }) => log?.raft.role === 'leader' && log.raft.hasCommittedInTerm)
    .map(({ group }) => group);
}

it('all groups of a node that stops have another leader after one and a half election timeouts', async () => {
  const time = new SimTime();
  const machines = cluster(time);
  const settle = async () => {
    const nodes = () => machines.map(({ node }) => node as RingfoldSimNode);
    const untilMs = time.nowMs + SETTLED_WITHIN_MS;
    while (whyNotSettled(nodes()) !== undefined && time.nowMs < untilMs) await time.run(time.nowMs + 100);
    expect(whyNotSettled(nodes())).toBeUndefined();
  };
  for (const machine of machines) machine.start();
  await time.run(100);
  await settle();
  for (let stop = 0; stop < 9; stop++) {
    const stopped = machines[stop % 3]!;
    const others = machines.filter((machine) => machine !== stopped);
    const groups = ledBy(stopped);
    expect(groups.length).toBeGreaterThan(0);
    const stoppedAtMs = time.nowMs;
    stopped.pause(STOPPED_MS);
    const hasLeaders = () => {
      const led = new Set(others.flatMap(ledBy));
      return groups.every((group) => led.has(group));
    };
    while (!hasLeaders() && time.nowMs < stoppedAtMs + STOPPED_MS) await time.run(time.nowMs + POLL_MS);
    expect(time.nowMs - stoppedAtMs).toBeLessThan(1.5 * ELECTION_TIMEOUT_MS);
    // Leaders go back to where they are wanted, at moments that differ.
    await time.run(stoppedAtMs + STOPPED_MS + 7000 + 37 * stop);
    await settle();
  }
});
