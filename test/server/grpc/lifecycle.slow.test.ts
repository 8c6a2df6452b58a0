import { once } from 'node:events';
import { connect as connectTcp, type Socket } from 'node:net';
import { describe, expect, it } from 'vitest';
import { freeAddress } from '../../../bench/free-ports.js';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { connect } from '../../../src/client/connect.js';
import type { Client } from '../../../src/client/types.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { startGrpcServer } from '../../../src/server/grpc/grpc-server.js';
import { MemoryBudget } from '../../../src/server/memory-budget.js';
import { OpenPort } from '../../../src/server/open-port.js';
import { collect } from '../../support/collect.js';
import { failing } from '../../support/fake-customer-store.js';
import { dispatcherOf } from '../../support/fake-dispatcher.js';
import { type GrpcPair, grpcPairs } from '../../support/grpc-pair.js';
import { healthClient } from '../../support/health-client.js';
import { startRealNode } from '../../support/real-node.js';
import { RecordingLogger } from '../../support/recording-logger.js';
import { waitUntil } from '../../support/wait-until.js';

const pairs = grpcPairs();

/** A second server of the same store, on the port of one that was closed. */
function restart({ store, logger, server }: GrpcPair) {
  return startGrpcServer({
    dispatcher: dispatcherOf(store),
    logger,
    clock: systemClock,
    listen: server.address,
  });
}

describe('a server', () => {
  it('says that its port is in use', async () => {
    const { server, store, logger } = await pairs.open();
    const second = startGrpcServer({
      dispatcher: dispatcherOf(store),
      logger,
      clock: systemClock,
      listen: server.address,
    });
    await expect(second).rejects.toMatchObject({
      code: 'ADDRESS_IN_USE',
      message: expect.stringMatching(new RegExp(`port ${server.port} .* in use`)),
      details: { port: server.port, address: server.address },
    });
  });

  it.each(['nonsense', '127.0.0.1', 'host:99999', ''])('cannot listen on %j', async (listen) => {
    await expect(pairs.open(listen)).rejects.toMatchObject({ code: 'INVALID_CONFIGURATION' });
  });

  it('listens on names and on IPv6', async () => {
    for (const listen of ['localhost:0', '[::1]:0']) {
      const { client } = await pairs.open(listen);
      expect(await client.get('ada')).toMatchObject({ status: 'not_found' });
    }
  });

  it('closes the connections beyond its bound, says so once, and takes new ones when others have gone', async () => {
    const logger = new RecordingLogger();
    const given: Socket[] = [];
    const host = '127.0.0.1';
    const port = await OpenPort.open({ host, port: 0 }, (socket) => given.push(socket), {
      logger,
      budget: new MemoryBudget(systemClock, logger),
      connectionsMax: 2,
    });
    const connectSome = (count: number) =>
      Array.from({ length: count }, () => connectTcp(port.number, host).on('error', () => {}));
    const [first] = connectSome(2);
    await waitUntil(() => given.length === 2, 'two connections');
    await Promise.all(connectSome(3).map((socket) => once(socket.resume(), 'close')));
    expect(given).toHaveLength(2);
    expect(logger.lines).toEqual([expect.stringContaining('has 2 connections')]);
    first!.destroy();
    await once(given[0]!.resume(), 'close');
    connectSome(1);
    await waitUntil(() => given.length === 3, 'one more');
    port.close();
    port.closeAll();
    await port.closed;
  });

  // The first is one of many on a stream, the second a call of its own.
  it.each([
    ['append', (client: Client) => client.append('ada', { type: 'registered', data: {} })],
    ['remove', (client: Client) => client.remove('ada')],
  ] as const)(
    'finishes a call that is under way (%s) when it closes, and takes no new ones',
    async (method, call) => {
      const { server, store, client } = await pairs.open();
      let finish = () => {};
      store.before = (called) =>
        called === method ? new Promise<void>((resolve) => (finish = resolve)) : undefined;
      const underWay = call(client);
      await waitUntil(() => store.calls.length === 1, 'the call to arrive');
      const closed = server.close(10_000);
      // Longer than a closing server bears silence.
      await expect(client.get('bob', { deadlineMs: 1_000 })).rejects.toMatchObject({ code: 'UNAVAILABLE' });
      finish();
      expect(await underWay).toBeDefined();
      await closed;
      await server.close(10_000);
    },
  );

  it('cuts off what does not finish in time', async () => {
    const { server, store, client } = await pairs.open();
    store.before = () => new Promise(() => {});
    const get = client.get('ada', { deadlineMs: 2_000 });
    await waitUntil(() => store.calls.length === 1, 'the lookup to arrive');
    await server.close(20);
    await expect(get).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  });

  it('ends subscriptions when it closes; they go on with the one that comes after it', async () => {
    const pair = await pairs.open(await freeAddress());
    const { server, store, client } = pair;
    const subscription = client.subscribe({ from: 'beginning' });
    const items = subscription[Symbol.asyncIterator]();
    expect((await items.next()).value).toMatchObject({ kind: 'caughtUp' });
    const next = items.next();
    const closedInMs = performance.now();
    await server.close(10_000);
    expect(performance.now() - closedInMs).toBeLessThan(5_000);
    expect(store.openStreams).toBe(0);
    const second = await restart(pair);
    await client.append('ada', { type: 'registered', data: {} });
    expect((await next).value).toMatchObject({ event: { customerId: 'ada' } });
    subscription.close();
    await client.close();
    await second.close(0);
  });

  it('is reached again by calls that were made while it was away', async () => {
    const pair = await pairs.open(await freeAddress());
    await pair.client.get('ada');
    await pair.server.close(0);
    const append = pair.client.append('ada', { type: 'registered', data: {} });
    // Not even a removal can have been done by a node that was never reached.
    const other = connect(pair.server.address);
    const removal = other.remove('bob');
    const second = await restart(pair);
    expect(await append).toMatchObject({ repeated: false });
    expect(await removal).toMatchObject({ removedStreams: 0 });
    await other.close();
    await pair.client.close();
    await second.close(0);
  });
});

describe('health', () => {
  it('is told for the server and the service, from the beginning and as it changes', async () => {
    const { server } = await pairs.open();
    const health = healthClient(server.address);
    for (const service of ['', 'ringfold.v1.CustomerStore']) {
      expect(await health.check(service)).toBe('NOT_SERVING');
      const watched = health.watch(service);
      expect(await watched.next()).toMatchObject({ value: { status: 'NOT_SERVING' } });
      for (const isServing of [true, true, false]) server.setServing(isServing);
      expect(await watched.next()).toMatchObject({ value: { status: 'SERVING' } });
      expect(await watched.next()).toMatchObject({ value: { status: 'NOT_SERVING' } });
    }
    await expect(health.check('unknown')).rejects.toMatchObject({ code: 5 });
    expect(await health.watch('unknown').next()).toMatchObject({ value: { status: 'SERVICE_UNKNOWN' } });
    health.close();
  });

  it('of a node is good once it belongs to a cluster', async () => {
    const member = await freeAddress();
    await using node = await startRealNode({ join: [member] });
    const ports = [node.address, node.controlAddress].map(healthClient);
    const watched = ports.map((port) => port.watch(''));
    for (const one of watched) expect(await one.next()).toMatchObject({ value: { status: 'NOT_SERVING' } });
    await using _ = await startRealNode({ gossipListen: member });
    for (const one of watched) expect(await one.next()).toMatchObject({ value: { status: 'SERVING' } });
    for (const port of ports) port.close();
  });
});

describe('a client', () => {
  it('that is closed fails calls under way and later ones with CLOSED', async () => {
    const { client, store } = await pairs.open();
    store.before = () => new Promise(() => {});
    const isClosed = expect.objectContaining({ code: 'CLOSED', retryable: false });
    const underWay = [
      client.get('ada'),
      client.append('ada', { type: 'registered', data: {} }),
      client.remove('ada'),
      collect(client.read('ada')),
      collect(client.subscribe()),
    ].map((call) => expect(call).rejects.toEqual(isClosed));
    const many = client.getMany(['ada']);
    await waitUntil(() => store.calls.length === 6, 'the calls to arrive');
    await client.close();
    await client.close();
    await Promise.all(underWay);
    expect(await many).toEqual([{ status: 'failed', error: isClosed }]);
    await expect(client.get('ada')).rejects.toEqual(isClosed);
    await expect(client.appendMany([])).rejects.toEqual(isClosed);
    await expect(collect(client.read('ada'))).rejects.toEqual(isClosed);
    expect(() => client.subscribe()).toThrow(isClosed);
  });

  it('that is closed while it waits to try again fails at once', async () => {
    const { client, store } = await pairs.open();
    const busy = () => new RingfoldError('RESOURCE_EXHAUSTED', 'full', { retryAfterMs: 5_000 });
    store.before = failing('get', 1, busy);
    const get = client.get('ada');
    await waitUntil(() => store.calls.length === 1, 'the lookup to arrive');
    const failed = expect(get).rejects.toMatchObject({ code: 'CLOSED' });
    await client.close();
    await failed;
  });

  it('closes itself at the end of its block', async () => {
    const { server } = await pairs.open();
    let kept: ReturnType<typeof connect>;
    {
      await using client = connect(`ringfold://${server.address}/`);
      await client.get('ada');
      kept = client;
    }
    await expect(kept.get('ada')).rejects.toMatchObject({ code: 'CLOSED' });
  });

  it.each(['', 'host', 'host:0', 'http://host:1', 'ringfold://', 7])('cannot connect to %j', (address) => {
    expect(() => connect(address as string)).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }));
  });

  it('says who cannot be reached', async () => {
    const { server } = await pairs.open();
    await server.close(0);
    await using client = connect({ address: server.address, deadlineMs: 600 });
    await expect(client.get('ada')).rejects.toMatchObject({
      code: 'UNAVAILABLE',
      retryable: true,
      message: expect.stringMatching(
        new RegExp(`^${server.address}: cannot be reached: connect ECONNREFUSED [^ ]+ .gave up`),
      ),
    });
  });
});
