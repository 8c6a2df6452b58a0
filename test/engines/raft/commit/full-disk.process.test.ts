import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { type Client, connect, type RingfoldError } from '../../../../src/client/index.js';
import { customersByPartition } from '../../../support/append-load.js';
import { LocalCluster } from '../../../support/local-cluster.js';
import { ON_LOOPBACK } from '../../../support/node-hosts.js';
import { hasProgram } from '../../../support/not-tested.js';
import { runRingfold, startRingfold } from '../../../support/ringfold-process.js';
import { canMount, fillDisk, smallDisk, withSmallDisk } from '../../../support/small-disk.js';
import { temporaryDirectory } from '../../../support/temporary-directory.js';
import { repeatUntil, WAIT_MS_MAX, waitUntil } from '../../../support/wait-until.js';

const PATIENTLY = { deadlineMs: WAIT_MS_MAX };

/** The first refusal, and how many events each customer has at least. */
async function appendUntilRefused(client: Client) {
  const acknowledged = new Map<string, number>();
  let refusal: RingfoldError | undefined;
  for (let round = 0; refusal === undefined && round < 500; round++) {
    const items = Array.from({ length: 100 }, (_, at) => {
      // Compaction does not make room with it.
      const text = createHash('shake256', { outputLength: 950 }).update(`${round} ${at}`).digest('hex');
      return { customerId: `customer-${at % 50}`, events: { type: 'note-added', data: { text } } };
    });
    for (const [at, outcome] of (await client.appendMany(items)).entries()) {
      const customerId = items[at]!.customerId;
      if (outcome.ok) acknowledged.set(customerId, (acknowledged.get(customerId) ?? 0) + 1);
      else refusal ??= outcome.error;
    }
  }
  return { refusal, acknowledged };
}

const isAppended = (client: Client) =>
  client.append('later', { type: 'tagged', data: { tag: 'later' } }).then(
    () => true,
    () => false,
  );

describe.runIf(canMount())('a node whose disk is full', () => {
  it('forwards appends and lookups to the other nodes of its cluster', async () => {
    const cluster = await LocalCluster.start(3, { hosts: withSmallDisk(ON_LOOPBACK, 2), partitionCount: 3 });
    const { client, directory, process } = cluster.nodes.find(({ number }) => number === 2)!;
    const tag = (customerId: string, tag: string) =>
      client.append(customerId, { type: 'tagged', data: { tag } }, PATIENTLY);
    fillDisk(directory);
    // The last page of its log file may still have room.
    await repeatUntil(async () => {
      await tag('filler', 'more');
      return process.log().includes('STORAGE_FULL');
    }, 'the node notices that its disk is full');
    for (const customerId of customersByPartition(3)) {
      await tag(customerId, 'vip');
      expect(await client.get(customerId)).toMatchObject({ revision: 0n, state: { tags: ['vip'] } });
    }
  });

  it('refuses appends clearly, goes on reading, recovers when there is room, and loses nothing', async () => {
    // Without the ballast there is room for both segments, and for a start to turn LevelDB's log into a table.
    const disk = await smallDisk(96);
    const ballast = `${disk}/ballast`;
    await writeFile(ballast, Buffer.alloc(76 * 2 ** 20));
    let node = await startRingfold(`${disk}/data`);
    let client = connect({ address: node.address, deadlineMs: 1500 });
    const { refusal, acknowledged } = await appendUntilRefused(client);
    expect(refusal).toMatchObject({ code: 'STORAGE_FULL', retryable: true });
    expect(acknowledged.size).toBe(50);

    const countOf = async (customerId: string) => {
      const lookup = await client.get<{ notes: { count: number } }>(customerId, PATIENTLY);
      return lookup.status === 'found' ? lookup.state.notes.count : 0;
    };
    const checkAll = async () => {
      for (const [customerId, count] of acknowledged) {
        expect(await countOf(customerId), customerId).toBeGreaterThanOrEqual(count);
      }
    };
    await checkAll();
    const whileFull = client.append('late', { type: 'tagged', data: { tag: 'late' } });
    await expect(whileFull).rejects.toMatchObject({
      code: expect.stringMatching(/STORAGE_FULL|DEADLINE_EXCEEDED/),
    });

    await rm(ballast);
    await waitUntil(() => isAppended(client), 'appends being accepted again');
    await checkAll();

    await client.close();
    await node.kill('SIGKILL');
    node = await startRingfold(`${disk}/data`);
    client = connect({ address: node.address });
    await checkAll();
    expect((await client.get('later')).status).toBe('found');
    await client.close();
    await node.kill('SIGKILL');
  });

  it('does not start, and says what to do', async () => {
    const disk = await smallDisk(1);
    fillDisk(disk);
    const data = ['--data-dir', `${disk}/data`, '--listen', '127.0.0.1:0'];
    const { exitCode, stderr } = await runRingfold('start', '--json', ...data);
    expect(exitCode).toBe(6);
    const message = expect.stringContaining('the disk is full; free some space');
    expect(JSON.parse(stderr).error).toMatchObject({ code: 'STORAGE_FULL', message });
  });
});

describe.runIf(hasProgram('prlimit'))('a node that may open no more files', () => {
  it('refuses appends until it may, and trusts its store at the next start', async () => {
    const directory = await temporaryDirectory();
    const node = await startRingfold(directory);
    await using client = connect({ address: node.address, deadlineMs: 1500 });
    await client.get('ada', PATIENTLY);
    const limitFiles = (count: number) =>
      spawnSync('prlimit', ['--pid', String(node.pid), `--nofile=${count}:`]);
    const open = readdirSync(`/proc/${node.pid}/fd`).map(Number);
    let free = 0;
    while (open.includes(free)) free++;
    limitFiles(free);
    // LevelDB begins a new file every few MiB.
    const { refusal } = await appendUntilRefused(client);
    expect(refusal).toMatchObject({
      code: 'STORAGE_FULL',
      message: expect.stringContaining('may open no more files'),
    });
    limitFiles(1_000);
    await waitUntil(() => isAppended(client), 'appends being accepted again');
    expect(await node.kill('SIGTERM')).toMatchObject({ exitCode: 0 });
    await (await startRingfold(directory)).kill('SIGKILL');
  });
});
