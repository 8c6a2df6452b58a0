import { Agent } from 'node:http';
import { type Client, type Condition, connect, connectAdmin } from '../../src/client/index.js';
import type { ActivityState, CustomerState } from '../../src/core/model/index.js';
import { untilFresh } from '../fresh-segments.js';
import { checkThat, withDirectory } from '../harness.js';
import { withCluster } from '../ringfold-cluster.js';
import { patiently } from '../ringfold-nodes.js';
import { KEY_RATE_MAX, postBatch } from '../tracking-requests.js';
import {
  BIG_SPENDER_MINOR,
  CART_PATH,
  ENGAGED_VIEWS,
  REPEAT_ORDERS,
  SEGMENTS,
  type SegmentName,
  type Shop,
  type Visitor,
} from './shop.js';

const CONDITIONS: Record<SegmentName, Condition> = {
  'big-spender': { state: 'spend.EUR.placedMinor', gte: BIG_SPENDER_MINOR },
  club: { state: 'profile.traits.plan', eq: 'club' },
  engaged: { did: 'page', aggregate: 'activity', within: '30d', gte: ENGAGED_VIEWS },
  'left-cart': {
    all: [
      { did: 'page', aggregate: 'activity', within: '7d', where: { path: CART_PATH } },
      { not: { did: 'order-placed', within: '7d' } },
    ],
  },
  'repeat-buyer': { state: 'orders.placed', gte: REPEAT_ORDERS },
};

type Track = (visitor: Visitor, message: object) => Promise<void>;

/** Starts a node with the five segments for the work, and stops it afterwards. */
export function withRingfoldShop<Result>(
  partitions: number,
  work: (shop: Shop) => Promise<Result>,
): Promise<Result> {
  const nodeArguments = ['--tracking-listen', '127.0.0.1:0'];
  return withDirectory((directory) =>
    withCluster({ directory, nodeCount: 1, partitions, nodeArguments }, async ({ nodes }) => {
      const { address, controlAddress, trackingUrl } = nodes[0]!;
      await using admin = connectAdmin(controlAddress);
      await using client = connect({ address, ...patiently });
      const { key } = await admin.writeKeys.create('shop', { rate: KEY_RATE_MAX });
      for (const segment of SEGMENTS) await client.segments.define(segment, CONDITIONS[segment]);
      await untilFresh(client);
      const agent = new Agent({ keepAlive: true });
      const track: Track = (visitor, message) => {
        const batch = [{ timestamp: new Date().toISOString(), ...visitor, ...message }];
        return postBatch(agent, `${trackingUrl}/v1/batch`, { batch, writeKey: key });
      };
      return await work(shopOf(client, track)).finally(() => agent.destroy());
    }),
  );
}

function shopOf(client: Client, track: Track): Shop {
  const personOf = async <State>({ userId, anonymousId }: Visitor, aggregate: string) => {
    const person = await client.person<State>(userId ?? { anonymous: anonymousId }, { aggregate });
    checkThat(person !== undefined, `Ringfold has no person for ${userId ?? anonymousId}`);
    return person!;
  };
  return {
    system: 'Ringfold',
    how: 'tracking over HTTP, person and segmentsOf',
    view: (visitor, messageId, path) => track(visitor, { type: 'page', messageId, properties: { path } }),
    logIn: (visitor, messageId, traits) => track(visitor, { type: 'identify', messageId, traits }),
    order(visitor, messageId, { orderId, sku, totalMinor }) {
      const total = totalMinor / 100;
      const properties = { orderId, total, currency: 'EUR', products: [{ sku, price: total }] };
      return track(visitor, { type: 'track', event: 'Order Completed', messageId, properties });
    },
    async read(visitor) {
      const { id, state } = await personOf<CustomerState>(visitor, 'customer');
      return {
        name: state?.profile.name ?? null,
        orders: state?.orders.placed ?? 0,
        spentMinor: state?.spend.EUR?.placedMinor ?? 0,
        segments: [...(await client.segmentsOf(id))].sort(),
      };
    },
    withSegments: (work) => work().then(() => untilFresh(client)),
    countMembers: async (segment) => (await client.segments.get(segment)).count,
    countViews: async (visitor) =>
      (await personOf<ActivityState>(visitor, 'activity')).state?.types.page?.events ?? 0,
  };
}
