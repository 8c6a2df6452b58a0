import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { connect, connectAdmin } from '../../../src/client/index.js';
import type { Client } from '../../../src/client/types.js';
import type { RestoreStep } from '../../../src/core/backup-restore.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { createModel, defineAggregate, z } from '../../../src/core/model/index.js';
import type { StartNodeOptions } from '../../../src/embedded.js';
import { manifestText } from '../../../src/tools/backup/format/manifest.js';
import { openBackup } from '../../../src/tools/backup/repository/repository.js';
import { EXIT } from '../../../src/tools/terminal/exit-codes.js';
import { run } from '../../support/command-line.js';
import type { FakeClient } from '../../support/fake-client.js';
import { backUpInFormat1 } from '../../support/format-1-backups.js';
import * as jobs from '../../support/job-rounds.js';
import { runBackup } from '../../support/node-backups.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { startRealNode } from '../../support/real-node.js';
import { anAppend, anEvent } from '../../support/store-requests.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const tagged = (tag: string) => ({ type: 'tagged', data: { tag } });
const GUESTS = Array.from({ length: 30 }, (_, at) => `guest-${at}`);

interface CommandOptions {
  token?: string;
  /** Stands between the command and its client. */
  onStep?: (step: RestoreStep, take: () => Promise<unknown>) => Promise<unknown>;
}

async function start(options: StartNodeOptions = {}) {
  const node = await startRealNode({ partitions: 3, ...options });
  const opened: { close(): Promise<void> }[] = [];
  const clientWith = (token?: string) => {
    const client = connect({ address: node.address, token, deadlineMs: 5000 });
    opened.push(client);
    return client;
  };
  const command = async (words: readonly string[], { token, onStep }: CommandOptions = {}) => {
    const client: Client = clientWith(token);
    const take = client.restoreBackup.bind(client);
    if (onStep !== undefined)
      client.restoreBackup = (step, call) => onStep(step, () => take(step, call)) as ReturnType<typeof take>;
    const adminAt = () => connectAdmin({ address: node.controlAddress, token });
    const result = await run(words, { client: client as unknown as FakeClient, adminAt });
    return { ...result, stderr: result.stderr.replaceAll(/\s+/g, ' ') };
  };
  const grant = async (...words: string[]) => (await command(['access', 'grant', ...words])).stdout.trim();
  const stop = () => Promise.all(opened.map((one) => one.close())).then(() => node.stop());
  return { node, clientWith, command, grant, stop };
}

async function target(options?: StartNodeOptions) {
  const started = await start(options);
  onTestFinished(started.stop);
  return started;
}

let source: Awaited<ReturnType<typeof start>>;
let root: string;
let exported: string;
/** `open` has no accounts. */
let backups: { open: string; guarded: string };
let tokens: { ops: string; shop: string };

beforeAll(async () => {
  source = await start({ partitions: 2 });
  const client = source.clientWith();
  await client.appendMany(GUESTS.map((customerId) => ({ customerId, events: [tagged('a'), tagged('b')] })));
  await client.values.put('guest-1', 'seat', '12A');
  await client.remove('guest-2');
  exported = (await source.command(['export'])).stdout;
  root = await mkdtemp(join(tmpdir(), 'ringfold-test-'));
  // In different repositories, so that neither has a removal log.
  backups = { open: join(root, 'open', 'b'), guarded: join(root, 'guarded', 'b') };
  await source.command(['backup', backups.open]);
  const ops = await source.grant('ops', '--operate');
  const rights = ['--read', 'customer', '--consumer', 'mails'];
  const granted = await source.command(['access', 'grant', 'shop', ...rights], { token: ops });
  tokens = { ops, shop: granted.stdout.trim() };
  await source.command(['access', 'grant', 'shop', '--group', 'clerks'], { token: ops });
  await source.command(['backup', backups.guarded], { token: ops });
});
afterAll(async () => {
  await source.stop();
  await rm(root, { recursive: true });
});

describe('the accounts of a backup', () => {
  it('are in force after a restore, with their old tokens', async () => {
    const { command, clientWith } = await target();
    const { exitCode, stdout, stderr } = await command(['restore', backups.guarded]);
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining('58 events and 1 value restored')]);
    expect(stderr).toContain("Opened these accounts, so the old cluster's tokens now apply: ops, shop.");
    await expect(clientWith().get('guest-1')).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
    const shop = clientWith(tokens.shop);
    expect(await shop.get('guest-1')).toMatchObject({ state: { tags: ['a', 'b'] } });
    await expect(shop.append('guest-1', tagged('c'))).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    const list = ['access', 'list', '--json'];
    const options = { token: tokens.ops };
    expect((await command(list, options)).stdout).toBe((await source.command(list, options)).stdout);
    // Only the finished restore is answered without a token.
    expect((await command(['restore', backups.open])).stderr).toContain('no token was sent');
  });

  it('let a worker go on that has waited for events since before the restore', async () => {
    const { command, clientWith } = await target();
    const seen = new Set<string>();
    let report!: (customerId: string) => void;
    const allSeen = new Promise<void>((resolve) => {
      report = (customerId) => void (seen.add(customerId).size === GUESTS.length - 1 && resolve());
    });
    const worker = clientWith(tokens.shop).consume('mails', { from: 'beginning' }, (event) =>
      report(event.customerId),
    );
    await waitUntil(async () => (await clientWith().consumers.list()).length === 1, 'the worker');
    expect((await command(['restore', backups.guarded])).exitCode).toBe(0);
    await Promise.race([allSeen, worker.closed]);
    await worker.close();
  });

  it("join a cluster's own, which win a name, and whose operator must run the restore", async () => {
    const { command, clientWith, grant } = await target();
    const token = await grant('ops', '--operate');
    const reader = (await command(['access', 'grant', 'reader', '--read', '*'], { token })).stdout.trim();
    const words = ['restore', backups.guarded, '--json'];
    expect((await command(words, { token: tokens.ops })).stderr).toContain('the token is wrong');
    expect((await command(words, { token: reader })).stderr).toContain('PERMISSION_DENIED');
    const { stdout, stderr } = await command(words, { token });
    expect(JSON.parse(stdout)).toMatchObject({
      events: 58,
      values: 1,
      removals: 1,
      accounts: 'restored',
      openedAccounts: ['shop'],
    });
    expect(stderr).toContain('Left out these accounts, because the cluster keeps its own: ops.');
    await expect(clientWith(tokens.ops).get('guest-1')).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
    for (const valid of [tokens.shop, reader])
      expect(await clientWith(valid).get('guest-1')).toMatchObject({ status: 'found' });
    expect(JSON.parse((await command(words, { token })).stdout)).toMatchObject({
      wasComplete: true,
      openedAccounts: ['shop'],
    });
  });
});

describe('a restore that is killed', () => {
  const killed = new RingfoldError('CANCELLED', 'killed');

  it.each(['begin', 'rows', 'keepers', 'finish'])(
    'after its step %s is finished by the same command',
    async (kind) => {
      const { command, clientWith } = await target();
      const words = ['restore', backups.guarded];
      let isKilled = false;
      const first = await command(words, {
        async onStep(step, take) {
          const answer = isKilled ? undefined : await take();
          isKilled ||= step.kind === kind;
          if (isKilled) throw killed;
          return answer;
        },
      });
      expect(first).toMatchObject({ exitCode: EXIT.interrupted, stdout: '' });
      expect(first.stderr).toContain('Run the same command again');
      if (kind !== 'finish') {
        await expect(clientWith().get('guest-1', { deadlineMs: 190 })).rejects.toThrow('run the same');
        const search = clientWith().find('tag', 'a', { deadlineMs: 190 });
        await expect(search.toArray()).rejects.toThrow('run the same');
        const { stdout: status, exitCode } = await command(['status']);
        expect([exitCode, status]).toEqual([EXIT.degraded, expect.stringContaining('is being restored')]);
        expect((await command(['restore', backups.open])).stderr).toContain('another restore');
      }
      const again = await command(words);
      expect(again.exitCode).toBe(0);
      expect(again.stdout).toContain(kind === 'finish' ? 'was already complete' : '58 events');
      expect(again.stderr).toContain("the old cluster's tokens now apply");
      expect((await command(['export'], { token: tokens.ops })).stdout).toBe(exported);
    },
  );
});

it('a restore brings back the people of accounts', async () => {
  const { command } = await target();
  expect((await command(['restore', backups.guarded])).exitCode).toBe(0);
  expect((await command(['access', 'list'], { token: tokens.ops })).stdout).toContain('group clerks');
});

it('a restore learns of its success when the answer is lost and its many accounts lock it out', async () => {
  const { command, clientWith } = await target();
  const { stdout, exitCode } = await command(['restore', backups.guarded], {
    async onStep(step, take) {
      if (step.kind !== 'finish') return await take();
      const [account] = step.accounts;
      const others = Array.from({ length: 100 }, (_, at) => ({
        name: `team-${at}`,
        commonName: `team-${at}`,
        tokens: [],
        rights: { ...account!.rights, values: ['v'.repeat(2000)] },
      }));
      const large = { ...step, accounts: [...step.accounts, ...others] };
      await clientWith().restoreBackup(large);
      return await clientWith().restoreBackup(large);
    },
  });
  expect([exitCode, stdout]).toEqual([0, expect.stringContaining('58 events')]);
});

describe('--until', () => {
  it('says what it cannot turn back before it writes', async () => {
    const { command } = await target();
    const { parts } = (await openBackup(backups.open)).manifest;
    const firstEventAt = parts.map((part) => part.firstEventAt!).toSorted()[0]!;
    const { stderr } = await command(['restore', backups.open, '--until', firstEventAt], {
      onStep: (step, take) =>
        step.kind === 'check' ? take() : Promise.reject(new RingfoldError('CANCELLED', 'killed')),
    });
    expect(stderr).toMatch(
      /Values cannot be turned back.*which is after --until.*--until does not undo removals/,
    );
  });

  it.each([2, 1])(
    'outside a backup of format %i is refused, and the corrected command works',
    async (format) => {
      const { command, clientWith } = await target();
      const other = await target();
      const first = await other.clientWith().append('ana', tagged('a'));
      const directory = join(await temporaryDirectory(), 'b');
      const adminAt = () => connectAdmin(other.node.controlAddress);
      if (format === 1) await backUpInFormat1(adminAt(), directory);
      else await run(['backup', directory], { adminAt });
      const { manifest } = await openBackup(directory);
      expect(manifest.format).toBe(format);
      const reach = manifest.parts.map(({ takenAt }) => takenAt).toSorted()[0]!;
      const until = (timeMs: number, ...more: string[]) =>
        command(['restore', directory, '--until', new Date(timeMs).toISOString(), ...more]);

      const refusals = [
        await until(Date.parse(reach) + 1),
        await until(Date.parse(reach) + 1, '--customer', 'ana'),
        await until(Date.parse(reach) - 365 * 86_400_000),
      ];
      for (const { exitCode, stderr } of refusals)
        expect([exitCode, stderr]).toEqual([EXIT.invalid, expect.stringContaining(reach)]);
      expect(refusals[2]!.stderr).toContain('is before the first event');
      expect(await clientWith().get('ana')).toMatchObject({ status: 'not_found' });
      const corrected = await until(Date.parse(reach));
      expect(corrected.stdout).toContain('1 event and');
      expect(corrected.stderr.includes('It has no accounts')).toBe(format === 1);
      expect(await clientWith().get('ana')).toMatchObject({ revision: first.lastRevision });
    },
  );
});

describe('a target', () => {
  it('with data is refused, and goes on serving', async () => {
    const { command, clientWith } = await target();
    const client = clientWith();
    await client.values.put('somebody', 'note', 1);
    const refused = await command(['restore', backups.guarded]);
    expect([refused.exitCode, refused.stderr]).toEqual([
      EXIT.invalid,
      expect.stringContaining('has data already'),
    ]);
    expect(await client.getMany(GUESTS)).toMatchObject(GUESTS.map(() => ({ status: 'not_found' })));
  });

  it('with another model is warned of, or refused if it could not start again', async () => {
    const tank = (
      more: { stateVersion?: number; upgradeState?: (state: { litres: number }) => { litres: number } } = {},
    ) =>
      defineAggregate({
        type: 'tank',
        stateVersion: 1,
        initial: { litres: 0 },
        events: { filled: { schema: z.object({}), fold: ({ litres }) => ({ litres: litres + 1 }) } },
        retain: { maxCount: 2 },
        ...more,
      });
    const node = await openTestNode({ model: createModel([tank()]) });
    onTestFinished(() => node.close());
    for (let count = 0; count < 20; count++)
      await node.store.append(anAppend('ana', [anEvent('filled', {})], { aggregateType: 'tank' }), anyCall);
    for (const partition of node.partitions) await jobs.retain(partition);
    const directory = join(await temporaryDirectory(), 'b');
    await runBackup(node, [directory]);

    const without = await (await target()).command(['restore', directory]);
    expect([without.exitCode, without.stderr]).toEqual([0, expect.stringContaining("had aggregate 'tank'")]);
    const newer = await target({ aggregates: [tank({ stateVersion: 2 })] });
    expect((await newer.command(['restore', directory])).stderr).toContain('add upgradeState');
    expect(await newer.clientWith().get('ana')).toMatchObject({ status: 'not_found' });
    const upgradeState = ({ litres }: { litres: number }) => ({ litres: litres + 100 });
    const converting = await target({ aggregates: [tank({ stateVersion: 2, upgradeState })] });
    expect(await converting.command(['restore', directory])).toMatchObject({ exitCode: 0, stderr: '' });
    const found = await converting.clientWith().get('ana', { aggregate: 'tank' });
    expect(found).toMatchObject({ state: { litres: 120 } });
  });
});

it('a backup whose rows are not those of its manifest does not open the cluster', async () => {
  const { command, clientWith } = await target();
  const path = join(backups.open, 'manifest.json');
  const text = await readFile(path, 'utf8');
  onTestFinished(() => writeFile(path, text));
  const { manifest } = await openBackup(backups.open);
  manifest.parts[0]!.digests!.commit!.checksum ^= 1;
  manifest.parts[0]!.digests!.commit!.checksum >>>= 0;
  await writeFile(path, manifestText(manifest));
  const { exitCode, stderr } = await command(['restore', backups.open]);
  expect([exitCode, stderr]).toEqual([EXIT.storage, expect.stringContaining('rows of kind commit')]);
  await expect(clientWith().get('guest-1', { deadlineMs: 190 })).rejects.toMatchObject({
    code: 'UNAVAILABLE',
  });
});
