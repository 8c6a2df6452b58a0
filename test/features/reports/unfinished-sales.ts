/** What an interrupted move comes to, on any engine. A rule of the model interrupts it. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { customer } from '../../../src/core/model/index.js';
import type { StartNodeOptions } from '../../../src/embedded.js';
import { BackedUpNode } from '../../support/backed-up-node.js';
import { runOn } from '../../support/backup-repository.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { WAIT_MS_MAX } from '../../support/wait-until.js';
import { ConnectedShop, type Hook, stripeCharge, wooOrder } from '../webhooks/connected-shop.js';

const PATIENTLY = { timeout: WAIT_MS_MAX };
const day = (number: number) => `2025-03-0${number}T10:00:00Z`;
const changed = ([vendor, topic, order]: Hook, changes: object): Hook => [
  vendor,
  topic,
  { ...order, ...changes },
];

function withRule(allow: () => true | string) {
  const events = { 'order-voided': { allow }, 'payment-corrected': { allow } };
  return [customer.extend({ stateVersion: 1, initial: {}, events })];
}

export function testUnfinishedSales(engineOptions: () => Promise<StartNodeOptions>): void {
  let connected: ConnectedShop;
  let isRefused = false;
  let number = 100;

  beforeAll(async () => {
    const aggregates = withRule(() => !isRefused || 'not now');
    connected = await ConnectedShop.start({ ...(await engineOptions()), aggregates });
  });
  afterAll(() => connected.shop.close());

  const run = (...words: string[]) => runOn(connected.shop.node, words);
  const ordersOf = (email: string) => connected.shop.client.orders({ email });
  /** Returns the net sales and the payments of each buyer, in euros. */
  const sumsOf = (...emails: string[]) =>
    Promise.all(
      emails.map(async (email) => [
        (await ordersOf(email)).reduce((sum, order) => sum + order.netSalesMinor / 100, 0),
        ((await connected.person({ email }))?.state?.spend.EUR?.paidMinor ?? 0) / 100,
      ]),
    );
  const findings = async () =>
    JSON.parse((await run('status', '--json')).stdout).findings.filter(
      ({ kind }: { kind: string }) => kind === 'sales_unfinished',
    );
  const newBuyers = () => [`former-${++number}@example.com`, `latest-${number}@example.com`] as const;

  async function halfMove(changedAt = day(2)) {
    const [former, latest] = newBuyers();
    isRefused = true;
    await connected.send(wooOrder(number, former), wooOrder(number, latest, changedAt));
    expect(await sumsOf(former, latest)).toEqual([
      [40, 40],
      [40, 40],
    ]);
    return [former, latest] as const;
  }

  it('shows a move that cannot go on, and finishes it as soon as it can', async () => {
    const [former, latest] = await halfMove();
    expect((await run('person', `email=${latest}`, '--orders', '1')).stdout).toContain(
      `${number} (doubtful)`,
    );
    await expect.poll(findings, PATIENTLY).toMatchObject([
      {
        severity: 'warning',
        message: expect.stringContaining(`order ${number} of woocommerce cannot move`),
      },
    ]);
    isRefused = false;
    await expect.poll(findings, PATIENTLY).toEqual([]);
    expect(await sumsOf(former, latest)).toEqual([
      [0, 0],
      [40, 40],
    ]);
    expect(await ordersOf(latest)).toMatchObject([{ isDoubtful: false }]);
  });

  it.for(['customer', 'person'])('names the order of a removed %s until it is voided', async (removed) => {
    const [former, latest] = await halfMove();
    if (removed === 'person') await connected.erase(latest);
    else await connected.shop.client.remove((await connected.idOf({ email: latest }))!);
    expect(await ordersOf(former)).toMatchObject([{ isDoubtful: true }]);
    const { stdout } = await run('export', '--customer', (await connected.idOf({ email: former }))!);
    expect(stdout.match(/"kind":"void"/g)).toHaveLength(1);
    await expect
      .poll(findings, PATIENTLY)
      .toMatchObject([{ message: expect.stringContaining(`order ${number} of`) }]);
    isRefused = false;
    await expect.poll(() => sumsOf(former), PATIENTLY).toEqual([[0, 0]]);
    await expect.poll(findings, PATIENTLY).toEqual([]);
  });

  it("finishes the move of a charge to its order's buyer", async () => {
    const [payer, buyer] = newBuyers();
    isRefused = true;
    await connected.send(
      stripeCharge('ch_moved', null, payer),
      changed(wooOrder(number, buyer), { transaction_id: 'ch_moved' }),
    );
    expect(await sumsOf(payer)).toEqual([[0, 40]]);
    isRefused = false;
    await expect
      .poll(() => sumsOf(payer, buyer), PATIENTLY)
      .toEqual([
        [0, 0],
        [40, 40],
      ]);
  });

  it.for([false, true])(
    'does not suppress the order with its former buyer (still refused: %s)',
    async (staysRefused) => {
      const [former, latest] = await halfMove();
      isRefused = staysRefused;
      await connected.erase(former);
      const refund = changed(wooOrder(number, latest, day(3)), { refunds: [{ total: '-40.00' }] });
      expect(await connected.send(refund)).toEqual(['stored']);
      expect(await sumsOf(latest)).toEqual([[0, 40]]);
      expect(await connected.tracesOf(former)).toEqual([]);
    },
  );

  it("keeps a charge's refund if its move is refused and the payer is removed", async () => {
    const [payer, buyer] = newBuyers();
    isRefused = true;
    await connected.send(
      stripeCharge('ch_refunded', null, payer, { amount_refunded: 1000 }),
      changed(wooOrder(number, buyer), { transaction_id: 'ch_refunded' }),
    );
    await connected.erase(payer);
    expect(await sumsOf(buyer)).toEqual([[30, 40]]);
  });

  it('takes the order from its former buyer before the latest one is removed', async () => {
    const [former, latest] = await halfMove();
    isRefused = false;
    await connected.erase(latest);
    expect(await sumsOf(former)).toEqual([[0, 0]]);
    expect(await connected.tracesOf(latest)).toEqual([]);
  });

  it('keeps a refused move in mind after the latest buyer is removed', async () => {
    const [former, latest] = await halfMove();
    await connected.erase(latest);
    expect(await ordersOf(former)).toMatchObject([{ isDoubtful: true }]);
    expect(await connected.send(wooOrder(number, 'deleted@site.invalid', day(3), '[deleted]'))).toEqual([
      'suppressed',
    ]);
    isRefused = false;
    await expect.poll(() => sumsOf(former), PATIENTLY).toEqual([[0, 0]]);
  });

  it.for([false, true])(
    'requests the deletion of only the latest buyer (still refused: %s)',
    async (staysRefused) => {
      const buyers = await halfMove(day(1));
      isRefused = staysRefused;
      expect(await connected.send(wooOrder(number, 'deleted@site.invalid', day(3), '[deleted]'))).toEqual([
        'deletion-request',
      ]);
      const { stdout } = await run('write-key', 'deletions', '--json');
      const ids = await Promise.all(buyers.map((email) => connected.idOf({ email })));
      expect(ids.map((id) => stdout.includes(id!))).toEqual([false, true]);
    },
  );

  it.for([day(1), day(2)])(
    'counts an order once that has moved on %s, after the backup of a restored customer',
    async (changedAt) => {
      const [former, latest] = newBuyers();
      const backup = join(await temporaryDirectory(), 'backup');
      isRefused = false;
      await connected.send(wooOrder(number, former));
      const formerId = (await connected.idOf({ email: former }))!;
      expect(await run('backup', backup)).toMatchObject({ exitCode: 0 });
      await connected.send(wooOrder(number, latest, changedAt));
      await connected.shop.client.remove(formerId);
      expect(await run('restore', backup, '--customer', formerId)).toMatchObject({ exitCode: 0 });
      expect(await connected.idOf({ email: former })).toBe(formerId);
      expect(await sumsOf(former, latest)).toEqual([
        [0, 0],
        [40, 40],
      ]);
    },
  );

  it('warns of a restored order whose later buyer was erased', async () => {
    const [former, latest] = newBuyers();
    const backup = join(await temporaryDirectory(), 'backup');
    isRefused = false;
    await connected.send(wooOrder(number, former));
    const formerId = (await connected.idOf({ email: former }))!;
    await run('backup', backup);
    await connected.send(wooOrder(number, latest, day(2)));
    await connected.erase(latest);
    await connected.shop.client.remove(formerId);
    expect((await run('restore', backup, '--customer', formerId)).stderr).toContain('Check 1 sale');
  });

  it('finishes a move in a cluster that is restored from a backup with its mark', async () => {
    const buyers = await halfMove();
    const backup = join(await temporaryDirectory(), 'backup');
    expect(await run('backup', backup)).toMatchObject({ exitCode: 0 });
    const formerId = (await connected.idOf({ email: buyers[0] }))!;
    // The source still refuses the move, so only the restored cluster can finish it.
    const aggregates = withRule(() => true);
    await using restored = await BackedUpNode.start({
      ...(await engineOptions()),
      partitions: 3,
      aggregates,
    });
    await restored.must('restore', backup);
    await expect.poll(() => restored.client.orders(formerId), PATIENTLY).toEqual([]);
    expect(await restored.client.orders({ email: buyers[1] })).toMatchObject([{ netSalesMinor: 4000 }]);
  });
}
