import { setTimeout as sleep } from 'node:timers/promises';
import { Client, credentials, Metadata } from '@grpc/grpc-js';
import { expect, it, onTestFinished } from 'vitest';
import { rowsOf } from '../../../src/api/call.js';
import { CALLS } from '../../../src/api/calls.js';
import { errorFromStatus } from '../../../src/client/transport/error-mapping.js';
import type { Prng } from '../../../src/lib/numbers/prng.js';
import { LocalCluster } from '../../support/local-cluster.js';
import { seededPrng } from '../../support/seeds.js';
import { times } from '../../support/thorough.js';
import { waitUntil } from '../../support/wait-until.js';
import { type PeoplePort, PeopleWorkload } from './property/workload.js';

const CALLS_BY_NAME = new Map(rowsOf(CALLS));
const STEPS_BETWEEN_KILLS = 60;

/** Plain gRPC to any node, because the client would hide the failures by retrying. */
function portOf(cluster: LocalCluster, random: Prng): PeoplePort {
  const options = { 'grpc.initial_reconnect_backoff_ms': 100, 'grpc.max_reconnect_backoff_ms': 100 };
  const addresses = cluster.nodes.map(({ process }) => process.address);
  const clients = addresses.map((address) => new Client(address, credentials.createInsecure(), options));
  onTestFinished(() => {
    for (const client of clients) client.close();
  });
  return {
    call: (name, request) =>
      new Promise((resolve, reject) => {
        const at = random.below(clients.length);
        const { path, requestSerialize, responseDeserialize } = CALLS_BY_NAME.get(name)!;
        const bounds = { deadline: Date.now() + 5000 };
        clients[at]!.makeUnaryRequest(
          path,
          requestSerialize,
          responseDeserialize,
          request,
          new Metadata(),
          bounds,
          (error, answer) =>
            error ? reject(errorFromStatus(error, addresses[at]!)) : resolve(answer as never),
        );
      }),
    async afterFailure(error) {
      if (!error.retryable) throw error;
      await sleep(20);
    },
  };
}

it('persons agree with a naive oracle while nodes are killed', async () => {
  const cluster = await LocalCluster.start(3, { partitionCount: 4 });
  const port = portOf(cluster, seededPrng(1));
  const workloads = [1, 2, 3, 4].map(
    (number) => new PeopleWorkload(`client${number}`, port, seededPrng(1, number)),
  );
  const total = (name: 'steps' | 'failures') => workloads.reduce((sum, { counts }) => sum + counts[name], 0);
  const workOn = () => {
    const goal = total('steps') + STEPS_BETWEEN_KILLS;
    return waitUntil(() => total('steps') >= goal, 'the clients go on');
  };
  let isOver = false;
  const kill = async () => {
    for (let count = 0; count < times(3, 30) && !isOver; count++) {
      await workOn();
      await cluster.nodes[count % 3]!.kill();
      await workOn();
      await cluster.nodes[count % 3]!.restart();
    }
  };
  const end = () => {
    isOver = true;
  };
  await Promise.all([
    kill().finally(end),
    ...workloads.map((workload) => workload.run(() => isOver).finally(end)),
  ]);
  console.log(`people: ${total('steps')} steps, ${total('failures')} failed attempts`);
  expect(total('failures')).toBeGreaterThan(10);
});
