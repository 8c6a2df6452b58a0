import { spawnSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { existsSync } from 'node:fs';
import { chmod, mkdir, readdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { freeAddress } from '../../bench/free-ports.js';
import { connect } from '../../src/client/index.js';
import { CERTIFICATES } from '../support/certificates.js';
import { dataPlaneByReflection } from '../support/data-plane-by-reflection.js';
import { hasProgram, reportNotTested } from '../support/not-tested.js';
import { finished, runRingfold, spawnRingfold, startRingfold } from '../support/ringfold-process.js';
import { silentSocket, silentStreams } from '../support/silent-clients.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const NOBODY = 65_534;
const isRoot = process.getuid?.() === 0;
if (!isRoot) reportNotTested('a file of another user', 'only root may become another user');
const canDropRights = isRoot && hasProgram('setpriv');
const hasFullDevice = existsSync('/dev/full');
if (!hasFullDevice) reportNotTested('output that cannot be written', 'there is no /dev/full');

/** What `start` says when it cannot. */
async function startFails(
  directory: string,
  ...args: string[]
): Promise<{ code: string; message: string; exitCode: number }> {
  const options = ['--json', '--data-dir', directory, '--listen', '127.0.0.1:0'];
  const { exitCode, stderr } = await runRingfold('start', ...options, ...args);
  const { error } = JSON.parse(stderr) as { error: { code: string; message: string } };
  return { ...error, exitCode: exitCode ?? -1 };
}

describe('a node process', () => {
  it('gives its whole data plane to a client that knows only what reflection tells', async () => {
    const node = await startRingfold(await temporaryDirectory());
    await dataPlaneByReflection(node.address, { hasIndexes: true });
    expect((await node.kill('SIGTERM')).exitCode).toBe(0);
  });

  it('has everything again after it was killed', async () => {
    const directory = await temporaryDirectory();
    let node = await startRingfold(directory);
    let client = connect({ address: node.address });
    await client.append('ada', { type: 'tagged', data: { tag: 'vip' } }, { expected: 'no_stream' });
    await node.kill('SIGKILL');
    await client.close();
    node = await startRingfold(directory, { args: ['--log-level', 'info', '--log-format', 'text'] });
    expect(node.log()).toMatch(/^\d\d:\d\d:\d\d info {2}serving clients on /);
    client = connect({ address: node.address });
    expect(await client.get('ada')).toMatchObject({
      status: 'found',
      revision: 0n,
      state: { tags: ['vip'] },
    });
    await client.close();
    await node.kill('SIGKILL');
  });

  // Linux has a device that is always full.
  it.runIf(hasFullDevice)('serves on when nothing that it says can be written', async () => {
    const address = await freeAddress(8);
    const others = ['control', 'peer', 'gossip', 'metrics'].flatMap((port) => [
      `--${port}-listen`,
      '127.0.0.1:0',
    ]);
    const words = ['start', '--ephemeral', '--listen', address, ...others, '--log-level', 'debug'];
    const node = spawnRingfold(words, ['sh', '-c', 'exec "$@" >/dev/full 2>&1', 'sh']);
    const ended = finished(node);
    await using client = connect({ address, deadlineMs: 30_000 });
    await client.append('ada', { type: 'tagged', data: { tag: 'vip' } });
    node.kill('SIGTERM');
    expect(await ended).toMatchObject({ exitCode: 0, signal: null });
  });

  it('goes on after requests that are wrong in every way', async () => {
    const node = await startRingfold(await temporaryDirectory());
    await using client = connect({ address: node.address });
    const attempts = [
      client.append('ada', { type: 'unheard-of', data: {} }),
      client.append('ada', { type: 'tagged', data: { tag: '' } }),
      client.append('ada', []),
      client.append('ada', { type: 'tagged', data: { tag: 'a' } }, { aggregate: 'unknown' }),
      client.append('ada', { type: 'note-added', data: { text: 'x'.repeat(2 ** 20) } }),
      client.append('', { type: 'tagged', data: { tag: 'a' } }),
      client.append('ada', { type: 'tagged', data: { tag: 'a' } }, { expected: 5 }),
      client.get('ada', { aggregate: 'unknown' }),
    ];
    const codes = (await Promise.allSettled(attempts)).map(
      (one) => (one as PromiseRejectedResult).reason.code,
    );
    expect(codes).toEqual([
      'UNKNOWN_EVENT',
      'INVALID_EVENT',
      'INVALID_ARGUMENT',
      'UNKNOWN_AGGREGATE',
      'REQUEST_TOO_LARGE',
      'INVALID_ARGUMENT',
      'REVISION_CONFLICT',
      'UNKNOWN_AGGREGATE',
    ]);
    expect((await client.get('ada')).status).toBe('not_found');
    await node.kill('SIGKILL');
  });
});

describe.each([
  ['in plain text', false],
  ['with TLS', true],
])('a node that serves %s', (_how, isTls) => {
  it('ends at once when it is told to, whoever is connected and silent', async () => {
    const certificate = (name: string) => join(import.meta.dirname, '../support/certificates', `${name}.pem`);
    const args = isTls ? ['--tls-cert', certificate('node'), '--tls-key', certificate('node-key')] : [];
    const node = await startRingfold(await temporaryDirectory(), { args });
    const { address, controlAddress, peerAddress, metricsAddress } = node;
    const tls = isTls ? { certificateAuthorities: CERTIFICATES.authority } : undefined;
    await using client = connect({ address, tls });
    // More than HTTP/2 lets anybody send who is not read.
    const note = { type: 'note-added', data: { text: 'x'.repeat(1_900) } };
    await client.appendMany(Array.from({ length: 100 }, () => ({ customerId: 'ada', events: note })));
    await silentStreams(address, isTls);
    for (const port of [address, controlAddress, peerAddress, metricsAddress]) await silentSocket(port);
    const reportedAtMs = performance.now();
    expect(await node.kill('SIGTERM')).toMatchObject({ exitCode: 0, signal: null });
    // The grace for calls under way would be 5 s.
    expect(performance.now() - reportedAtMs).toBeLessThan(3_000);
  });
});

describe('where no node is running', () => {
  it.each([
    ['get', 'alice', '--address'],
    ['status', '--control'],
  ])('ringfold %s says so at once', async (...words) => {
    const address = await freeAddress();
    // With the time that a client would wait for it, this would never end.
    const { exitCode, stderr } = await runRingfold(...words, address, '--deadline', '1h');
    expect(exitCode).toBe(5);
    expect(stderr).toContain(`${address}: no node is running there`);
  });
});

describe('a node that cannot start says why:', () => {
  it('the data directory is in use by another process', async () => {
    const directory = await temporaryDirectory();
    const node = await startRingfold(directory);
    expect(await startFails(directory)).toMatchObject({ code: 'DATA_DIRECTORY_IN_USE', exitCode: 5 });
    await node.kill('SIGKILL');
  });

  it('the data directory is of another format, or of something else', async () => {
    const directory = await temporaryDirectory();
    await writeFile(join(directory, 'ringfold.json'), '{"format":99}');
    const code = 'DATA_DIRECTORY_UNSUPPORTED';
    expect(await startFails(directory)).toMatchObject({
      code,
      message: expect.stringContaining('says format 99'),
    });
    const photos = await temporaryDirectory();
    await mkdir(join(photos, 'holiday'));
    expect(await startFails(photos)).toMatchObject({ code, message: expect.stringContaining('not empty') });
  });

  it('the data directory cannot be made', async () => {
    const directory = await temporaryDirectory();
    const file = join(directory, 'file');
    await writeFile(file, '');
    for (const path of [file, join(file, 'below')]) {
      const said = await startFails(path);
      expect(said).toMatchObject({ code: 'INVALID_CONFIGURATION', exitCode: 2 });
      expect(said.message).toContain(`${path} cannot be used`);
    }
    if (process.platform === 'linux') {
      expect(await startFails('/proc/ringfold/data')).toMatchObject({ code: 'INVALID_CONFIGURATION' });
    }
  });

  it.skipIf(!canDropRights)('a file of the store belongs to somebody else, which is no damage', async () => {
    const directory = await temporaryDirectory();
    await (await startRingfold(directory)).kill('SIGTERM');
    const names = await readdir(join(directory, 'store'));
    const log = join(directory, 'store', names.find((name) => name.endsWith('.log'))!);
    // Root may read everything, so the command runs as another user.
    spawnSync('chown', ['-R', String(NOBODY), directory]);
    await chmod(log, 0o000);
    const asNobody = ['setpriv', `--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups'];
    for (const command of ['start', 'recover']) {
      const words = [command, '--json', '--data-dir', directory];
      const { exitCode, stderr } = await finished(spawnRingfold(words, asNobody));
      expect(exitCode).toBe(2);
      const message = expect.stringContaining(`permission denied (${log})`);
      expect(JSON.parse(stderr).error).toMatchObject({ code: 'INVALID_CONFIGURATION', message });
    }
  });

  it('a port is in use, of which there was no store yet, and is none now', async () => {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as { port: number };
    const directory = join(await temporaryDirectory(), 'data');
    for (const flag of ['--listen', '--metrics-listen']) {
      expect(await startFails(directory, flag, `127.0.0.1:${port}`), flag).toMatchObject({
        code: 'ADDRESS_IN_USE',
        message: expect.stringContaining(String(port)),
      });
      expect(existsSync(directory), flag).toBe(false);
    }
    server.close();
  });

  it('the UDP port of gossip is in use', async () => {
    const socket = createSocket('udp4');
    await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve));
    const { port } = socket.address();
    const directory = join(await temporaryDirectory(), 'data');
    expect(await startFails(directory, '--gossip-listen', `127.0.0.1:${port}`)).toMatchObject({
      code: 'ADDRESS_IN_USE',
      message: expect.stringContaining(String(port)),
    });
    expect(existsSync(directory)).toBe(false);
    socket.close();
  });

  it('the model does not load', async () => {
    const directory = await temporaryDirectory();
    const model = join(directory, 'model.ts');
    await writeFile(model, 'export default 42;');
    const data = join(directory, 'data');
    expect(await startFails(data, '--model', model)).toMatchObject({ code: 'INVALID_MODEL' });
    const missing = join(directory, 'missing.ts');
    expect(await startFails(data, '--model', missing)).toMatchObject({ code: 'INVALID_MODEL' });
  });

  it('an option is not what it may be', async () => {
    expect(await startFails(await temporaryDirectory(), '--partitions', '0')).toMatchObject({
      code: 'INVALID_CONFIGURATION',
      message: expect.stringContaining('--partitions must be an integer from 1 to 4096'),
      exitCode: 2,
    });
  });
});

describe('a model file', () => {
  it('adds an aggregate to the node, and does not keep it from ending', async () => {
    const directory = await temporaryDirectory();
    const model = join(directory, 'wishlist.ts');
    await writeFile(
      model,
      `import { defineAggregate, z } from 'ringfold/model';
       setInterval(() => undefined, 1000);
       export const wishlist = defineAggregate({
         type: 'wishlist', stateVersion: 1, initial: { items: [] as string[] },
         events: { 'item-added': {
           schema: z.strictObject({ sku: z.string().min(1) }),
           fold: (state, { data }) => ({ items: [...state.items, data.sku] }),
         } },
       });`,
    );
    const node = await startRingfold(join(directory, 'data'), { args: ['--model', model] });
    await using client = connect({ address: node.address });
    await client.append('ada', { type: 'item-added', data: { sku: 'b-1' } }, { aggregate: 'wishlist' });
    const lookup = await client.get('ada', { aggregate: 'wishlist' });
    expect(lookup).toMatchObject({ status: 'found', state: { items: ['b-1'] } });
    expect(await node.kill('SIGTERM')).toMatchObject({ exitCode: 0 });
  });
});
