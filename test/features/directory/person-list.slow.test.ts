import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { OPEN_GATE } from '../../../src/core/access/authentication-gate.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { Directory } from '../../../src/features/directory/directory.js';
import { DIRECTORY_LIMITS, type DirectoryLimits } from '../../../src/features/directory/limits.js';
import { startHttpServer } from '../../../src/server/http/http-server.js';
import type { PersonPage } from '../../../src/server/http/person-list-schemas.js';
import { dispatcherOf } from '../../support/fake-dispatcher.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { askHttp } from '../../support/http-api.js';
import { anyCall, openTestNode, silentLogger } from '../../support/open-node.js';
import { ordered, paid, refunded, registered } from '../../support/shop-events.js';
import { anAppend, anEvent } from '../../support/store-requests.js';

/** Amounts, counts and days that have different orders, and many ties. */
const CROWD = Array.from({ length: 60 }, (_, at) => ({
  id: `c${at}`,
  orders: at % 4,
  currency: at % 3 === 0 ? 'JPY' : 'EUR',
  priceMinor: 100 + ((at * 37) % 11),
  paidMinor: 1 + ((at * 17) % 23),
  day: `2026-02-${10 + ((at * 7) % 19)}`,
}));
type One = (typeof CROWD)[number];

describe('the list of persons', () => {
  let guarded: GuardedNode;
  const ask = (query: string, token = guarded.rootToken) =>
    askHttp(guarded.node.httpUrl!, `GET /v1/persons?${query}`, {
      headers: { authorization: `Bearer ${token}` },
    });
  const page = async (query: string, token?: string): Promise<PersonPage> => (await ask(query, token)).json;
  async function recount(query = ''): Promise<void> {
    let { countingPercent } = await page(`recount&partial&${query}`);
    while (countingPercent !== undefined) ({ countingPercent } = await page(`partial&${query}`));
  }
  async function allIds(query: string): Promise<string[]> {
    const ids: string[] = [];
    for (let token = ''; ;) {
      const { persons, nextPageToken } = await page(`limit=7&${query}${token}`);
      ids.push(...persons.map(({ id }) => id));
      if (nextPageToken === undefined) return ids;
      token = `&pageToken=${nextPageToken}`;
    }
  }
  function sorted(people: One[], figureOf: (one: One) => number | undefined, sign: number): string[] {
    const rank = (one: One) => (figureOf(one) === undefined ? Number.MAX_VALUE : sign * figureOf(one)!);
    return people.toSorted((a, b) => rank(a) - rank(b) || (a.id < b.id ? -1 : 1)).map(({ id }) => id);
  }

  beforeAll(async () => {
    guarded = await startGuardedNode();
    for (const { id, orders, currency, priceMinor, paidMinor, day } of CROWD) {
      const placed = Array.from({ length: orders }, (_, at) =>
        ordered(`${id}-${at}`, priceMinor, currency, day),
      );
      await guarded.root.append(id, [registered(`Name ${id}`), ...placed, paid(id, paidMinor, currency)]);
    }
    await recount();
  });
  afterAll(() => guarded.stop());

  it.each<[string, (one: One) => number | undefined]>([
    ['sort=paid', (one) => (one.currency === 'EUR' ? one.paidMinor : undefined)],
    [
      'sort=ordered&currency=JPY',
      (one) => (one.currency === 'JPY' ? one.orders * one.priceMinor : undefined),
    ],
    ['sort=orders', (one) => one.orders],
    ['sort=last-order', (one) => (one.orders > 0 ? Date.parse(one.day) : undefined)],
  ])('with %s orders all pages, in both directions', async (query, figureOf) => {
    expect(await allIds(query)).toEqual(sorted(CROWD, figureOf, 1));
    expect(await allIds(`${query}&descending`)).toEqual(sorted(CROWD, figureOf, -1));
  });

  it('shows a masked account the figures, and no contact details', async () => {
    const token = await guarded.grant('masked', { read: ['customer'], masked: true });
    await guarded.root.identify({ customerId: 'c1', email: 'secret@example.com' });
    const query = 'limit=2';
    expect((await page(query)).persons[1]).toMatchObject({ name: 'Name c1', email: 'secret@example.com' });
    expect((await page(query, token)).persons[1]).toEqual({
      id: 'c1',
      customerIds: ['c1'],
      orders: 1,
      lastOrderAt: '2026-02-17T12:00:00.000Z',
      spend: [{ currency: 'EUR', orderedMinor: 104, paidMinor: 18, netSalesMinor: 104 }],
    });
  });

  it('counts and sorts only the members of a segment, and checks each again for its page', async () => {
    const { root } = guarded;
    const members = CROWD.filter((_, at) => at % 5 < 2);
    const consent = { purpose: 'mail' };
    for (const { id } of members) await root.append(id, { type: 'consent-given', data: consent });
    await root.segments.define('mail', { consent: 'mail' });
    await expect.poll(() => root.segments.get('mail')).toMatchObject({ status: 'live', count: 24 });
    await recount('segment=mail');
    const query = 'segment=mail&sort=orders&descending';
    const ids = sorted(members, (one) => one.orders, -1);
    expect(await allIds(query)).toEqual(ids);
    const { count, nextPageToken } = await page(`${query}&limit=22`);
    expect(count).toBe(24);
    await root.append(ids[22]!, { type: 'consent-withdrawn', data: consent });
    expect((await page(`${query}&pageToken=${nextPageToken}`)).persons).toMatchObject([{ id: ids[23] }]);
    await root.segments.define('mail', { state: 'orders.placed', eq: 3 });
    await expect.poll(() => page('segment=mail')).toMatchObject({ count: 15 });
    await root.segments.delete('mail');
    expect((await ask('segment=mail')).status).toBe(404);
  });

  it('shares no count of a segment with an account that may not use its condition', async () => {
    const token = await guarded.grant('prober', { read: ['customer'], masked: true });
    await guarded.root.segments.define('nobody', { state: 'profile.name', contains: 'Zed' });
    await expect.poll(() => page('segment=nobody')).toMatchObject({ count: 0 });
    expect((await ask('segment=nobody', token)).status).toBe(403);
    await guarded.root.segments.delete('nobody');
  });

  it('refuses a page token of another order, and one that is none', async () => {
    const { nextPageToken } = await page('sort=paid&limit=1');
    for (const query of ['sort=orders', 'sort=paid&descending', 'sort=paid&currency=JPY'])
      expect((await ask(`${query}&pageToken=${nextPageToken}`)).status).toBe(400);
    expect((await ask('pageToken=x')).json.detail).toContain('begin with the first page');
  });

  it('drops a removed person from a later page at once', async () => {
    await guarded.root.append('zz', registered('Gone Soon'));
    await recount();
    const { nextPageToken } = await page('limit=59');
    await guarded.root.remove('zz');
    expect((await page(`pageToken=${nextPageToken}`)).persons.map(({ id }) => id)).toEqual(['c9']);
  });

  it('has one row for linked customers, and counts their shared order once', async () => {
    const { root } = guarded;
    await root.append('shop', [registered('Ana Lima'), ordered('#1', 200), ordered('#2', 100)]);
    await root.append('till', [ordered('1', 200), ordered('3', 100)]);
    await root.link('shop', 'till');
    await recount();
    // Alone, each of the two has ordered less than some others.
    expect(await page('sort=ordered&descending&limit=1')).toMatchObject({
      count: 61,
      currencies: ['EUR', 'JPY'],
      persons: [{ name: 'Ana Lima', customerIds: { length: 2 }, orders: 3, spend: [{ orderedMinor: 400 }] }],
    });
    await root.unlink('shop', 'till');
    await recount();
    expect((await page('limit=1')).count).toBe(62);
  });

  it('has the net sales of the list of orders, and sorts by them', async () => {
    const { root } = guarded;
    const order = (id: string, amountMinor: number) => ordered(id, amountMinor, 'CHF');
    const cancelled = (id: string, amountMinor: number) => ({
      ...order(id, amountMinor),
      type: 'order-cancelled',
    });
    await root.append('refund', [order('R', 500), refunded('R', 20, 'CHF')]);
    await root.append('cancel', [order('C', 600), cancelled('C', 110)]);
    await root.append('both', [order('B-1', 900), cancelled('B-1', 900), order('B-2', 485)]);
    await root.append('both-2', refunded('B-1', 900, 'CHF'));
    await root.link('both', 'both-2');
    await root.append('orderless', refunded('X', 30, 'CHF'));
    await recount();
    const { persons } = await page('sort=net-sales&currency=CHF&descending&limit=4');
    expect(persons.map(({ spend }) => spend![0]!.netSalesMinor)).toEqual([490, 485, 480, 0]);
    for (const { id, spend } of persons) {
      let sumMinor = 0;
      for (const { netSalesMinor } of await root.orders(id)) sumMinor += netSalesMinor;
      expect(spend![0]!.netSalesMinor).toBe(sumMinor);
    }
  });
});

describe('a count', () => {
  let skippedMs = 0;
  const clock = { ...systemClock, monotonicMs: () => systemClock.monotonicMs() + skippedMs };

  /** A port whose count passes `before` ahead of each read of a person. */
  async function serve(before: (id: unknown) => unknown, limits: Partial<DirectoryLimits> = {}) {
    const node = await openTestNode({ model: builtInModel });
    for (let at = 0; at < 40; at++)
      await node.store.append(anAppend(`c${at}`, [anEvent('registered', {})]), anyCall);
    const getPerson: typeof node.store.getPerson = async (request, context) => {
      await before(request.who);
      return await node.store.getPerson(request, context);
    };
    const directory = new Directory({
      uncheckedCalls: () => ({ ...node.store, getPerson }),
      readings: node.features.people.services.readings,
      model: builtInModel,
      clock,
      logger: silentLogger,
      limits: { ...DIRECTORY_LIMITS, ...limits },
    });
    const server = await startHttpServer({
      gate: OPEN_GATE,
      calls: dispatcherOf({ ...node.store, listPersons: directory.listPersons }).calls,
      model: builtInModel,
      clock,
      logger: silentLogger,
      ports: { client: 1, control: 2 },
      listen: '127.0.0.1:0',
      hosts: [],
      softwareVersion: '1',
      consoleDirectory: '',
    });
    onTestFinished(async () => {
      await server.close(0);
      directory.close();
      await node.close();
    });
    return async (query = '') => (await askHttp(server.url, `GET /v1/persons?${query}`)).json;
  }

  it('that takes long says that its list is incomplete, and is then reused', async () => {
    let release = () => {};
    const held = new Promise<void>((resolve) => {
      release = resolve;
    });
    let reads = 0;
    const ask = await serve(() => ++reads > 16 && held);
    await expect.poll(() => ask('partial&limit=5')).toMatchObject({ count: 16, countingPercent: 40 });
    expect(Object.keys(await ask('partial&limit=5'))).toEqual([
      'persons',
      'count',
      'countingPercent',
      'currencies',
    ]);
    expect(await ask()).toMatchObject({ status: 503, retryable: true });
    release();
    await expect.poll(() => ask()).toMatchObject({ count: 40, countedAt: expect.any(String) });
    await ask('sort=orders');
    expect(reads).toBe(40);
  });

  it("that is older than another node's first page does not serve the next one", async () => {
    let held: Promise<void> | undefined;
    let release = () => {};
    const [older, newer] = [await serve(() => held), await serve(() => {})];
    await expect.poll(() => older()).toMatchObject({ count: 40 });
    held = new Promise((resolve) => {
      release = resolve;
    });
    await expect.poll(() => newer()).toMatchObject({ count: 40 });
    const next = `pageToken=${(await newer('limit=1')).nextPageToken}`;
    expect(await older(next)).toMatchObject({ status: 503, details: { isBeingBuilt: 'true' } });
    release();
    await expect.poll(() => older(next)).toMatchObject({ persons: { length: 39 } });
  });

  it('pauses when nobody asks for it, and goes on from there', async () => {
    let release = () => {};
    const held = new Promise<void>((resolve) => {
      release = resolve;
    });
    let reads = 0;
    const ask = await serve(() => ++reads <= 16 && held);
    await expect.poll(() => ask('partial').then(() => reads)).toBe(16);
    skippedMs += 6000;
    release();
    // A count that went on would need fewer turns than these requests take.
    for (let times = 0; times < 50; times++) expect(await ask('sort=none')).toMatchObject({ status: 400 });
    expect(reads).toBe(16);
    await expect.poll(() => ask()).toMatchObject({ count: 40 });
    expect(reads).toBe(40);
  });

  it('outlasts a temporary failure, and lists a person whose state cannot be computed', async () => {
    const failures = new Map<unknown, RingfoldError>([
      ['c1', new RingfoldError('UNAVAILABLE', 'no leader')],
      ['c2', new RingfoldError('FOLD_FAILED', 'a bad fold')],
    ]);
    const ask = await serve((id) => {
      const failure = failures.get(id);
      if (failures.delete(id)) throw failure;
    });
    await expect.poll(() => ask()).toMatchObject({ count: 40, countedAt: expect.any(String) });
  });

  it('reports any other failure, and begins again with the next request', async () => {
    let isBroken = true;
    const ask = await serve(
      () => isBroken && Promise.reject(new RingfoldError('INVALID_ARGUMENT', 'broken')),
    );
    await expect.poll(() => ask()).toMatchObject({ status: 400, detail: 'broken' });
    isBroken = false;
    await expect.poll(() => ask()).toMatchObject({ count: 40 });
  });

  it('refuses ids that exceed its memory, before it reads any', async () => {
    let reads = 0;
    const ask = await serve(() => reads++, { personListBytesMax: 39 });
    await expect
      .poll(() => ask())
      .toMatchObject({ status: 413, detail: expect.stringContaining('39 bytes') });
    expect(reads).toBe(0);
  });
});
