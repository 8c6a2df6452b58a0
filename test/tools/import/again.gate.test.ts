import { describe, expect, it, vi } from 'vitest';
import { AppendIds, followingId } from '../../../src/tools/import/append-ids.js';
import { run } from '../../support/command-line.js';
import { FakeClient } from '../../support/fake-client.js';

interface Line {
  customerId?: string;
  [member: string]: unknown;
}

const order = (totalMinor: number, more: Line = {}): Line => ({
  customerId: 'mia',
  type: 'order-placed',
  data: { orderId: 'B-7', itemCount: 2, total: { amountMinor: totalMinor, currency: 'EUR' } },
  ...more,
});

/** Imports lines and returns the summary, with the exit code and what was told. */
async function importing(client: FakeClient, lines: readonly Line[], ...words: string[]) {
  const stdin = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
  const { exitCode, stdout, stderr } = await run(['import', '-', '--json', ...words], { stdin, client });
  return { exitCode, stderr, ...JSON.parse(stdout) };
}

const typesIn = ({ log }: FakeClient) => log.map(({ type }) => type);
const appendIdOfAnImportWithoutKeys = async (line: Line): Promise<FakeClient> => {
  // A note has no key of its own, so its id follows from its content, as that of an order once did.
  const { canonicalJson } = await import('../../../src/lib/json/canonical-json.js');
  const client = new FakeClient();
  const { appendId } = new AppendIds('').next(canonicalJson(line));
  const { customerId, type, data } = line as { customerId: string; type: string; data: unknown };
  await client.append(customerId, { type, data }, { appendId });
  return client;
};

describe('an order that is imported again', () => {
  it.each([
    ['with its time in another zone', { occurredAt: '2025-03-02T12:30:00Z' }],
    ['with metadata', { occurredAt: '2025-03-02T14:30:00+02:00', metadata: { shop: 'north' } }],
    ['at another time', { occurredAt: '2025-03-02T12:31:00Z' }],
  ])('is the same one %s', async (_, more) => {
    const client = new FakeClient();
    await importing(client, [order(100, { occurredAt: '2025-03-02T14:30:00+02:00' })]);
    expect(await importing(client, [order(100, more)])).toMatchObject({ events: 0, repeatedEvents: 1 });
    expect(client.log).toHaveLength(1);
  });

  it('is the same one when it was written before lines had keys', async () => {
    const client = await appendIdOfAnImportWithoutKeys(order(100));
    expect(await importing(client, [order(100)])).toMatchObject({ events: 0, repeatedEvents: 1 });
    expect(client.log).toHaveLength(1);
  });

  it('has the name of a key, whatever its event is', async () => {
    const client = new FakeClient();
    const note = (text: string) => ({ customerId: 'mia', key: 'note-3', type: 'note-added', data: { text } });
    await importing(client, [note('hello')]);
    expect(await importing(client, [note('hello'), { ...note('hello'), key: 'note-4' }])).toMatchObject({
      events: 1,
      repeatedEvents: 1,
    });
    expect(
      await importing(client, [{ ...note('hello'), appendId: '7c0e6a3e-52a1-4f7e-9a39-0f6d5c1e2b11' }]),
    ).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('leave one of them out') });
  });
});

describe('an order that has changed since it was imported', () => {
  it('stops the import, and the message says how it differs and what to do', async () => {
    const client = new FakeClient();
    await importing(client, [order(100)]);
    const { exitCode, stderr } = await importing(client, [order(250)]);
    expect(exitCode).toBe(4);
    expect(JSON.parse(stderr).error.message).toContain(
      'line 1: it was imported before and has changed: total.amountMinor: 100 became 250; ' +
        '--on-change correct appends the difference, --on-change skip keeps what was recorded',
    );
  });

  it('is kept as recorded with --on-change skip', async () => {
    const client = new FakeClient();
    await importing(client, [order(100)]);
    expect(await importing(client, [order(250)], '--on-change', 'skip')).toMatchObject({
      exitCode: 0,
      events: 0,
      changedEvents: 1,
    });
    expect(client.log).toHaveLength(1);
  });

  it('is corrected once by the difference to its last version with --on-change correct', async () => {
    const client = new FakeClient();
    const correct = (...totals: number[]) =>
      importing(
        client,
        totals.map((total) => order(total)),
        '--on-change',
        'correct',
      );
    const differences = () =>
      client.log.slice(1).map(({ data }) => (data as { total: { amountMinor: number } }).total.amountMinor);
    await importing(client, [order(100)]);
    expect(await correct(250)).toMatchObject({ exitCode: 0, correctedEvents: 1 });
    expect(await correct(250)).toMatchObject({ repeatedEvents: 1 });
    expect(await importing(client, [order(250)])).toMatchObject({ exitCode: 0, repeatedEvents: 1 });
    await correct(240);
    expect(await correct(100)).toMatchObject({ correctedEvents: 1 });
    expect(differences()).toEqual([150, -10, -140]);
    expect(typesIn(client).slice(1)).toEqual(['order-corrected', 'order-corrected', 'order-corrected']);
    // Of several versions in a file the last one counts, however often the file is imported.
    await correct(100, 300);
    await correct(100, 300);
    expect(differences()).toEqual([150, -10, -140, 200]);
  });

  it('says so when no event corrects the difference', async () => {
    const client = new FakeClient();
    const cancelled = (itemCount: number) => [
      { ...order(100), type: 'order-cancelled', data: { orderId: 'B-7', itemCount } },
    ];
    await importing(client, cancelled(1));
    const { exitCode, stderr } = await importing(client, cancelled(2), '--on-change', 'correct');
    expect(exitCode).toBe(4);
    expect(stderr).toContain('no event corrects that: itemCount: 1 became 2');
  });
});

describe('events of a customer who was removed', () => {
  it('are left out and reported, until they are restored', async () => {
    const client = new FakeClient();
    const lines = [order(100), { customerId: 'mia', type: 'tagged', data: { tag: 'vip' } }];
    await importing(client, lines);
    await client.remove('mia');
    const { exitCode, stderr, ...summary } = await importing(client, lines);
    expect(exitCode).toBe(1);
    expect(summary).toMatchObject({ events: 0, repeatedEvents: 0, removedEvents: 2 });
    expect(stderr).toBe('');
    expect(summary.warnings).toEqual([
      '2 events skipped, because these customers were removed: mia. ' +
        'To add them again, import the file with --on-removed restore.',
    ]);
    expect(await importing(client, lines, '--on-removed', 'skip')).toMatchObject({ exitCode: 0, stderr: '' });
    expect(client.log).toHaveLength(0);
    expect(await importing(client, lines, '--on-removed', 'restore')).toMatchObject({ events: 2 });
    expect(await importing(client, lines)).toMatchObject({ exitCode: 0, repeatedEvents: 2 });
    expect(typesIn(client)).toEqual(['order-placed', 'tagged']);
  });
});

describe('--on-change correct', () => {
  const money = (amountMinor: number, currency = 'EUR') => ({ amountMinor, currency });
  const event = (type: string, data: object) => ({ type, data });
  const placed = (orderId: string, total: object) => event('order-placed', { orderId, itemCount: 1, total });
  const paid = (amount: object, more = {}) => event('payment-received', { amount, ...more });
  const refunded = (amount: object, more = {}) => event('payment-refunded', { amount, ...more });
  const earned = (points: number, more = {}) => event('loyalty-points-earned', { points, ...more });
  const keyed = (line: Line) => [{ customerId: 'mia', key: 'k', ...line }];
  const CORRECT = ['--on-change', 'correct'];

  async function correcting(before: Line, now: Line, client = new FakeClient()) {
    await importing(client, keyed(before));
    const { length } = client.log;
    const summary = await importing(client, keyed(now), ...CORRECT);
    return { ...summary, added: client.log.slice(length).map(({ type, data }) => ({ type, data })) };
  }

  it.each<[string, Line, Line, object[]]>([
    ['a higher refund', refunded(money(5)), refunded(money(8)), [refunded(money(3))]],
    ['fewer points', earned(8), earned(5), [event('loyalty-points-spent', { points: 3 })]],
    [
      'a payment in another currency',
      paid(money(5)),
      paid(money(8, 'USD')),
      [money(-5), money(8, 'USD')].map((amount) => event('payment-corrected', { amount })),
    ],
    [
      'one of two events',
      { events: [paid(money(5)), earned(5)] },
      { events: [paid(money(5)), earned(8)] },
      [earned(3)],
    ],
  ])('appends the difference for %s', async (_, before, now, added) => {
    expect(await correcting(before, now)).toMatchObject({ exitCode: 0, added });
  });

  it.each<[string, Line, Line]>([
    ['type: payment-received became payment-refunded', paid(money(5)), refunded(money(8))],
    ['orderId: "A" became "B"', placed('A', money(5)), placed('B', money(8))],
    ['orderId: nothing became "B"', paid(money(5)), paid(money(8), { orderId: 'B' })],
    ['amount.amountMinor: 8 became 5', refunded(money(8)), refunded(money(5))],
    ['amount.currency: "EUR" became "USD"', refunded(money(5)), refunded(money(8, 'USD'))],
    ['reason: nothing became "late"', refunded(money(5)), refunded(money(5), { reason: 'late' })],
    ['reason: nothing became "gift"', earned(5), earned(5, { reason: 'gift' })],
    ['name: "Mia" became nothing', event('registered', { name: 'Mia' }), event('registered', {})],
    ['it had 2 events and has 1', { events: [earned(5), earned(5)] }, earned(8)],
    ['points: 5 became 8', { ...earned(5), aggregate: 'club' }, { ...earned(8), aggregate: 'club' }],
  ])('has no event for the change %s', async (difference, before, now) => {
    const { exitCode, stderr, added } = await correcting(before, now);
    expect([exitCode, added]).toEqual([4, []]);
    const { message } = JSON.parse(stderr).error;
    expect(message).toContain('no event corrects that');
    expect(message).toContain(difference);
  });

  it('adds nothing if another import makes the correction first', async () => {
    const client = new FakeClient();
    const [read, appendMany] = [vi.spyOn(client, 'read'), client.appendMany.bind(client)];
    client.appendMany = async (...given) => {
      const hasCompared = read.mock.calls.some(([, options]) => options?.limit === undefined);
      if (hasCompared) {
        client.appendMany = appendMany;
        await importing(client, keyed(earned(8)), ...CORRECT);
      }
      return await appendMany(...given);
    };
    expect(await correcting(earned(5), earned(8), client)).toMatchObject({
      exitCode: 0,
      repeatedEvents: 1,
      added: [earned(3)],
    });
  });

  it('corrects an event at most 1000 times', async () => {
    const client = new FakeClient();
    await importing(client, keyed(earned(1)));
    for (let number = 1; number < 1000; number++) {
      const metadata = { correctedTo: [earned(number + 1)] };
      await client.append(
        'mia',
        { ...earned(1), metadata },
        { appendId: followingId(client.log[0]!.appendId, 'correction', number) },
      );
    }
    expect(await importing(client, keyed(earned(1001)), ...CORRECT)).toMatchObject({ correctedEvents: 1 });
    expect((await importing(client, keyed(earned(1002)), ...CORRECT)).stderr).toContain(
      'it was corrected 1000 times',
    );
    expect(client.log).toHaveLength(1001);
    expect(await importing(client, keyed(earned(1001)))).toMatchObject({ exitCode: 0, repeatedEvents: 1 });
  });
});

it("does not look for earlier imports of a new customer's orders, even in later batches", async () => {
  const client = new FakeClient();
  const sizes: number[] = [];
  client.delay = async (items) => {
    const { length } = items.filter(({ events }) => JSON.stringify(events).includes('"B-'));
    if (length > 0) sizes.push(length);
  };
  await importing(
    client,
    Array.from({ length: 600 }, (_, at) => order(1, { data: { orderId: `B-${at}` } })),
  );
  expect(sizes.length).toBeGreaterThan(1);
  expect(sizes.reduce((sum, size) => sum + size)).toBe(600);
});
