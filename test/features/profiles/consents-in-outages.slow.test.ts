/** Consent events and removals while a linked customer's partition is down. No sender repeats anything. */
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import type { ProposedEvent } from '../../../src/core/customer-store.js';
import { RingfoldError } from '../../../src/core/errors.js';
import type { CustomerState } from '../../../src/core/model/index.js';
import { InnerContext } from '../../../src/features/base/reserved-streams.js';
import { parseJsonBytes } from '../../../src/lib/binary/bytes.js';
import { anAppend, anEvent, eventsOf } from '../../support/store-requests.js';
import { day, hook, SimulatedShop } from '../reports/simulated-shop.js';
import { shopifyCustomer } from '../webhooks/connected-shop.js';

const BUSY = new RingfoldError('UNAVAILABLE', 'the leader has changed');
const EMAIL = 'email-marketing';
const SMS = 'sms-marketing';

let shop: SimulatedShop;
let serial = 0;

beforeAll(async () => {
  shop = await SimulatedShop.start({ nodes: 3, settings: { partitions: 6 } });
});
afterEach(() => {
  shop.beforeJobWrite = undefined;
  return shop.rest();
});
afterAll(() => shop[Symbol.asyncDispose]());

const dated = (type: string, onDay: number, purpose = EMAIL) => ({
  ...anEvent(type, { purpose }),
  occurredAtMs: Date.parse(day(onDay)),
});
const no = (onDay: number, purpose?: string) => dated('consent-withdrawn', onDay, purpose);

const isDown = (customerId: string) => shop.cluster.partitionOf(customerId) === shop.ordinaryPartition;

async function newUser(where: 'down' | 'up'): Promise<string> {
  while (isDown(`user-${++serial}`) !== (where === 'down'));
  const id = `user-${serial}`;
  await shop.node.store.append(anAppend(id, [anEvent('tagged', { tag: 'app' })]), shop.context);
  return id;
}

/** Returns a customer whose consents have no date of their own. A shop has repeated them on day 5. */
async function newSubscriber(where: 'down' | 'up'): Promise<string> {
  const consent = { state: 'subscribed', consent_updated_at: null };
  const fields = { updated_at: day(5), email_marketing_consent: consent, sms_marketing_consent: consent };
  for (;;) {
    const who = { kind: 'email', value: `nell${++serial}@example.com` };
    const record = hook(shopifyCustomer(serial, who.value, 'subscribed', fields));
    await shop.connect([record]);
    await shop.send(record);
    const { personId } = await shop.cluster.patiently(() =>
      shop.node.store.getPerson({ who, aggregateType: 'customer' }, shop.context),
    );
    if (personId !== '' && isDown(personId) === (where === 'down')) return personId;
  }
}

/** Returns two linked customers, of which one has subscribed. */
async function linkedPair(subscriber: 'down' | 'up' = 'down') {
  const newCustomer = (where: 'down' | 'up') => (where === subscriber ? newSubscriber : newUser)(where);
  const ids = { up: await newCustomer('up'), down: await newCustomer('down') };
  await shop.node.store.link({ customerId: ids.up, otherId: ids.down, evidence: '' }, shop.context);
  return ids;
}

/** Returns the codes of the warnings. */
async function append(customerId: string, events: ProposedEvent[]): Promise<string[]> {
  const { warnings = [] } = await shop.node.store.append(anAppend(customerId, events), shop.context);
  return warnings.map(({ code }) => code);
}

async function agreedPurposes(who: string): Promise<string[]> {
  const { state } = await shop.node.store.getPerson({ who, aggregateType: 'customer' }, shop.context);
  const { consents } = parseJsonBytes(state) as CustomerState;
  return Object.keys(consents)
    .filter((purpose) => consents[purpose]!.withdrawnAtMs === undefined)
    .sort();
}

it('marks no customer while all partitions answer', async () => {
  const { up } = await linkedPair();
  expect(await append(up, [no(2)])).toEqual([]);
  expect(await agreedPurposes(up)).toEqual([SMS]);
  const { streams } = shop.node.features.people.services;
  expect(await streams.lookUp(up, '$marks', shop.context)).toMatchObject({ status: 'not_found' });
});

it('lets a backdated opt-out end a repeated yes when the partition is back, and warns until then', async () => {
  const { up } = await linkedPair();
  await shop.takeDown(shop.ordinaryPartition);
  const codes = await append(up, [no(2)]);
  await shop.pass(15_000);
  const findings = [await shop.findings('consents_unfinished'), await shop.findings()];
  await shop.rest();
  expect(await agreedPurposes(up)).toEqual([SMS]);
  expect(codes).toEqual(['consents-unfinished']);
  expect(findings).toEqual([[expect.stringMatching(/may not count yet for 1 customer.*partition/)], []]);
  await shop.pass(3000);
  expect(await shop.findings('consents_unfinished')).toEqual([]);
});

it("takes a guest's address off the list when its partition is back, after a user with that address has opted out", async () => {
  const guestId = await newSubscriber('down');
  const email = `nell${serial}@example.com`;
  const userId = await newUser('up');
  await shop.takeDown(shop.ordinaryPartition);
  expect(await append(userId, [anEvent('email-changed', { email })])).toEqual([]);
  expect(await append(userId, [anEvent('consent-withdrawn', { purpose: EMAIL })])).toEqual([
    'consents-unfinished',
  ]);
  await shop.rest();
  expect(await agreedPurposes(guestId)).toEqual([SMS]);
});

it('finishes the opt-out of a write after every node has been killed', async () => {
  const { up } = await linkedPair();
  await shop.takeDown(shop.ordinaryPartition);
  const { appendId, ...stream } = anAppend(up, [no(2)]);
  await shop.node.store.write({ customerId: up, appendId, streams: [stream], values: [] }, shop.context);
  shop.beforeJobWrite = () => Promise.reject(BUSY);
  shop.cluster.network.heal();
  for (const member of shop.cluster.nodes) await shop.crashAndRestart(member);
  await shop.cluster.settled();
  expect(await shop.markedIds()).toEqual([up]);
  shop.beforeJobWrite = undefined;
  await shop.rest();
  expect(await agreedPurposes(up)).toEqual([SMS]);
});

it('keeps each opt-out that the fold has ignored, if even the first step of its check fails', async () => {
  const { up } = await linkedPair('up');
  shop.beforeJobWrite = (_, aggregateType) => aggregateType !== '$marks' && Promise.reject(BUSY);
  for (const event of [no(2), no(3, SMS)]) expect(await append(up, [event])).toEqual(['consents-unfinished']);
  expect(await agreedPurposes(up)).toEqual([EMAIL, SMS]);
  shop.beforeJobWrite = undefined;
  await shop.rest();
  expect(await agreedPurposes(up)).toEqual([]);
});

it('keeps a yes that was really given after the opt-out', async () => {
  const { up, down } = await linkedPair();
  await append(down, [dated('consent-given', 7)]);
  await shop.takeDown(shop.ordinaryPartition);
  await append(up, [no(2)]);
  await shop.rest();
  expect(await agreedPurposes(up)).toEqual([EMAIL, SMS]);
});

it('removes a customer with an opt-out only when its partner can take that', async () => {
  const { up, down } = await linkedPair();
  await shop.takeDown(shop.ordinaryPartition);
  await append(up, [no(2)]);
  await expect(shop.node.store.remove({ customerId: up }, shop.context)).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    message: expect.stringMatching(/not removed.*opt-outs.*--aggregate customer/),
  });
  expect(await eventsOf(shop.node.store, up)).toHaveLength(2);
  await shop.rest();
  await shop.node.store.remove({ customerId: up }, shop.context);
  expect(await eventsOf(shop.node.store, up)).toEqual([]);
  expect(await agreedPurposes(down)).toEqual([SMS]);
});

it('erases the stream `customer` during the outage, except for its opt-out', async () => {
  const { up, down } = await linkedPair();
  await append(up, [no(9)]);
  await shop.takeDown(shop.ordinaryPartition);
  await shop.node.store.remove({ customerId: up, aggregateType: 'customer' }, shop.context);
  await shop.rest();
  expect((await eventsOf(shop.node.store, up)).map(({ type }) => type)).toEqual(['consent-withdrawn']);
  expect(await agreedPurposes(down)).toEqual([SMS]);
});

it('removes a customer without answers during the outage of its only partner', async () => {
  const { up } = await linkedPair();
  await shop.takeDown(shop.ordinaryPartition);
  await shop.node.store.remove({ customerId: up }, shop.context);
  expect(await eventsOf(shop.node.store, up)).toEqual([]);
});

/** Returns a subscriber whose repeated yes counts only because the shop has listed a linked customer as not subscribed. */
async function rescuedSubscriber() {
  const ids = {
    subscriber: await newSubscriber('up'),
    unasked: await newUser('up'),
    optedOut: await newUser('down'),
  };
  const statement = {
    profile: {},
    consents: [{ purpose: EMAIL, isGiven: false, basis: 'unasked' }],
    consentSource: { name: 'shopify' },
    asOfMs: Date.parse(day(3)),
    isDated: true,
  } as const;
  const request = { customerId: ids.unasked, statement, isAccount: false, metadata: {} };
  await shop.node.features.people.profiles.write(request, new InnerContext(shop.context));
  await append(ids.optedOut, [no(2)]);
  for (const otherId of [ids.unasked, ids.optedOut])
    await shop.node.store.link({ customerId: ids.subscriber, otherId, evidence: '' }, shop.context);
  expect(await agreedPurposes(ids.subscriber)).toEqual([EMAIL, SMS]);
  return ids;
}

it('ends a yes that needed the answers of a stream `customer`, which is removed during the outage', async () => {
  const { subscriber, unasked } = await rescuedSubscriber();
  await shop.takeDown(shop.ordinaryPartition);
  await shop.node.store.remove({ customerId: unasked, aggregateType: 'customer' }, shop.context);
  await shop.pass(15_000);
  await shop.rest();
  expect(await agreedPurposes(subscriber)).toEqual([SMS]);
});

it('answers a removal in time, although the mark for a linked customer is slow', async () => {
  const { subscriber, unasked } = await rescuedSubscriber();
  await shop.takeDown(shop.ordinaryPartition);
  shop.beforeJobWrite = () => shop.pass(2200);
  const { clock } = shop.cluster;
  const context = { ...shop.context, deadlineMs: clock.monotonicMs() + 2000 };
  await shop.node.store.remove({ customerId: unasked, aggregateType: 'customer' }, context);
  expect(clock.monotonicMs()).toBeLessThan(context.deadlineMs);
  await shop.pass(5000);
  await shop.rest();
  expect(await agreedPurposes(subscriber)).toEqual([SMS]);
});

it('asks for the event again if the mark cannot be stored either', async () => {
  const { up } = await linkedPair();
  shop.beforeJobWrite = () => Promise.reject(BUSY);
  const request = { ...anAppend(up, [no(2)]), appendId: new Uint8Array(16).fill(7) };
  const { warnings } = await shop.node.store.append(request, shop.context);
  expect(warnings).toMatchObject([{ code: 'consents-unchecked' }]);
  shop.beforeJobWrite = undefined;
  expect(await shop.node.store.append(request, shop.context)).toMatchObject({ repeated: true });
  expect(await agreedPurposes(up)).toEqual([SMS]);
});
