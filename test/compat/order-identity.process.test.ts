/** Commit 5e721a1b knew an order only by its number. The next statement corrects what it has stored, and says so. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { connect, connectAdmin } from '../../src/client/index.js';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import type { CustomerState } from '../../src/core/model/index.js';
import { secretVariableOf } from '../../src/core/shop/write-keys.js';
import type { Hook } from '../features/webhooks/connected-shop.js';
import { dated, day, newRecords } from '../features/webhooks/order-records.js';
import { Release } from '../support/releases.js';
import { finished, type NodeProcess, spawnRingfold, startRingfold } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { postTracked } from '../support/tracked-shop.js';
import { signed } from '../support/vendor-deliveries.js';
import { patiently } from '../support/wait-until.js';

const release = await Release.build('fifth');
const SECRET = 'the secret of all vendors';
const ARGS = ['--partitions', '1', '--tracking-listen', '127.0.0.1:0'];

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

/** Returns the warnings of the key. */
async function send(node: NodeProcess, key: string, hooks: readonly Hook[]): Promise<string> {
  for (const hook of hooks) {
    const { body, headers } = signed(...hook, SECRET);
    const url = `${node.trackingUrl}/v1/webhooks/${key}`;
    await expect.poll(async () => (await postTracked(url, body, '', headers)).status).toBe(200);
  }
  await using admin = connectAdmin(node.controlAddress);
  return JSON.stringify(await admin.writeKeys.warnings(key));
}

async function succeed(words: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await finished(spawnRingfold(words));
  expect.soft(exitCode, stdout + stderr).toBe(0);
  return stdout + stderr;
}

async function importFile({ address }: NodeProcess, hooks: readonly Hook[], shop?: string): Promise<string> {
  const file = join(await temporaryDirectory(), 'orders.json');
  writeFileSync(file, JSON.stringify(hooks.map(([, , order]) => order)));
  return succeed([
    'import',
    file,
    '--json',
    '--address',
    address,
    ...dated(20),
    ...(shop ? ['--source', shop] : []),
  ]);
}

it.runIf(release).for([
  ['webhook', undefined],
  ['webhook', 'north'],
  ['import', undefined],
  ['import', 'north'],
] as const)(
  'the next %s corrects the orders of the shop %s',
  { timeout: 180_000 },
  async ([entrance, shop]) => {
    const stories = Object.entries(STORIES).map(([key, storyOf]) => {
      const records = newRecords();
      vi.stubEnv(secretVariableOf(key), SECRET);
      return { key, emailOf: records.emailOf, ...storyOf(records) };
    });
    onTestFinished(() => void vi.unstubAllEnvs());
    const directory = await temporaryDirectory();
    const old = await startRingfold(directory, { args: ARGS, wrapper: release!.wrapper });
    for (const { key, history } of stories) {
      await using admin = connectAdmin(old.controlAddress);
      await admin.writeKeys.create(key, { webhook: { vendor: history[0]![0], ...(shop && { shop }) } });
      await send(old, key, history);
    }
    await old.kill('SIGTERM');

    const node = await startRingfold(directory, { args: ARGS });
    await succeed(['upgrade', '--control', node.controlAddress]);
    await using client = connect({ address: node.address });
    await expect.poll(() => client.featureLevel()).toBe(FEATURE_LEVEL);
    for (const { key, emailOf, history, current, sums, lastDay, isUnstored } of stories) {
      const personOf = (buyer: string) =>
        patiently(() => client.person<CustomerState>({ email: emailOf(buyer) }, { include: { orders: 50 } }));
      const hooks = current.map((at) => history[at]!);
      const before = (await personOf('ann'))!.state!.spend;
      const output = await (entrance === 'webhook' ? send(node, key, hooks) : importFile(node, hooks, shop));
      const { state } = (await personOf('ann'))!;
      const hasChanged = lastDay !== undefined || JSON.stringify(before) !== JSON.stringify(state!.spend);
      if (hasChanged && !(isUnstored && entrance === 'webhook'))
        expect.soft(output, key).toMatch(/"(mended|moved|same-number)"/);
      if (lastDay !== undefined) expect.soft(state!.orders.lastAtMs, key).toBe(Date.parse(day(lastDay)));
      for (const [buyer, expected] of Object.entries(sums)) {
        const { orders, state } = (await personOf(buyer))!;
        const netMinor = orders!.latest.reduce((sum, { netSalesMinor }) => sum + netSalesMinor, 0);
        const paidMinor = state!.spend.EUR?.paidMinor ?? 0;
        expect.soft([netMinor / 100, paidMinor / 100], `${key}: ${buyer}`).toEqual(expected);
      }
    }
  },
);
