import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freeAddress } from '../../bench/free-ports.js';
import { askMembers } from '../../src/cli/status/cluster-status.js';
import { findingsOf } from '../../src/cli/status/findings.js';
import { type Client, connect, connectAdmin } from '../../src/client/index.js';
import { collect } from '../support/collect.js';
import { sampleOf } from '../support/exposition.js';
import { CertificateFiles, type Issued, serialOf, TestAuthority } from '../support/issued-certificates.js';
import { hasProgram } from '../support/not-tested.js';
import { startRealNode } from '../support/real-node.js';
import { RecordingLogger } from '../support/recording-logger.js';
import { finished, runRingfold, spawnRingfold, startRingfold } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { waitUntil } from '../support/wait-until.js';

const PROMISED_MS = 10_000;
/** Time to form a cluster and renew its certificates, also on a busy machine. */
const FIRST_LIFETIME_MS = 75_000;
const HOUR_MS = 3_600_000;
const TAGGED = { type: 'tagged', data: { tag: 'new' } };
const CUSTOMERS = Array.from({ length: 8 }, (_, at) => `customer-${at}`);

describe.skipIf(!hasProgram('openssl', 'version'))('renewed certificates', () => {
  it('keep three nodes, a client and a command working after the first ones have expired', async () => {
    const authority = await TestAuthority.create();
    const expiresAtMs = Date.now() + FIRST_LIFETIME_MS;
    const expiring = () => CertificateFiles.of(authority.issue(expiresAtMs));
    const [own, ...files] = await Promise.all([expiring(), expiring(), expiring(), expiring()]);
    const stale = own.read();
    const starts: ((...more: string[]) => ReturnType<typeof startRingfold>)[] = [];
    for (const { nodeFlags } of files) {
      const directory = await temporaryDirectory();
      const place = ['--listen', await freeAddress(7), '--tracking-listen', await freeAddress()];
      const args = [...nodeFlags, ...place, '--partitions', '4'];
      starts.push((...more) => startRingfold(directory, { args: [...args, ...more] }));
    }
    const first = await starts[0]!();
    const others = await Promise.all([1, 2].map((at) => starts[at]!('--join', first.gossipAddress)));
    const nodes = [first, ...others];
    const tls = { reload: () => own.read() };
    const untilHealthy = async () => {
      await using admin = connectAdmin({ address: first.controlAddress, tls });
      await waitUntil(async () => {
        const { partitions } = await admin.listPartitions();
        return partitions.every(
          ({ replicas }) => replicas.filter(({ role }) => role === 'voter').length === 3,
        );
      }, 'three voters');
      await expect
        .poll(() => runRingfold('status', '--control', first.controlAddress, ...own.commandFlags))
        .toMatchObject({ exitCode: 0 });
    };
    await untilHealthy();

    await using client = connect({ addresses: nodes.map(({ address }) => address), tls });
    const load = startLoad(client);
    let tailed = '';
    const tail = spawnRingfold(['tail', '--json', '--address', nodes[2]!.address, ...own.commandFlags]);
    tail.stdout!.on('data', (chunk) => {
      tailed = (tailed + chunk).slice(-1_000_000);
    });
    await waitUntil(() => tailed !== '', 'the first line of tail');

    const renewed = nodes.map(() => authority.issue());
    own.swap(authority.issue());
    files[0]!.swap(renewed[0]!);
    files[1]!.rename('privateKey', renewed[1]!.privateKey);
    files[1]!.rename('certificate', renewed[1]!.certificate);
    files[2]!.overwrite('certificate', renewed[2]!.certificate);
    await waitUntil(() => nodes[2]!.log().includes('belongs to another certificate'), 'the warning');
    expect(await servedSerial(nodes[2]!.address, own.read())).not.toBe(serialOf(renewed[2]!));
    files[2]!.overwrite('privateKey', renewed[2]!.privateKey);
    const servesRenewed = async () => {
      const served = nodes.flatMap((node, at) =>
        portsOf(node).map(async (port) => (await servedSerial(port, own.read())) === serialOf(renewed[at]!)),
      );
      expect(served).toHaveLength(18);
      return (await Promise.all(served)).every(Boolean);
    };
    await waitUntil(servesRenewed, 'the renewed certificates on all ports', PROMISED_MS);
    expect(nodes[2]!.log().match(/belongs to another certificate/g)).toHaveLength(1);
    expect(Date.now(), 'the renewal came in time').toBeLessThan(expiresAtMs);

    await waitUntil(() => Date.now() > expiresAtMs + 1000, 'the expiry');
    await expectRefused(first.address, stale);
    const callsAtExpiry = load.calls;
    // The other nodes, the client and the command must now all open new connections to this one.
    await nodes[2]!.kill('SIGTERM');
    const restarted = await starts[2]!();
    await untilHealthy();
    for (const from of nodes) {
      await using admin = connectAdmin({ address: from.controlAddress, tls });
      for (const { nodeId } of nodes) expect(await admin.describeNode({ nodeId })).toMatchObject({ nodeId });
    }
    await using direct = connect({ address: restarted.address, discover: false, tls });
    await direct.append('after-restart', TAGGED);
    await waitUntil(() => tailed.includes('after-restart'), 'the event in tail');

    await load.stop();
    expect(load.failures).toEqual([]);
    expect(load.calls).toBeGreaterThan(callsAtExpiry);
    for (const [customerId, count] of load.appends)
      expect(await collect(direct.read(customerId))).toHaveLength(count);
    console.info(`${load.calls} calls, ${load.calls - callsAtExpiry} of them after the expiry; none failed`);
  });

  it('let a client reconnect after its own certificate has expired', async () => {
    const authority = await TestAuthority.create();
    const options = {
      ...optionsOf(await CertificateFiles.of(authority.issue())),
      listen: await freeAddress(7),
      ephemeral: false,
      dataDir: await temporaryDirectory(),
    };
    await using node = await startRealNode(options);
    const expiresAtMs = Date.now() + 5000;
    let latest = authority.issue(expiresAtMs);
    await using client = connect({ address: node.address, tls: { reload: () => latest } });
    await client.get('ada');
    latest = authority.issue();
    await waitUntil(() => Date.now() > expiresAtMs + 1000, 'the expiry');
    await node.stop();
    await using _ = await startRealNode(options);
    expect(await client.get('ada')).toMatchObject({ status: 'not_found' });
  });

  it('follow a change of the authority on every port that asks for a certificate', async () => {
    const [old, next] = await Promise.all([TestAuthority.create('old'), TestAuthority.create('next')]);
    const certificateAuthorities = Buffer.concat([old.certificate, next.certificate]);
    const ofOld = { ...old.issue(), certificateAuthorities };
    const ofNext = { ...next.issue(), certificateAuthorities };
    const files = await CertificateFiles.of(old.issue());
    await using node = await startRealNode({ ...optionsOf(files), trackingListen: '127.0.0.1:0' });
    const ports = portsOf(node).slice(0, -1);
    const admits = async (caller: Issued) => {
      const served = await Promise.allSettled(ports.map((port) => servedSerial(port, caller)));
      return served.filter(({ status }) => status === 'fulfilled').length;
    };
    expect([await admits(ofOld), await admits(ofNext)]).toEqual([5, 0]);
    files.swap(ofOld);
    await waitUntil(async () => (await admits(ofNext)) === 5, 'the added authority', PROMISED_MS);
    expect(await admits(ofOld)).toBe(5);
    const last = next.issue();
    files.swap(last);
    await waitUntil(async () => (await admits(ofOld)) === 0, 'the removed authority', PROMISED_MS);
    expect(await admits(ofNext)).toBe(5);
    expect(await servedSerial(node.trackingUrl!, { certificateAuthorities })).toBe(serialOf(last));
  });

  it('do not replace a working one if other nodes would refuse them', async () => {
    const [authority, other, namesake] = [
      await TestAuthority.create(),
      await TestAuthority.create('other'),
      await TestAuthority.create(),
    ];
    const first = authority.issue();
    const [files, caller] = [await CertificateFiles.of(first), await CertificateFiles.of(first)];
    await using node = await startRealNode(optionsOf(files));
    const status = async () =>
      (await runRingfold('status', '--json', '--control', node.controlAddress, ...caller.commandFlags))
        .stdout;
    for (const [issued, reason] of [
      [other.issue(), 'leads to no authority in --tls-ca'],
      [authority.issueAs('otherHost'), 'does not name the host 127.0.0.1'],
      [namesake.issue(), 'leads to no authority in --tls-ca'],
      [authority.issueAs('serverOnly'), 'does not allow clientAuth'],
      [authority.issueAs('clientOnly'), 'does not allow serverAuth'],
    ] as const) {
      files.swap({ ...issued, certificateAuthorities: authority.certificate });
      await expect.poll(status).toMatch(new RegExp(`are not in use: .*${reason}`));
      expect(await servedSerial(node.peerAddress, first)).toBe(serialOf(first));
    }
    expect(await warningMetric(node, 'refused')).toBe(1);
    const good = authority.issue();
    files.swap(good);
    await expect.poll(() => servedSerial(node.address, first)).toBe(serialOf(good));
    expect(await findingsAt(node, first)).toEqual([]);
  });

  it('are used with a warning if they bring their own authority, or drop a name', async () => {
    const [old, next] = [await TestAuthority.create('old'), await TestAuthority.create('next')];
    const files = await CertificateFiles.of(old.issue());
    const logger = new RecordingLogger();
    await using node = await startRealNode({ ...optionsOf(files), logger });
    for (const [issued, warning] of [
      [next.issue(), 'replaced in one step'],
      [next.issueAs('addressOnly'), 'no longer names localhost.'],
    ] as const) {
      files.swap(issued);
      await expect.poll(() => logger.lines.join()).toContain(warning);
      expect(await servedSerial(node.address, issued)).toBe(serialOf(issued));
      expect(await findingsAt(node, issued)).toEqual(['warning certificate_doubtful']);
      expect(await warningMetric(node, 'doubtful')).toBe(1);
    }
  });

  it('are used without a warning by a single node whose clients have another authority', async () => {
    const [servers, clients] = [await TestAuthority.create('servers'), await TestAuthority.create('clients')];
    const issue = () => ({ ...servers.issueAs('serverOnly'), certificateAuthorities: clients.certificate });
    const caller = { ...clients.issue(), certificateAuthorities: servers.certificate };
    const files = await CertificateFiles.of(issue());
    await using node = await startRealNode(optionsOf(files));
    files.swap(issue());
    await expect.poll(() => servedSerial(node.address, caller)).toBe(serialOf(files.read()));
    expect(await findingsAt(node, caller)).toEqual([]);
  });

  it('let a refused node rejoin, after both sides have logged the cause', async () => {
    const authority = await TestAuthority.create();
    const [own, files] = [
      await CertificateFiles.of(authority.issue()),
      await CertificateFiles.of(authority.issue()),
    ];
    const first = await startRingfold(await temporaryDirectory(), { args: own.nodeFlags });
    const directory = await temporaryDirectory();
    const args = [...files.nodeFlags, '--listen', await freeAddress(7), '--join', first.gossipAddress];
    const second = await startRingfold(directory, { args });
    const readiness = async () => (await fetch(`http://${second.metricsAddress}/readyz`)).status;
    await expect.poll(readiness).toBe(200);
    await second.kill('SIGTERM');

    files.swap(authority.issueAs('serverOnly'));
    const refused = await startRingfold(directory, { args });
    await expect.poll(() => first.log()).toMatch(/refused a caller's TLS certificate: .*clientAuth/);
    await expect
      .poll(() => refused.log())
      .toMatch(/no connection to .* after the TLS handshake; .*clientAuth/);
    expect(await findingsAt(first, own.read())).toEqual(['warning certificate_doubtful']);
    files.swap(authority.issue());
    await expect.poll(() => findingsAt(first, own.read())).toEqual([]);
    await expect.poll(readiness).toBe(200);
  });

  it('wait until they are valid, and never replace a valid one once they have expired', async () => {
    const authority = await TestAuthority.create();
    const [first, caller] = [authority.issue(), authority.issue()];
    const files = await CertificateFiles.of(first);
    const logger = new RecordingLogger();
    await using node = await startRealNode({ ...optionsOf(files), logger });
    files.swap(authority.issue(Date.now() - 5000, Date.now() - HOUR_MS));
    await expect.poll(() => findingsAt(node, caller)).toEqual(['warning certificate_refused']);
    const early = authority.issue(Date.now() + HOUR_MS, Date.now() + 8000);
    files.swap(early);
    await expect
      .poll(() => logger.lines.join())
      .toMatch(/keeps its earlier .* expired at .* not valid before/);
    expect(await servedSerial(node.address, caller)).toBe(serialOf(first));
    await expect.poll(() => servedSerial(node.address, caller)).toBe(serialOf(early));
    expect(await findingsAt(node, caller)).toEqual([]);
  });

  it('are asked for by status, the log, a metric and /readyz', async () => {
    const authority = await TestAuthority.create();
    const expiresAtMs = Math.floor(Date.now() / 1000) * 1000 + 12_000;
    const files = await CertificateFiles.of(authority.issue(expiresAtMs, expiresAtMs - HOUR_MS));
    const logger = new RecordingLogger();
    await using node = await startRealNode({ ...optionsOf(files), logger });
    const page = (path: string) => fetch(`http://${node.metricsAddress}/${path}`);
    const metric = async (name: string) =>
      sampleOf(await (await page('metrics')).text(), `ringfold_certificate_${name}`, {
        option: '--tls-cert',
      });
    const statuses = () =>
      Promise.all(['readyz', 'readyz?partial', 'healthz'].map(async (path) => (await page(path)).status));
    expect(await findingsAt(node, authority.issue())).toEqual(['warning certificate_expiring']);
    expect(await metric('expiry_timestamp_seconds')).toBe(expiresAtMs / 1000);
    expect(await metric('lifetime_seconds')).toBe(3600);
    await expect.poll(statuses).toEqual([200, 200, 200]);

    await expect.poll(statuses).toEqual([503, 503, 200]);
    expect(await (await page('readyz')).text()).toContain('the certificate in --tls-cert expired at');
    const cluster = await node.admin.describeCluster(ANY_CALL);
    const members = await askMembers(cluster.members, () => node.admin.describeNode(ANY_CALL));
    expect(findingsOf({ ...cluster, members })[0]).toMatchObject({
      severity: 'problem',
      kind: 'certificate_expired',
    });
    await expect
      .poll(() => logger.lines.filter((line) => line.includes('--tls-cert')))
      .toEqual([
        expect.stringMatching(/^warn: .* expires at/),
        expect.stringMatching(/^error: .* expired at/),
      ]);

    files.swap(authority.issue());
    await expect.poll(statuses).toEqual([200, 200, 200]);
    expect(await metric('expiry_timestamp_seconds')).toBeGreaterThan(expiresAtMs / 1000);
    expect(await findingsAt(node, files.read())).toEqual([]);
  });
});

it('a node reads certificates from pipes only once', async () => {
  const pipes = (prefix: string, name: string) =>
    Object.entries({ cert: name, key: `${name}-key`, ca: 'authority' })
      .map(([flag, file]) => `${prefix}${flag} <(cat test/support/certificates/${file}.pem)`)
      .join(' ');
  const through = (flags: string) => ['bash', '-c', `exec "$@" ${flags}`, 'bash'];
  const wrapper = through(pipes('--tls-', 'node'));
  const node = await startRingfold(await temporaryDirectory(), { args: ['--partitions', '1'], wrapper });
  // The watcher would have refused the empty pipes by then.
  const settledAtMs = Date.now() + 4000;
  await waitUntil(() => Date.now() > settledAtMs, 'several polls');
  const status = spawnRingfold(['status', '--control', node.controlAddress], through(pipes('--', 'client')));
  const { exitCode, stdout } = await finished(status);
  expect(exitCode).toBe(0);
  expect(stdout + node.log()).not.toContain('TLS files');
});

describe('SIGHUP', () => {
  it('does not end a node', async () => {
    const node = await startRingfold(await temporaryDirectory(), { args: ['--partitions', '1'] });
    process.kill(node.pid, 'SIGHUP');
    await using client = connect(node.address);
    await client.append('ada', TAGGED);
    expect(await node.kill('SIGTERM')).toMatchObject({ exitCode: 0 });
  });

  it.skipIf(!hasProgram('script'))('ends a node in a terminal only when that closes', async () => {
    const start = `exec ${process.execPath} dist/main.js start --json --ephemeral --listen 127.0.0.1:0 --log-level error`;
    const terminal = spawn('script', ['--quiet', '--command', start, '/dev/null']);
    onTestFinished(() => void terminal.kill('SIGKILL'));
    let shown = '';
    terminal.stdout.on('data', (chunk) => {
      shown += chunk;
    });
    await waitUntil(() => /"pid":\d+\}/.test(shown), 'the banner');
    const { pid, address } = JSON.parse(/\{.*\}/.exec(shown)![0]);
    onTestFinished(() => void (isRunning(pid) && process.kill(pid, 'SIGKILL')));
    process.kill(pid, 'SIGHUP');
    await using client = connect(address);
    await client.append('ada', TAGGED);
    terminal.kill('SIGKILL');
    await waitUntil(() => !isRunning(pid), 'the end of the node');
  });

  it.skipIf(!hasProgram('script'))(
    'ends a node whose output is redirected when its terminal closes',
    async () => {
      const log = join(await temporaryDirectory(), 'log');
      const start = `exec ${process.execPath} dist/main.js start --json --ephemeral --listen 127.0.0.1:0 --log-level error`;
      writeFileSync(log, '');
      const terminal = spawn('script', ['--quiet', '--command', `${start} > ${log} 2>&1`, '/dev/null']);
      onTestFinished(() => void terminal.kill('SIGKILL'));
      const pidInLog = () => Number(/"pid":(\d+)\}/.exec(readFileSync(log, 'utf8'))?.[1]);
      await waitUntil(() => pidInLog() > 0, 'the banner');
      const pid = pidInLog();
      onTestFinished(() => void (isRunning(pid) && process.kill(pid, 'SIGKILL')));
      terminal.kill('SIGKILL');
      await waitUntil(() => !isRunning(pid), 'the end of the node');
    },
  );
});

const ANY_CALL = { principal: '', deadlineMs: Number.POSITIVE_INFINITY };

type Ports = Record<'address' | 'controlAddress' | 'peerAddress', string> &
  Partial<Record<'httpUrl' | 'controlHttpUrl' | 'trackingUrl', string>>;

/** All ports with TLS. The last is the tracking port, which asks for no certificate. */
function portsOf(node: Ports): string[] {
  const { address, controlAddress, peerAddress, httpUrl, controlHttpUrl, trackingUrl } = node;
  return [address, controlAddress, peerAddress, httpUrl!, controlHttpUrl!, trackingUrl!];
}

async function warningMetric({ metricsAddress }: { metricsAddress: string }, kind: string) {
  const page = await fetch(`http://${metricsAddress}/metrics`);
  return sampleOf(await page.text(), 'ringfold_certificate_warning', { kind });
}

function optionsOf({ paths }: CertificateFiles) {
  const { certificate: tlsCert, privateKey: tlsKey, certificateAuthorities: tlsCa } = paths;
  return { tlsCert, tlsKey, tlsCa, partitions: 1 };
}

/** Connects anew. In TLS 1.3 only an answer shows that the server has accepted the caller. */
async function servedSerial(address: string, caller: Partial<Issued>): Promise<string> {
  const isHttp = address.startsWith('https://');
  const socket = connectTls({
    host: '127.0.0.1',
    port: Number(address.split(':').at(-1)),
    ca: caller.certificateAuthorities,
    cert: caller.certificate,
    key: caller.privateKey,
    ALPNProtocols: [isHttp ? 'http/1.1' : 'h2'],
  });
  try {
    await once(socket, 'secureConnect');
    const { serialNumber } = socket.getPeerCertificate();
    if (isHttp) socket.write('no request\r\n\r\n');
    return await new Promise((resolve, reject) => {
      socket.once('data', () => resolve(serialNumber));
      socket.once('error', reject).once('close', () => reject(new Error('the server has closed')));
    });
  } finally {
    socket.destroy();
  }
}

async function expectRefused(address: string, caller: Issued): Promise<void> {
  await expect(servedSerial(address, caller)).rejects.toThrow();
}

/** What `ringfold status` says about certificates. */
async function findingsAt({ controlAddress }: Ports, caller: Issued): Promise<string[]> {
  const { commandFlags } = await CertificateFiles.of(caller);
  const { stdout } = await runRingfold('status', '--json', '--control', controlAddress, ...commandFlags);
  const { findings } = JSON.parse(stdout) as { findings: { severity: string; kind: string }[] };
  return findings.map(({ severity, kind }) => `${severity} ${kind}`).filter((one) => /certificate/.test(one));
}

/** Appends and looks up with the client's defaults, and repeats nothing itself. */
function startLoad(client: Client) {
  let isStopped = false;
  const load = { calls: 0, failures: [] as unknown[], appends: new Map<string, number>() };
  const workers = CUSTOMERS.map(async (customerId) => {
    while (!isStopped && load.failures.length === 0) {
      try {
        await client.append(customerId, TAGGED);
        load.appends.set(customerId, (load.appends.get(customerId) ?? 0) + 1);
        await client.get(customerId);
        load.calls += 2;
      } catch (thrown) {
        load.failures.push(thrown);
      }
    }
  });
  const stop = async () => {
    isStopped = true;
    await Promise.all(workers);
  };
  onTestFinished(stop);
  return Object.assign(load, { stop });
}

/** An orphan may stay a zombie. */
function isRunning(pid: number): boolean {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}
