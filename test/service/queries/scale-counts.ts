/** The counts behind "What more nodes give" in docs/reference/sizing.md. They depend on no machine, because time is simulated. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { groupOf } from '../../../src/engines/raft/group-ids.js';
import { DEFINITIONS_ID } from '../../../src/features/segments/aggregates.js';
import { WebhookReceiver } from '../../../src/features/webhooks/webhook-receiver.js';
import { sleep } from '../../../src/ports/clock.js';
import { MemoryCluster } from '../../support/memory-cluster.js';
import { anyCall } from '../../support/open-node.js';
import { raftOf } from '../../support/raft-node.js';
import { segmentsOf } from '../../support/segments.js';

const CALLERS_PER_NODE = 16;
const TAIL_BYTES = 1024 * 1024;

interface Scale {
  readonly nodes: number;
  readonly partitions: number;
  readonly callsPerOrderMax: number;
  readonly answeredShareMin: number;
}

export function testCounts({ nodes, partitions, callsPerOrderMax, answeredShareMin }: Scale): void {
  let cluster: MemoryCluster;
  let placedAt: string;
  const memberFor = (number: number) => cluster.nodes[number % nodes]!;
  const byEachCaller = <Result>(call: (caller: number) => Promise<Result>) =>
    Promise.all(Array.from({ length: nodes * CALLERS_PER_NODE }, (_, caller) => call(caller)));

  async function order(caller: number, id: string, buyer: { email: string } | { customerId: string }) {
    const order = { id, currency: 'EUR', totalMinor: 4000, paidMinor: 4000, placedAt };
    return await memberFor(caller).node.store.report(
      { report: { source: 'till', ...buyer, asOf: placedAt, order } },
      anyCall,
    );
  }

  async function deliver(id: number) {
    const { node, logger } = memberFor(id);
    const receiver = new WebhookReceiver({
      ...node.features.deliveryParts,
      keys: node.features.writeKeys,
      logger,
      secrets: { of: async () => [] },
    });
    const body = {
      id,
      name: `#${id}`,
      email: `hook-${id}@example.com`,
      customer: { id },
      created_at: placedAt,
      updated_at: placedAt,
      cancelled_at: null,
      currency: 'EUR',
      total_price: '30.00',
      financial_status: 'paid',
      line_items: [],
      refunds: [],
    };
    const delivery = {
      headers: { 'x-shopify-topic': 'orders/paid' },
      body: Buffer.from(JSON.stringify(body)),
    };
    return await receiver.store((await node.features.writeKeys.findWebhook('shop'))!, delivery, {
      destroyed: false,
    });
  }

  beforeAll(async () => {
    const settings = {
      partitions,
      heartbeatMs: 150,
      electionTimeoutMs: 600,
      deriveIntervalMs: 1000,
      tailBytesPerPartition: TAIL_BYTES,
    };
    cluster = await MemoryCluster.start({ nodes, model: builtInModel, settings });
    placedAt = new Date(cluster.clock.nowMs() - 60_000).toISOString();
    const { placement } = raftOf(memberFor(0).node);
    await cluster.until(
      () => placement.current.every(([id], number) => cluster.leaderOf(number)?.id === id),
      'balanced leaders',
    );
    await cluster.settled();
    await cluster.patiently(() => order(0, 'first', { email: 'first@example.com' }));
  }, 300_000);
  afterAll(() => cluster[Symbol.asyncDispose]());

  it(`a new buyer's order takes at most ${callsPerOrderMax} calls between ${nodes} busy nodes`, async () => {
    let [calls, orders] = [0, 0];
    cluster.network.intercept = () => void calls++;
    await byEachCaller(async (caller) => {
      for (const id of [`A${caller}`, `B${caller}`]) {
        await order(caller, id, { email: `${id}@example.com` });
        orders++;
      }
    });
    expect(calls / orders).toBeLessThanOrEqual(callsPerOrderMax);
  });

  it("a new buyer's webhook scans no store", async () => {
    const key = {
      name: 'shop',
      isBrowser: false,
      key: '',
      rate: 1000,
      webhook: { vendor: 'shopify' },
    } as const;
    await memberFor(0).node.features.writeKeys.createWriteKey(key, anyCall);
    // The first searches build the indexes and their filters.
    await cluster.patiently(() => deliver(1000));
    await sleep(cluster.clock, 1000);
    const scans = () => cluster.nodes.map(({ storage }) => storage.scansBegun);
    const before = scans();
    for (const id of [1001, 1002, 1003]) expect(await deliver(id)).toBe('stored');
    expect(scans()).toEqual(before);
  });

  it("persons are read with their segments while the definitions' partition is down", async () => {
    await byEachCaller((caller) => order(caller, `C${caller}`, { customerId: `user-${caller}` }));
    await segmentsOf(() => memberFor(0).node.store).define('buyers', { did: 'order-placed' });
    await sleep(cluster.clock, 1000);
    cluster.network.mutedGroups.add(groupOf(cluster.partitionOf(DEFINITIONS_ID)));
    await sleep(cluster.clock, 2000);
    const answers = await byEachCaller(async (caller) => {
      const person = { who: `user-${caller}`, aggregateType: 'customer' };
      const read = async () =>
        await memberFor(caller).node.store.getPersonOverview(
          { person, aggregateTypes: [], withSegments: true },
          anyCall,
        );
      return await read().catch((error) => void expect(error).toMatchObject({ retryable: true }));
    });
    const answered = answers.filter((answer) => answer?.segments.includes('buyers'));
    expect(answered.length / answers.length).toBeGreaterThanOrEqual(answeredShareMin);
  });
}
