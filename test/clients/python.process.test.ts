import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { status } from '@grpc/grpc-js';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { connect, customer, defineProjection } from '../../src/client/index.js';
import { RingfoldError } from '../../src/core/errors.js';
import { PREVIOUS_LEVEL } from '../../src/core/feature-levels.js';
import { NOT_DONE } from '../../src/core/write-outcome.js';
import { meter } from '../contract/meter-node.js';
import { backUp } from '../support/back-up-and-restore.js';
import { nodeWithFailedSegment } from '../support/failed-segment.js';
import { grpcPairs } from '../support/grpc-pair.js';
import { grpcTap } from '../support/grpc-tap.js';
import { LocalCluster } from '../support/local-cluster.js';
import { onNodeOpened } from '../support/opened-nodes.js';
import { FAR_HOST, simulateOtherMachine } from '../support/other-machine.js';
import { finished, spawnRingfold } from '../support/ringfold-process.js';
import { type Step, scriptWrites } from '../support/scripted-writes.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { login } from '../support/unique-index.js';
import { FROM_SOURCE, lacks, NEWEST_PYTHON, node, PACKAGE, PYTHON, run, runTests } from './python.js';

const ROOT = join(import.meta.dirname, '..', '..');

const tagCount = defineProjection({
  name: 'tag-count',
  version: 1,
  from: { aggregate: customer, events: ['tagged'] },
  key: ({ data }) => data.tag,
  initial: 0,
  add: (total) => total + 1,
  merge: (a, b) => a + b,
});

describe('the source of the Python client', () => {
  it.skipIf(lacks(PYTHON, 'flake8'))('passes the linter', async () => {
    expect(await run(PYTHON, ['-m', 'flake8', '--jobs=1'])).toBe('');
  });

  it.skipIf(lacks(NEWEST_PYTHON, 'mypy', 'pydantic'))('passes the type checker', async () => {
    expect(await run(NEWEST_PYTHON, ['-m', 'mypy', '--cache-dir=/dev/null'])).toContain('Success');
  });

  it.skipIf(lacks(NEWEST_PYTHON, 'google.protobuf', 'pydantic'))('returns states as types', async () => {
    await runTests(NEWEST_PYTHON, 'decode', { ...FROM_SOURCE, NODE_ADDRESS: (await node()).address });
  });
});

const cannotInstall = lacks(PYTHON, 'grpc', 'google.protobuf', 'pip', 'setuptools', 'wheel');

describe.skipIf(cannotInstall)('the installed wheel', () => {
  let directory: string;
  let python: string;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'ringfold-python-'));
    python = join(directory, 'venv', 'bin', 'python');
    const source = join(directory, 'source');
    const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
    cpSync(PACKAGE, source, { recursive: true });
    const offline = ['--no-index', '--no-deps', '--no-build-isolation'];
    await run(PYTHON, ['-m', 'pip', 'wheel', ...offline, '--wheel-dir', directory, source]);
    await run(PYTHON, ['-m', 'venv', '--system-site-packages', '--without-pip', join(directory, 'venv')]);
    const wheel = join(directory, `ringfold-${version}-py3-none-any.whl`);
    await run(python, ['-m', 'pip', 'install', '--no-index', wheel]);
  });
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  const pairs = grpcPairs();
  const passes = (name: string, variables?: Record<string, string>) => runTests(python, name, variables);

  it('refuses a cluster below the previous level', async () => {
    onNodeOpened(({ engine }) => {
      vi.spyOn(engine.catalog, 'featureLevel', 'get').mockReturnValue(PREVIOUS_LEVEL - 1);
    });
    const { address } = await node();
    const program = `import asyncio, ringfold; asyncio.run(ringfold.connect('${address}').get('ana'))`;
    await expect(run(python, ['-c', program])).rejects.toThrow(/RingfoldError: .*stop all nodes/);
  });

  it('raises KEY_TAKEN', async () => {
    await passes('taken_keys', { NODE_ADDRESS: (await node({ aggregates: [login] })).address });
  });

  it('says when the outcome of a write is unknown', async () => {
    const { store, server } = await pairs.open();
    const moved = new RingfoldError('NOT_OWNER', 'not here', { retryAfterMs: 60_000 });
    const details = { expected: '2', actualRevision: 3 };
    const steps: Record<string, Step[]> = {
      'lost-then-moved': ['lose the answer', moved],
      'lost-then-refused': ['lose the answer', new RingfoldError('RULE_REFUSED', 'no; nothing was stored')],
      'lost-then-overtaken': [
        new RingfoldError('UNAVAILABLE', 'lost'),
        new RingfoldError('REVISION_CONFLICT', 'no', { details }),
      ],
      silent: ['hang'],
      'lost-value': ['lose the answer', new RingfoldError('RULE_REFUSED', 'no')],
      'moved-then-silent': [new RingfoldError('NOT_OWNER', 'not here'), 'hang'],
      'electing-then-moved': [new RingfoldError('UNAVAILABLE', 'electing', { details: NOT_DONE }), moved],
    };
    scriptWrites(store, (customerId) => steps[customerId]!.shift());
    await passes('outcomes', { NODE_ADDRESS: server.address });
  });

  it('names stale segments', async () => {
    await passes('stale_segments', { NODE_ADDRESS: (await nodeWithFailedSegment()).address });
  });

  it('goes on past a truncation, with more partitions than a node can offer a checkpoint for', async () => {
    const { address } = await node({ partitions: 128, aggregates: [meter({ retain: { maxCount: 10 } })] });
    await passes('truncation', { NODE_ADDRESS: address });
  });

  it('has its license and its types', async () => {
    const program = "import importlib.metadata as m; print(*(file.name for file in m.files('ringfold')))";
    const files = (await run(python, ['-c', program])).trim().split(' ');
    expect(files).toEqual(expect.arrayContaining(['LICENSE', 'py.typed', '_messages.pyi']));
  });

  it('hashes, and reads connection strings', () => passes('offline'));

  it('does the tour of its README in ten lines', async () => {
    const tour = /```python\n(.*?)```/s.exec(readFileSync(join(PACKAGE, 'README.md'), 'utf8'))![1]!;
    expect(tour.split('\n').filter(Boolean).length).toBeLessThanOrEqual(10);
    const output = await run(python, ['-c', tour.replace('127.0.0.1:7400', (await node()).address)]);
    expect(output).toBe("{'email': 'alice@example.com'}\n['registered']\n['alice']\n");
  });

  it('makes every call', async () => {
    const { address, controlAddress } = await node({ aggregates: [tagCount] });
    await passes('calls', { NODE_ADDRESS: address, CONTROL_ADDRESS: controlAddress });
  });

  it('makes writes wait for a subscription from now', async () => {
    const { address } = await node();
    const [breaking, holding] = [await grpcTap(address), await grpcTap(address)];
    void breaking.hold('Subscribe').then((call) => call.fail(status.UNAVAILABLE));
    const holdAll = (): Promise<never> => holding.hold('Subscribe').then(holdAll);
    void holdAll();
    await passes('subscribe_then_write', {
      NODE_ADDRESS: address,
      BREAKING_ADDRESS: breaking.address,
      HOLDING_ADDRESS: holding.address,
    });
  });

  it('identifies persons', async () => {
    const { address } = await node();
    const client = connect({ address });
    onTestFinished(() => client.close());
    const email = 'gone@example.com';
    await client.identify({ email });
    await client.persons.remove((await client.person({ email }))!);
    await passes('people', { NODE_ADDRESS: address, REMOVED_EMAIL: email });
  });

  it('reports and lists orders', async () => passes('reports', { NODE_ADDRESS: (await node()).address }));

  it('defines and reads segments', async () => passes('segments', { NODE_ADDRESS: (await node()).address }));

  it('redacts, and waits for the erasure', async () => {
    const dataDir = await temporaryDirectory();
    const { address } = await node({ ephemeral: false, dataDir });
    await passes('erasure', { NODE_ADDRESS: address, DATA_DIRECTORY: dataDir });
  });

  it('works after a fork, or names it', async () => passes('fork', { NODE_ADDRESS: (await node()).address }));

  it('connects with TLS and a client certificate', async () => {
    const certificates = join(ROOT, 'test', 'support', 'certificates');
    const { address } = await node({
      tlsCert: join(certificates, 'node.pem'),
      tlsKey: join(certificates, 'node-key.pem'),
      tlsCa: join(certificates, 'authority.pem'),
    });
    await passes('tls', { NODE_ADDRESS: address, CERTIFICATES: certificates });
  });

  it('sends its token', async () => {
    const { address, controlAddress } = await node();
    async function grant(token: string, ...rights: string[]): Promise<string> {
      const args = ['access', 'grant', ...rights, '--json', '--control', controlAddress];
      const ended = await finished(spawnRingfold(args, token ? ['env', `RINGFOLD_TOKEN=${token}`] : []));
      expect(ended.exitCode, ended.stderr).toBe(0);
      return JSON.parse(ended.stdout).token;
    }
    const ops = await grant('', 'ops', '--operate', '--read', '*', '--append', '*');
    const reader = await grant(ops, 'reader', '--read', '*');
    const revoke = ['access', 'revoke', 'leaver', '--control', controlAddress];
    await passes('access', {
      NODE_ADDRESS: address,
      OPS_TOKEN: ops,
      READER_TOKEN: reader,
      ERASER_TOKEN: await grant(ops, 'eraser', '--read', '*', '--remove', '*'),
      LEAVER_TOKEN: await grant(ops, 'leaver', '--read', '*'),
      REVOKE_LEAVER: JSON.stringify([process.execPath, join(ROOT, 'dist', 'main.js'), ...revoke]),
    });
  });

  it('is served only through the node on its own machine while there are no accounts', async () => {
    simulateOtherMachine();
    const own = await node();
    const far = await node({ listen: `${FAR_HOST}:0`, join: [own.gossipAddress!] });
    const client = connect({ address: far.address });
    await expect(client.get('ana').finally(() => client.close())).rejects.toThrow('has no accounts');
    await passes('own_machine', { OWN_ADDRESS: own.address, FAR_ADDRESS: far.address });
  });

  it('chooses among clusters, and follows only a restore of its own', async () => {
    simulateOtherMachine();
    const farEmpty = await node({ listen: `${FAR_HOST}:0` });
    const first = await node();
    const second = await node({ join: [first.gossipAddress!] });
    const client = connect({ address: second.address });
    await client.get('ana').finally(() => client.close());
    const empty = await node();
    const places = ['--address', empty.address];
    const restore = [
      process.execPath,
      join(ROOT, 'dist', 'main.js'),
      'restore',
      await backUp(first),
      ...places,
    ];
    await passes('choice', {
      NODE_ADDRESSES: [first, second, await node(), empty, farEmpty].map(({ address }) => address).join(),
      RESTORE_FIRST_INTO_EMPTY: JSON.stringify(restore),
    });
  });

  it('asks owners, and hides the failure of a node', async () => {
    const cluster = await LocalCluster.start(3);
    const busiest = await cluster.busiest();
    const nodes = [...cluster.nodes.filter((one) => one !== busiest), busiest];
    const pids = Object.fromEntries(nodes.map(({ process }) => [process.address, process.pid]));
    await passes('routing', { PIDS_BY_ADDRESS: JSON.stringify(pids) });
    await passes('failover', { PIDS_BY_ADDRESS: JSON.stringify(pids) });
    expect(cluster.running).toHaveLength(2);
    const running = cluster.running.map(({ process }) => process.address);
    const lost = Object.keys(pids).find((address) => !running.includes(address))!;
    await passes('incomplete_receipt', { NODE_ADDRESS: running[0]!, LOST_ADDRESS: lost });
  });
});
