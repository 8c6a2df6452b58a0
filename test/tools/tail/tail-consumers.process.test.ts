import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { encodeCheckpoint } from '../../../src/codec/checkpoint.js';
import { startNode } from '../../../src/embedded.js';
import { finished, spawnRingfold } from '../../support/ringfold-process.js';
import { canMount, fillDisk, smallDisk } from '../../support/small-disk.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const MAIN = fileURLToPath(new URL('../../../dist/main.js', import.meta.url));
const EVENTS = 12;

let address: string;

beforeAll(async () => {
  const node = await startNode({ ephemeral: true, listen: '127.0.0.1:0', logLevel: 'warn' });
  address = node.address;
  const client = connect({ address });
  const events = Array.from({ length: EVENTS }, (_, at) => ({
    customerId: `guest-${at % 5}`,
    events: { type: 'note-added', data: { text: `${at}` } },
  }));
  for (const item of events) await client.append(item.customerId, item.events);
  await client.close();
  return () => node.stop();
});

/** Runs a shell script in a fresh directory, where `tail` follows to a checkpoint file until it has caught up. */
async function shell(script: string) {
  const directory = await temporaryDirectory();
  const run = async (line: string) => {
    const functions = `tail() { "${process.execPath}" "${MAIN}" tail --address ${address} --until-caught-up --from-beginning --checkpoint-file c --json "$@"; }`;
    const child = promisify(execFile)('bash', ['-c', `${functions}\n${line}`], { cwd: directory });
    onTestFinished(() => void child.child.kill('SIGKILL'));
    return await child;
  };
  return { directory, run, ...(await run(script)) };
}

/** How many events the next run gets. */
async function leftAfter(script: string): Promise<number> {
  const { run } = await shell(script);
  return Number((await run('tail | wc -l')).stdout);
}

describe('ringfold tail with a checkpoint file', () => {
  it('moves it on while only events pass that it does not print, and when it is stopped', async () => {
    const file = join(await temporaryDirectory(), 'c');
    const words = ['tail', '--address', address, '--checkpoint-file', file];
    const child = spawnRingfold([...words, '--from-beginning', '--type', 'closed']);
    await expect.poll(() => existsSync(file)).toBe(true);
    const client = connect({ address });
    await client.append('late', { type: 'note-added', data: { text: 'late' } });
    const before = await readFile(file, 'utf8');
    await expect.poll(() => readFile(file, 'utf8')).not.toBe(before);
    child.kill('SIGTERM');
    expect(await finished(child)).toMatchObject({ exitCode: 130, stdout: '' });
    expect((await finished(spawnRingfold([...words, '--until-caught-up']))).stdout).toBe('');
    await client.remove('late');
    await client.close();
  });
});

describe('a checkpoint file', () => {
  const follow = (file: string, ...more: string[]) =>
    finished(spawnRingfold(['tail', '--address', address, '--checkpoint-file', file, ...more]));

  it('that cannot be written is told of before the first event, and its directory is named', async () => {
    const { exitCode, stdout, stderr } = await follow('/no/such/directory/c', '--from-beginning');
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
    expect(stderr).toContain('/no/such/directory/c: there is no such directory');
  });

  it('of another cluster is refused by its name, and left as it is', async () => {
    const file = join(await temporaryDirectory(), 'c');
    const foreign = encodeCheckpoint({ clusterId: 'another', cursors: new Map() });
    await writeFile(file, foreign);
    const { exitCode, stderr } = await follow(file, '--until-caught-up');
    expect(exitCode).toBe(2);
    expect(stderr).toContain(`${file}: the checkpoint is of cluster another`);
    expect(await readFile(file, 'utf8')).toBe(foreign);
  });

  it.runIf(canMount())(
    'on a full disk ends the command, and the next run goes on where it stands',
    async () => {
      const disk = await smallDisk(1);
      const file = join(disk, 'c');
      const following = follow(file, '--from-beginning');
      await expect.poll(() => existsSync(file)).toBe(true);
      const makeRoom = fillDisk(disk);
      const client = connect({ address });
      await client.append('late', { type: 'note-added', data: { text: 'late' } });
      const { exitCode, stderr } = await following;
      expect(exitCode).toBe(6);
      expect(stderr).toContain(`the checkpoint cannot be saved: ${file}: the disk is full`);
      makeRoom();
      expect((await follow(file, '--until-caught-up')).stdout).toContain('{"text":"late"}');
      await client.remove('late');
      await client.close();
    },
  );
});

describe('ringfold tail in front of a pipe', () => {
  it('takes for done what was read, and not what was left in the pipe', async () => {
    const { stderr, run } = await shell('tail | (read -r first; sleep 0.5)');
    expect(stderr).toBe('not all of the output was read; the rest comes again in the next run\n');
    expect(Number((await run('tail | wc -l')).stdout)).toBe(EVENTS);
    expect(Number((await run('tail | wc -l')).stdout)).toBe(0);
  });

  it('waits for a reader that is slow', async () => {
    expect(await leftAfter('tail | while read -r line; do sleep 0.1; done')).toBe(0);
  });
});

describe('ringfold tail --ack', () => {
  const consumer = (body: string) =>
    `mkfifo done; tail --ack < done | (n=0; while read -r line; do ${body}; done) > done`;

  it('takes for done what the consumer says', async () => {
    expect(await leftAfter(consumer('n=$((n+1)); echo $n; [ $n = 7 ] && exit'))).toBe(EVENTS - 7);
    expect(await leftAfter(consumer('n=$((n+1)); echo $n'))).toBe(0);
  });

  it('refuses what is no acknowledgement, and takes nothing for done', async () => {
    const { stderr, run } = await shell(`${consumer('echo "mail 1 sent"')}; true`);
    expect(JSON.parse(stderr).error).toMatchObject({
      code: 'INVALID_ARGUMENT',
      message: expect.stringContaining('"mail 1 sent" is no acknowledgement'),
    });
    expect(Number((await run('tail | wc -l')).stdout)).toBe(EVENTS);
  });

  it('refuses acknowledgements of lines that it has not printed', async () => {
    const { stderr } = await shell(`${consumer('echo 99')}; true`);
    expect(stderr).toMatch(/99 lines acknowledged, but only \d+ lines? printed/);
  });
});

describe('ringfold tail --exec', () => {
  it('runs the command for each event, again until it succeeds, in order', async () => {
    const { directory, stderr, run } = await shell(`tail --exec 'cat >> tried; [ $(wc -l < tried) -ne 3 ]'`);
    const tried = (await readFile(join(directory, 'tried'), 'utf8')).trimEnd().split('\n');
    expect(tried).toHaveLength(EVENTS + 1);
    expect(tried[3]).toBe(tried[2]);
    expect(new Set(tried).size).toBe(EVENTS);
    expect(stderr).toMatch(
      /^the command ended with exit code 1 at guest-\d\/customer@\d \(note-added\); next try in 1 s\n$/,
    );
    expect((await run('tail | wc -l')).stdout.trim()).toBe('0');
  });

  it('gives up after --retries, before the event that failed', async () => {
    const { stdout, stderr, run } = await shell(
      `tail --retries 0 --exec 'echo x >> n; [ $(wc -l < n) -ne 5 ]'; echo "exit code $?"`,
    );
    expect(stdout).toBe('exit code 1\n');
    expect(stderr).toContain('given up');
    expect(Number((await run('tail | wc -l')).stdout)).toBe(EVENTS - 4);
  });

  it('gives several events to a run with --batch', async () => {
    const { stdout } = await shell(`tail --batch 100 --exec 'wc -l'`);
    const counts = stdout.trimEnd().split('\n').map(Number);
    expect(counts.reduce((sum, count) => sum + count)).toBe(EVENTS);
    expect(counts.length).toBeLessThan(EVENTS / 2);
  });

  it('lets the command finish when it is stopped, and begins no other', async () => {
    const directory = await temporaryDirectory();
    const file = join(directory, 'c');
    const words = ['tail', '--address', address, '--from-beginning', '--checkpoint-file', file];
    const child = spawnRingfold([...words, '--exec', `echo begun; sleep 0.3; echo x >> ${directory}/n`]);
    child.stdout!.once('data', () => child.kill('SIGTERM'));
    const { exitCode } = await finished(child);
    expect(exitCode).toBe(130);
    expect(await readFile(join(directory, 'n'), 'utf8')).toBe('x\n');
    const next = spawnRingfold([
      'tail',
      '--address',
      address,
      '--checkpoint-file',
      file,
      '--until-caught-up',
    ]);
    expect((await finished(next)).stdout.trimEnd().split('\n')).toHaveLength(EVENTS - 1);
  });
});
