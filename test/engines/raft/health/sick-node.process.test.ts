/**
 * Makes a real node sick under the real client's load, and prints the longest wait of each kind of call.
 */

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { describe, expect, it, onTestFinished } from 'vitest';
import { LocalCluster, type LocalNode } from '../../../support/local-cluster.js';
import { hasNamespaces, type Traffic } from '../../../support/network-namespaces.js';
import { hasProgram } from '../../../support/not-tested.js';
import { finished } from '../../../support/ringfold-process.js';
import { temporaryDirectory } from '../../../support/temporary-directory.js';
import { waitUntil } from '../../../support/wait-until.js';
import { NamespaceHosts } from '../faults/namespace-hosts.js';

const MAIN = join(import.meta.dirname, '../../../../dist/main.js');
const WAIT_MS_MAX = 10_000;
const FOR_EVER_MS = 1_000_000;
/** The log's record of such an event is written off the main thread. */
const LARGE_EVENT_BYTES = 2100;

interface Sample {
  counts: Record<string, number>;
  waitsMs: Record<string, number>;
}

/** Starts three nodes, and a client that begins at the node which will become sick. */
async function startUnderLoad(eventBytes = LARGE_EVENT_BYTES) {
  const directory = await temporaryDirectory();
  const library = join(directory, 'slow-syncs.so');
  execFileSync('gcc', ['-shared', '-fPIC', '-o', library, join(import.meta.dirname, 'slow-syncs.c'), '-ldl']);
  const delayFileOf = (number: number) => join(directory, `delay-${number}`);
  const hosts = await NamespaceHosts.open(3);
  const place = async (number: number) => {
    const { args, wrapper } = await hosts.place(number);
    const variables = [`LD_PRELOAD=${library}`, `SYNC_DELAY_FILE=${delayFileOf(number)}`];
    return { args, wrapper: [...wrapper, 'env', ...variables] };
  };
  const cluster = await LocalCluster.start(3, {
    partitionCount: 8,
    hosts: { place, reach: (one) => hosts.reach(one) },
  });
  const run = (...args: string[]) => hosts.network.spawn(undefined, [process.execPath, ...args]);
  // Of the two ends of a broken link, the higher id steps aside.
  const nodes = cluster.nodes.toSorted((one, other) => (one.nodeId < other.nodeId ? 1 : -1));
  const [sick, ...well] = nodes as [LocalNode, LocalNode, LocalNode];

  const addresses = nodes.map((node) => node.process.address).join();
  const load = run(join(import.meta.dirname, 'mixed-load.mjs'), addresses, `${eventBytes}`);
  onTestFinished(() => void load.kill('SIGKILL'));
  const samples: Sample[] = [];
  const errors: string[] = [];
  createInterface(load.stdout!).on('line', (line) => samples.push(JSON.parse(line)));
  createInterface(load.stderr!).on('line', (line) => errors.push(line));

  /** Returns the appends per second and the longest wait of each kind of call, for the next seconds. */
  const observe = async (seconds: number) => {
    samples.length = 0;
    await waitUntil(() => samples.length >= 2 * seconds || load.exitCode !== null, 'the load has run');
    expect(load.exitCode, errors.join('\n')).toBeNull();
    const longestMs = (kind: string) => Math.max(...samples.map(({ waitsMs }) => waitsMs[kind]!));
    return {
      rate: (2 * samples.reduce((sum, { counts }) => sum + counts.append!, 0)) / samples.length,
      waitsMs: Object.fromEntries(Object.keys(samples[0]!.waitsMs).map((kind) => [kind, longestMs(kind)])),
    };
  };

  const expectSteppingAside = async (cause: string) => {
    const { waitsMs } = await observe(WAIT_MS_MAX / 1000 + 1);
    console.log('longest waits in ms:', JSON.stringify(waitsMs));
    expect(Math.max(...Object.values(waitsMs))).toBeLessThan(WAIT_MS_MAX);
    const { members } = await well[0].admin.listMembers();
    expect(members.find(({ nodeId }) => nodeId === sick.nodeId)?.leaders).toBe(0);
    expect((await fetch(`http://${hosts.reach(sick.process.metricsAddress)}/readyz?partial`)).status).toBe(
      503,
    );
    expect(await sick.metric('ringfold_node_sick')).toBe(1);
    expect(sick.process.log()).toContain(`this node is sick: ${cause}`);
    for (const asked of [sick, well[0]]) {
      const { exitCode, stdout } = await finished(
        run(MAIN, 'status', '--control', asked.process.controlAddress),
      );
      const text = stdout.replace(/\s+/g, ' ');
      expect(text).toContain(`node ${sick.nodeId.slice(0, 8)} is sick: ${cause}`);
      expect(text).toContain('only 2 of 3 nodes left');
      expect(exitCode).not.toBe(0);
    }
  };

  const expectRecovery = async () => {
    await rm(delayFileOf(sick.number), { force: true });
    hosts.network.heal();
    await observe(1);
    load.kill('SIGKILL');
    await cluster.settled({ isLedAsPlaced: true, isQuiet: true });
    for (const node of well) expect(node.process.log()).not.toContain('this node is sick');
  };

  await cluster.settled({ isLedAsPlaced: true });
  await observe(2);
  return {
    observe,
    expectSteppingAside,
    expectRecovery,
    /** Returns the standard error so far of a `tail` that knows only the sick node. */
    tail: async () => {
      const child = run(MAIN, 'tail', '--type', 'tagged', '--address', sick.process.address);
      onTestFinished(() => void child.kill('SIGKILL'));
      const lines: string[] = [];
      createInterface(child.stderr!).on('line', (line) => lines.push(line));
      await once(child.stdout!, 'data');
      return lines;
    },
    delaySyncs: (delayMs: number) => writeFile(delayFileOf(sick.number), Buffer.alloc(delayMs)),
    cut: (traffic: (sick: string, well: string[]) => Traffic[]) =>
      hosts.network.cut(
        ...traffic(
          hosts.hostOf(sick.number),
          well.map(({ number }) => hosts.hostOf(number)),
        ),
      ),
  };
}

const bothWays = (one: string, other: string): Traffic[] => [
  { from: one, to: other },
  { from: other, to: one },
];

describe.runIf(hasNamespaces(true) && hasProgram('gcc'))(
  'under load, a node steps aside and comes back',
  () => {
    it('if its disk hangs', async () => {
      const { delaySyncs, expectSteppingAside, expectRecovery } = await startUnderLoad();

      await delaySyncs(FOR_EVER_MS);

      await expectSteppingAside('its disk has stalled');
      await expectRecovery();
    });

    it('if each sync takes two seconds, and the others keep up the rate', async () => {
      const { observe, delaySyncs, expectSteppingAside, expectRecovery } = await startUnderLoad(10);
      await observe(10);
      const healthy = await observe(5);

      await delaySyncs(2000);

      await expectSteppingAside('its disk has stalled');
      const { rate } = await observe(5);
      console.log(`appends per second: ${healthy.rate} before, and ${rate} with the slow disk`);
      expect(rate / healthy.rate).toBeGreaterThan(0.5);
      await expectRecovery();
    });

    it.each<[string, (sick: string, well: string[]) => Traffic[]]>([
      ['all packets to and from other nodes', (sick, well) => well.flatMap((other) => bothWays(sick, other))],
      [
        'only TCP to its peer port',
        (to, well) => well.map((from) => ({ from, to, protocol: 'tcp', port: 7402 })),
      ],
      ['only its link with one node', (sick, [other]) => bothWays(sick, other!)],
    ])('if it loses %s', async (_, traffic) => {
      const { cut, tail, expectSteppingAside, expectRecovery } = await startUnderLoad();
      const warnings = await tail();

      cut(traffic);

      await expectSteppingAside('it is cut off');
      expect(warnings.join()).toContain('no events arrive');
      await expectRecovery();
    });
  },
);
