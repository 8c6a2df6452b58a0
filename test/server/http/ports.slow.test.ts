import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../../bench/free-ports.js';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { encodeCheckpoint } from '../../../src/codec/checkpoint.js';
import { parseConfig } from '../../../src/config.js';
import { OPEN_GATE } from '../../../src/core/access/authentication-gate.js';
import type { CustomerStore } from '../../../src/core/customer-store.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { createModel } from '../../../src/core/model/model.js';
import { NO_BYTES, utf8Bytes } from '../../../src/lib/binary/bytes.js';
import { Admission, CONTROL_LIMITS } from '../../../src/server/admission.js';
import { type HttpServerOptions, startHttpServer } from '../../../src/server/http/http-server.js';
import { ABANDONED_CALLS_MAX, MemoryBudget } from '../../../src/server/memory-budget.js';
import { startHttpPorts } from '../../../src/wiring/http-ports.js';
import { CERTIFICATES } from '../../support/certificates.js';
import { dispatcherOf } from '../../support/fake-dispatcher.js';
import { askHttp, openHttp } from '../../support/http-api.js';
import { ManualClock } from '../../support/manual-clock.js';
import { anyCall } from '../../support/open-node.js';
import { startRealNode } from '../../support/real-node.js';
import { RecordingLogger } from '../../support/recording-logger.js';
import { repeatUntil, waitUntil } from '../../support/wait-until.js';
import { abandonedCall } from '../hoarders.js';

const services = () => ({
  gate: OPEN_GATE,
  calls: dispatcherOf({}).calls,
  model: createModel([]),
  ports: { client: 1, control: 2 },
  clock: systemClock,
  logger: new RecordingLogger(),
});

async function serve(options: Partial<HttpServerOptions>, store: Partial<CustomerStore> = {}) {
  const server = await startHttpServer({
    ...services(),
    calls: dispatcherOf(store).calls,
    listen: '127.0.0.1:0',
    hosts: [],
    origins: [],
    softwareVersion: '1',
    consoleDirectory: '',
    ...options,
  });
  onTestFinished(() => server.close(0));
  return server;
}

function unfinishedBody(port: number, lengthBytes = 999) {
  const socket = connect(port, '127.0.0.1');
  socket.write(
    `PUT /v1/customers/a/values/b HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\ncontent-length: ${lengthBytes}\r\n\r\n${' '.repeat(100)}`,
  );
  return socket;
}

describe('an HTTP port', () => {
  it('refuses requests while too many still run for callers who have gone', async () => {
    const budget = new MemoryBudget(systemClock, new RecordingLogger());
    const stuck = Promise.withResolvers<void>();
    let startedCount = 0;
    const get = async () => {
      startedCount++;
      await stuck.promise;
      return { status: 'not_found', sessionToken: '' } as const;
    };
    const { port, url } = await serve({ budget }, { get });
    // All but two come from other ports, because thousands of connections would take long.
    const others = Array.from({ length: ABANDONED_CALLS_MAX - 2 }, () => abandonedCall(budget));
    const ask = (query: string) => {
      const socket = connect(port, '127.0.0.1');
      socket.write(`GET /v1/customers/ana${query} HTTP/1.1\r\nhost: localhost\r\n\r\n`);
      return socket;
    };
    const cancelled = ask('');
    await waitUntil(() => startedCount === 1, 'the first lookup runs');
    const expired = ask('?deadlineMs=50');
    expect(String(await once(expired, 'data'))).toContain('DEADLINE_EXCEEDED');
    for (const socket of [cancelled, expired]) socket.destroy();
    await waitUntil(() => budget.abandonedCalls === ABANDONED_CALLS_MAX, 'both connections have closed');
    const refused = await askHttp(url, 'GET /v1/customers/ana');
    expect([refused.json.code, startedCount]).toEqual(['RESOURCE_EXHAUSTED', 2]);
    stuck.resolve();
    for (const call of others) call.endWork();
    await waitUntil(() => budget.abandonedCalls === 0, 'the calls have ended');
    expect((await askHttp(url, 'GET /v1/customers/ana')).status).toBe(404);
  });

  it('gives up a body that is never finished', async () => {
    const logger = new RecordingLogger();
    const { port } = await serve({ logger, limits: { arrivalMsMax: 200 } });
    expect(await text(unfinishedBody(port))).toMatch(/^HTTP\/1.1 408 .*"code":"REQUEST_TIMEOUT"/s);
    expect(logger.lines).toEqual([]);
  });

  it('bounds unfinished bodies together, and frees their room', async () => {
    // The clock stands still, so that no stalled connection is closed.
    const { port, url } = await serve({ clock: new ManualClock() });
    const body = `[]${' '.repeat(100_000)}`;
    const answers = async (status: number) =>
      (await askHttp(url, 'POST /v1/customers/a/events', { body })).status === status;
    expect(await answers(400)).toBe(true);
    const sockets = Array.from({ length: 100 }, () => unfinishedBody(port, 1_000_000));
    await waitUntil(() => answers(429));
    for (const socket of sockets) socket.destroy();
    await waitUntil(() => answers(400));
  });

  it('answers at the deadline, even if the store does not', async () => {
    const { url } = await serve({}, { get: () => new Promise(() => undefined) });
    expect((await askHttp(url, 'GET /v1/customers/a?deadlineMs=10')).status).toBe(504);
  });

  it('leaves no timer behind when it closes', async () => {
    const clock = new ManualClock();
    const server = await serve({ clock });
    await askHttp(server.url, 'GET /v1/me');
    await server.close(5000);
    expect(clock.timersLeft).toBe(0);
  });

  it('puts the id of the request on every kind of answer', async () => {
    const origin = 'https://shop.example.com';
    const { url } = await serve({ origins: [origin] });
    const answers = [];
    for (const line of [
      'GET /v1/me',
      'HEAD /openapi.json',
      'OPTIONS /v1/me',
      'GET /v1/customers/%',
      'PUT /v1/me',
      'GET /none',
    ]) {
      const { status, headers } = await askHttp(url, line, { headers: { origin, 'x-request-id': 'one' } });
      answers.push(`${status} ${headers['x-request-id']}`);
    }
    expect(answers).toEqual([200, 200, 204, 400, 405, 404].map((status) => `${status} one`));
  });

  it('refuses a foreign host name each time, also after a known one', async () => {
    const { url } = await serve({ hosts: ['known'] });
    const statuses = [];
    for (const host of ['known', 'foreign', 'foreign', 'known'])
      statuses.push((await askHttp(url, 'GET /v1/me', { headers: { host } })).status);
    expect(statuses).toEqual([200, 421, 421, 200]);
  });

  it('closes a connection that sends too many requests ahead', async () => {
    const { port } = await serve(
      { limits: { pipelinedRequestsMax: 2 } },
      { get: () => new Promise(() => undefined) },
    );
    const socket = connect(port, '127.0.0.1');
    socket.write('GET /v1/customers/a HTTP/1.1\r\nhost: localhost\r\n\r\n'.repeat(3));
    expect(await text(socket)).toBe('');
  });

  it('closes connections beyond its limit', async () => {
    const { port, url } = await serve({ limits: { connectionsMax: 1 } });
    await once(connect(port, '127.0.0.1'), 'connect');
    await expect(askHttp(url, 'GET /v1/me')).rejects.toThrow();
  });

  it('holds little for a feed that is not read, and frees its place in time', async () => {
    const event = {
      customerId: 'a',
      aggregateType: 'customer',
      revision: 0,
      type: 'large',
      version: 1,
      occurredAtMs: 0,
      recordedAtMs: 0,
      data: utf8Bytes(`"${'x'.repeat(2 ** 20)}"`),
      metadata: NO_BYTES,
      appendId: new Uint8Array(16),
    };
    const checkpoint = encodeCheckpoint({ clusterId: 'c', cursors: new Map() });
    let sentMebibytes = 0;
    let isOver = false;
    async function* subscribe() {
      try {
        for (; sentMebibytes < 100; sentMebibytes++)
          yield { events: [{ event, partition: 0, cursor: NO_BYTES }], checkpoint, caughtUp: false };
      } finally {
        isOver = true;
      }
    }
    const clock = new ManualClock();
    const { url } = await serve({ clock, limits: { feedsMax: 1 } }, { subscribe });
    await openHttp(url, 'GET /v1/feed');
    expect(await askHttp(url, 'GET /v1/feed')).toMatchObject({
      status: 429,
      headers: { 'retry-after': '1' },
    });
    await repeatUntil(async () => {
      await clock.advance(1000);
      return isOver;
    });
    expect(sentMebibytes).toBeLessThan(32);
    expect((await askHttp(url, 'GET /v1/feed?limit=1')).status).toBe(200);
  });

  it('limits the searches for the latest events, and frees the place of one that fails', async () => {
    const failures: (() => void)[] = [];
    async function* subscribe() {
      yield await new Promise<never>((_, reject) =>
        failures.push(() => reject(new RingfoldError('UNAVAILABLE', 'no leader'))),
      );
    }
    const { url } = await serve({ limits: { searchesMax: 1 } }, { subscribe });
    for (const round of [1, 2]) {
      const running = askHttp(url, 'GET /v1/feed/latest');
      await waitUntil(() => failures.length === round);
      expect((await askHttp(url, 'GET /v1/feed/latest')).status).toBe(429);
      failures.at(-1)!();
      expect((await running).status).toBe(503);
    }
  });

  it('answers what is under way when it closes, and does not wait for silent connections', async () => {
    let finish: (() => void) | undefined;
    const remove: CustomerStore['remove'] = () =>
      new Promise((resolve) => {
        finish = () => resolve({ removedStreams: 1, removedValues: 0, sessionToken: '' });
      });
    const server = await serve({ clock: new ManualClock() }, { remove });
    await once(connect(server.port, '127.0.0.1'), 'connect');
    const answer = askHttp(server.url, 'DELETE /v1/customers/a');
    await waitUntil(() => finish !== undefined);
    const closed = server.close(5000);
    finish!();
    expect((await answer).json.removedStreams).toBe(1);
    await closed;
  });
});

describe("a node's HTTP ports", () => {
  it('require the client certificates that the node requires', async () => {
    const pem = (name: string) => `test/support/certificates/${name}.pem`;
    await using node = await startRealNode({
      tlsCert: pem('node'),
      tlsKey: pem('node-key'),
      tlsCa: pem('authority'),
    });
    const { authority: ca, client, stranger } = CERTIFICATES;
    for (const url of [node.httpUrl!, node.controlHttpUrl!]) {
      const as = (who?: typeof client) =>
        askHttp(url, 'GET /v1/me', { ca, cert: who?.certificate, key: who?.privateKey });
      expect((await as(client)).status).toBe(200);
      await expect(as(stranger)).rejects.toThrow();
      await expect(as()).rejects.toThrow();
      await expect(askHttp(url.replace('https', 'http'), 'GET /v1/me')).rejects.toThrow();
    }
  });

  async function startPorts(flags: Record<string, string>) {
    const admission = new Admission({ ...CONTROL_LIMITS, callsPerSecondMax: 1 }, new ManualClock());
    const given = { ...services(), admission, metrics: { text: async () => '' } };
    const ports = await startHttpPorts(parseConfig({ flags }), given);
    for (const port of [ports.data, ports.control]) onTestFinished(() => port?.close(0));
    return { ...ports, log: given.logger.lines };
  }

  it('are left out with a warning if their default is taken, but not if they were asked for', async () => {
    const { port } = await serve({});
    const without = (flag: string) => ({ log: [expect.stringMatching(`^warn: .* set ${flag} `)] });
    expect(await startPorts({ listen: `127.0.0.1:${port - 5}`, controlHttpListen: 'off' })).toEqual(
      without('--http-listen'),
    );
    expect(await startPorts({ listen: `127.0.0.1:${port - 6}`, httpListen: 'off' })).toEqual(
      without('--control-http-listen'),
    );
    expect(await startPorts({ listen: '127.0.0.1:65531', httpListen: 'off' })).toEqual(
      without('--control-http-listen'),
    );
    await expect(startRealNode({ httpListen: `127.0.0.1:${port}` })).rejects.toMatchObject({
      code: 'ADDRESS_IN_USE',
    });
  });

  it('leave the ports of a member on the same host alone, even while it is down', async () => {
    const dataDir = await mkdtemp(join(tmpdir(), 'ringfold-neighbours-'));
    onTestFinished(() => rm(dataDir, { recursive: true }));
    const port = (await freePorts(12))[5]!;
    const first = { ephemeral: false, dataDir, partitions: 1, listen: `127.0.0.1:${port - 5}` };
    {
      await using node = await startRealNode({ ...first, httpListen: 'off' });
      await using _ = await startRealNode({ listen: `127.0.0.1:${port}`, join: [node.gossipAddress] });
      await waitUntil(async () => (await node.admin.describeCluster(anyCall)).members.length === 2);
    }
    await using again = await startRealNode(first);
    expect(again.httpUrl).toBeUndefined();
  });

  it('serve operators on the host of the control port, within its limits', async () => {
    const { control } = await startPorts({
      listen: '0.0.0.0:0',
      controlListen: '127.0.0.1:0',
      httpListen: 'off',
    });
    expect(control!.url).toContain('127.0.0.1');
    expect((await askHttp(control!.url, 'GET /v1/cluster/load')).status).toBe(200);
    expect((await askHttp(control!.url, 'GET /v1/cluster/load')).status).toBe(429);
  });
});
