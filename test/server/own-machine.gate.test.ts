import { join } from 'node:path';
import { credentials, Client as GrpcClient, type ServiceError, status } from '@grpc/grpc-js';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { freeAddress } from '../../bench/free-ports.js';
import { CONTROL_CALLS } from '../../src/api/control-calls.js';
import { CUSTOMER_STORE_SERVICE } from '../../src/api/customer-store-service.js';
import { type ConnectOptions, connect, connectAdmin, customer } from '../../src/client/index.js';
import type { StartNodeOptions } from '../../src/embedded.js';
import { CERTIFICATES } from '../support/certificates.js';
import { run } from '../support/command-line.js';
import { askHttp, messagesIn, openHttp } from '../support/http-api.js';
import { anyCall } from '../support/open-node.js';
import { FAR_HOST, fromAfar, simulateOtherMachine } from '../support/other-machine.js';
import { startRealNode } from '../support/real-node.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { waitUntil } from '../support/wait-until.js';

const TAGGED = { type: 'tagged', data: { tag: 'vip' } };
const FIRST_GRANT = 'ringfold access grant ops --operate';
const REFUSED = { code: 'UNAUTHENTICATED', message: expect.stringContaining(FIRST_GRANT) };
const ANYWHERE = '0.0.0.0:0';
const PUBLIC = { listen: ANYWHERE, controlListen: ANYWHERE, metricsListen: ANYWHERE, advertise: '127.0.0.1' };
const near = (address: string) => address.replace('0.0.0.0', '127.0.0.1');

async function start(options: StartNodeOptions = PUBLIC) {
  const node = await startRealNode({ partitions: 2, ...options });
  onTestFinished(() => node.stop());
  return node;
}

function closedLater<Opened extends { close(): unknown }>(opened: Opened): Opened {
  onTestFinished(async () => void (await opened.close()));
  return opened;
}

const clientAt = (address: string, options?: Partial<ConnectOptions>) =>
  closedLater(connect({ address, discover: false, ...options }));

/** Sends one empty message, which suits every kind of method, and returns the call's status. */
function statusOf(address: string, path: string): Promise<status> {
  const client = closedLater(new GrpcClient(address, credentials.createInsecure()));
  return new Promise((resolve) => {
    const end = (error: ServiceError | null) => resolve(error?.code ?? status.OK);
    client.makeUnaryRequest(path, Buffer.from, String, Buffer.alloc(0), end);
  });
}

beforeEach(() => simulateOtherMachine());

// Other systems have no second address on loopback.
describe.runIf(process.platform === 'linux')('without accounts', () => {
  it('a node refuses every gRPC method to another machine', async () => {
    const node = await start();
    const ports = [
      [node.address, CUSTOMER_STORE_SERVICE],
      [node.controlAddress, CONTROL_CALLS],
    ] as const;
    for (const [address, methods] of ports) {
      const paths = Object.values(methods).map(({ path }) => path);
      const statuses = await Promise.all(paths.map((path) => statusOf(fromAfar(address), path)));
      expect(paths.filter((_, at) => statuses[at] !== status.UNAUTHENTICATED)).toEqual([]);
      expect(await statusOf(fromAfar(address), '/grpc.health.v1.Health/Check')).toBe(status.OK);
    }
  });

  it('a node refuses every HTTP operation to another machine, whatever its headers claim', async () => {
    const node = await start();
    const headers = {
      host: 'localhost',
      forwarded: 'for=127.0.0.1',
      'x-forwarded-for': '127.0.0.1',
      'x-real-ip': '127.0.0.1',
    };
    for (const url of [node.httpUrl!, node.controlHttpUrl!]) {
      const { paths } = (await askHttp(fromAfar(url), 'GET /openapi.json')).json;
      expect(paths).toHaveProperty(['/v1/customers']);
      for (const [path, operations] of Object.entries<object>(paths))
        for (const method of Object.keys(operations)) {
          const line = `${method.toUpperCase()} ${path.replace(/\{\w+\}/g, 'x')}`;
          const { json } = await askHttp(fromAfar(url), line, { headers });
          expect(json, line).toMatchObject({ status: 401, detail: REFUSED.message });
        }
      expect((await askHttp(near(url), 'GET /v1/customers')).status).toBe(200);
      const rebound = { headers: { host: 'rebound.example' } };
      expect((await askHttp(near(url), 'GET /v1/customers', rebound)).status).toBe(421);
    }
    for (const page of ['healthz', 'metrics'])
      expect((await askHttp(`http://${fromAfar(node.metricsAddress)}`, `GET /${page}`)).status).toBe(200);
  });

  it('the client and the command name the first grant, and its token admits them', async () => {
    const node = await start();
    const [address, control] = [fromAfar(node.address), fromAfar(node.controlAddress)];
    await expect(clientAt(address).append('ana', TAGGED)).rejects.toMatchObject(REFUSED);
    const several = closedLater(connect({ addresses: [address, fromAfar((await start()).address)] }));
    await expect(several.get('ana')).rejects.toMatchObject(REFUSED);
    const grantAt = (at: string) =>
      run([...FIRST_GRANT.split(' ').slice(1), '--control', at], { connectAdmin });
    const refused = await grantAt(control);
    expect(refused.exitCode).toBe(10);
    expect(refused.stderr.replace(/\s+/g, ' ')).toContain(FIRST_GRANT);

    const token = (await grantAt(near(node.controlAddress))).stdout.trim();
    expect(await closedLater(connectAdmin({ address: control, token })).access.list()).toHaveLength(1);
  });

  it('a node ends the streams of other machines when the last account goes', async () => {
    const node = await start();
    const address = near(node.controlAddress);
    const rights = { operate: true, read: ['*'] };
    const { token } = await closedLater(connectAdmin(address)).access.grant('ops', rights);
    const client = clientAt(fromAfar(node.address), { token });
    await client.get('ana');
    const items = client.subscribe({ from: 'now' })[Symbol.asyncIterator]();
    await items.next();
    const headers = { authorization: `Bearer ${token}` };
    const feed = messagesIn(await openHttp(fromAfar(node.httpUrl!), 'GET /v1/feed?from=now', { headers }));
    await feed.next();

    await closedLater(connectAdmin({ address, token })).access.turnOff();
    await clientAt(near(node.address)).append('ana', TAGGED);
    await expect(items.next()).rejects.toMatchObject(REFUSED);
    const rest = [];
    for await (const { json } of feed) rest.push(json);
    expect(rest).toMatchObject([{ code: 'UNAUTHENTICATED' }]);
    await expect(client.get('ana')).rejects.toMatchObject(REFUSED);
  });

  it('a client of another machine outlasts an empty store at the address of its cluster', async () => {
    const listen = fromAfar(await freeAddress());
    const own = {
      listen,
      controlListen: '127.0.0.1:0',
      ephemeral: false,
      dataDir: await temporaryDirectory(),
    };
    const node = await start(own);
    const rights = { operate: true, read: ['*'], append: ['*'] };
    const { token } = await closedLater(connectAdmin(node.controlAddress)).access.grant('ops', rights);
    const client = clientAt(listen, { token });
    const items = client.subscribe({ from: 'now' })[Symbol.asyncIterator]();
    await items.next();
    const next = items.next();
    next.catch(() => undefined);
    await node.stop();

    const empty = await start({ listen, controlListen: '127.0.0.1:0' });
    await waitUntil(async () => {
      const error = await client.get('ana', { deadlineMs: 300 }).catch((thrown) => thrown);
      expect(error).toMatchObject({ code: expect.not.stringMatching('UNAUTHENTICATED') });
      return error.code === 'UNAVAILABLE' && error.message.includes('Start the node with its former data');
    }, 'the advice');
    await empty.stop();
    await start(own);
    await client.append('ana', TAGGED);
    expect((await next).done).toBe(false);
  });

  it('a node warns of missing TLS only once other machines can reach its data', async () => {
    const node = await start();
    const lacks = async () => (await node.admin.describeNode(anyCall)).portsLack ?? [];
    expect(await lacks()).toEqual([]);
    await closedLater(connectAdmin(near(node.controlAddress))).access.grant('ops', { operate: true });
    expect(await lacks()).toEqual(['TLS']);
  });

  it('a node warns of open ports unless each one with data is published on loopback', async () => {
    const ports = ['listen', 'controlListen', 'httpListen', 'controlHttpListen', 'peerListen'];
    const lacksWith = async (published: Record<string, string | undefined>, more = {}) => {
      const options = { ...PUBLIC, insecure: true, publishedAddress: [] as string[], ...more };
      for (const [at, port] of ports.entries()) {
        const address = await freeAddress();
        Object.assign(options, { [port]: address.replace('127.0.0.1', '0.0.0.0') });
        const host = port in published ? published[port] : 'localhost';
        if (host !== undefined) options.publishedAddress.push(`${address}=${host}:${8000 + at}`);
      }
      await using node = await startRealNode({ partitions: 1, ...options });
      return (await node.admin.describeNode(anyCall)).portsLack ?? [];
    };
    expect(await lacksWith({})).toEqual([]);
    expect(await lacksWith({ listen: 'shop.example' })).toEqual(['access control', 'TLS']);
    for (const port of ports)
      expect(await lacksWith({ [port]: undefined }), port).toEqual(['access control', 'TLS']);
    const gossipKey = [Buffer.alloc(32, 7).toString('base64')];
    expect(await lacksWith({ peerListen: undefined }, { gossipKey })).toEqual([]);
  });

  it('--insecure and a verified certificate admit another machine, and TLS alone does not', async () => {
    await clientAt(fromAfar((await start({ ...PUBLIC, insecure: true })).address)).append('ana', TAGGED);
    const pem = (name: string) => join(import.meta.dirname, '../support/certificates', `${name}.pem`);
    const files = { ...PUBLIC, tlsCert: pem('node'), tlsKey: pem('node-key') };
    // The node's certificate does not name `FAR_HOST`, and the client checks that.
    const tls = { ca: CERTIFICATES.authority, servername: 'localhost' };
    const { certificate: cert, privateKey: key } = CERTIFICATES.client;
    const statusAt = async (options: StartNodeOptions) => {
      const url = fromAfar((await start(options)).httpUrl!);
      return (await askHttp(url, 'GET /v1/customers', { ...tls, cert, key })).status;
    };
    expect(await statusAt(files)).toBe(401);
    expect(await statusAt({ ...files, tlsCa: pem('authority') })).toBe(200);
  });

  it("a caller's own node forwards to the nodes that refuse it", async () => {
    const own = await start({ partitions: 4 });
    const far = await start({
      listen: `${FAR_HOST}:0`,
      controlListen: `${FAR_HOST}:0`,
      join: [own.gossipAddress!],
    });
    const admin = closedLater(connectAdmin(own.controlAddress));
    const isShared = async () =>
      (await admin.listPartitions()).partitions.some(({ leaderNodeId }) => leaderNodeId === far.nodeId);
    await waitUntil(isShared, 'the far node leads a partition');
    await expect(clientAt(far.address).get('ana')).rejects.toMatchObject(REFUSED);

    const ids = Array.from({ length: 16 }, (_, at) => `customer-${at}`);
    const client = clientAt(own.address, { discover: true });
    const seen = new Set<string>();
    const consumer = clientAt(own.address, { discover: true })
      .for(customer)
      .consume('mail', { from: 'beginning' }, ({ customerId }) => void seen.add(customerId));
    // One event at a time makes the consumer ask again after it has connected to the far node.
    for (const id of ids) {
      await client.append(id, TAGGED);
      await waitUntil(() => seen.has(id), `the event of ${id} is consumed`);
    }
    await consumer.close();
    const listed = closedLater(connect({ addresses: [far.address, own.address] }));
    for (const id of ids) await listed.remove(id);

    const { stdout } = await run(['status', '--json', '--control', own.controlAddress], { connectAdmin });
    expect(JSON.parse(stdout).members).toMatchObject([{ answered: true }, { answered: true }]);
  });
});
