/** A unique index refuses a write that would give its customer another customer's key. */

import { afterEach, assert, describe, expect, it } from 'vitest';
import { systemClock } from '../../src/adapters/system-clock.js';
import { LIMITS } from '../../src/core/limits.js';
import {
  createModel,
  customer,
  defineAggregate,
  defineIndex,
  type Model,
  sanitize,
  z,
} from '../../src/core/model/index.js';
import { withPreviousModel } from '../../src/core/model/rollout.js';
import { utf8Bytes } from '../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { account, accountModel, anAccountAppend, emailIndex } from '../support/account-model.js';
import { aHistory, aStoredEvent } from '../support/histories.js';
import { onceBuilt } from '../support/once-built.js';
import { anyCall } from '../support/open-node.js';
import {
  aGet,
  anAppend,
  anEvent,
  appendIdOf,
  aRemove,
  aWrite,
  eventsOf,
  stateOf,
} from '../support/store-requests.js';
import { patiently } from '../support/wait-until.js';
import { newDatabase, openNode, openShopNode } from './engine.js';
import { all } from './view-model.js';

const aggregateType = 'account';
const NOT_UNIQUE = createModel([account], [emailIndex({ unique: false })]);

let node: RingfoldNode;
let database = newDatabase();
const open = async (model: Model = accountModel) => {
  node = await openNode({ database, model });
};
const restart = async (model: Model = accountModel) => {
  await node.close();
  await open(model);
};
afterEach(async () => {
  await node.close();
  database = newDatabase();
});

const append = (customerId: string, type: string, data: unknown, more = {}) =>
  node.store.append(anAccountAppend(customerId, type, data, more), anyCall);
const setEmails = (customerId: string, ...emails: string[]) => append(customerId, 'emails', emails);
const codeOf = (write: Promise<unknown>) =>
  write.then(
    () => 'stored',
    ({ code }) => code,
  );
const takenBy = (holder: string, index: string, key: string) => ({
  code: 'KEY_TAKEN',
  retryable: false,
  details: { index, key: JSON.stringify(key), holder },
});
const leftOut = (index: string, text: string) => ({
  code: 'FOLD_FAILED',
  details: { index },
  message: expect.stringContaining(text),
});

async function holders(index: string, key: string) {
  const request = { ...all, index, keys: { equals: key } };
  const { customers } = await onceBuilt(() => node.queries.find(request, anyCall));
  return customers.map(({ customerId }) => customerId).sort();
}

function restoreHistory(customerId: string, type: string, data: unknown) {
  const event = aStoredEvent(customerId, 0, 1, { aggregateType, ...anEvent(type, data), version: 1 });
  return node.store.restore(aHistory(customerId, { events: [event] }), anyCall);
}

describe.each([
  { index: 'login', type: 'emails', dataOf: (keys: string[]) => keys },
  {
    index: 'seat',
    type: 'seats',
    dataOf: (keys: string[]) => Object.fromEntries(keys.map((key) => [key, 1])),
  },
  { index: 'coupon', type: 'coupons', dataOf: (keys: string[]) => keys },
])('the unique index $index', ({ index, type, dataOf }) => {
  const take = (customerId: string, ...keys: string[]) => append(customerId, type, dataOf(keys));

  it('refuses a taken key, stores nothing, and keeps no other key of that write', async () => {
    await open();
    await take('ada', 'a');
    await expect(take('bob', 'b', 'a')).rejects.toMatchObject(takenBy('ada', index, 'a'));
    expect(await eventsOf(node.store, 'bob', { aggregateType })).toEqual([]);
    await take('eve', 'b');
    await take('ada', 'a');
    await restart();
    await expect(take('bob', 'b')).rejects.toMatchObject(takenBy('eve', index, 'b'));
  });

  it('frees the keys of a removed customer', async () => {
    await open();
    await take('ada', 'a');
    expect(await holders(index, 'a')).toEqual(['ada']);
    await node.store.remove(aRemove('ada'), anyCall);
    await take('bob', 'a');
    await expect(take('ada', 'a')).rejects.toMatchObject(takenBy('bob', index, 'a'));
  });

  it('gives two keys to one of two writes that want them in opposite order', async () => {
    await open();
    const codes = await Promise.all([take('ada', 'a', 'b'), take('bob', 'b', 'a')].map(codeOf));
    expect(codes.toSorted()).toEqual(['KEY_TAKEN', 'stored']);
    expect(await holders(index, 'a')).toEqual(await holders(index, 'b'));
  });

  it('knows the key of a history at once, refuses none, and lets both holders write on', async () => {
    await open();
    await take('eve', 'other');
    await restoreHistory('ada', type, dataOf(['a']));
    await expect(take('eve', 'a')).rejects.toMatchObject(takenBy('ada', index, 'a'));
    await restoreHistory('bob', type, dataOf(['a']));
    await take('bob', 'a', 'b');
    await take('ada', 'a');
    expect(await holders(index, 'a')).toEqual(['ada', 'bob']);
    expect(await codeOf(take('eve', 'a'))).toBe('KEY_TAKEN');
  });

  it('knows the key of an append that skips the rules at once, and does not refuse it', async () => {
    await open();
    const skipping = (customerId: string) =>
      node.store.append(
        anAppend(customerId, [anEvent(type, dataOf(['a']))], { aggregateType, skipsRules: true }),
        anyCall,
      );
    await take('eve', 'other');
    await skipping('ada');
    await expect(take('eve', 'a')).rejects.toMatchObject(takenBy('ada', index, 'a'));
    await skipping('bob');
    expect(await holders(index, 'a')).toEqual(['ada', 'bob']);
  });

  it('knows a key that a redaction has made, and frees the former one', async () => {
    await open();
    await take('ada', 'a');
    const replacement = utf8Bytes(JSON.stringify(dataOf(['x'])));
    await node.store.redact(
      { customerId: 'ada', aggregateType, revision: 0, path: ['data'], replacement },
      anyCall,
    );
    await expect(take('bob', 'x')).rejects.toMatchObject(takenBy('ada', index, 'x'));
    await take('bob', 'a');
  });
});

describe('a unique index', () => {
  it('compares normalized keys, frees a changed one, and judges only the state after the whole append', async () => {
    await open();
    await setEmails('ada', 'Ada@x');
    await expect(setEmails('bob', 'ADA@x')).rejects.toMatchObject(takenBy('ada', 'login', 'ada@x'));
    const events = [anEvent('emails', ['ada@x']), anEvent('emails', ['bob@x'])];
    await node.store.append(anAppend('bob', events, { aggregateType }), anyCall);
    await setEmails('ada', 'new@x');
    await setEmails('bob', 'ada@x');
    expect(await holders('login', 'ada@x')).toEqual(['bob']);
  });

  it('leaves lookups as they are, also conditional ones after a redaction', async () => {
    await open();
    const get = (more = {}) => node.store.get(aGet('ada', { aggregateType, ...more }), anyCall);
    await setEmails('ada', 'a');
    const events = [anEvent('seats', { s: 1 }), anEvent('emails', ['b'])];
    await node.store.append(anAppend('ada', events, { aggregateType }), anyCall);
    const { result, state } = await stateOf(node.store, 'ada', { aggregateType });
    expect(state).toEqual({ emails: ['b'], seats: { s: 1 }, notes: '' });
    await restart();
    expect(await get()).toEqual({ ...result, sessionToken: expect.any(String) });
    const { sessionToken } = await get();
    const replacement = utf8Bytes('["x"]');
    await node.store.redact(
      { customerId: 'ada', aggregateType, revision: 0, path: ['data'], replacement },
      anyCall,
    );
    await setEmails('ada', 'c');
    const notModifiedSince = { revision: 3, stateVersion: account.stateVersion, sessionToken };
    expect(await get({ notModifiedSince })).toMatchObject({ status: 'found', revision: 3 });
  });

  it('takes no key for a field that a fold has set to undefined', async () => {
    const desk = defineAggregate({
      type: 'desk',
      stateVersion: 1,
      initial: {} as Record<string, number | undefined>,
      events: {
        booked: {
          schema: z.object({ name: z.string(), days: z.int().optional() }),
          fold: (state, { data }) => ({ ...state, [data.name]: data.days }),
        },
      },
    });
    const byName = defineIndex({ name: 'desk', version: 1, of: desk, unique: true, keys: Object.keys });
    await open(createModel([desk], [byName]));
    const book = (id: string, data: object) =>
      node.store.append(anAppend(id, [anEvent('booked', data)], { aggregateType: 'desk' }), anyCall);
    await book('ada', { name: 'd', days: 1 });
    await book('bob', { name: 'd' });
    expect(await codeOf(book('bob', { name: 'd', days: 2 }))).toBe('KEY_TAKEN');
  });

  describe('of an aggregate whose state is its last event', () => {
    const cell = defineAggregate({
      type: 'cell',
      stateVersion: 1,
      initial: { key: 'default' } as { key: string } | null,
      events: {
        set: { schema: z.object({ key: z.string() }).nullable(), fold: (_, { data }) => data },
        grown: { schema: z.int(), fold: (state, { data }) => state && { key: 'x'.repeat(data) } },
        seen: { schema: z.null(), fold: (state) => state },
      },
    });
    const common = { name: 'cell', version: 1, of: cell, unique: true };
    const byKey = defineIndex({ ...common, events: ['set', 'grown'], keys: (state) => [state?.key] });
    const put = (id: string, ...events: [string, unknown][]) =>
      codeOf(
        node.store.append(
          anAppend(
            id,
            events.map((one) => anEvent(...one)),
            { aggregateType: 'cell' },
          ),
          anyCall,
        ),
      );

    it('does not take a state of null for the initial one', async () => {
      await open(createModel([cell], [byKey]));
      await put('ada', ['set', null]);
      await put('ada', ['grown', 1]);
      expect((await stateOf(node.store, 'ada', { aggregateType: 'cell' })).state).toBeNull();
    });

    it("checks the initial state's key at the first listed event", async () => {
      await open(createModel([cell], [byKey]));
      const takeDefault = (id: string) => put(id, ['set', { key: 'default' }]);
      expect([await takeDefault('ada'), await takeDefault('ada')]).toEqual(['stored', 'stored']);
      expect([await put('bob', ['seen', null]), await takeDefault('bob')]).toEqual(['stored', 'KEY_TAKEN']);
    });

    it('checks the key that the stages have made', async () => {
      const shortening = sanitize({
        name: 'short',
        of: cell,
        mask: { 'data.key': (key: string) => key.slice(-2) },
      });
      await open(createModel([cell], [byKey], [shortening]));
      const keys = { ada: 'one-17', bob: 'two-17', eve: 'one-18' };
      const codes = [];
      for (const [id, key] of Object.entries(keys)) codes.push(await put(id, ['set', { key }]));
      expect(codes).toEqual(['stored', 'KEY_TAKEN', 'stored']);
    });

    it('checks the keys that only imported events give', async () => {
      const byImport = defineIndex({
        ...common,
        eventKeys: (event) => (Object(event).isImported ? ['k'] : []),
      });
      await open(createModel([cell], [byImport]));
      const load = (id: string) =>
        codeOf(
          node.store.append(
            anAppend(id, [anEvent('seen', null)], { aggregateType: 'cell', isImported: true }),
            anyCall,
          ),
        );
      expect([await load('ada'), await load('bob')]).toEqual(['stored', 'KEY_TAKEN']);
    });

    it('refuses a state that is too large in the middle of an append, if its events read it', async () => {
      const byLength = defineIndex({ ...common, eventKeys: (event) => [Object(event).state.key.length] });
      await open(createModel([cell], [byLength]));
      expect(await put('ada', ['grown', LIMITS.stateBytesMax], ['grown', 1])).toBe('FOLD_FAILED');
      expect(await put('bob', ['grown', 1])).toBe('stored');
    });
  });

  it('gives a key to one of a thousand callers', async () => {
    await open();
    const ids = Array.from({ length: 1000 }, (_, at) => `c${at}`);
    const codes = await Promise.all(ids.map((id) => codeOf(setEmails(id, 'a'))));
    expect(codes.filter((code) => code !== 'KEY_TAKEN')).toEqual(['stored']);
    expect(await holders('login', 'a')).toEqual([ids[codes.indexOf('stored')]]);
  });

  it('knows old keys after many newer ones', async () => {
    node = await openNode({ database, model: accountModel, settings: { partitions: 1 } });
    const keysOf = (at: number) => Array.from({ length: 256 }, (_, key) => `${at}-${key}`);
    for (let at = 0; at < 10; at++) await setEmails(`c${at}`, ...keysOf(at));
    await expect(setEmails('bob', '0-0')).rejects.toMatchObject(takenBy('c0', 'login', '0-0'));
  });

  it('answers a retry as at first, although the key has another holder now', async () => {
    await open();
    const first = () => append('ada', 'emails', ['a'], { appendId: appendIdOf(1) });
    await first();
    await setEmails('ada', 'b');
    await setEmails('bob', 'a');
    expect(await first()).toMatchObject({ repeated: true, lastRevision: 0 });
    expect(await holders('login', 'a')).toEqual(['bob']);
  });

  it('reports a wrong revision before a taken key', async () => {
    await open();
    await setEmails('ada', 'a');
    const expected = { kind: 'exact', revision: 3 };
    expect(await codeOf(append('bob', 'emails', ['a'], { expected }))).toBe('REVISION_CONFLICT');
  });

  it('refuses a write to several aggregates as a whole', async () => {
    await open(createModel([customer, account], [emailIndex()]));
    await setEmails('ada', 'a');
    const expected = { kind: 'any' } as const;
    const streams = [
      { aggregateType: 'customer', expected, events: [anEvent('tagged', { tag: 'new' })] },
      { aggregateType, expected, events: [anEvent('emails', ['a'])] },
    ];
    const write = node.store.write(aWrite('bob', [], { streams }), anyCall);
    await expect(write).rejects.toMatchObject(takenBy('ada', 'login', 'a'));
    expect(await eventsOf(node.store, 'bob')).toEqual([]);
  });

  it('is asked by a check of appends, which reserves nothing', async () => {
    await open();
    await setEmails('ada', 'a');
    const appends = ['a', 'b'].map((key, at) =>
      anAccountAppend('bob', 'emails', [key], { appendId: appendIdOf(at) }),
    );
    const { checks } = await node.store.checkAppends({ customerId: 'bob', aggregateType, appends }, anyCall);
    expect(checks).toMatchObject([
      { status: 'new', hasRules: true, ruleError: takenBy('ada', 'login', 'a') },
      { status: 'new', hasRules: true, ruleError: undefined },
    ]);
    await setEmails('eve', 'b');
  });

  it('stores a key that is made of the time of its event', async () => {
    const visit = defineAggregate({
      type: 'visit',
      stateVersion: 1,
      initial: { atMs: 0 },
      events: { came: { schema: z.object({}), fold: (_, { recordedAtMs }) => ({ atMs: recordedAtMs }) } },
    });
    const byTime = defineIndex({
      name: 'time',
      version: 1,
      of: visit,
      unique: true,
      keys: ({ atMs }) => [atMs],
    });
    let nowMs = Date.now();
    const clock = { ...systemClock, nowMs: () => ++nowMs };
    node = await openNode({ database, clock, model: createModel([visit], [byTime]) });
    await node.store.append(anAppend('ada', [anEvent('came', {})], { aggregateType: 'visit' }), anyCall);
    expect(await eventsOf(node.store, 'ada', { aggregateType: 'visit' })).toHaveLength(1);
  });

  it('bounds the keys that writes wait for, and takes others afterwards', async () => {
    await open();
    const keys = Array.from({ length: 256 }, (_, key) => `k${key}`);
    const outcomeOf = async (customerId: string) => {
      const write = () => setEmails(customerId, ...keys);
      const code = await codeOf(write());
      // On a slow machine, a write can reach the time limit for its keys. A client then tries again.
      return code === 'UNAVAILABLE' ? await codeOf(patiently(write)) : code;
    };
    const codes = await Promise.all(Array.from({ length: 70 }, (_, at) => outcomeOf(`c${at}`)));
    expect(new Set(codes)).toEqual(new Set(['stored', 'KEY_TAKEN', 'RESOURCE_EXHAUSTED']));
    await setEmails('ada', 'a');
  });
});

describe('a write that would make a unique index leave its customer out', () => {
  it('is refused if a function throws, or the state gets too large', async () => {
    await open();
    await setEmails('ada', 'a');
    await expect(setEmails('ada', 'torn')).rejects.toMatchObject(leftOut('login', 'the address is torn'));
    await expect(append('ada', 'coupons', ['torn'])).rejects.toMatchObject(leftOut('coupon', 'is torn'));
    const growth = append('ada', 'noted', { length: LIMITS.stateBytesMax });
    await expect(growth).rejects.toMatchObject(leftOut('login', 'make the model keep less'));
    expect(await holders('login', 'a')).toEqual(['ada']);
  });

  it('is refused past the limit of keys from events', async () => {
    await open();
    const coupons = (from: number) => Array.from({ length: 250 }, (_, at) => `k${from + at}`);
    for (let from = 0; from < LIMITS.eventKeysPerCustomerMax; from += 250)
      await append('ada', 'coupons', coupons(from));
    await expect(append('ada', 'coupons', ['more'])).rejects.toMatchObject(leftOut('coupon', '1000 keys'));
    await append('ada', 'coupons', ['k0']);
    expect(await holders('coupon', 'k0')).toEqual(['ada']);
  });
});

it('while customers are left out, a new key fails and names one, but repairs and other writes go on', async () => {
  await open(NOT_UNIQUE);
  await setEmails('ada', 'a');
  for (const id of ['bob', 'eve']) await setEmails(id, 'torn');
  await restart();
  await expect(setEmails('dan', 'd')).rejects.toMatchObject(leftOut('login', 'has left out customer'));
  await setEmails('ada', 'A');
  await append('bob', 'noted', { length: 1 });
  await expect(setEmails('bob', 'a')).rejects.toMatchObject(takenBy('ada', 'login', 'a'));
  await setEmails('bob', 'b');
  await expect(setEmails('dan', 'd')).rejects.toMatchObject(leftOut('login', "customer 'eve'"));
  await setEmails('eve');
  await setEmails('dan', 'd');
});

describe('in the first step of a rollout', () => {
  const exact = createModel([account], [emailIndex({ normalize: undefined })]);
  const caseless = createModel([account], [emailIndex({ version: 2 })]);

  it('a new unique index refuses nothing yet, and its duplicates block no later write', async () => {
    await open(withPreviousModel(createModel([account], [emailIndex()]), createModel([account])));
    await setEmails('ada', 'a');
    await setEmails('bob', 'a');
    await restart();
    await setEmails('bob', 'a', 'b');
    expect(await codeOf(setEmails('eve', 'a'))).toBe('KEY_TAKEN');
  });

  it("one version's key is not taken for the other's", async () => {
    const prefixed = defineIndex({
      name: 'login',
      version: 2,
      of: account,
      unique: true,
      keys: ({ emails }) => emails.map((one) => `x${one}`),
    });
    await open(exact);
    await setEmails('ada', 'xa');
    await restart(withPreviousModel(createModel([account], [prefixed]), exact));
    expect(await codeOf(setEmails('bob', 'a'))).toBe('stored');
  });

  it('the earlier version answers while the new one is being built', async () => {
    await open(exact);
    await setEmails('ada', 'Ada');
    await restart(withPreviousModel(caseless, exact));
    expect(await codeOf(setEmails('bob', 'Ada'))).toBe('KEY_TAKEN');
    await setEmails('ada', 'Ada', 'other');
  });
});

it("an index of built-in fields goes on refusing for a customer whose extension's fold fails", async () => {
  const byEmail = defineIndex({
    name: 'login',
    version: 1,
    of: customer,
    unique: true,
    keys: ({ profile }) => [profile.email],
  });
  const broken = customer.extend({
    stateVersion: 1,
    initial: {},
    events: { broke: { schema: z.object({}), fold: () => assert.fail('the fold is wrong') } },
  });
  const write = (id: string, type: string, data: object) =>
    node.store.append(anAppend(id, [anEvent(type, data)]), anyCall);
  node = await openShopNode({ database, model: createModel([broken]) });
  await write('ada', 'registered', { email: 'ada@example.com' });
  await write('bob', 'registered', { email: 'bob@example.com' });
  await write('bob', 'broke', {});
  await node.close();
  node = await openShopNode({ database, model: createModel([broken], [byEmail]) });
  expect(await holders('login', 'bob@example.com')).toEqual(['bob']);
  await write('bob', 'tagged', { tag: 'new' });
  expect(await codeOf(write('bob', 'email-changed', { email: 'ada@example.com' }))).toBe('KEY_TAKEN');
  await write('bob', 'email-changed', { email: 'new@example.com' });
  expect(await codeOf(write('ada', 'email-changed', { email: 'new@example.com' }))).toBe('KEY_TAKEN');
  await write('ada', 'broke', {});
  expect(await holders('login', 'ada@example.com')).toEqual(['ada']);
});
