/** Earlier releases have stored some things wrongly. This version corrects them at the next statement, or names them. */
import { describe, expect, it } from 'vitest';
import { type Client, connectAdmin, type Identifiers } from '../../src/client/index.js';
import type { CustomerState } from '../../src/core/model/index.js';
import { secretVariableOf } from '../../src/core/shop/write-keys.js';
import type { Hook } from '../features/webhooks/connected-shop.js';
import { dated, day } from '../features/webhooks/order-records.js';
import { collect } from '../support/collect.js';
import { runAt } from '../support/real-node.js';
import { postTracked } from '../support/tracked-shop.js';
import { patiently } from '../support/wait-until.js';
import { MODES, namesOf } from '../tools/import/similar-files.js';
import { fixture } from './freezing/archive.js';
import { buyer, CORRECTING, friend, gift, OPTIONS, order } from './freezing/gifts.js';
import { WEBHOOK_SECRET } from './freezing/released-cluster.js';
import { awaitSegments } from './freezing/shop.js';
import { frozenDirectory } from './frozen-stores.js';
import { OpenedStore, stubEnvironment } from './opened-store.js';

const fileOf = (hooks: readonly Hook[]) => JSON.stringify(hooks.map(([, , object]) => object));

/** Returns the addresses on the mailing list that contain the text. */
async function mailed(client: Client, text: string): Promise<string[]> {
  await awaitSegments(client, ['news']);
  const members = await collect(client.segments.members('news'));
  return members.flatMap(({ email }) => (email?.includes(text) ? email : [])).sort();
}

it.for(['webhook', 'import'])('the next %s corrects orders that level 9 knew by number', async (entrance) => {
  const { dataDir, record: stories } = await frozenDirectory('order-numbers', 9);
  stubEnvironment(Object.fromEntries(stories.map(({ key }) => [secretVariableOf(key), WEBHOOK_SECRET])));
  const store = await OpenedStore.open({ dataDir });
  /** Returns the key's warnings, or the import's output. */
  const restate = async (hooks: readonly Hook[], key: string, shop: string | undefined): Promise<string> => {
    if (entrance === 'import')
      return (await store.import(fileOf(hooks), ...dated(20), ...(shop ? ['--source', shop] : []))).output;
    for (const hook of hooks) await store.send(key, hook);
    return JSON.stringify(await store.admin.writeKeys.warnings(key));
  };
  for (const { key, shop, emails, history, current, sums, lastDay, isUnstored } of stories) {
    const personOf = (name: string) =>
      patiently(() =>
        store.client.person<CustomerState>({ email: emails[name]! }, { include: { orders: 50 } }),
      );
    const before = (await personOf('ann'))!.state!.spend;
    const hooks = current.map((at) => history[at]!);
    const output = await restate(hooks, key, shop);
    const { state } = (await personOf('ann'))!;
    const hasChanged = lastDay !== undefined || JSON.stringify(before) !== JSON.stringify(state!.spend);
    if (hasChanged && !(isUnstored && entrance === 'webhook'))
      expect.soft(output, key).toMatch(/"(mended|moved|same-number)"/);
    if (lastDay !== undefined) expect.soft(state!.orders.lastAtMs, key).toBe(Date.parse(day(lastDay)));
    for (const [name, expected] of Object.entries(sums)) {
      const { orders, state } = (await personOf(name))!;
      const netMinor = orders!.latest.reduce((sum, { netSalesMinor }) => sum + netSalesMinor, 0);
      const paidMinor = state!.spend.EUR?.paidMinor ?? 0;
      expect.soft([netMinor / 100, paidMinor / 100], `${key}: ${name}`).toEqual(expected);
    }
  }
});

it('an import gives back the addresses that level 8 has taken from gifts', async () => {
  const { dataDir, record } = await frozenDirectory('gifts', 8);
  const store = await OpenedStore.open({ dataDir });
  // Buyer 6 has really had the other address, when this version stored the order.
  await store.import(fileOf([order(6, 4, friend(6), { id: 6, email: friend(6) })]), '--identify');
  const orders = [...record, gift(6)];
  const { client } = store;
  const outputOf = async (...words: string[]) =>
    (await store.run(['import', '-', ...words], fileOf(orders))).output.replace(/\s+/g, ' ');
  const personOf = (who: Identifiers) => client.person<CustomerState>(who);

  expect(await outputOf(...CORRECTING, '--dry-run')).toContain('contact address of 5 orders');
  expect(await mailed(client, '@')).toEqual([friend(1)]);
  expect(await outputOf(...OPTIONS)).toContain('--on-change correct corrects that');
  expect(await outputOf(...CORRECTING)).toContain('contact address of 5 orders');

  for (const id of [1, 2, 3, 4, 5, 6]) {
    const person = (await personOf({ shopify: String(id) }))!;
    expect(person.state!.profile).toMatchObject({ email: buyer(id).email, name: 'Bea Berg' });
    expect((await personOf({ email: friend(id) }))?.id === person.id, `buyer ${id}`).toBe(id === 6);
  }
  for (const email of [friend(4), friend(5)])
    expect((await personOf({ email }))!.state).toMatchObject({ profile: { email }, orders: { placed: 1 } });
  expect(await mailed(client, '@')).toEqual([buyer(1).email]);
  const output = await outputOf(...CORRECTING);
  expect(output).not.toContain('earlier release');
  expect(output).toContain('contact address of 1 order finds the buyer');
});

describe.each(Object.entries(MODES))("lists that level 9 took for Shopify's (%s)", (mode, words) => {
  async function openLists() {
    const { dataDir, record } = await frozenDirectory('similar-lists', 9);
    const store = await OpenedStore.open({ dataDir });
    const { client } = store;
    const person = (who: string | Identifiers) => client.person<CustomerState>(who);
    return {
      store,
      client,
      person,
      ...record[mode]!,
      names: (number: number) => namesOf({ shop: store, person }, number),
    };
  }

  it('add nothing, take in no second list, and bring no removed person back', async () => {
    const { store, client, person, names, alone } = await openLists();
    const { number, till, club } = alone;
    const again = await store.import(till, ...words(1));
    expect(again).toMatchObject({ events: 0 });
    expect(again.output).not.toContain('mixed-lists');
    await store.import(club, ...words(2));
    expect(await names(number)).toEqual(['Kai', 'Lou', 'Mia', 'Ned']);
    const lou = (await person({ shopify: `${number + 1}` })) ?? (await person(`${number + 1}`));
    await client.persons.remove(lou!);
    await runAt(store.node, ['import', '-', ...words(3)], { stdin: till });
    expect(await names(number)).toEqual(['Kai', 'Mia', 'Ned']);
  });

  it("lose a stranger's consent if they were mixed, and are separated as the warning says", async () => {
    const { store, client, names, mixed } = await openLists();
    const { number, domain, till, club } = mixed;
    expect(await mailed(client, domain)).toEqual([`mia${domain}`]);
    const { output } = await store.import(club, ...words(2));
    expect(await mailed(client, domain)).toEqual([]);
    expect(await store.import(club, ...words(2))).toMatchObject({ events: 0 });
    const customerIds = /The customers: (.+?)\. The first/.exec(output)![1]!.split(', ');
    expect(customerIds).toHaveLength(2);
    for (const customerId of customerIds)
      expect(await runAt(store.node, ['remove', customerId, '--alone', '--yes'])).toMatchObject({
        exitCode: 0,
      });
    for (const [at, list] of [till, club].entries()) {
      const { output } = await store.import(list, '--on-removed', 'restore', ...words(at + 1));
      expect(output).not.toContain('mixed-lists');
    }
    expect(await names(number)).toEqual(['Kai', 'Lou', 'Mia', 'Ned']);
    // The withdrawal outlasts the removal, and nothing says which of the two people it belongs to.
    expect(await mailed(client, domain)).toEqual([]);
    await client.report({
      source: 'form',
      email: `kai${domain}`,
      profile: { consents: { 'email-marketing': { given: true, at: new Date() } } },
    });
    expect(await mailed(client, domain)).toEqual([`kai${domain}`]);
  });
});

it('a segment that only level 8 accepts fails no person', async () => {
  const { dataDir, record: members } = await frozenDirectory('outdated-segment', 8);
  const store = await OpenedStore.open({ dataDir });
  const { client, node } = store;
  async function expectAnswers(): Promise<void> {
    for (const id of members) {
      const person = await client.person(id, { include: { segments: true } });
      expect(person).toMatchObject({ segments: ['working'], staleSegments: ['outdated'] });
    }
    const leaver = members.pop()!;
    await client.append(leaver, { type: 'consent-withdrawn', data: { purpose: 'news' } });
    expect(await client.segmentsOf(leaver)).toStrictEqual(['working']);
    expect(await runAt(node, ['status'], { adminAt: () => connectAdmin(node.controlAddress) })).toMatchObject(
      {
        exitCode: 7,
        stdout: expect.stringContaining("segment 'outdated' has failed"),
      },
    );
  }
  await expectAnswers();
  await store.upgrade();
  await expectAnswers();
});

it('a segment that level 7 has compared by letters is built again by meaning', async () => {
  const { dataDir, record } = await frozenDirectory('literal-segment', 7);
  expect(record.segmentsOfEva).toEqual(['others']);
  const { client } = await OpenedStore.open({ dataDir });
  await awaitSegments(client, ['others']);
  expect(await client.segments.member('others', 'eva')).toBeUndefined();
  expect((await collect(client.read('eva', { aggregate: '$segments' }))).at(-1)).toMatchObject({
    type: 'backfill-left',
    data: { segment: 'others', cause: 'definition' },
  });
});

it("a refund with only the device reaches a guest's order whose links level 8 has not marked", async () => {
  const { dataDir, record } = await frozenDirectory('guest-order', 8);
  const { client, node } = await OpenedStore.open({ dataDir });
  const refund = { ...record.placed, event: 'Order Refunded', messageId: 'm-2' };
  for (const message of [refund, refund, { ...refund, messageId: 'm-3', anonymousId: 'other' }]) {
    const answer = await postTracked(`${node.trackingUrl}/v1/batch`, { batch: [message] }, record.key);
    expect(answer.status).toBe(200);
  }
  const spendOf = async (who: string | Identifiers) =>
    (await client.person<CustomerState>(who))!.state!.spend;
  expect(await spendOf({ email: 'max@example.com' })).toMatchObject({
    EUR: { placedMinor: 3000, refundedMinor: 3000 },
  });
  expect(await spendOf('ana')).toEqual({});
});

it('refused writes that level 9 has parked without a cause can be retried or skipped', async () => {
  const { dataDir } = await frozenDirectory('refused-writes', 9);
  const { client } = await OpenedStore.open({ dataDir, model: [fixture('stores/wallet.ts')] });
  const friends = ['friend-of-ana', 'friend-of-ben'];
  const wallets = { aggregate: 'wallet' };
  expect(await client.consumers.list()).toMatchObject([{ name: 'credits', parked: 2 }]);
  await using _consumer = client.consume('credits', () => {});
  for (const id of friends) await client.append(id, { type: 'opened', data: {} }, wallets);

  expect(await client.consumers.retry('credits', { customerId: 'ana' })).toBe(1);
  expect(await client.consumers.skip('credits', { customerId: 'ben' })).toBe(1);
  await expect
    .poll(() => client.getMany(friends, wallets))
    .toMatchObject([{ state: { credits: 1 } }, { state: { credits: 0 } }]);
  await expect.poll(() => client.consumers.list()).toMatchObject([{ parked: 0, waiting: 0 }]);
});
