import { promisify } from 'node:util';
import { Server, ServerCredentials } from '@grpc/grpc-js';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../../src/adapters/system-clock.js';
import { connect } from '../../../../src/client/index.js';
import type { CallContext } from '../../../../src/core/customer-store.js';
import { FEATURE_LEVEL } from '../../../../src/core/feature-levels.js';
import { HASH_SPACE_SIZE } from '../../../../src/core/hash.js';
import type { RouteUpdate } from '../../../../src/core/routes.js';
import { type GrpcServer, startGrpcServer } from '../../../../src/server/grpc/grpc-server.js';
import type { RingfoldNode } from '../../../../src/service/node.js';
import { dispatcherOf } from '../../../support/fake-dispatcher.js';
import { openTestNode, silentLogger } from '../../../support/open-node.js';
import { raftOf } from '../../../support/raft-node.js';
import { waitUntil } from '../../../support/wait-until.js';

/** As `localhost:7400` may be: where a node says that the owner is, a client finds another cluster. */
it('a client writes nothing to another cluster that it finds at a node’s address', async () => {
  const foreign = await openTestNode();
  const other = await serve(foreign, () => []);
  const client = await appendWithOwnerAt(other.address);
  await client.remove('customer-0');
  const stranger = connect({ address: other.address });
  onTestFinished(() => stranger.close());
  const names = Array.from({ length: 200 }, (_, at) => `customer-${at}`);
  const found = await stranger.getMany(names);
  expect(found.filter(({ status }) => status !== 'not_found')).toEqual([]);
});

it('a client goes on when another gRPC server has taken the address of a node', async () => {
  const other = new Server();
  onTestFinished(() => other.forceShutdown());
  const port = await promisify(other.bindAsync.bind(other))(
    '127.0.0.1:0',
    ServerCredentials.createInsecure(),
  );
  const client = await appendWithOwnerAt(`127.0.0.1:${port}`);
  expect(await client.get('customer-199')).toMatchObject({ status: 'found', revision: 0n });
});

/** Appends to 200 customers through a node that announces a wrong address for their owner. */
async function appendWithOwnerAt(address: string) {
  const own = await openTestNode();
  const { founding } = raftOf(own);
  const owner = { nodeId: founding.nodeId, address, zone: '' };
  const partitions = [
    {
      partition: 0,
      start: 0,
      end: HASH_SPACE_SIZE,
      leaderNodeId: owner.nodeId,
      replicaNodeIds: [owner.nodeId],
    },
  ];
  let isTold = false;
  const server = await serve(own, () => {
    isTold = true;
    return [
      {
        clusterId: founding.clusterId,
        version: 1,
        isComplete: true,
        featureLevel: FEATURE_LEVEL,
        nodes: [owner],
        partitions,
      },
    ];
  });

  const client = connect({ address: server.address });
  onTestFinished(() => client.close());
  for (let at = 0; at < 200; at++) {
    await client.append(`customer-${at}`, { type: 'registered', data: {} });
    if (at === 0) await waitUntil(() => isTold, 'the client knows the owner');
  }
  return client;
}

async function serve(node: RingfoldNode, updates: () => RouteUpdate[]): Promise<GrpcServer> {
  const server = await startGrpcServer({
    catalog: node.engine.catalog,
    dispatcher: dispatcherOf({
      ...node.store,
      async *watchRoutes(_: unknown, { signal }: CallContext) {
        yield* updates();
        await new Promise<void>((resolve) => signal?.addEventListener('abort', () => resolve()));
      },
    }),
    listen: '127.0.0.1:0',
    logger: silentLogger,
    clock: systemClock,
  });
  onTestFinished(() => server.close(0));
  return server;
}
