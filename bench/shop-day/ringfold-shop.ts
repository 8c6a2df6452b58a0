import { type Client, type Condition, connect, connectAdmin } from '../../src/client/index.js';
import type { ActivityState, CustomerState } from '../../src/core/model/index.js';
import { untilFresh } from '../fresh-segments.js';
import { checkThat, type Scale, withDirectory } from '../harness.js';
import { withCluster } from '../ringfold-cluster.js';
import { patiently } from '../ringfold-nodes.js';
import { KEY_RATE_MAX } from '../tracking-requests.js';
import type { Day } from './days.js';
import { writesAsMessages } from './messages.js';
import { Sender } from './sender.js';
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

export const CONDITIONS: Record<SegmentName, Condition> = {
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

/** Starts the day's nodes with the five segments for the work, and stops them afterwards. */
export function withRingfoldShop<Result>(
  day: Day,
  scale: Scale,
  work: (shop: Shop) => Promise<Result>,
): Promise<Result> {
  const nodeArguments = ['--tracking-listen', '127.0.0.1:0'];
  const options = { nodeCount: day.nodeCount, partitions: scale.comparison.partitions, nodeArguments };
  return withDirectory((directory) =>
    withCluster({ ...options, directory }, async (cluster) => {
      await cluster.readyFor(scale);
      await using admin = connectAdmin(cluster.nodes[0]!.controlAddress);
      await using client = connect({ addresses: cluster.addresses, ...patiently });
      const { key } = await admin.writeKeys.create('shop', { rate: KEY_RATE_MAX });
      for (const segment of SEGMENTS) await client.segments.define(segment, CONDITIONS[segment]);
      await untilFresh(client);
      const urls = cluster.nodes.map(({ trackingUrl }) => trackingUrl!);
      await using sender = new Sender(day, urls, key);
      return await work(shopOf(client, sender, cluster.pids));
    }),
  );
}

function shopOf(client: Client, sender: Sender, pids: readonly number[]): Shop {
  const personOf = async <State>({ userId, anonymousId }: Visitor, aggregate: string) => {
    const person = await client.person<State>(userId ?? { anonymous: anonymousId }, { aggregate });
    checkThat(person !== undefined, `Ringfold has no person for ${userId ?? anonymousId}`);
    return person!;
  };
  return {
    system: 'Ringfold',
    how: 'tracking over HTTP; person and segmentsOf through the Node.js client',
    pids,
    ...writesAsMessages((message) => sender.send(message)),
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
