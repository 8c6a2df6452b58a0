import { once } from 'node:events';
import { credentials, makeGenericClientConstructor } from '@grpc/grpc-js';
import { expect, it, onTestFinished } from 'vitest';
import { afterPromises, systemClock } from '../../../src/adapters/system-clock.js';
import { CUSTOMER_STORE_SERVICE } from '../../../src/api/customer-store-service.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { Scheduler } from '../../../src/ports/scheduler.js';
import { startGrpcServer } from '../../../src/server/grpc/grpc-server.js';
import { dispatcherOf } from '../../support/fake-dispatcher.js';
import { silentLogger } from '../../support/open-node.js';
import { aGet, aRead } from '../../support/store-requests.js';
import { waitUntil } from '../../support/wait-until.js';

const Client = makeGenericClientConstructor(CUSTOMER_STORE_SERVICE, 'CustomerStore');
const IDS = Array.from({ length: 60 }, (_, at) => `customer-${at}`);

/** Each call takes a millisecond to start, and the server's first turn lasts until `endTurn`. */
async function start() {
  const started: string[] = [];
  const record = ({ customerId }: { customerId: string }) => {
    started.push(customerId);
    throw new RingfoldError('RULE_REFUSED', 'only recorded');
  };
  const turn = Promise.withResolvers<void>();
  const defer = (task: () => void) => void turn.promise.then(() => setImmediate(task));
  const scheduler = new Scheduler({ workMs: () => started.length, defer, afterPromises });
  const server = await startGrpcServer({
    dispatcher: dispatcherOf({ get: record, read: record }),
    listen: '127.0.0.1:0',
    clock: { ...systemClock, scheduler },
    logger: silentLogger,
  });
  onTestFinished(() => server.close(0));

  function connect() {
    const client = new Client(server.address, credentials.createInsecure(), {
      'grpc.use_local_subchannel_pool': 1,
    });
    onTestFinished(() => client.close());
    return {
      get: (id: string) => client.get!(aGet(id), () => undefined),
      read: (id: string) => client.read!(aRead(id)).on('error', () => undefined),
      /** Resolves when the server has received the connection's earlier calls. No handler waits for this one. */
      received: () =>
        new Promise((resolve) =>
          client.makeUnaryRequest(
            '/grpc.health.v1.Health/Check',
            (bytes: Buffer) => bytes,
            String,
            Buffer.alloc(0),
            resolve,
          ),
        ),
    };
  }
  return { started, server, connect, endTurn: turn.resolve };
}

it.each(['get', 'read'] as const)(
  'a burst of %s calls starts over several turns and in order, and other connections take turns with it',
  async (method) => {
    const { started, connect, endTurn } = await start();
    const [flooder, other] = [connect(), connect()];
    const calls = IDS.map(flooder[method]);
    await flooder.received();
    const firstTurnCount = started.length;
    expect(firstTurnCount).toBeLessThan(40);
    calls[50].cancel();
    other.get('other');
    await Promise.all([flooder.received(), other.received()]);
    await flooder.received();

    endTurn();
    await waitUntil(() => started.includes(IDS.at(-1)!), 'the last call has started');
    expect(started.filter((id) => id !== 'other')).toEqual(IDS.toSpliced(50, 1));
    expect(started.slice(firstTurnCount, firstTurnCount + 2)).toContain('other');
  },
);

it('a stop ends the streams that still wait for their start', async () => {
  const { connect, endTurn, server } = await start();
  const flooder = connect();
  const last = IDS.map(flooder.read).at(-1)!;
  const failed = once(last, 'error');
  await flooder.received();
  const closed = server.close(60_000);
  endTurn();
  expect((await failed)[0].details).toContain('shutting down');
  await closed;
});
