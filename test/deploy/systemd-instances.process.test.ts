// Sets up machines as the guide says, and runs what systemd has loaded from `ringfold@.service`. systemd does not run
// there, so the test starts and restarts the services itself.
import type { ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { appendFileSync, readdirSync, writeFileSync } from 'node:fs';
import { describe, expect, it, onTestFailed, onTestFinished } from 'vitest';
import { connectAdmin } from '../../src/client/connect.js';
import { type AdminClient, connect } from '../../src/client/index.js';
import type { Config } from '../../src/config.js';
import { hostOf } from '../../src/core/cluster/zones.js';
import { EXIT } from '../../src/tools/terminal/exit-codes.js';
import { AppendLoad } from '../support/append-load.js';
import { parseExposition } from '../support/exposition.js';
import { hasNamespaces, NamespaceNetwork } from '../support/network-namespaces.js';
import { hasProgram } from '../support/not-tested.js';
import { publishPorts } from '../support/published-ports.js';
import { type FinishedCommand, finished } from '../support/ringfold-process.js';
import { WAIT_MS_MAX, waitUntil } from '../support/wait-until.js';
import { guideBlocks, SystemdHost } from './systemd-host.js';

const [INSTALL] = guideBlocks('systemd.process.test.ts');
const [SETTINGS, ENABLE, RESTART, SWITCH] = guideBlocks('systemd-instances.process.test.ts');
const ALONE = 'RINGFOLD_JOIN=127.0.0.1:7403\nRINGFOLD_BOOTSTRAP=true';
const MIB = 2 ** 20;
const MEMORY_MIB = 8192;
const PARTITIONS = 12;
const APPENDS_PER_PHASE = 1000;

/** A machine with the units, and with `MEMORY_MIB` of memory. */
class Machine {
  readonly host: SystemdHost;
  readonly #running = new Map<string, { child: ChildProcess; ended: Promise<FinishedCommand> }>();
  log = '';

  static async install(settings: string, inNetwork?: readonly string[]): Promise<Machine> {
    const machine = new Machine(await SystemdHost.open(inNetwork));
    await machine.host.run(`${INSTALL}
      echo 'MemTotal: ${MEMORY_MIB * 1024} kB' >/run/meminfo
      mount -n --bind /run/meminfo /proc/meminfo`);
    machine.set(settings);
    onTestFailed(() => console.error(machine.log.slice(-4000)));
    return machine;
  }

  constructor(host: SystemdHost) {
    this.host = host;
  }

  set(settings: string): void {
    appendFileSync(this.host.path('/etc/ringfold/ringfold.env'), `${settings}\n`);
  }

  async start(unit: string): Promise<void> {
    const { command, environment, user } = await this.host.prepare(unit);
    const asUser = ['setpriv', '--reuid', user, '--regid', user, '--clear-groups'];
    const child = this.host.spawn([...asUser, ...command], environment);
    child.stderr!.on('data', (chunk) => {
      this.log += chunk;
    });
    this.#running.set(unit, { child, ended: finished(child) });
  }

  async runToEnd(unit: string): Promise<FinishedCommand> {
    await this.start(unit);
    return await this.#running.get(unit)!.ended;
  }

  /** Sends the signal to all services at once. */
  async stop(signal: NodeJS.Signals): Promise<void> {
    for (const { child } of this.#running.values()) child.kill(signal);
    await Promise.all(this.#running.values().map(({ ended }) => ended));
  }

  async output(script: string): Promise<string> {
    return await this.host.run(script).then(({ stdout }) => stdout, String);
  }
}

/** Returns the address of each voter's host, for each partition. */
async function votingHosts(admin: AdminClient): Promise<string[][]> {
  const { partitions } = await admin.listPartitions();
  const { members } = await admin.listMembers();
  const hosts = new Map(members.map((member) => [member.nodeId, hostOf(member)!]));
  return partitions.map(({ replicas }) =>
    replicas.flatMap(({ role, nodeId }) => (role === 'voter' ? hosts.get(nodeId)! : [])).toSorted(),
  );
}

const canRun = hasProgram('systemd-analyze') && hasNamespaces();

describe.skipIf(!canRun)('the instances of ringfold@.service', () => {
  it('lose no write when one of three machines dies', { timeout: 300_000 }, async () => {
    const network = NamespaceNetwork.open(['a', 'b', 'c']);
    const addresses = network.hosts.map((name) => network.addressOf(name));
    const forTwo = (block: string, address: string) =>
      block
        .replaceAll('14', '2')
        .replace('336', String(PARTITIONS))
        .replace(/10\.0\.0\.1(?=:740[01])/, address)
        .replace(/10\.0\.0\.(\d)/g, (_, number) => addresses[number - 1]!);
    // The cluster has no accounts, and its callers are on another host.
    const access = `RINGFOLD_GOSSIP_KEY=${randomBytes(32).toString('base64')}\nRINGFOLD_INSECURE=true`;
    const machines: Machine[] = [];
    for (const [at, name] of network.hosts.entries()) {
      const machine = await Machine.install(
        forTwo(SETTINGS!, addresses[at]!) + access,
        network.wrapper(name),
      );
      await machine.host.run(forTwo(ENABLE!, '').replace('enable --now', '--root=/ enable'));
      machines.push(machine);
    }
    const units = readdirSync(machines[0]!.host.path('/etc/systemd/system/multi-user.target.wants')).map(
      (file) => file.replace('.service', ''),
    );
    expect(units.toSorted()).toEqual(['ringfold@1', 'ringfold@2']);

    const nodes = addresses.flatMap((address) => [7400, 7410].map((port) => ({ address, port })));
    const published = await publishPorts(
      network,
      nodes.flatMap(({ address, port }) => [0, 1, 4].map((offset) => `${address}:${port + offset}`)),
    );
    const reach = (address: string, port: number) => published.get(`${address}:${port}`)!;
    const clients = nodes.map(({ address, port }) =>
      connect({ address: reach(address, port), discover: false }),
    );
    const admins = addresses.map((one) =>
      connectAdmin({ address: reach(one, 7401), deadlineMs: WAIT_MS_MAX }),
    );
    onTestFinished(async () => void (await Promise.all([...clients, ...admins].map((one) => one.close()))));

    // The second instances start first, and the writers are there before the cluster.
    for (const machine of machines) await machine.start('ringfold@2');
    for (const machine of machines) await machine.start('ringfold@1');
    let living = clients;
    const load = AppendLoad.onAll(
      { clients: () => living, partitionCount: PARTITIONS },
      { pauseMs: 5 },
    ).start();
    onTestFinished(() => load.stop());
    const writeOn = async () => {
      const [sinceMs, count] = [performance.now(), load.acknowledged.length + APPENDS_PER_PHASE];
      const isDone = () =>
        load.acknowledged.length >= count && !load.writableAtMs(sinceMs).includes(undefined);
      await waitUntil(isDone, 'every partition takes writes');
    };
    await waitUntil(() => load.acknowledged.length > 0, 'the first write');
    const founder = machines.findIndex(({ log }) => log.includes('founded a new cluster'));
    const [restarted, untouched] = [(founder + 1) % 3, (founder + 2) % 3];
    expect(new Set((await admins[founder]!.listMembers()).members.map(hostOf)).size).toBe(3);

    const isComplete = async () =>
      /healthy +6 nodes/.test(await machines[0]!.output(`ringfold status --control ${addresses[0]}:7401`));
    await waitUntil(isComplete, 'the cluster is complete');
    await writeOn();

    await machines[restarted]!.stop('SIGTERM');
    for (const unit of units) await machines[restarted]!.start(unit);
    await machines[restarted]!.host.run(
      forTwo(RESTART!, addresses[restarted]!).replace(/^systemctl restart.*/, ''),
    );

    expect(await votingHosts(admins[founder]!)).toEqual(Array(PARTITIONS).fill(addresses));
    const { members } = await admins[founder]!.listMembers();
    const clusterVoters: string[] = [];
    for (const { address, port } of nodes) {
      const page = await fetch(`http://${reach(address, port + 4)}/metrics`);
      const { samples } = parseExposition(await page.text()).get('ringfold_replica_role')!;
      const { role } = samples.find(({ labels }) => labels.partition === 'cluster')!.labels;
      if (role !== 'learner') clusterVoters.push(address);
    }
    const clusterVotes = addresses.map((one) => clusterVoters.filter((voter) => voter === one).length);
    expect(clusterVotes.toSorted()).toEqual([1, 2, 2]);
    expect(machines.flatMap(({ log }) => log.match(/founded a new cluster/g) ?? [])).toHaveLength(1);
    await writeOn();

    // The link goes first, so that no closed connection tells the others.
    await machines[founder]!.host.run('ip link set eth0 down');
    await machines[founder]!.stop('SIGKILL');
    const before = load.acknowledged.length;
    living = clients.filter((_, at) => nodes[at]!.address !== addresses[founder]);
    await writeOn();
    await load.stop();
    expect(load.failures).toEqual([]);
    expect(await load.history.violations(living[0]!)).toEqual([]);
    // Only the cluster's own group can store an account.
    await machines[untouched]!.host.run(
      `ringfold access grant ops --operate --address ${addresses[untouched]}:7400`,
    );
    const replicas = members.map((member) => `${member.addresses.client} ${member.replicas}`).toSorted();
    console.info({ before, after: load.acknowledged.length - before, replicas, clusterVotes });
  });

  it('take over from ringfold.service, and keep its data', async () => {
    const machine = await Machine.install(`${ALONE}\nRINGFOLD_READ_LOG=/var/log/ringfold/reads.jsonl`);
    await machine.start('ringfold');
    await expect.poll(() => machine.output('ringfold status')).toMatch(/healthy +1 node/);
    await machine.host.run(`ringfold append ada tagged '{"tag":"kept"}'`);
    await machine.stop('SIGTERM');
    machine.set('NODES_PER_MACHINE=14\nRINGFOLD_TRACKING_LISTEN=127.0.0.1:7407');
    expect(await machine.runToEnd('ringfold@1')).toMatchObject({
      exitCode: EXIT.invalid,
      stderr: expect.stringContaining('/var/lib/ringfold has the data of ringfold.service'),
    });

    await machine.host.run(SWITCH!.replace('disable --now', '--root=/ disable'));
    for (const number of [14, 2, 1]) await machine.start(`ringfold@${number}`);
    await expect.poll(() => machine.output('ringfold status')).toMatch(/healthy +3 nodes/);
    expect(await machine.output('ringfold get ada --address 127.0.0.1:7530')).toContain('kept');
    expect(await machine.output('cd /var; echo lib/ringfold/*/ringfold.json log/ringfold/*-*')).toBe(
      'lib/ringfold/1/ringfold.json lib/ringfold/14/ringfold.json lib/ringfold/2/ringfold.json ' +
        'log/ringfold/reads-1.jsonl log/ringfold/reads-14.jsonl log/ringfold/reads-2.jsonl\n',
    );
  });

  it('divide the ports and the memory among 14 nodes, of which one may create the cluster', async () => {
    const machine = await Machine.install(`${ALONE}
      NODES_PER_MACHINE=14
      RINGFOLD_CONTROL_LISTEN=[::1]:9001
      RINGFOLD_HTTP_LISTEN=off
      RINGFOLD_TRACKING_LISTEN=0.0.0.0:8080`);
    await machine.host.run('rm /usr/local/sbin/ringfold');
    const printsConfig = `#!/usr/bin/env node
      const config = require('/run/clone/dist-test/config.js').loadConfig({ environment: process.env });
      console.log(JSON.stringify({ ...config, heapBytes: require('v8').getHeapStatistics().heap_size_limit }));`;
    writeFileSync(machine.host.path('/usr/local/sbin/ringfold'), printsConfig, { mode: 0o755 });
    const configs: (Config & { heapBytes: number })[] = [];
    for (const number of [1, 14])
      configs.push(JSON.parse((await machine.runToEnd(`ringfold@${number}`)).stdout));

    expect(configs).toMatchObject([
      {
        listen: '127.0.0.1:7400',
        controlListen: '[::1]:9001',
        trackingListen: '0.0.0.0:8080',
        bootstrap: true,
      },
      {
        listen: '127.0.0.1:7530',
        controlListen: '[::1]:9131',
        trackingListen: '0.0.0.0:8210',
        bootstrap: false,
      },
    ]);
    const shareBytes = (MEMORY_MIB * MIB) / 14;
    for (const { httpListen, heapBytes, foldCacheBytes, customerCacheBytes, storeCacheBytes } of configs) {
      expect(httpListen).toBe('off');
      expect(heapBytes / shareBytes).toBeCloseTo(1 / 2, 1);
      expect(foldCacheBytes + customerCacheBytes + storeCacheBytes).toBeLessThanOrEqual(shareBytes / 4);
    }
  });

  it.each([
    ['a', '', "the instance is named 'a'"],
    ['0', '', "the instance is named '0'"],
    ['01', '', "the instance is named '01'"],
    ['15', '', 'divided among 14 nodes, so node 15 gets none'],
    ['1', 'NODES_PER_MACHINE=many', "must be a number from 1 on, but is 'many'"],
    ['1', 'NODES_PER_MACHINE=17', 'would get 481 MiB of memory, but needs 512'],
    ['1', 'RINGFOLD_JOIN=', 'each node would create its own cluster'],
    ['1', 'RINGFOLD_CONFIG=/etc/ringfold/node.json', 'would share the ports and paths in RINGFOLD_CONFIG'],
    ['1', 'RINGFOLD_LISTEN=10.0.0.1', 'RINGFOLD_LISTEN in ringfold.env must be host:port'],
    ['1', 'RINGFOLD_TRACKING_LISTEN=0.0.0.0:7534', 'has port 7534, RINGFOLD_METRICS_LISTEN has 7404'],
  ])('refuse the name %s with the setting "%s", and are not restarted', async (name, setting, message) => {
    const machine = await Machine.install(`${ALONE}\nNODES_PER_MACHINE=14\n${setting}`);
    expect(await machine.runToEnd(`ringfold@${name}`)).toMatchObject({
      exitCode: EXIT.invalid,
      stderr: expect.stringContaining(message),
    });
  });
});
