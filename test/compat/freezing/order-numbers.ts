/** Level 9 knew an order only by its number, and so stored these stories wrongly. */
import { secretVariableOf } from '../../../src/core/shop/write-keys.js';
import type { Hook } from '../../features/webhooks/connected-shop.js';
import { newRecords } from '../../features/webhooks/order-records.js';
import { type ReleasedCluster, WEBHOOK_SECRET } from './released-cluster.js';

interface Story {
  readonly history: readonly Hook[];
  /** The places in `history` of the orders as they are now. */
  readonly current: readonly number[];
  /** The net sales and the payments of each buyer. */
  readonly sums: Record<string, readonly [net: number, paid: number]>;
  /** The day of Ann's last order. */
  readonly lastDay?: number;
  /** The release has stored nothing of the current order, so its webhook is just a new order. */
  readonly isUnstored?: boolean;
}

const STORIES: Record<string, (records: ReturnType<typeof newRecords>) => Story> = {
  'deleted-then-replaced': ({ shopify, deletion }) => ({
    history: [shopify(1, 60), deletion(1), shopify(2, 60, { changed: 2 })],
    current: [2],
    isUnstored: true,
    sums: { ann: [60, 60] },
  }),
  'replaced-then-deleted': ({ shopify, deletion }) => ({
    history: [shopify(1, 60), shopify(2, 60, { changed: 2 }), deletion(1)],
    current: [1],
    sums: { ann: [60, 60] },
  }),
  'same-name': ({ shopify }) => ({
    history: [shopify(1, 60), shopify(2, 25, { placed: 5, changed: 5 })],
    current: [0, 1],
    sums: { ann: [85, 85] },
  }),
  'same-name-late': ({ shopify }) => ({
    history: [shopify(2, 25, { placed: 5, changed: 5 }), shopify(1, 60, { refund: 10 })],
    current: [0, 1],
    sums: { ann: [75, 85] },
  }),
  'same-name-refunded': ({ shopify }) => ({
    history: [shopify(1, 60, { refund: 10 }), shopify(2, 25, { placed: 5, changed: 5 })],
    current: [1, 0],
    sums: { ann: [75, 85] },
  }),
  renumbered: ({ woo }) => ({
    history: [woo(''), woo('WEB-', { changed: 2 })],
    current: [1],
    sums: { ann: [40, 40] },
  }),
  redated: ({ woo }) => ({
    history: [woo(''), woo('', { placed: 9, changed: 10, buyer: 'bob' })],
    current: [1],
    sums: { ann: [0, 0], bob: [40, 40] },
  }),
  moved: ({ woo }) => {
    const [vendor, topic, other] = woo('OLD-');
    return {
      history: [
        [vendor, topic, { ...other, id: newRecords().base, transaction_id: '' }],
        woo('', { placed: 9, changed: 9 }),
        woo('', { placed: 9, changed: 10, buyer: 'bob' }),
      ],
      current: [2],
      sums: { ann: [40, 40], bob: [40, 40] },
      lastDay: 1,
    };
  },
};

/** Sends each story to a key of its own, once for a shop without a name and once for the shop `north`. */
export async function fillOrderNumbers(cluster: ReleasedCluster) {
  const stories = [undefined, 'north'].flatMap((shop) =>
    Object.entries(STORIES).map(([name, storyOf]) => {
      const records = newRecords();
      const emails: Record<string, string> = { ann: records.emailOf('ann'), bob: records.emailOf('bob') };
      return { key: shop ? `${shop}-${name}` : name, shop, emails, ...storyOf(records) };
    }),
  );
  const environment = Object.fromEntries(stories.map(({ key }) => [secretVariableOf(key), WEBHOOK_SECRET]));
  await cluster.start(['--partitions', '1', '--tracking-listen', '127.0.0.1:0'], { environment });
  for (const { key, shop, history } of stories) {
    await cluster.admin.writeKeys.create(key, { webhook: { vendor: history[0]![0], ...(shop && { shop }) } });
    await cluster.send(key, history);
  }
  return stories;
}
