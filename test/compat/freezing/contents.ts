import { waitUntil } from '../../support/wait-until.js';
import { MODES, newLists } from '../../tools/import/similar-files.js';
import { FILES, fixture } from './archive.js';
import { fillGifts } from './gifts.js';
import { fillOrderNumbers } from './order-numbers.js';
import type { Content, ReleasedCluster } from './released-cluster.js';
import { awaitSegments, fillShop, order, tagged } from './shop.js';

const only = (wanted: number) => (level: number) => level === wanted;

/** The stores by name. ../fixtures/README.md says what each is for. */
export const CONTENTS = {
  shop: { isOfLevel: () => true, hasDump: true, fill: (cluster) => fillShop(cluster) },
  cluster: { isOfLevel: only(10), fill: (cluster) => fillShop(cluster, { count: 3, hasAccounts: false }) },
  unindexed: { isOfLevel: only(10), hasDump: true, fill: (cluster) => fillIndexes(cluster, []) },
  // With `order` or `payment`, a node would also begin the index of unfinished sales, a second after its start.
  'partly-indexed': { isOfLevel: only(10), fill: (cluster) => fillIndexes(cluster, ['email', 'phone']) },
  'order-numbers': { isOfLevel: only(9), fill: fillOrderNumbers },
  'similar-lists': { isOfLevel: only(9), fill: fillSimilarLists },
  gifts: { isOfLevel: only(8), fill: fillGifts },
  'outdated-segment': { isOfLevel: only(8), fill: fillOutdatedSegment },
  'guest-order': { isOfLevel: only(8), fill: fillGuestOrder },
  'literal-segment': { isOfLevel: only(7), fill: fillLiteralSegment },
  'refused-writes': { isOfLevel: only(9), fill: fillRefusedWrites },
} satisfies Record<string, Content>;

/** Gives each customer a key for the four indexes that writes search. Level 10 builds an index only at its first query. */
async function fillIndexes(cluster: ReleasedCluster, queried: readonly string[]) {
  const [partitionCount, customerCount] = [2, 12];
  await cluster.start(['--partitions', String(partitionCount)]);
  const amount = { amountMinor: 500, currency: 'EUR' };
  for (let at = 0; at < customerCount; at++) {
    const orderId = `A-${at}`;
    await cluster.client.append(`customer-${at}`, [
      { type: 'registered', data: { email: `${at}@example.com`, phone: `+4930555${1000 + at}` } },
      order(orderId, amount.amountMinor),
      {
        type: 'payment-received',
        data: { orderId, amount },
        metadata: { paymentReference: `reference-${at}` },
      },
    ]);
  }
  for (const name of queried) await cluster.client.find(name, '1').toArray();
  if (cluster.isEmbedded) await cluster.run(['backup', FILES.backups]);
  return { partitionCount, customerCount };
}

/** Level 9 took these lists for Shopify's. For each mode, it imports one list alone, and a pair with equal ids. */
async function fillSimilarLists(cluster: ReleasedCluster) {
  await cluster.start(['--partitions', '1']);
  await cluster.client.segments.define('news', { consent: 'email-marketing' });
  const lists: Record<string, Record<'alone' | 'mixed', Omit<ReturnType<typeof newLists>, 'table'>>> = {};
  for (const [mode, words] of Object.entries(MODES)) {
    const [alone, mixed] = [newLists(), newLists()];
    await cluster.run(['import', '-', ...words(1)], alone.till);
    await cluster.run(['import', '-', ...words(1)], mixed.till);
    await cluster.run(['import', '-', ...words(2)], mixed.club);
    lists[mode] = { alone, mixed };
  }
  return lists;
}

/** Level 8 lets a condition compare a whole object, which later releases refuse. Returns the members. */
async function fillOutdatedSegment(cluster: ReleasedCluster) {
  await cluster.start(['--partitions', '2']);
  const { client } = cluster;
  const members = ['ana', 'ben', 'cai', 'dev'];
  for (const id of members) await client.append(id, { type: 'consent-given', data: { purpose: 'news' } });
  const outdated = { not: { state: 'changedAtMs', eq: 1 } };
  await client.segments.define('outdated', { all: [outdated, { consent: 'news' }] });
  await client.segments.define('working', { did: 'consent-given' });
  await awaitSegments(client, ['outdated', 'working']);
  return members;
}

/** Level 8 marks no link as provisional. A guest orders on Ana's tablet. */
async function fillGuestOrder(cluster: ReleasedCluster) {
  await cluster.start(['--partitions', '2', '--tracking-listen', '127.0.0.1:0']);
  const { key } = await cluster.admin.writeKeys.create('shop');
  const anonymousId = 'tablet';
  const properties = { order_id: '1001', total: 30, currency: 'EUR' };
  const placed = { type: 'track', event: 'Order Completed', anonymousId, properties };
  const context = { traits: { email: 'max@example.com' } };
  await cluster.track(key, {
    type: 'identify',
    userId: 'ana',
    traits: { name: 'Ana' },
    timestamp: '2020-01-01',
  });
  await cluster.track(key, { type: 'page', userId: 'ana', anonymousId });
  await cluster.track(key, { ...placed, context, messageId: 'm-1', timestamp: '2024-01-02' });
  return { key, placed };
}

/** Level 7 compares addresses by their letters, so Eva is a member of a segment that is meant to leave her out. */
async function fillLiteralSegment(cluster: ReleasedCluster) {
  await cluster.start(['--partitions', '2']);
  const { client } = cluster;
  await client.append('eva', { type: 'registered', data: { email: 'Eva@Example.com' } });
  await client.segments.define('others', { not: { state: 'profile.email', in: ['eva@example.com'] } });
  await awaitSegments(client, ['others']);
  return { segmentsOfEva: await client.segmentsOf('eva') };
}

/** Level 9 parks a consumer's refused write without its cause. Ana and Ben each have one for the wallet of a friend. */
async function fillRefusedWrites(cluster: ReleasedCluster) {
  await cluster.start(['--partitions', '2', '--model', fixture('stores/wallet.ts')]);
  const { client } = cluster;
  for (const id of ['ana', 'ben']) await client.append(id, tagged('generous'));
  const consumer = client.consume('credits', { from: 'beginning' }, ({ customerId }) => ({
    append: [
      { customerId: `friend-of-${customerId}`, aggregate: 'wallet', events: { type: 'credited', data: {} } },
    ],
  }));
  await waitUntil(async () => (await client.consumers.list())[0]?.parked === 2, 'both writes are parked');
  await consumer.close();
  return {};
}
