// Saving a checkpoint is a log entry. It must not make the other checkpoints of the partition worth saving in turn.
import { expect, test } from 'vitest';
import { decodeCursor } from '../../src/codec/checkpoint.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { EMPTY_ENTRIES_MAX } from '../../src/partition/write/save-checkpoints.js';
import { sleep } from '../../src/ports/clock.js';
import { MAIL } from '../support/consumed-node.js';
import { MemoryCluster } from '../support/memory-cluster.js';
import { anyCall } from '../support/open-node.js';
import { segmentsOf } from '../support/segments.js';
import { anAppend, anEvent, aWrite } from '../support/store-requests.js';

/** Consumers and segments save within a minute, and views a second later. */
const QUIET_MS = 65_000;

test('an idle partition stops writing, although it has views, consumers and a segment', async () => {
  const settings = { partitions: 1, heartbeatMs: 1000, electionTimeoutMs: 5000, deriveIntervalMs: 500 };
  await using cluster = await MemoryCluster.start({ nodes: 1, model: builtInModel, settings });
  const { store, partitions } = cluster.nodes[0]!.node;
  const scope = partitions[0]!.scope();
  const session = { nodeId: '', sessionId: 'process', capacity: 1, waitMs: 100, receivedId: 0, doneIds: [] };
  for (const name of ['mail', 'points']) {
    const request = { ...session, consumer: { ...MAIL, name }, start: { kind: 'beginning' } as const };
    await store.takeEvents({ ...request, isLeaving: false }, anyCall);
  }
  await segmentsOf(() => store).define('buyers', { state: 'orders.placed', gte: 1 });

  /** Every checkpoint passes the change, so that a restart need not read it. Then the log stands still. */
  async function expectRestAfter(change: Promise<unknown>): Promise<void> {
    await change;
    const changedIndex = scope.appliedIndex;
    await sleep(cluster.clock, QUIET_MS);
    const { keepers } = scope.checkpoints();
    expect(keepers.filter(({ cursor }) => decodeCursor(cursor).fromIndex < changedIndex)).toEqual([]);
    const restingIndex = scope.appliedIndex;
    await sleep(cluster.clock, 2 * QUIET_MS);
    expect(scope.appliedIndex).toBe(restingIndex);
  }

  const view = anAppend('ada', [anEvent('page-viewed', { path: '/' })], { aggregateType: 'activity' });
  await expectRestAfter(Promise.resolve(store.append(view, anyCall)));

  // Values are no events, but many of them would push a checkpoint out of the journal.
  const write = async () => {
    for (let value = 0; value < EMPTY_ENTRIES_MAX; value++)
      await store.write(aWrite('ada', [{ name: 'cart', value }]), anyCall);
  };
  await expectRestAfter(write());
});
