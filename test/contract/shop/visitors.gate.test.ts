import { randomBytes } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { newWriteKey } from '../../../src/core/access/write-key-text.js';
import type { ReadCustomer } from '../../../src/core/customer-reading.js';
import { createModel } from '../../../src/core/model/model.js';
import { activity } from '../../../src/core/shop/activity.js';
import { customer } from '../../../src/core/shop/customer.js';
import { featureCalls } from '../../../src/features/base/reserved-streams.js';
import { claim, identity } from '../../../src/features/identity/aggregates.js';
import { NodePeople } from '../../../src/features/people/node-people.js';
import type { Tracker } from '../../../src/features/tracking/tracker.js';
import type { ShopNode } from '../../../src/service/shop/shop.js';
import { aHistory } from '../../support/histories.js';
import { anyCall } from '../../support/open-node.js';
import { seededRandom } from '../../support/seeds.js';
import { DAY_MS, listsOf, movableClock, segmentsOf } from '../../support/segments.js';
import { aWrite, eventsOf } from '../../support/store-requests.js';
import { trackerOn } from '../../support/tracker.js';
import { VisitorSweeps } from '../../support/visitor-sweeps.js';
import { openShopNode } from '../engine.js';

const KEY = newWriteKey(false, randomBytes);
const QUIET_MS = 30 * DAY_MS;
const ORDER = {
  type: 'track',
  event: 'Order Completed',
  properties: { order_id: '7', total: 5, currency: 'EUR' },
};

let node: ShopNode;
let tracker: Tracker;
let clock: ReturnType<typeof movableClock>;
let sweeps: VisitorSweeps;
const segments = segmentsOf(() => node.store);
const lists = listsOf(
  () => node.store,
  () => clock,
);

beforeEach(async () => {
  clock = movableClock();
  sweeps = new VisitorSweeps(clock);
  const settings = { partitions: 1, expireVisitorsMs: QUIET_MS };
  node = await openShopNode({
    model: createModel([customer, activity]),
    clock: sweeps.clock,
    jobObserver: sweeps,
    settings,
  });
  await node.start({ client: '127.0.0.1:1', control: '127.0.0.1:1' });
  await node.store.createWriteKey({ name: 'shop', isBrowser: false, key: KEY, rate: 0 }, anyCall);
  tracker = trackerOn(node);
});
afterEach(() => node.close());

async function send(anonymousId: string | undefined, fields: object = {}, through = tracker): Promise<void> {
  const batch = [{ type: 'page', anonymousId, ...fields }];
  expect([
    ...(await through.track((await node.features.writeKeys.find(KEY))!, undefined, { batch })),
  ]).toEqual([]);
}

const device = (value: string) => ({ kind: 'anonymous', value });
const personOf = (name: string) =>
  node.features.people.person({ who: device(name), aggregateType: 'customer' }, anyCall);
const idOf = async (name: string) => (await personOf(name)).personId;

async function visit(name: string): Promise<string> {
  await send(name);
  return await idOf(name);
}

async function typesOf(name: string): Promise<string[]> {
  const types: string[] = [];
  for (const { customerId } of (await personOf(name)).customers)
    for (const aggregateType of ['customer', 'activity'])
      types.push(...(await eventsOf(node.store, customerId, { aggregateType })).map(({ type }) => type));
  return types;
}

async function hasClaim(name: string): Promise<boolean> {
  const { streams, hiddenIds } = node.features.people.services;
  return (await streams.get(hiddenIds.of(device(name))[0]!, claim, anyCall)) !== undefined;
}

describe('a quiet visitor', () => {
  it('goes with its claim and memberships, and is tracked again when it returns', async () => {
    const [quiet, active] = [await visit('quiet'), await visit('active')];
    clock.jump(QUIET_MS - DAY_MS);
    await send('active');
    await lists.built('readers', { did: 'page', aggregate: 'activity' });
    clock.jump(DAY_MS);
    await sweeps.run(3);
    expect([await idOf('quiet'), await hasClaim('quiet'), await hasClaim('active')]).toEqual([
      '',
      false,
      true,
    ]);
    expect(await eventsOf(node.store, quiet, { aggregateType: 'activity' })).toEqual([]);
    expect(await lists.settled('readers')).toMatchObject({ count: 1 });
    expect(await segments.members('readers')).toEqual([active]);
    expect(await visit('quiet')).not.toBe(quiet);
    expect(await typesOf('quiet')).toEqual(['page']);
  });

  it('stays if it was ever linked, or has anything but activity', async () => {
    const names = ['linked', 'unlinked', 'orphaned', 'buyer', 'named', 'with-cart'];
    const ids = await Promise.all(names.map(visit));
    for (const name of names.slice(0, 3)) await send(name, { userId: `user-${name}` });
    await node.features.people.unlink(
      { customerId: 'user-unlinked', otherId: ids[1]!, evidence: '' },
      anyCall,
    );
    await node.store.remove({ customerId: 'user-orphaned' }, anyCall);
    await send('buyer', ORDER);
    await send('named', { type: 'identify', traits: { name: 'Ana' } });
    await node.store.write(aWrite(ids[5]!, [{ name: 'cart', value: 1 }]), anyCall);
    await send(undefined, { userId: 'reader' });
    await visit('plain');
    clock.jump(QUIET_MS);
    await sweeps.run(3);
    expect(await idOf('plain')).toBe('');
    for (const name of names) expect(await typesOf(name), name).toContain('page');
    expect(await eventsOf(node.store, 'reader', { aggregateType: 'activity' })).toHaveLength(1);
  });

  it('outlasts the first sweep after it was stored, because an import may not have finished', async () => {
    await sweeps.run(1);
    const id = await visit('old');
    clock.jump(QUIET_MS);
    await sweeps.run(1);
    expect(await idOf('old')).toBe(id);
    await sweeps.run(1);
    expect(await idOf('old')).toBe('');
  });

  it('gets a second quiet time if it came from an export, so that an interrupted import can finish', async () => {
    const aggregateType = identity.type;
    const original = await visit('original');
    await send('original', { userId: 'ana' });
    const exported = await eventsOf(node.store, original, { aggregateType });
    const restore = (customerId: string, events: typeof exported) =>
      node.store.restore(
        aHistory(customerId, { events: events.map((one) => ({ ...one, customerId })) }),
        anyCall,
      );
    const typesAt = async (id: string) =>
      (await eventsOf(node.store, id, { aggregateType })).map(({ type }) => type);
    clock.jump(QUIET_MS);
    for (const id of ['linked', 'plain']) await restore(id, exported.slice(0, -1));
    await sweeps.run(3);
    expect(await restore('linked', exported)).toMatchObject({ events: 1, removedEvents: 0 });
    clock.jump(QUIET_MS);
    await sweeps.run(2);
    expect(await typesAt('linked')).toEqual(['began', 'identifier-added', 'expiry-postponed', 'linked']);
    expect(await typesAt('plain')).toEqual([]);
  });

  it('is still a device to a server that has kept its id', async () => {
    const customerId = await visit('kept');
    clock.jump(QUIET_MS);
    await sweeps.run(3);
    const identifiers = [{ kind: 'email', value: 'ana@example.com' }];
    expect(await node.features.people.identify({ customerId, identifiers }, anyCall)).toMatchObject({
      linked: [customerId],
    });
    expect(await node.features.people.identify({ customerId: 'ana', identifiers }, anyCall)).toMatchObject({
      refusals: [],
    });
    expect(await node.features.people.customersOf('ana', anyCall)).toContain(customerId);
  });
});

describe('while a visitor is being erased', () => {
  /** Returns a function that lets the visitor's removal enter the log. */
  async function doom(name: string) {
    await send(name);
    await sweeps.run(2);
    clock.jump(QUIET_MS);
    return await sweeps.holdRemoval();
  }

  /** A tracker that awaits `pause` ahead of each lookup and write. */
  function interrupted(pause: () => Promise<void>): Tracker {
    const own = featureCalls(() => node.ownCalls);
    const store: Pick<typeof own, 'get' | 'append' | 'write' | 'read'> = {
      get: (request, context) => pause().then(() => own.get(request, context)),
      append: (request, context) => pause().then(() => own.append(request, context)),
      write: (request, context) => pause().then(() => own.write(request, context)),
      read: own.read,
    };
    const readCustomer: ReadCustomer = (wanted, context) =>
      pause().then(() => node.readCustomer(wanted, context));
    const environment = {
      calls: { ...own, ...store },
      readCustomer,
      model: node.features.people.services.model,
      clock,
      random: seededRandom,
    };
    return trackerOn(node, { store, people: new NodePeople(environment) });
  }

  it.each<[string, string, (name: string) => object | Promise<object>]>([
    ['a page view', 'screen', () => ({ type: 'screen' })],
    ['a first login', 'identify', (userId) => ({ type: 'identify', userId })],
    [
      "a user's login",
      'identify',
      (userId) =>
        send(undefined, { type: 'group', groupId: 'g', userId }).then(() => ({ type: 'identify', userId })),
    ],
    ['an order', 'order-placed', (id) => ({ ...ORDER, properties: { ...ORDER.properties, order_id: id } })],
  ])('%s is kept, at whichever step the removal comes', async (_, type, messageOf) => {
    for (let step = 0, hasWon = false; !hasWon; step++) {
      const name = `device-${step}`;
      const message = await messageOf(name);
      const release = await doom(name);
      let calls = 0;
      await send(
        name,
        message,
        interrupted(async () => (calls++ >= step ? await release() : undefined)),
      );
      await release();
      const types = await typesOf(name);
      expect(
        types.filter((one) => one === type),
        name,
      ).toHaveLength(1);
      hasWon = types.includes('page');
      if (step === 0) expect(hasWon).toBe(false);
      // A value keeps the device out of later sweeps.
      await node.store.write(aWrite(await idOf(name), [{ name: 'cart', value: 1 }]), anyCall);
    }
  });

  it('a value keeps it', async () => {
    const release = await doom('shopper');
    await node.store.write(aWrite(await idOf('shopper'), [{ name: 'cart', value: 1 }]), anyCall);
    await release();
    expect(await typesOf('shopper')).toEqual(['page']);
  });
});

describe('a sweep of many visitors', () => {
  const names = Array.from({ length: 70 }, (_, at) => `device-${at}`);
  let ids: string[];

  beforeEach(async () => {
    ids = await Promise.all(names.map(visit));
    await sweeps.run(1);
    clock.jump(QUIET_MS);
  });

  async function namesWhere(isWanted: (name: string) => Promise<boolean>): Promise<string[]> {
    const answers = await Promise.all(names.map(isWanted));
    return names.filter((_, at) => answers[at]);
  }

  it('reads all its pages before the first removal', async () => {
    await sweeps.run(1);
    const { operations } = sweeps;
    expect(operations.indexOf('propose')).toBeGreaterThan(operations.lastIndexOf('scan'));
    expect(await namesWhere(async (name) => (await idOf(name)) !== '')).toEqual([]);
  });

  it('keeps a visitor that it has found, and that returns or logs in before its turn', async () => {
    const release = await sweeps.holdOneRemovalOf(32);
    const present = () => namesWhere(async (name) => (await idOf(name)) !== '');
    const waiting = await present();
    expect(waiting).toHaveLength(names.length - 31);
    const [active, linked] = waiting as [string, string];
    await send(active);
    await send(linked, { type: 'identify', userId: 'ana' });
    await release();
    expect(await present()).toEqual([active, linked]);
    expect(await typesOf(active)).toEqual(['page', 'page']);
    expect(await typesOf(linked)).toContain('page');
  });

  it('keeps a claim that it has found, if the device is back before its turn', async () => {
    await sweeps.run(1);
    const release = await sweeps.holdOneRemovalOf(32);
    const waiting = await namesWhere(hasClaim);
    expect(waiting).toHaveLength(names.length - 31);
    // The held removal has a deadline, so only a few devices come back.
    const back = waiting.slice(0, 3);
    for (const customerId of back.map((name) => ids[names.indexOf(name)]!)) {
      const identifiers = [{ kind: 'email', value: `${customerId}@example.com` }];
      await node.features.people.identify({ customerId, identifiers }, anyCall);
    }
    await release();
    const kept = await namesWhere(hasClaim);
    expect(back).toEqual(expect.arrayContaining(kept));
    // One of the three may be the held removal, which has already asked for its device.
    expect(kept.length).toBeGreaterThanOrEqual(2);
  });
});

it('a segment can ask for known persons', async () => {
  const early = await visit('early');
  await send(undefined, { userId: 'ana' });
  await lists.built('known', { known: true });
  await send(undefined, { userId: 'ben' });
  const late = await visit('late');
  await lists.settled('known');
  expect(await segments.members('known')).toEqual(['ana', 'ben']);
  await lists.built('visitors', { known: false });
  await send('early', { userId: 'eva' });
  await lists.settled('visitors');
  expect(await segments.members('visitors')).toEqual([late]);
  expect(await segments.of(early)).toEqual(['known']);
  expect(await segments.changes('eva')).toContain('entered known');
  await expect(segments.define('bad', { known: 'yes' })).rejects.toThrow("'known' must be true or false");
});
