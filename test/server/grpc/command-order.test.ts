import { credentials, makeGenericClientConstructor } from '@grpc/grpc-js';
import { describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { CUSTOMER_STORE_SERVICE } from '../../../src/api/customer-store-service.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { startGrpcServer } from '../../../src/server/grpc/grpc-server.js';
import { countingScheduler } from '../../support/counting-scheduler.js';
import { dispatcherOf } from '../../support/fake-dispatcher.js';
import { silentLogger } from '../../support/open-node.js';
import { loggingAllTo } from '../../support/slow-log.js';
import { aGet, anAppend, anOrder } from '../../support/store-requests.js';
import { waitUntil } from '../../support/wait-until.js';

const Client = makeGenericClientConstructor(CUSTOMER_STORE_SERVICE, 'CustomerStore');
const appendTo = (customerId: string) => anAppend(customerId, [anOrder('1')]);
const batchFor = (ids: string[]) => ids.map(appendTo).map(CUSTOMER_STORE_SERVICE.append.requestSerialize);

/** Starts a server that only records whose commands start. Work that has yielded stays there until `resume`. */
async function start() {
  const started: string[] = [];
  const endedCalls: string[] = [];
  const logger = { ...silentLogger, info: (line: object) => endedCalls.push(Object(line).call) };
  const record = ({ customerId }: { customerId: string }) => {
    started.push(customerId);
    throw new RingfoldError('RULE_REFUSED', 'only recorded');
  };
  let resume!: () => void;
  const resumed = new Promise<void>((resolve) => {
    resume = resolve;
  });
  const scheduler = countingScheduler(128, { defer: (task) => void resumed.then(() => setImmediate(task)) });
  const server = await startGrpcServer({
    dispatcher: dispatcherOf({ append: record, remove: record, restore: record }),
    listen: '127.0.0.1:0',
    clock: { ...systemClock, scheduler },
    logger: silentLogger,
    monitoring: loggingAllTo(logger),
  });
  onTestFinished(() => server.close(0));

  function connect() {
    const client = new Client(server.address, credentials.createInsecure(), {
      'grpc.use_local_subchannel_pool': 1,
    });
    onTestFinished(() => client.close());
    return (method: string, request: object, signal?: AbortSignal) =>
      new Promise((resolve) => {
        const call = client[method]!(request, resolve);
        signal?.addEventListener('abort', () => call.cancel());
      });
  }
  return {
    started,
    endedCalls,
    resume,
    connect,
    yielded: () => waitUntil(() => scheduler.isBusy, 'the batch has yielded'),
  };
}

describe.each([
  ['between its steps', 100],
  ['before it is decoded', 1000],
])('a batch that has yielded %s', (_, length) => {
  const ids = Array.from({ length }, (_, at) => `customer-${at}`);

  it("holds back its connection's later commands, but no read and no other connection", async () => {
    const { started, resume, connect, yielded } = await start();
    const call = connect();
    const answers = [call('appendBatch', batchFor(ids))];
    await yielded();
    answers.push(
      call('appendBatch', batchFor(['second'])),
      call('append', appendTo('third')),
      call('remove', { customerId: 'fourth' }),
    );
    await call('get', aGet('ada'));
    await connect()('append', appendTo('elsewhere'));
    expect(started.pop()).toBe('elsewhere');

    resume();
    await Promise.all(answers);
    expect(started).toEqual([...ids, 'second', 'third', 'fourth']);
  });

  it('is not followed by a command that was cancelled meanwhile, which leaves the queue at once', async () => {
    const { started, endedCalls, resume, connect, yielded } = await start();
    const call = connect();
    const batch = call('appendBatch', batchFor(ids));
    await yielded();
    const cancelled = new AbortController();
    void call('append', appendTo('cancelled'), cancelled.signal);
    await call('get', aGet('ada'));
    cancelled.abort();
    await waitUntil(() => endedCalls.includes('Append'), 'the node has dropped it');
    const last = call('append', appendTo('last'));
    await call('get', aGet('ada'));

    resume();
    await Promise.all([batch, last]);
    expect(started).toEqual([...ids, 'last']);
  });
});

it('a removal does not overtake a restore', async () => {
  const { started, resume, connect, yielded } = await start();
  const call = connect();
  const histories = ['first', 'second'].map((customerId) => ({
    customerId,
    customerHash: 0,
    events: [],
    removals: [],
  }));
  const restore = call('restore', histories);
  await yielded();
  const removal = call('remove', { customerId: 'third' });
  await call('get', aGet('ada'));

  resume();
  await Promise.all([restore, removal]);
  expect(started).toEqual(['first', 'second', 'third']);
});
