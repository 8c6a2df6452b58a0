/** An extension's rules and failing folds must not cost a withdrawal, an erasure or an identity. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { customer, type Model, z } from '../../../src/core/model/index.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { NO_BYTES } from '../../../src/lib/binary/bytes.js';
import { onceBuilt } from '../../support/once-built.js';
import { anyCall } from '../../support/open-node.js';
import { onDay, orderOnDay, peopleOf } from '../../support/people.js';
import { day, orderReport } from '../../support/reports.js';
import { anEvent, eventsOf, stateOf } from '../../support/store-requests.js';
import { newDatabase, openShopNode } from '../engine.js';

const email = 'ana@example.com';
const site = (url: string) => anEvent('shop.site-named', { url });
const SUBSCRIBED = [onDay(1, 'registered', { email }), onDay(1, 'consent-given', { purpose: 'news' })];
const WITHDRAWAL = { consents: { news: false } };

function modelWith(stateVersion: number, hostOf: (url: string) => string) {
  return builtInModel.withAggregates([
    customer.extend({
      stateVersion,
      initial: { host: '' },
      events: {
        'shop.site-named': {
          schema: z.strictObject({ url: z.string() }),
          fold: (_, { data }) => ({ host: hostOf(data.url) }),
        },
        'name-changed': { allow: (_, { data }) => data.name !== 'X' || 'too short' },
      },
    }),
  ]);
}

async function open(model: Model = modelWith(1, (url) => new URL(url).host)) {
  const options = { database: newDatabase(), settings: { partitions: 1 } };
  let node = await openShopNode({ ...options, model });
  onTestFinished(() => node.close());
  const send = (report: object) => onceBuilt(() => node.store.report({ report }, anyCall));
  return {
    ...peopleOf(() => node.store),
    send,
    report: (who: object, profile: object) => send({ source: 'crm', asOf: day(2), ...who, profile }),
    types: async (id: string) => (await eventsOf(node.store, id)).map(({ type }) => type),
    state: async (id: string) => (await stateOf(node.store, id)).state,
    redact: async (revision: number, field: string) =>
      node.store.redact(
        { customerId: 'ana', aggregateType: 'customer', revision, path: [field], replacement: NO_BYTES },
        anyCall,
      ),
    async withAddress() {
      const request = { index: 'email', limit: 10, pageToken: '', isDescending: false, keys: {} };
      const { customers } = await onceBuilt(() => node.queries.find(request, anyCall));
      return customers.map(({ customerId }) => customerId);
    },
    async correctFold() {
      await node.close();
      node = await openShopNode({ ...options, model: modelWith(2, String) });
    },
  };
}

describe("while an extension's fold fails for a customer", () => {
  it('the built-in indexes keep it', async () => {
    const { append, withAddress, correctFold, state } = await open();
    await append('ana', ...SUBSCRIBED, site('none'));
    await withAddress();
    await expect(state('ana')).rejects.toMatchObject({ code: 'FOLD_FAILED' });
    await correctFold();
    expect(await withAddress()).toEqual(['ana']);
  });

  it('they also keep it if a redaction is the cause', async () => {
    const { append, withAddress, redact, state } = await open();
    await append('ana', site('https://example.com'), ...SUBSCRIBED);
    await withAddress();
    await redact(0, 'url');
    await expect(state('ana')).rejects.toMatchObject({ code: 'FOLD_FAILED' });
    expect(await withAddress()).toEqual(['ana']);
  });

  it.each([{ email }, { customerId: 'ana' }])('a withdrawal by %o reaches it', async (who) => {
    const { append, report, types } = await open();
    await append('ana', ...SUBSCRIBED, site('none'));
    await report(who, WITHDRAWAL);
    expect(await types('ana')).toContain('consent-withdrawn');
  });

  it('it holds the address that is its id', async () => {
    const { append, identify, person } = await open();
    await append(email, site('none'));
    await identify({ customerId: 'ana', email });
    expect((await person('ana', 'activity')).ids).toEqual(['ana', email]);
  });

  it('the report of an order succeeds', async () => {
    const { append, send } = await open();
    await append('ana', ...Array(70).fill(site('none')));
    expect(await send(orderReport({}, { email }))).toMatchObject({ status: 'stored' });
    expect(await send(orderReport({}, { email }))).toMatchObject({ status: 'unchanged' });
  });
});

describe('a rule that refuses a profile', () => {
  const refused = { name: 'X', consents: { news: false, calls: true } };

  it.each([{ email }, { customerId: 'ana' }])('does not stop its withdrawal by %o', async (who) => {
    const { append, identify, report, types } = await open();
    for (const id of ['ana', 'bea']) await append(id, ...SUBSCRIBED);
    await identify({ customerId: 'ana', email });
    for (let round = 0; round < 2; round++)
      await expect(report(who, refused)).rejects.toMatchObject({ code: 'RULE_REFUSED' });
    expect((await types('ana')).slice(2)).toEqual(['consent-withdrawn']);
    expect((await types('bea')).includes('consent-withdrawn')).toBe('email' in who);
    await expect(report(who, refused)).rejects.toThrow(
      'too short; the withdrawals that no rule refuses were stored',
    );
  });

  it.each(['ana', 'bea'])(
    "does not keep a withdrawal from the address's other customers (%s)",
    async (lockedId) => {
      const locking = customer.extend({
        stateVersion: 1,
        initial: { host: '' },
        events: {
          'consent-withdrawn': { allow: (_, { customerId }) => customerId !== lockedId || 'locked' },
        },
      });
      const { append, report, types } = await open(builtInModel.withAggregates([locking]));
      for (const id of ['ana', 'bea']) await append(id, ...SUBSCRIBED);
      await expect(report({ email }, WITHDRAWAL)).rejects.toThrow('locked');
      expect(await types(lockedId === 'ana' ? 'bea' : 'ana')).toContain('consent-withdrawn');
    },
  );
});

it("an extension's fold gets an order once if two linked customers have it", async () => {
  const counting = customer.extend({
    stateVersion: 1,
    initial: { stamps: 0 },
    events: { 'order-placed': { fold: ({ stamps }) => ({ stamps: stamps + 1 }) } },
  });
  const { append, link, person } = await open(builtInModel.withAggregates([counting]));
  for (const id of ['ana', 'bea']) await append(id, orderOnDay(1, '#1002', 3400));
  await link('ana', 'bea');
  expect((await person('ana')).state).toMatchObject({ stamps: 1, orders: { placed: 1 } });
});
