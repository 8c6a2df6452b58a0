import { expect, it } from 'vitest';
import { AcceptorHandshake } from '../../../../src/adapters/grpc-peer/handshake/acceptor-handshake.js';
import { ClusterKeys } from '../../../../src/adapters/grpc-peer/handshake/cluster-keys.js';
import { OpenerHandshake } from '../../../../src/adapters/grpc-peer/handshake/opener-handshake.js';
import { systemRandom } from '../../../../src/adapters/system-random.js';
import { decodeLinkMessage, encodeHello, type LinkHello } from '../../../../src/codec/peer-link.js';
import type { ClusterRecord } from '../../../../src/core/cluster/cluster-record.js';
import {
  BLOCK_MS,
  FIRST_GREETING_MS,
  NEW_STORE_MS,
  OtherClusterGuard,
} from '../../../../src/engines/raft/cluster/other-cluster-guard.js';
import { NodeHealth } from '../../../../src/ports/node-health.js';
import { ManualClock } from '../../../support/manual-clock.js';
import { silentLogger } from '../../../support/open-node.js';

const GREETING = { clusterId: 'old', expectedNodeId: 'lost' };

function startGuard({ isNewStore = false, hasRows = false } = {}) {
  const clock = new ManualClock();
  const cluster = { record: {} as ClusterRecord, others: () => [] };
  const partitions = () => [{ hasRows: async () => hasRows }];
  const guard = new OtherClusterGuard({
    founding: { reason: () => undefined },
    clock,
    cluster,
    health: new NodeHealth(silentLogger),
    isNewStore,
    partitions,
  });
  guard.start();
  const wait = async (delayMs: number) => {
    await clock.advance(delayMs);
    guard.poll();
  };
  return { guard, wait };
}

it('refuses a write that came before the first greeting, and opens when the greetings end', async () => {
  const { guard, wait } = startGuard();
  await guard.holdFirstCalls();
  const early = guard.pass().catch(String);
  await wait(FIRST_GREETING_MS - 1);
  await guard.greet(GREETING);
  await wait(BLOCK_MS - 1);
  expect(await early).toContain('cluster old expects node lost');
  expect(guard.isOpen).toBe(false);
  await wait(1);
  expect(guard.isOpen).toBe(true);
});

it.each([
  { isNewStore: false, afterMs: 0, isOpen: true },
  { isNewStore: true, afterMs: 0, isOpen: false },
  { isNewStore: true, afterMs: NEW_STORE_MS, isOpen: true },
])('blocks a store with data only just after its creation: %j', async ({ isNewStore, afterMs, isOpen }) => {
  const { guard, wait } = startGuard({ isNewStore, hasRows: true });
  await wait(afterMs);
  await guard.greet(GREETING);
  expect(guard.isOpen).toBe(isOpen);
});

it.each([
  [{}, [GREETING]],
  [{ signature: undefined }, []],
  [{ clusterId: 'changed' }, []],
])('counts a greeting only with its signature: %o', (change, expected) => {
  const keys = new ClusterKeys([Buffer.alloc(32, 1)]);
  const nodeOf = (name: string) => ({
    nodeId: name,
    clusterId: () => name,
    featureLevel: () => 0,
    keys,
    random: systemRandom,
  });
  const { hello } = decodeLinkMessage(new OpenerHandshake(nodeOf('old'), 'key', 'lost', true).hello) as {
    hello: LinkHello;
  };
  const greetings: unknown[] = [];
  const acceptor = new AcceptorHandshake(nodeOf('new'), 'key', (greeting) => greetings.push(greeting));
  expect(() => acceptor.receive(encodeHello({ ...hello, ...change }))).toThrow('expected lost');
  expect(greetings).toEqual(expected);
});
