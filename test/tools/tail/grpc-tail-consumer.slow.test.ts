import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { run } from '../../support/command-line.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { WAIT_MS_MAX, waitUntil } from '../../support/wait-until.js';

async function start() {
  const node = await startRealNode({ partitions: 2 });
  const client = connect({ address: node.address });
  onTestFinished(() => client.close().then(() => node.stop()));
  const file = join(await temporaryDirectory(), 'lines');
  await writeFile(file, '');
  const read = async () => (await readFile(file, 'utf8')).split('\n').slice(0, -1);
  return {
    client,
    tag: (customerId: string, tag: string) => client.append(customerId, { type: 'tagged', data: { tag } }),
    /** What the commands have printed, once that is so many lines. */
    lines: (count: number) =>
      waitUntil(async () => (await read()).length >= count, 'commands have run').then(read),
    /** Returns how to interrupt it. */
    tail: (script: string, ...more: string[]) => {
      const interruption = new AbortController();
      const words = [
        'tail',
        '--consumer',
        'mail',
        '--from-beginning',
        '--exec',
        `exec >> ${file}; ${script}`,
      ];
      const result = runAt(node, [...words, ...more], { interrupted: interruption.signal });
      const stop = () => {
        interruption.abort();
        return result;
      };
      onTestFinished(async () => void (await stop()));
      return stop;
    },
  };
}

it('shares events among processes, and continues where they stopped', async () => {
  const { tag, tail, lines, client } = await start();
  for (const name of 'abc') await tag(name, name);
  const stops = [tail('cat'), tail('cat', '--concurrency', '4')];
  await lines(3);
  for (const stop of stops) expect(await stop()).toMatchObject({ exitCode: 130 });
  await tag('a', 'd');
  tail('cat');
  expect((await lines(4)).map((line) => JSON.parse(line).data.tag).sort()).toEqual([...'abcd']);
  tail('cat', '--type', 'untagged');
  await expect.poll(async () => (await client.consumers.list())[0]?.processes).toBe(2);
  await client.append('a', { type: 'untagged', data: { tag: 'a' } });
  expect(JSON.parse((await lines(5))[4]!).type).toBe('untagged');
});

it('repeats a failed command with the same id, then parks the event', async () => {
  const { tag, tail, lines } = await start();
  for (const name of ['bad', 'good']) await tag('ana', name);
  const stop = tail('echo "$EVENT_ATTEMPT $EVENT_ID"; grep -q good', '--retries', '1');
  const runs = (await lines(3)).map((line) => line.split(' '));
  const id = runs[0]![1]!;
  expect(runs).toEqual([
    ['1', id],
    ['2', id],
    ['1', expect.not.stringContaining(id)],
  ]);
  expect((await stop()).stderr).toContain('ana/customer@0 (tagged): the command ended with exit code 1');
});

it('kills a command that takes too long', async () => {
  const { tag, tail, lines } = await start();
  await tag('ana', 'a');
  tail('echo $$; exec sleep 60', '--timeout', '200ms');
  const [pid] = await lines(1);
  await vi.waitFor(() => expect(() => process.kill(Number(pid), 0)).toThrow('ESRCH'), WAIT_MS_MAX);
});

it.each([
  ['--consumer a', '--consumer needs --exec'],
  ['--exec true --concurrency 2', 'need --consumer'],
  ['--exec true --consumer a --checkpoint-file c', 'cannot be used'],
])('refuses %s', async (words, message) => {
  expect(await run(['tail', ...words.split(' ')])).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(message),
  });
});
