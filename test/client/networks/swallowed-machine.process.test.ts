import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import { NamespaceCluster } from '../../support/namespace-cluster.js';
import { hasNamespaces } from '../../support/network-namespaces.js';

const MAIN = new URL('../../../dist/main.js', import.meta.url).pathname;
const CLIENT = new URL('../../../dist/client/index.js', import.meta.url).href;
/** The system goes on for 130 s. */
const ENDS_WITHIN_MS = 3_000;

/** Closes its client and tells when; then Node.js ends it, as soon as nothing keeps it. */
const PROGRAM = `
const { connect } = await import(${JSON.stringify(CLIENT)});
const client = connect({ addresses: process.argv.slice(1) });
for (let i = 0; i < 100; i++) await client.append('customer-' + i, { type: 'tagged', data: { tag: 'x' } });
await client.close();
console.log('closed');`;

/** How long a process goes on after it has said what it had to say. */
async function lingeringMs(child: ChildProcess): Promise<number> {
  let reportedAtMs = 0;
  child.stdout!.on('data', () => {
    reportedAtMs = performance.now();
  });
  await once(child, 'exit');
  return performance.now() - reportedAtMs;
}

describe('with one of three machines swallowing all packets', () => {
  it.runIf(hasNamespaces(true))('commands, programs and nodes end when their work is done', async () => {
    const cluster = await NamespaceCluster.start({ nodes: 3, partitions: 8 });
    const { network, nodes } = cluster;
    const [first, second, dead] = nodes.map(({ host }) => host) as [string, string, string];
    for (const host of [first, second]) network.cut({ from: host, to: dead }, { from: dead, to: host });

    const addresses = [dead, second, first].map((host) => `${host}:7400`);
    const commands = {
      program: ['--input-type=module', '--eval', PROGRAM, ...addresses],
      get: [MAIN, 'get', 'customer-0', '--address', `${first}:7400`],
      status: [MAIN, 'status', '--control', `${first}:7401`],
    };
    const exitCodes = { program: 0, get: 0, status: 7 };
    const lingered: Record<string, number> = {};
    for (const [name, command] of Object.entries(commands)) {
      const child = network.spawn(first, [process.execPath, ...command]);
      lingered[name] = await lingeringMs(child);
      expect(child.exitCode, name).toBe(exitCodes[name as keyof typeof exitCodes]);
    }

    const killedAtMs = performance.now();
    nodes[0]!.process.kill('SIGTERM');
    expect(await once(nodes[0]!.process, 'exit')).toEqual([0, null]);
    lingered.node = performance.now() - killedAtMs;
    console.log(
      'ms until they end:',
      JSON.stringify(lingered, (_, value) => Math.round(value) || value),
    );
    expect(Math.max(...Object.values(lingered))).toBeLessThan(ENDS_WITHIN_MS);
  });
});
