import { expect, it, onTestFinished } from 'vitest';
import { connect, connectAdmin, customerDigest } from '../../../src/client/index.js';
import { defineAggregate } from '../../../src/core/model/define-aggregate.js';
import type { StartNodeOptions } from '../../../src/embedded.js';
import { TRACKING_LIMITS } from '../../../src/features/write-keys/tracking-limits.js';
import { collect } from '../../support/collect.js';
import { run } from '../../support/command-line.js';
import { TrackedShop } from '../../support/tracked-shop.js';
import { SECRET, TestReceiver } from './test-receiver.js';

const NOWHERE = { integrations: { All: false } };
const ADS = ['--destination', 'Ads', '--category', 'C4'];
const preferences = (categoryPreferences: unknown) => ({ context: { consent: { categoryPreferences } } });
const denied = (deniedConsentIds: unknown) => ({ context: { consentManagement: { deniedConsentIds } } });
const allowed = (allowedConsentIds: unknown) => ({ context: { consentManagement: { allowedConsentIds } } });
const track = (event: string, more: object = {}) => ({ type: 'track', userId: 'ida', event, ...more });

async function start(options: StartNodeOptions = {}) {
  const shop = await TrackedShop.start({ partitions: 1, ...options });
  onTestFinished(() => shop.close());
  const receiver = await new TestReceiver().listen();
  const command = (words: string[], token?: string, more: Parameters<typeof run>[1] = {}) =>
    run(['forward', 'out', '--url', receiver.url, '--from-beginning', ...words], {
      environment: { RINGFOLD_WEBHOOK_SECRET: SECRET },
      connect: async () => connect({ address: shop.node.address, token }),
      ...more,
    });
  const forward = (words: string[], token?: string) => {
    const interruption = new AbortController();
    const stop = async () => {
      interruption.abort();
      await ended;
    };
    const log = { text: '', stop };
    const onOutput = (text: string) => {
      log.text += text;
    };
    const ended = command(words, token, { interrupted: interruption.signal, onOutput });
    onTestFinished(stop);
    return log;
  };
  const typesOf = (customerId: string) =>
    receiver.accepted.filter(({ data }) => data.event?.customerId === customerId).map(({ type }) => type);
  /** A stream's events arrive in order, so nothing is on its way once its last one is there. */
  const typesBefore = async (last: string, customerId = 'ida') => {
    await expect.poll(() => typesOf(customerId)).toContain(last);
    return typesOf(customerId).slice(0, -1);
  };
  return { shop, receiver, command, forward, typesBefore };
}

it('sends only the messages that allow its destination and its categories, and all removals', async () => {
  const { shop, receiver, forward, typesBefore } = await start();
  const huge = 'x'.repeat(TRACKING_LIMITS.messageBytesMax);
  const allowing = {
    plain: {},
    'others excluded': { integrations: { Crm: false } },
    named: { integrations: { All: false, Ads: true } },
    'with settings': { integrations: { All: false, Ads: { clientId: '7' } } },
    'empty in PHP': { integrations: [] },
    'empty consent': { context: { consent: {} } },
    'empty consent in PHP': { context: { consent: [] } },
    agreed: preferences({ C4: true, C2: true, C9: false }),
    'others denied': denied(['C9']),
    'both allowed': allowed(['C2', 'C4']),
    'empty context in PHP': { context: [] },
  };
  const excluding = {
    all: NOWHERE,
    'all in lower case': { integrations: { all: false } },
    'by name': { integrations: { All: true, Ads: false } },
    'by name in another case': { integrations: { ads: false } },
    'allowed in another case': { integrations: { All: false, ads: true } },
    unreadable: { integrations: { Ads: 'false' } },
    'no object': { integrations: 'none' },
    'too many': { integrations: { ['n'.repeat(TRACKING_LIMITS.choicesBytesMax)]: true } },
    refused: { integrations: { Ads: true }, ...preferences({ C4: false, C2: true }) },
    'second category missing': preferences({ C4: true }),
    'no category': preferences([]),
    denied: denied(['C2']),
    'denied as text': denied('C9'),
    'consent as text': { context: { consent: '{"categoryPreferences":{"C4":false}}' } },
    'consent management as text': { context: { consentManagement: 'C4' } },
    'only one allowed': allowed(['C4']),
    'none allowed': allowed([]),
    'allowed as text': allowed('C2,C4'),
    'context as text': { context: JSON.stringify(denied(['C4']).context) },
    'context too large': { context: { huge, ...denied(['C4']).context } },
  };
  const batch = Object.entries({ ...excluding, ...allowing }).map(([event, more]) => track(event, more));
  expect((await shop.post('batch', { batch })).body).toEqual({ success: true });
  await shop.post('batch', {
    ...NOWHERE,
    batch: [track('by the batch'), track('despite the batch', { integrations: { Ads: true } })],
  });
  await shop.post('batch', {
    integrations: { Ads: true },
    batch: [track('nowhere', NOWHERE), track('unreadable', { integrations: 'none' })],
  });
  await shop.post('batch', { context: { huge, ...denied(['C4']).context }, batch: [track('batch context')] });
  await shop.post('track', track('last'));

  const log = forward(['--aggregate', 'activity', ...ADS, '--category', 'C2']);
  expect(await typesBefore('last')).toEqual([...Object.keys(allowing), 'despite the batch']);
  expect(log.text).toContain("does not allow 'Ads', and is skipped");
  const stored = await shop.activity('ida');
  expect(stored.find(({ type }) => type === 'with settings')!.metadata.integrations).toEqual({
    All: false,
    Ads: true,
  });

  await shop.post('track', track('hidden', { userId: 'ulf', ...NOWHERE }));
  await shop.client.remove('ulf');
  await expect
    .poll(() => receiver.accepted.map(({ data }) => data.customerDigest))
    .toContain(customerDigest('ulf'));
});

it('takes a refusal in any spelling, and a permission only in the exact one', async () => {
  const { shop, forward, typesBefore } = await start();
  const batch = [
    track('refused', { integrations: { GoogleAds: false } }),
    track('misspelt', { integrations: { All: false, GoogleAds: true } }),
    track('last', { integrations: { All: false, 'Google Ads': true } }),
  ];
  await shop.post('batch', { batch });
  forward(['--aggregate', 'activity', '--destination', 'Google Ads']);
  expect(await typesBefore('last')).toEqual([]);
});

const PARTLY = { integrations: { Crm: false }, ...preferences({ C4: true, C9: false }) };

it('without options, skips the messages that refuse all, and sends those that refuse nothing', async () => {
  const { shop, forward, typesBefore } = await start();
  const refusing = [
    NOWHERE,
    { integrations: { All: false, Crm: false } },
    preferences({ C4: false, C9: false }),
    preferences({}),
    denied(['C9']),
    allowed([]),
    { ...PARTLY, ...NOWHERE },
    { ...PARTLY, ...denied(['C9']) },
  ];
  const allowing = [{}, { integrations: { Crm: true } }, preferences({ C4: true }), allowed(['C4'])];
  const batch = [
    ...refusing.map((more) => track('refused', more)),
    ...allowing.map((more) => track('allowed', more)),
    track('last'),
  ];
  await shop.post('batch', { batch });
  const log = forward(['--aggregate', 'activity']);
  expect(await typesBefore('last')).toEqual(allowing.map(() => 'allowed'));
  expect(log.text).toContain('does not allow any destination, and is skipped (1 so far)');
});

it.each([
  [[], '--destination and --category'],
  [['--destination', 'Ads'], '--category'],
  [['--category', 'C4'], '--destination'],
])('with %j, a message that refuses some waits until it gets %s', async (words, missing) => {
  const { shop, receiver, forward, typesBefore } = await start();
  await shop.post('batch', { batch: [track('partly', PARTLY), track('last')] });
  const findings = async () =>
    (await run(['status', '--json', '--control', shop.node.controlAddress], { connectAdmin })).stdout;
  const log = forward(['--aggregate', 'activity', ...words]);
  await expect.poll(findings).toContain(`start \`ringfold forward out\` with ${missing}"`);
  expect(log.text).toContain(`the forwarder needs ${missing}.`);
  expect(receiver.requests).toEqual([]);

  await log.stop();
  forward(['--aggregate', 'activity', ...ADS]);
  expect(await typesBefore('last')).toEqual(['partly']);
  await expect.poll(findings).not.toContain('ringfold forward');
});

it('with --category none, obeys destinations only', async () => {
  const { shop, command, forward, typesBefore } = await start();
  const batch = [track('a', denied(['C9'])), track('b', NOWHERE), track('c', PARTLY), track('last')];
  await shop.post('batch', { batch });
  expect((await command(['--category', 'none', '--category', 'C4'])).stderr).toContain('with another');
  forward(['--aggregate', 'activity', '--destination', 'Archive', '--category', 'none']);
  expect(await typesBefore('last')).toEqual(['a', 'c']);
});

it.each([false, true])(
  'skips the orders and profile changes of such a message, and what follows from them; masked: %s',
  async (isMasked) => {
    const { shop, forward, typesBefore } = await start();
    const order = (event: string, properties: object, more: object = NOWHERE) =>
      track(event, { properties: { currency: 'EUR', ...properties }, ...more });
    const guest = {
      userId: undefined,
      anonymousId: 'till-7',
      context: { traits: { email: 'gast@example.com' } },
    };
    for (const message of [
      {
        type: 'identify',
        userId: 'ida',
        traits: { email: 'ida@example.com', plan: 'pro' },
        ...denied(['C4']),
      },
      order('Order Completed', { order_id: '1', total: 30 }),
      order('Order Updated', { order_id: '1', total: 25 }, denied(['C4'])),
      order('Order Refunded', { order_id: '1', total: 5 }),
      order('Order Refunded', { order_id: '2' }),
      order('Order Completed', { order_id: '2', total: 8 }, {}),
      order('Order Completed', { order_id: '3', total: 9 }, { ...guest, ...NOWHERE }),
    ])
      expect((await shop.post('batch', { batch: [message] })).body).toEqual({ success: true });
    const guestId = (await shop.client.person({ email: 'gast@example.com' }))!.id;
    const storedTypes = async (id: string) => (await collect(shop.client.read(id))).map(({ type }) => type);
    expect(await storedTypes(guestId)).toEqual(['order-placed', 'email-changed']);
    expect((await storedTypes('ida')).filter((type) => type === 'payment-refunded')).toHaveLength(2);
    for (const id of ['ida', guestId])
      await shop.client.append(id, { type: 'tagged', data: { tag: 'last' } });

    forward(ADS, isMasked ? await maskedToken(shop) : undefined);
    expect(await typesBefore('tagged')).toEqual(['order-placed']);
    expect(await typesBefore('tagged', guestId)).toEqual([]);
  },
);

it.each([
  ['skips', NOWHERE, {}, [], false],
  ['sends', {}, NOWHERE, ['name-changed', 'traits-changed'], false],
  ['skips masked', NOWHERE, {}, [], true],
  ['sends masked', {}, NOWHERE, ['name-changed', 'traits-changed'], true],
])(
  '%s restated values as the message that stated them',
  async (_, ofProfile, ofOrder, expected, isMasked) => {
    const { shop, receiver, forward, typesBefore } = await start();
    const ago = (hours: number) => new Date(Date.now() - hours * 3_600_000);
    // Ida's values are confirmed last, but Ulf's have the later events. So a link restates hers.
    for (const [userId, hours] of [
      ['ida', 3],
      ['ulf', 2],
      ['ida', 1],
    ] as const) {
      const traits = { name: userId, plan: userId };
      await shop.post('identify', { userId, traits, timestamp: ago(hours), ...ofProfile });
    }
    const properties = { order_id: '1', total: 3, currency: 'EUR' };
    await shop.post('track', track('Order Completed', { properties, ...ofOrder }));
    await shop.client.link('ida', 'ulf');
    await shop.client.unlink('ida', 'ulf');
    const restated = (await collect(shop.client.read('ida'))).filter(({ metadata }) => metadata.restated);
    expect(restated.map(({ type }) => type)).toEqual(['name-changed', 'traits-changed']);
    const withdrawal = { type: 'consent-withdrawn', data: { purpose: 'ads' }, metadata: { restated: true } };
    await shop.client.append('ida', [withdrawal, { type: 'tagged', data: { tag: 'last' } }]);

    forward(ADS, isMasked ? await maskedToken(shop) : undefined);
    expect(await typesBefore('tagged')).toContain('consent-withdrawn');
    const isRestated = ({ customerId, revision }: { customerId: string; revision: number }) =>
      customerId === 'ida' && restated.some((event) => Number(event.revision) === Number(revision));
    expect(receiver.accepted.filter(({ data }) => isRestated(data.event)).map(({ type }) => type)).toEqual(
      expected,
    );
  },
);

it("keeps a message's choices in the events that move its order to another buyer", async () => {
  const { shop } = await start();
  const properties = { order_id: '1', total: 30, currency: 'EUR' };
  await shop.post('track', track('Order Completed', { properties, ...NOWHERE }));
  const order = { id: '1', placedAt: new Date(Date.now() - 2000), currency: 'EUR', totalMinor: 3000 };
  await shop.client.report({ source: 'shop', customerId: 'ida', asOf: order.placedAt, order });
  await shop.client.report({ source: 'shop', customerId: 'ulf', asOf: new Date(), order });
  for (const [customerId, count] of [
    ['ida', 2],
    ['ulf', 1],
  ] as const) {
    const events = await collect(shop.client.read(customerId));
    const tracked = events.filter(({ metadata }) => metadata.source === 'tracking');
    expect(tracked).toMatchObject(Array(count).fill({ metadata: NOWHERE }));
  }
});

it('obeys the categories of an event that has them only in its context, as earlier releases stored it', async () => {
  const { shop, forward, typesBefore } = await start();
  const metadata = { source: 'tracking', ...preferences({ C4: false }) };
  await shop.client.append('ida', { type: 'old', data: {}, metadata }, { aggregate: 'activity' });
  await shop.post('track', track('last'));
  forward(['--aggregate', 'activity', ...ADS]);
  expect(await typesBefore('last')).toEqual([]);
});

it('takes a retry for a repeat, although the stored event has no integrations', async () => {
  const { shop } = await start();
  const messages = [
    track('seen', { messageId: 'a' }),
    { type: 'identify', userId: 'ida', messageId: 'b', traits: { plan: 'pro' } },
    track('Order Completed', { messageId: 'c', properties: { order_id: '1', total: 3 } }),
  ];
  const stored = async () => [await shop.activity('ida'), await collect(shop.client.read('ida'))];
  await shop.post('batch', { batch: messages });
  const before = await stored();
  expect((await shop.post('batch', { ...NOWHERE, batch: messages })).body).toEqual({ success: true });
  expect(await stored()).toEqual(before);
});

async function maskedToken(shop: TrackedShop): Promise<string> {
  const operator = await shop.admin.access.grant('operator', { operate: true });
  const admin = connectAdmin({ address: shop.node.controlAddress, token: operator.token });
  onTestFinished(() => admin.close());
  const values = ['forward-pause', 'forward-removals'];
  const rights = { read: ['customer', 'activity'], consumers: ['out'], values, writeValues: values };
  return (await admin.access.grant('out', { masked: true, ...rights })).token!;
}

it('obeys activity with a masked account, and refuses options that cannot apply', async () => {
  const { shop, command, forward, typesBefore } = await start();
  await shop.post('batch', { batch: [track('a', denied(['C4'])), track('b', NOWHERE), track('last')] });
  const token = await maskedToken(shop);
  expect((await command(['--segment', 'vip', ...ADS], token)).stderr).toContain('cannot be used with');
  expect((await command(['--destination', ''], token)).stderr).toContain('need a name');
  forward(['--aggregate', 'activity', ...ADS], token);
  expect(await typesBefore('last')).toEqual([]);
});

it("sees the choices, and no other metadata, through the mask of a model's own activity", async () => {
  const events = { '*': { fold: (count: number) => count + 1 } };
  const own = defineAggregate({ type: 'activity', stateVersion: 1, initial: 0, mask: [], events });
  const { shop, receiver, forward, typesBefore } = await start({ aggregates: [own] });
  const last = track('last', {
    messageId: 'm',
    integrations: { Ads: { clientId: '7' } },
    context: { ip: '::1' },
  });
  await shop.post('batch', { batch: [track('a', denied(['C4'])), track('b', NOWHERE), last] });
  forward(['--aggregate', 'activity'], await maskedToken(shop));
  expect(await typesBefore('last')).toEqual([]);
  expect(Object(receiver.accepted[0]!.data.event).metadata).toEqual({
    masked: expect.stringContaining('no mask'),
    source: 'tracking',
    integrations: { Ads: true },
  });
});
