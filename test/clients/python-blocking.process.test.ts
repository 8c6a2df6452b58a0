import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { grpcTap } from '../support/grpc-tap.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { waitUntil } from '../support/wait-until.js';
import { FROM_SOURCE, lacks, NEWEST_PYTHON, node, PACKAGE, PYTHON, runTests } from './python.js';

describe.each([
  ["Debian's", PYTHON],
  ['the newest', NEWEST_PYTHON],
])('the blocking client with %s grpcio', (_, python) => {
  const isMissing = lacks(python, 'grpc', 'google.protobuf');

  it.skipIf(isMissing)('is safe for threads', async () => {
    const { address } = await node();
    const holding = await grpcTap(address);
    const holdAll = (): Promise<never> => holding.hold('Subscribe').then(holdAll);
    void holdAll();
    await runTests(python, 'blocking', {
      ...FROM_SOURCE,
      NODE_ADDRESS: address,
      HOLDING_ADDRESS: holding.address,
    });
  });

  it.skipIf(isMissing)('works after a fork, or names it', async () => {
    await runTests(python, 'blocking_fork', { ...FROM_SOURCE, NODE_ADDRESS: (await node()).address });
  });
});

describe.skipIf(lacks(NEWEST_PYTHON, 'flask', 'gunicorn', 'gevent'))("the README's Flask program", () => {
  const readme = readFileSync(join(PACKAGE, 'README.md'), 'utf8');
  const program = /```python\n(import flask.*?)```/s.exec(readme)![1]!;

  async function serve(options: string, startUp = '') {
    const directory = await temporaryDirectory();
    const { address } = await node();
    writeFileSync(join(directory, 'app.py'), program.replace('127.0.0.1:7400', address) + startUp);
    const args = `-m gunicorn --bind 127.0.0.1:0 --no-control-socket --workers 2 ${options} app:app`;
    const server = spawn(NEWEST_PYTHON, args.split(' '), {
      cwd: directory,
      env: { ...process.env, ...FROM_SOURCE },
    });
    const ended = once(server, 'close');
    let log = '';
    server.stderr.on('data', (chunk) => {
      log += chunk;
    });
    async function stop(): Promise<string> {
      server.kill();
      await ended;
      return log;
    }
    onTestFinished(async () => void (await stop()));
    await waitUntil(() => log.includes('Booting worker'));
    return { url: `${/Listening at: (\S+)/.exec(log)![1]}/customers/ana/tags`, stop };
  }

  it.each(['--threads 1', '--threads 8', '--threads 1 --preload', '--threads 8 --preload'])(
    'runs under gunicorn %s',
    async (options) => {
      const { url, stop } = await serve(options);
      expect((await fetch(url)).status).toBe(404);
      const tags = [...'abcdefghijklmnop'];
      const close = { connection: 'close' };
      await Promise.all(tags.map((tag) => fetch(`${url}/${tag}`, { method: 'POST', headers: close })));
      expect(((await (await fetch(url)).json()) as string[]).sort()).toEqual(tags);
      expect(await stop()).not.toMatch(/ERROR|CRITICAL|Traceback/);
    },
  );

  it.each([
    ['--preload', 'client.get("ana")', /INVALID_CONFIGURATION: .*forked.*--preload/],
    ['--worker-class gevent', '', /INVALID_CONFIGURATION: gevent.*gthread/],
    ['--worker-class gevent --preload', '', /INVALID_CONFIGURATION: gevent.*gthread/],
  ])('says why it cannot run under gunicorn %s %s', async (options, startUp, message) => {
    const { url, stop } = await serve(options, startUp);
    expect((await fetch(url, { headers: { connection: 'close' } })).status).toBe(500);
    expect(await stop()).toMatch(message);
  });
});
