import { type ChildProcess, spawn } from 'node:child_process';
import { createServer } from 'node:http';
import { type AddressInfo, createServer as createTcpServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { jetstreamManager } from '@nats-io/jetstream';
import { connect as connectToNats } from '@nats-io/transport-node';
import { Webhook } from 'standardwebhooks';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../bench/free-ports.js';
import { connect } from '../../src/client/index.js';
import { hasProgram } from '../support/not-tested.js';
import { startRingfold } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

/** The NATS client gives up after this many attempts, unless it is told otherwise. */
const DEFAULT_RECONNECTS_MAX = 10;

const placed = (orderId: string) => ({
  type: 'order-placed',
  data: { orderId, itemCount: 1, total: { amountMinor: 4990, currency: 'EUR' } },
});

function run(command: string, args: readonly string[], env = {}): ChildProcess {
  const child = spawn(command, args, { stdio: 'ignore', env: { ...process.env, ...env } });
  onTestFinished(() => void child.kill('SIGKILL'));
  return child;
}

const example = (name: string, args: readonly string[], env?: object) =>
  run(process.execPath, [fileURLToPath(new URL(`../../examples/${name}`, import.meta.url)), ...args], env);

const ended = (child: ChildProcess) => new Promise<number | null>((resolve) => child.once('exit', resolve));

describe('examples/webhook.mjs', () => {
  it('sends each order signed, and again after a failure or a redirect', async () => {
    const secret = `whsec_${Buffer.alloc(32, 7).toString('base64')}`;
    const statuses = [503, 301, 204];
    const received: { request: string; headers: Record<string, string>; body: string }[] = [];
    const server = createServer(async (request, response) => {
      const body = await text(request);
      const headers = request.headers as Record<string, string>;
      received.push({ request: `${request.method} ${request.url}`, headers, body });
      response.writeHead(statuses.shift() ?? 204, { location: '/moved' }).end();
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => void server.close());
    const node = await startRingfold(await temporaryDirectory());
    await using client = connect(node.address);
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/orders`;
    const program = example('webhook.mjs', [node.address], { WEBHOOK_URL: url, WEBHOOK_SECRET: secret });
    await expect.poll(async () => (await client.consumers.list()).length).toBe(1);
    await client.append('ana', [{ type: 'tagged', data: { tag: 'vip' } }, placed('A-1')]);
    await expect.poll(() => received.length).toBe(3);

    expect(received.map(({ request }) => request)).toEqual(Array(3).fill('POST /orders'));
    expect(new Set(received.map(({ headers }) => headers['webhook-id'])).size).toBe(1);
    for (const { body, headers } of received) {
      const verified = new Webhook(secret).verify(body, headers);
      expect(verified).toMatchObject({ type: 'order-placed', customerId: 'ana', data: { orderId: 'A-1' } });
    }
    program.kill('SIGTERM');
    expect(await ended(program)).toBe(0);
  });
});

describe.runIf(hasProgram('nats-server'))('examples/nats.mjs', () => {
  it('publishes all events, also after an outage that outlasts the default attempts to reconnect', async () => {
    const [port] = await freePorts(1);
    const args = ['--addr', '127.0.0.1', '--port', String(port), '-js', '-sd', await temporaryDirectory()];
    const first = run('nats-server', args);
    const servers = `nats://127.0.0.1:${port}`;
    const subjects = async () => {
      const nats = await connectToNats({ servers });
      try {
        const { streams } = await jetstreamManager(nats);
        return (await streams.info('customers', { subjects_filter: '>' })).state.subjects;
      } finally {
        await nats.close();
      }
    };
    await expect.poll(() => connectToNats({ servers }).then((nats) => nats.close())).toBeUndefined();
    const node = await startRingfold(await temporaryDirectory());
    await using client = connect(node.address);
    for (const orderId of ['A-1', 'A-2']) await client.append('ana', placed(orderId));
    await client.append('ana', { type: 'Page Viewed', data: {} }, { aggregate: 'activity' });
    const program = example('nats.mjs', [node.address, servers]);
    await expect.poll(subjects).toEqual({ 'customers.order-placed': 2, 'customers.Page_Viewed': 1 });

    first.kill('SIGTERM');
    await ended(first);
    await client.append('ana', placed('A-3'));
    await refuseConnections(port!, DEFAULT_RECONNECTS_MAX + 1);
    run('nats-server', args);
    await expect.poll(subjects).toEqual({ 'customers.order-placed': 3, 'customers.Page_Viewed': 1 });
    program.kill('SIGTERM');
    expect(await ended(program)).toBe(0);
  });
});

/** Takes a port, and ends this many connections to it at once. */
async function refuseConnections(port: number, count: number): Promise<void> {
  let refused = 0;
  const server = createTcpServer((socket) => {
    refused++;
    socket.destroy();
  }).listen(port, '127.0.0.1');
  onTestFinished(() => void server.close());
  await expect.poll(() => refused).toBeGreaterThanOrEqual(count);
  await new Promise((resolve) => server.close(resolve));
}
