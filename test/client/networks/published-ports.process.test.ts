import { describe, expect, it } from 'vitest';
import { NamespaceCluster } from '../../support/namespace-cluster.js';
import { hasNamespaces } from '../../support/network-namespaces.js';
import { publishAsCompose } from '../../support/published-ports.js';
import { finished } from '../../support/ringfold-process.js';
import { times } from '../../support/thorough.js';

const MAIN = new URL('../../../dist/main.js', import.meta.url).pathname;
const CLIENT = new URL('../../../dist/client/index.js', import.meta.url).href;
const CLIENTS = times(60, 1_000);
/** On a busy machine, a new client of a new cluster can take seconds. */
const DEADLINE_MS = times(10_000, 2_000);

/** Prints how long each append took, and how those failed that did. */
const PROGRAM = `
const { connect } = await import(${JSON.stringify(CLIENT)});
const [clients, ...addresses] = process.argv.slice(1);
const durationsMs = [];
const failures = [];
let begun = 0;
const useClients = async () => {
  while (begun < Number(clients)) {
    const number = begun++;
    const client = connect({ address: addresses[number % addresses.length], deadlineMs: ${DEADLINE_MS} });
    for (let i = 0; i < 4; i++) {
      const startedAtMs = performance.now();
      await client
        .append('customer-' + number + '-' + i, { type: 'tagged', data: { tag: 'x' } })
        .catch((error) => failures.push(error.message));
      durationsMs.push(performance.now() - startedAtMs);
    }
    await client.close();
  }
};
await Promise.all([useClients(), useClients(), useClients(), useClients()]);
console.log(JSON.stringify({ durationsMs, failures }));`;

describe('whoever reaches published ports, and knows none of the names that nodes tell', () => {
  it.runIf(hasNamespaces())('is served through the node that it was given', async () => {
    const { network } = await NamespaceCluster.start({ nodes: 3, partitions: times(8, 64) });
    const addresses = await publishAsCompose(network);
    const command = [process.execPath, '--input-type=module', '--eval', PROGRAM, `${CLIENTS}`, ...addresses];
    const { stdout, stderr } = await finished(network.spawn(undefined, command));
    expect(stderr).toBe('');
    const { durationsMs, failures } = JSON.parse(stdout) as { durationsMs: number[]; failures: string[] };
    durationsMs.sort((a, b) => a - b);
    const at = (share: number) => Math.round(durationsMs[Math.floor(share * durationsMs.length)]!);
    console.log(`${CLIENTS} clients: p50 ${at(0.5)} ms, p99 ${at(0.99)} ms, max ${at(0.9999)} ms`);
    expect(failures).toEqual([]);
    expect(durationsMs).toHaveLength(4 * CLIENTS);

    const status = await finished(
      network.spawn(undefined, [process.execPath, MAIN, 'status', '--control', '127.0.0.1:7411', '--json']),
    );
    expect(status).toMatchObject({ exitCode: 0, stderr: '' });
    const findings = [{ kind: 'ports_unprotected' }, { kind: 'ports_unprotected' }];
    expect(JSON.parse(status.stdout)).toMatchObject({ healthy: true, findings });
  });
});
