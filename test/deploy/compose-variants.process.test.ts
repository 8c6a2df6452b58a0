import { execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { hasNamespaces } from '../support/network-namespaces.js';
import { reportNotInstalled, reportNotTested } from '../support/not-tested.js';
import { finished } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { waitUntil } from '../support/wait-until.js';
import { PYTHON, startClient } from './compose-client.js';
import { readComposeFiles } from './compose-file.js';
import { ComposeProject } from './compose-project.js';

const FILE = 'docker-compose.yml';
const KEY = Buffer.alloc(32, 7).toString('base64');
const RINGFOLD = [process.execPath, resolve('dist/main.js')];
const RECEIVER = `
http.createServer(async (request, response) => {
  console.log(request.url, (await request.toArray()).join(''));
  response.end();
}).listen(8080, () => console.log('listening'));`;
/** Asks for routes as a client that sends no cluster id. */
const UNCHECKED_ROUTES = `
import { Client, credentials } from '@grpc/grpc-js';
const client = new Client('127.0.0.1:7400', credentials.createInsecure());
client.makeServerStreamRequest('/ringfold.v1.CustomerStore/WatchRoutes', Buffer.from, String, '').on('data', (routes) => {
  console.log(routes.match(/(ringfold-.|127.0.0.1):..../g).sort().join());
  process.exit();
});`;

const hasPython = spawnSync(PYTHON, ['-c', 'import grpc, google.protobuf']).status === 0;
if (!hasPython) reportNotInstalled(`grpc for ${PYTHON} (see clients/python/README.md)`);
const released = spawnSync('git', ['show', `5e721a1b:${FILE}`]);
if (released.status !== 0) reportNotTested('the released Compose file', 'the clone lacks its commit');

describe.runIf(hasNamespaces())(FILE, () => {
  it.runIf(hasPython)('serves the host, containers and a forwarder when the first node stops', async () => {
    const file = readComposeFiles([FILE, 'deploy/docker-compose.forward.yml'], {
      FORWARD_ARGUMENTS: 'tags --url http://127.0.0.1:8080/in?a=1&b=2;c --type tagged --from-beginning',
      RINGFOLD_WEBHOOK_SECRET: `whsec_${KEY}`,
    });
    const project = await ComposeProject.create(file);
    const receiver = project.network.spawn('forward', [process.execPath, '--eval', RECEIVER]);
    await once(receiver.stdout!, 'data');
    const posted = textOf(receiver.stdout!);
    await project.up(file);
    await project.nodes[0]!.exec('ringfold', 'append', 'customer-0', 'registered', '{}');
    const python = startClient(project, { language: 'python' });
    await python.tagAll('before');
    const clients = [
      python,
      startClient(project, { address: 'localhost:7400' }),
      startClient(project, { container: 'forward', address: 'ringfold-1:7400' }),
      startClient(project, { container: 'ringfold-2' }),
    ];
    for (const client of clients) await client.untilDirect();
    await waitUntil(() => posted().includes('"before"'), 'the first events');

    await project.nodes[0]!.stop();
    await python.tagAll('meanwhile');
    for (const client of clients) expect(await client.tags()).toEqual(['before,meanwhile']);
    await waitUntil(() => posted().includes('"meanwhile"'), 'later events');
    expect(posted()).toMatch(/^\/in\?a=1&b=2;c /);
    expect(posted()).not.toContain('registered');
  });

  it('gives right answers if published addresses lead to another node or cluster', async () => {
    const file = readComposeFiles([FILE]);
    for (const { environment } of file.services)
      environment.RINGFOLD_PUBLISHED_ADDRESS =
        'ringfold-1:7400=127.0.0.1:7400,ringfold-2:7400=127.0.0.1:7420,ringfold-3:7400=127.0.0.1:7500';
    const project = await ComposeProject.create(file);
    const stranger = project.onHost([...RINGFOLD, 'start', '--ephemeral', '--listen', '127.0.0.1:7500']);
    await Promise.all([once(stranger.stdout!, 'data'), project.up(file)]);
    const client = startClient(project);
    for (const tag of ['a', 'b', 'c']) await client.tagAll(tag);
    expect(await client.tags()).toEqual(['a,b,c']);
    const unchecked = project.onHost([process.execPath, '--input-type=module', '--eval', UNCHECKED_ROUTES]);
    expect((await finished(unchecked)).stdout).toBe('ringfold-1:7400,ringfold-2:7400,ringfold-3:7400\n');
    const tail = ['tail', '--from-beginning', '--until-caught-up', '--address', '127.0.0.1:7500'];
    expect(await finished(project.onHost([...RINGFOLD, ...tail]))).toMatchObject({ exitCode: 0, stdout: '' });
  });

  it.runIf(released.status === 0)('starts on the volumes of the released file, without its key', async () => {
    const path = join(await temporaryDirectory(), FILE);
    writeFileSync(path, released.stdout);
    const [earlier, file] = [
      readComposeFiles([path], { RINGFOLD_GOSSIP_KEY: KEY }),
      readComposeFiles([FILE]),
    ];
    expect(file.services.flatMap(({ ports }) => ports)).toEqual(
      earlier.services.flatMap(({ ports }) => ports),
    );
    const project = await ComposeProject.create(file);
    // That file is from before nodes refused other machines, and here it runs today's code.
    for (const { environment } of earlier.services) environment.RINGFOLD_INSECURE = 'true';
    await project.up(earlier);
    await startClient(project).tagAll('before');
    await project.down();
    await project.up(file);
    expect(await startClient(project).tagAll('later')).toEqual(['before,later']);
  });
});

describe('the service `setup`', () => {
  const setUp = (kind: string, directory: string, name: string, env = {}) => {
    execFileSync(process.execPath, ['scripts/compose-secrets.mjs', kind, directory], { env });
    expect(statSync(join(directory, name)).mode & 0o077).toBe(0);
    return readFileSync(join(directory, name), 'utf8');
  };

  it('gives each cluster its own key, and keeps it until a valid one is exported', async () => {
    const [one, other] = [await temporaryDirectory(), await temporaryDirectory()];
    const keyOf = (directory: string, RINGFOLD_GOSSIP_KEY = '') =>
      JSON.parse(setUp('cluster-key', directory, 'ringfold.json', { RINGFOLD_GOSSIP_KEY })).gossipKey;
    const key = keyOf(one);
    expect(keyOf(other)).not.toBe(key);
    expect([keyOf(one), keyOf(one, 'typo'), keyOf(one, KEY), keyOf(one)]).toEqual([key, key, KEY, KEY]);
  });

  it('keeps the first password, as the database does', async () => {
    const directory = await temporaryDirectory();
    for (const POSTGRES_PASSWORD of ['a:b\\c', '', 'other'])
      expect(setUp('postgres-password', directory, 'pgpass', { POSTGRES_PASSWORD })).toBe(
        '*:*:*:*:a\\:b\\\\c\n',
      );
  });
});

/** Returns a function that returns the stream's text so far. */
function textOf(stream: NodeJS.ReadableStream): () => string {
  const chunks: Buffer[] = [];
  stream.on('data', (chunk) => chunks.push(chunk));
  return () => chunks.join('');
}
