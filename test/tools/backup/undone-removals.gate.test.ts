import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import {
  ConnectedShop,
  shopifyCustomer,
  shopifyOptOut,
  shopifyOrder,
  soon,
  stripeCustomer,
  wooOrder,
} from '../../features/webhooks/connected-shop.js';
import { BackedUpNode } from '../../support/backed-up-node.js';
import { runOn } from '../../support/backup-repository.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const email = 'una@example.com';
const BEFORE_REMOVAL = '2026-06-01T10:00:00Z';
const account = shopifyCustomer(7, email);
const order = (number: number, more = {}) =>
  shopifyOrder(number, email, { id: 7, email }, { id: number, ...more });
const renamed = shopifyCustomer(7, 'una.new@example.com', 'subscribed', { updated_at: BEFORE_REMOVAL });

let repository: string;
let shop: ConnectedShop;

beforeEach(async () => {
  repository = await temporaryDirectory();
});

async function start() {
  shop = await ConnectedShop.start({ partitions: 1 });
  onTestFinished(() => shop.shop.close());
  await shop.send(account, order(1));
  return { id: (await shop.idOf({ email }))!, backup: await backUp() };
}

async function must(...words: string[]) {
  const { exitCode, stdout, stderr } = await runOn(shop.shop.node, words);
  expect(exitCode, stderr).toBe(0);
  return { stdout, stderr: stderr.replace(/\s+/g, ' ') };
}

async function backUp(): Promise<string> {
  return JSON.parse((await must('backup', repository, '--once', '--json')).stdout.split('\n')[0]!).directory;
}

async function undo(backup: string, id: string): Promise<string> {
  return (await must('restore', backup, '--customer', id)).stderr;
}

async function listRemovals(): Promise<string> {
  const file = join(await temporaryDirectory(), 'removals.jsonl');
  await writeFile(file, (await must('removals')).stdout);
  return file;
}

async function statusAfterRestore(...words: string[]): Promise<string> {
  await using target = await BackedUpNode.start({ partitions: 1 });
  await target.must('restore', ...words);
  return (await target.client.identify({ email }, { passive: true })).status;
}

describe('restore --customer after remove --person', () => {
  it('lets webhooks in again, also of an order that the backup lacks', async () => {
    const { id, backup } = await start();
    await shop.send(order(2));
    await shop.erase(email);
    expect(await undo(backup, id)).toContain('is lifted');
    // A background job records the restored person's segments, before or after either export.
    const exported = async () =>
      (await must('export')).stdout.split('\n').filter((line) => !line.includes('"aggregate":"$segments"'));
    const before = await exported();
    await undo(backup, id);
    expect(await exported()).toEqual(before);
    const cancelled = order(1, { cancelled_at: BEFORE_REMOVAL, updated_at: BEFORE_REMOVAL });
    expect(await shop.send(cancelled, order(2), renamed)).toEqual(['stored', 'stored', 'stored']);
    expect((await shop.person(id))!.state).toMatchObject({ orders: { placed: 2, cancelled: 1 } });
    expect(await shop.mailed('una')).toEqual(['una.new@example.com']);
  });

  it.each(['before the removal', 'late', 'after the removal'])(
    'keeps an opt-out that came %s',
    async (when) => {
      const { id, backup } = await start();
      const optOut = shopifyOptOut(7, email, when === 'after the removal' ? soon() : BEFORE_REMOVAL);
      if (when === 'before the removal') await shop.send(optOut);
      await shop.erase(email);
      if (when !== 'before the removal') await shop.send(optOut);
      await undo(backup, id);
      expect(await shop.mailed('una')).toEqual([]);
      await shop.send(account);
      expect(await shop.mailed('una')).toEqual([]);
    },
  );

  it('names the customer of a person who has come back, and keeps its opt-out', async () => {
    const { id, backup } = await start();
    await shop.erase(email);
    const now = soon();
    await shop.send(
      order(2, { created_at: now, processed_at: now, updated_at: now }),
      shopifyOptOut(7, email, now),
    );
    const newId = (await shop.idOf({ email }))!;
    expect(await undo(backup, id)).toContain(`ringfold link ${id} ${newId}`);
    expect(await shop.mailed('una')).toEqual([]);
    await must('link', id, newId);
    expect(await shop.send(order(3))).toEqual(['stored']);
    expect((await shop.person(id))!.state).toMatchObject({ orders: { placed: 3 } });
  });

  it('brings a person back customer by customer, and names the missing ones', async () => {
    const { id } = await start();
    const payer = stripeCustomer('cus_Una', email);
    await shop.send(payer);
    await shop.shop.client.identify({ customerId: 'u-1', email, anonymous: 'device-of-una' });
    const backup = await backUp();
    const { state, customers } = (await shop.person(id))!;
    await shop.erase(email);
    const restore = async (one: string) =>
      /Restore each with --customer: ([\w-]+)/.exec(await undo(backup, one))?.[1];
    let next = await restore(id);
    expect(await shop.send(payer)).toEqual(['suppressed']);
    while (next !== undefined) next = await restore(next);
    expect(await shop.person({ anonymous: 'device-of-una' })).toMatchObject({ state, customers });
    expect(await shop.send(payer, account)).toEqual(['unchanged', 'unchanged']);
  });

  it.each(['before', 'after'])('keeps what vendors have deleted %s the removal', async (when) => {
    const { id } = await start();
    await shop.send(wooOrder(5, email));
    const backup = await backUp();
    const { customers } = (await shop.person(id))!;
    if (when === 'after') await shop.erase(email);
    await shop.send(
      ['shopify', 'orders/delete', { id: 1 }],
      ['shopify', 'customers/redact', { customer: { id: 7 } }],
      wooOrder(5, 'deleted@site.invalid', BEFORE_REMOVAL),
    );
    if (when === 'before') await shop.erase(email);
    expect(await shop.shop.admin.writeKeys.deletions()).toEqual([]);
    for (const { customerId } of customers)
      expect(await undo(backup, customerId)).toContain('a vendor has asked');
    const requests = await shop.shop.admin.writeKeys.deletions();
    expect(requests.map(({ deleted }) => deleted?.[0]?.topic).sort()).toEqual([
      'customers/redact',
      'order.updated',
    ]);
    expect(await shop.send(order(1))).toEqual(['suppressed']);
    expect((await shop.person(id))!.state).toMatchObject({ orders: { placed: 2, cancelled: 1 } });
  });

  it('does not pass her opt-out to the next owner of her former address', async () => {
    const { id } = await start();
    await shop.send(renamed, shopifyOptOut(7, 'una.new@example.com', BEFORE_REMOVAL));
    const backup = await backUp();
    await shop.erase('una.new@example.com');
    await undo(backup, id);
    await shop.send(shopifyCustomer(8, email, 'subscribed', { updated_at: soon() }));
    expect(await shop.mailed('una')).toEqual([email]);
  });

  it('says that a plain removal loses opt-outs, also with --json and after a lifting', async () => {
    const { id, backup } = await start();
    await must('remove', id, '--yes');
    expect((await must('restore', backup, '--customer', id, '--json')).stderr).toContain('report that again');
    await shop.erase(email);
    await undo(backup, id);
    await must('remove', id, '--yes');
    expect(await undo(backup, id)).toContain('report them again');
  });

  it('leaves a removal from before the backup in force', async () => {
    await start();
    await shop.erase(email);
    const { customerId, removedAt } = await shop.shop.client.identify({ email }, { occurredAt: soon() });
    const backup = await backUp();
    await shop.erase(email);
    await undo(backup, customerId);
    expect(await shop.shop.client.identify({ email }, { passive: true })).toMatchObject({
      customerId,
      removedAt,
    });
    await must('remove', customerId, '--yes');
    expect(await shop.shop.client.identify({ email }, { passive: true })).toMatchObject({ removedAt });
  });

  it('reaches later restores through lists and the removal log, until the next removal', async () => {
    const { id, backup } = await start();
    await shop.erase(email);
    const [whileRemoved, oldList] = [await backUp(), await listRemovals()];
    await undo(backup, id);
    expect(await statusAfterRestore(whileRemoved, '--removals', await listRemovals())).toBe('created');
    const afterwards = await backUp();
    expect(await statusAfterRestore(afterwards, '--removals', oldList)).toBe('found');
    expect(await statusAfterRestore(backup)).toBe('created');
    await shop.erase(email);
    expect(await shop.send(account, order(1))).toEqual(['suppressed', 'suppressed']);
    await backUp();
    expect(await statusAfterRestore(afterwards)).toBe('suppressed');
  });
});

it.each(['stays', 'was undone'])('a list has the opt-out of a person whose removal %s', async (removal) => {
  const { id, backup } = await start();
  await shop.erase(email);
  const asOf = soon();
  await shop.send(shopifyOptOut(7, email, soon(4)));
  if (removal === 'was undone') await undo(backup, id);
  await using target = await BackedUpNode.start({ partitions: 1 });
  await target.must('restore', backup, '--removals', await listRemovals());
  const profile = { registeredAt: asOf, consents: { 'email-marketing': true } };
  await target.must('report', JSON.stringify({ source: 'app', email, asOf, profile }));
  expect((await target.client.person({ email }))!.state).toMatchObject({
    consents: { 'email-marketing': { withdrawnAtMs: expect.any(Number) } },
  });
});
