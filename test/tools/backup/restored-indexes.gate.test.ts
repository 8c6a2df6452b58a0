/** What `restore`, `import` and the commands that search say about builds. */

import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { connect, connectAdmin } from '../../../src/client/index.js';
import type { Client } from '../../../src/client/types.js';
import { customer, defineIndex, defineProjection } from '../../../src/core/model/index.js';
import type { StartNodeOptions } from '../../../src/embedded.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { EXIT } from '../../../src/tools/terminal/exit-codes.js';
import { type CommandLineOptions, run } from '../../support/command-line.js';
import { backUpInFormat1 } from '../../support/format-1-backups.js';
import { onNodeOpened } from '../../support/opened-nodes.js';
import { startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';
import { aWallet, paid } from '../../support/wallet-model.js';

const READY = /The store is ready\. $/;
const ONE_LINE = '{"customerId":"ana","type":"closed","data":{}}';
const LINES = Array.from({ length: 30 }, (_, at) =>
  JSON.stringify({ customerId: `guest-${at}`, type: 'registered', data: { email: `${at}@example.com` } }),
).join('\n');

const CITY = defineIndex({ name: 'city', version: 1, of: customer, keys: () => ['all'] });
const REGISTRATIONS = defineProjection({
  name: 'registrations',
  version: 1,
  from: { aggregate: customer, events: ['registered'] },
  key: () => 'all',
  initial: 0,
  add: (total) => total + 1,
  merge: (a, b) => a + b,
});

interface CommandOptions extends CommandLineOptions {
  token?: string;
  /** Changes the command's client. */
  prepare?: (client: Client) => void;
}

/** Holds the scans of builds, but not those with which a restore looks for a first row. */
function hold(inner: RingfoldNode) {
  const { storage } = inner.engine;
  const scan = storage.scan.bind(storage);
  let release!: () => void;
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  vi.spyOn(storage, 'scan').mockImplementation((range, given) => {
    const rows = scan(range, given);
    if (given?.limit === 1) return rows;
    return { next: (rowsMax) => released.then(() => rows.next(rowsMax)), close: () => rows.close() };
  });
  onTestFinished(release);
  return release;
}

async function start(options: StartNodeOptions = {}, onOpened?: (inner: RingfoldNode) => void) {
  let inner!: RingfoldNode;
  onNodeOpened((opened) => {
    if (inner === undefined) onOpened?.(opened);
    inner ??= opened;
  });
  const node = await startRealNode({ partitions: 2, ...options });
  onTestFinished(() => node.stop());
  const command = async (words: readonly string[], { token, prepare, ...more }: CommandOptions = {}) => {
    const result = await run(words, {
      connect() {
        const client = connect({ address: node.address, token });
        prepare?.(client);
        return client;
      },
      adminAt: () => connectAdmin({ address: node.controlAddress, token }),
      ...more,
    });
    return {
      ...result,
      said: result.stdout.replaceAll(/\s+/g, ' '),
      stderr: result.stderr.replaceAll(/\s+/g, ' '),
    };
  };
  const holdBuilds = () => hold(inner);
  const grant = async (words: string[], token?: string) =>
    (await command(['access', 'grant', ...words], { token })).stdout.trim();
  return { node, inner, command, holdBuilds, grant };
}

async function backUp({ command }: Awaited<ReturnType<typeof start>>, options: CommandOptions = {}) {
  const directory = join(await temporaryDirectory(), 'backup');
  const { exitCode, stderr } = await command(['backup', directory], options);
  expect(exitCode, stderr).toBe(0);
  return directory;
}

async function filled(options?: StartNodeOptions) {
  const source = await start(options);
  await source.command(['import', '-'], { stdin: LINES });
  return source;
}

/** Counts the answers that name a build. */
function countingWaits(onWait: (count: number) => void) {
  let count = 0;
  const noted = <Answer extends { builds?: { builds: readonly unknown[] } | undefined }>(answer: Answer) => {
    if (answer.builds?.builds.length) onWait(++count);
    return answer;
  };
  return (client: Client) => {
    const [step, model] = [client.restoreBackup.bind(client), client.readableModel.bind(client)];
    client.restoreBackup = (...given) => step(...given).then(noted);
    client.readableModel = (...given) => model(...given).then(noted);
  };
}

describe('a restore', () => {
  it('waits for the indexes without a token, and waits again after Ctrl-C', async () => {
    const source = await filled();
    const token = await source.grant(['boss', '--operate', '--read', '*', '--unmasked']);
    const backup = await backUp(source, { token });
    const { command, holdBuilds } = await start();
    const release = holdBuilds();
    const ctrlC = new AbortController();
    const first = await command(['restore', backup], {
      interrupted: ctrlC.signal,
      prepare: countingWaits((count) => count === 3 && ctrlC.abort()),
    });
    expect(first.exitCode).toBe(EXIT.interrupted);
    expect(first.stdout).toContain('30 events and 0 values restored');
    expect(first.stderr).toMatch(/RINGFOLD_TOKEN.*run the same command again\. interrupted $/);

    const { findings } = JSON.parse((await command(['status', '--json'], { token })).stdout);
    expect(findings.filter(({ kind }: { kind: string }) => kind === 'derived_being_built')).toMatchObject([
      {
        message: "indexes 'email', 'order', 'payment' and 'phone' are being built: 0 %",
        build: { percent: 0 },
      },
    ]);

    const again = await command(['restore', backup, '--json'], {
      prepare: countingWaits((count) => count === 3 && release()),
    });
    expect(JSON.parse(again.stdout)).toMatchObject({ wasComplete: true, isReady: true, builds: [] });
    expect((await command(['restore', backup])).said).toMatch(READY);
  });

  it('of format 1 waits too, and continues after Ctrl-C', async () => {
    const source = await filled();
    const backup = join(await temporaryDirectory(), 'backup');
    await backUpInFormat1(connectAdmin(source.node.controlAddress), backup);
    const { command } = await start();
    const ctrlC = new AbortController();
    const building = {
      kind: 'index',
      name: 'email',
      version: 1,
      isNeeded: true,
      state: 'building',
      percent: 5,
    } as const;
    const first = await command(['restore', backup], {
      interrupted: ctrlC.signal,
      prepare(client) {
        client.readableModel = async () => {
          ctrlC.abort();
          return { account: '', aggregates: [], builds: { isComplete: true, builds: [building] } };
        };
      },
    });
    expect(first.exitCode).toBe(EXIT.interrupted);
    expect((await command(['restore', backup])).said).toMatch(READY);
  });

  it.each([CITY, REGISTRATIONS])("waits for the model's own $kind", async (view) => {
    const backup = await backUp(await filled());
    const { command, holdBuilds } = await start({ aggregates: [view] });
    const release = holdBuilds();
    let waits = 0;
    const { said } = await command(['restore', backup], {
      prepare(client) {
        const step = client.restoreBackup.bind(client);
        client.restoreBackup = async (...given) => {
          const { builds, ...answer } = await step(...given);
          if (!builds?.isComplete) return { ...answer, builds };
          if (++waits === 3) release();
          // The built-in indexes are held too, and would keep the command waiting.
          return {
            ...answer,
            builds: { ...builds, builds: builds.builds.filter(({ name }) => name === view.name) },
          };
        };
      },
    });
    expect(said).toMatch(READY);
    expect(waits).toBeGreaterThanOrEqual(3);
  });

  it("counts a model's own `email` as an index that orders need", async () => {
    const own = defineIndex({ name: 'email', version: 1, of: customer, keys: () => ['all'] });
    const { inner } = await start({ aggregates: [own] });
    expect(inner.admin.describeThisNode().builds!.views).toContainEqual(
      expect.objectContaining({ name: 'email', version: 1, isNeeded: true }),
    );
  });

  it('ends if a needed index has stopped, and does not say that the store is ready', async () => {
    const source = await start({ aggregates: [aWallet({ events: { paid, refunded: paid } })] });
    await source.command(['append', 'ana', 'refunded', '{"amount":1}', '--aggregate', 'wallet']);
    const older = aWallet();
    const { command } = await start({
      aggregates: [older, defineIndex({ name: 'order', version: 1, of: older, keys: () => ['a'] })],
    });
    const { exitCode, said } = await command(['restore', await backUp(source)]);
    expect(exitCode).toBe(7);
    expect(said).toContain(
      "The store is not ready yet. It cannot build index 'order' version 1: see `ringfold status`.",
    );
  });

  it('that is still building its indexes has them named by `upgrade`', async () => {
    const backup = await backUp(await filled());
    const { command, inner, holdBuilds } = await start();
    holdBuilds();
    const ctrlC = new AbortController();
    await command(['restore', backup], {
      interrupted: ctrlC.signal,
      onOutput: (text) => text.includes('restored') && ctrlC.abort(),
    });
    await waitUntil(() => inner.admin.describeThisNode().builds!.views.some(({ isBuilding }) => isBuilding));
    expect((await command(['upgrade'])).said).toContain(
      "The cluster now builds indexes 'email', 'order', 'payment' and 'phone'. `ringfold status` shows how far it is. ",
    );
  });
});

it('an import says that the store is ready, also to an account that may only append', async () => {
  const { command, grant, inner } = await start();
  const boss = await grant(['boss', '--operate']);
  const token = await grant(['loader', '--append', 'customer'], boss);
  expect((await command(['import', '-'], { stdin: LINES, token })).said).toMatch(READY);
  expect(
    JSON.parse((await command(['import', '-', '--json'], { stdin: LINES, token })).stdout),
  ).toMatchObject({ isReady: true, builds: [] });
  expect(inner.admin.describeThisNode().builds!.views.find(({ name }) => name === 'name')).toMatchObject({
    countedHashes: 0,
    isBuilding: false,
  });
});

it('a command that waits for an index shows its progress, and an import names it', async () => {
  const { command, holdBuilds } = await start();
  await command(['restore', await backUp(await filled())]);
  const release = holdBuilds();
  let output = '';
  const finding = command(['find', 'tag', 'vip'], {
    onOutput: (text) => {
      output += text;
    },
  });
  await waitUntil(() => output.includes("building index 'tag' (0 %)"), 'the note');
  const { said } = await command(['import', '-'], {
    stdin: ONE_LINE,
  });
  expect(said).toMatch(/The store is ready\. It still builds index 'tag' \(0 %\)\. $/);
  release();
  expect((await finding).exitCode).toBe(EXIT.notFound);
});

/** Restarts a filled node with another model, and holds its builds. */
async function restartedWith(
  aggregates: StartNodeOptions['aggregates'],
  before?: (client: Client) => Promise<void>,
) {
  const options = { ephemeral: false, dataDir: await temporaryDirectory() };
  const first = await filled(options);
  await using client = connect(first.node.address);
  await before?.(client);
  await first.node.stop();
  let release!: () => void;
  const second = await start({ ...options, aggregates }, (inner) => {
    release = hold(inner);
  });
  // The node cannot stop while a scan is held, and later hooks run first.
  onTestFinished(release);
  return { ...second, release };
}

it("an import does not call the store ready while the model's own index is being built", async () => {
  const { command } = await restartedWith([CITY]);
  const { said } = await command(['import', '-'], { stdin: ONE_LINE });
  expect(said).toMatch(/The store is not ready yet\. It still builds index 'city' version 1/);
});

it('`status --wait` waits for the segments that a new model builds again', async () => {
  const scored = customer.extend({ stateVersion: 1, initial: { score: 0 }, events: {} });
  const { node, command, release } = await restartedWith([scored], async (client) => {
    await client.segments.define('all', { did: 'registered' });
    await expect.poll(() => client.segments.get('all')).toMatchObject({ status: 'live' });
  });
  const wait = ['status', '--wait', '--interval', '10ms', '--json'];
  const held = await command([...wait, '--timeout', '50ms']);
  expect(JSON.parse(held.stdout).waitsFor).toContainEqual(expect.stringMatching(/is building segments$/));
  release();
  expect((await command(wait)).exitCode).toBe(EXIT.ok);
  await using client = connect(node.address);
  expect(await client.segments.get('all')).toMatchObject({ status: 'live', count: 30 });
});
