import { expect, expectTypeOf, it, onTestFinished } from 'vitest';
import {
  type Client,
  type ConnectOptions,
  type CustomerState,
  connect,
  customer,
  defineAggregate,
  type Effects,
  type NewEvent,
} from '../../src/client/index.js';
import { type Aggregate, z } from '../../src/core/model/index.js';
import { startGuardedNode } from '../support/guarded-node.js';
import { startRealNode } from '../support/real-node.js';

const amount = z.strictObject({ cents: z.number() });
const wallet = defineAggregate({
  type: 'wallet',
  stateVersion: 1,
  initial: { cents: 0 },
  events: {
    opened: { schema: z.strictObject({}), fold: (state) => state },
    closed: { schema: z.strictObject({}), fold: (state) => state },
    received: { schema: amount, fold: ({ cents }, { data }) => ({ cents: cents + data.cents }) },
    frozen: { schema: z.strictObject({}), allow: () => 'it is never allowed', fold: (state) => state },
    won: {
      schema: amount,
      version: 2,
      defaultVersion: 1,
      upcast: { 1: ({ euros }: { euros: number }) => ({ cents: euros * 100 }) },
      fold: ({ cents }, { data }) => ({ cents: cents + data.cents }),
    },
  },
});
const received = { type: 'received', data: { cents: 5 } } as const;
const won = { type: 'won', data: { cents: 7 } } as const;
const closed = { type: 'closed', data: {} } as const;
const tagged = { type: 'tagged', data: { tag: 'vip' } } as const;
const onOpening = { from: 'beginning', eventTypes: ['opened'] } as const;

async function openClient(others: Aggregate[] = [], options: ConnectOptions = {}) {
  const node = await startRealNode({ aggregates: [wallet, ...others] });
  onTestFinished(() => node.stop());
  const client = connect({ address: node.address, ...options });
  await client.for(wallet).append('ana', { type: 'opened', data: {} });
  return client;
}

async function eventsOf(client: Client, customerId: string): Promise<string[]> {
  const found: string[] = [];
  for (const aggregate of ['customer', 'wallet'])
    for await (const { type } of client.read(customerId, { aggregate })) found.push(`${aggregate} ${type}`);
  return found;
}

function recordWarnings(): string[] {
  const messages: string[] = [];
  const record = ({ message }: Error) => messages.push(message);
  process.on('warning', record);
  onTestFinished(() => void process.off('warning', record));
  return messages;
}

it.for([{}, { nearCache: {} }])(
  'write, getMany and person use the aggregate and its types: %j',
  async (options) => {
    await using client = await openClient([], options);
    const wallets = client.for(wallet);
    expect(await wallets.get('ana')).toMatchObject({ state: { cents: 0 } });
    await wallets.write('ana', {
      appends: [{ events: [received, won] }, { aggregate: customer, events: tagged }],
      values: [{ name: 'seen', value: 1 }],
    });
    await client.for(customer).write('ana', { appends: [{ aggregate: wallet, events: won }] });
    await wallets.write('ana', {
      appends: [
        { aggregate: 'wallet', events: won },
        { aggregate: 'customer', events: tagged },
      ],
    });
    const state = { cents: 26 };
    expect(await wallets.get('ana')).toMatchObject({ state });
    expect(await wallets.getMany(['ana', 'bo'])).toMatchObject([{ state }, { status: 'not_found' }]);
    expect((await wallets.person('ana'))?.state?.cents).toBe(26);
    expect(await client.values.get('ana', 'seen')).toMatchObject({ value: 1 });
    const person = await client.for(customer).person('ana', { include: { segments: true } });
    expectTypeOf(person?.state).toEqualTypeOf<CustomerState | undefined>();
    expect(person).toMatchObject({ state: { tags: ['vip'] }, segments: [] });
    for (const changes of [
      undefined,
      { appends: 1 },
      { appends: [null] },
      { appends: [{ aggregate: {}, events: won }] },
    ])
      await expect(wallets.write('ana', changes as never)).rejects.toMatchObject({
        code: 'INVALID_ARGUMENT',
      });
  },
);

it("a result's events go to the consumer's aggregate if `customer` lacks them", async () => {
  await using client = await openClient();
  await using _consumer = client
    .for(wallet)
    .consume(
      'bonus',
      { ...onOpening, onTimer: () => ({ append: [{ customerId: 'bo', events: [closed, won] }] }) },
      async () => ({
        append: [
          { customerId: 'bo', events: received },
          { customerId: 'bo', events: tagged },
        ],
        later: [{ name: 'prize', afterMs: 0 }],
      }),
    );
  await expect
    .poll(() => eventsOf(client, 'bo'))
    .toEqual(['customer tagged', 'wallet received', 'wallet closed', 'wallet won']);
  expect(await client.for(wallet).get('bo')).toMatchObject({ state: { cents: 12 } });
});

it("the result of `onRefused` goes to the consumer's aggregate too", async () => {
  await using client = await openClient();
  await using _consumer = client
    .for(wallet)
    .consume(
      'refund',
      { ...onOpening, onRefused: ({ customerId }) => ({ append: [{ customerId, events: received }] }) },
      () => ({ append: [{ customerId: 'bo', events: { type: 'frozen', data: {} } }] }),
    );
  await expect.poll(() => eventsOf(client, 'ana')).toEqual(['wallet opened', 'wallet received']);
});

it('a result is refused if it names no aggregate, and both `customer` and the wallet have its event', async () => {
  const mirror = customer.extend({
    stateVersion: 1,
    events: { received: { schema: amount, fold: () => ({}) } },
  });
  await using client = await openClient([mirror]);
  const errors = new Map<string, string>();
  const optionsOf = (name: string) => ({
    ...onOpening,
    onError: ({ message }: Error) => void errors.set(name, message),
  });
  const toBo = (events: NewEvent) => () => ({ append: [{ customerId: 'bo', events }] });
  await using _typed = client.for(wallet).consume('typed', optionsOf('typed'), toBo(received));
  const both = { aggregates: ['customer', 'wallet'] };
  await using _untyped = client.consume('untyped', { ...optionsOf('untyped'), ...both }, toBo(closed));
  await using _named = client.for(wallet).consume('named', optionsOf('named'), () => ({
    append: [{ customerId: 'cy', aggregate: 'customer', events: closed }],
  }));
  await using _ofCustomer = client.consume('customer', { from: 'beginning' }, ({ customerId }) =>
    customerId === 'cy' ? { append: [{ customerId: 'di', events: received }] } : undefined,
  );
  await expect.poll(() => eventsOf(client, 'di')).toEqual(['customer received']);
  await expect
    .poll(() => Object.fromEntries(errors))
    .toEqual({
      typed: expect.stringContaining("both 'customer' and 'wallet' have the event 'received'"),
      untyped: expect.stringContaining("both 'customer' and 'wallet' have the event 'closed'"),
    });
  expect(await eventsOf(client, 'bo')).toEqual([]);
});

it('a result without a version is read as the default version, and causes a warning', async () => {
  const warnings = recordWarnings();
  await using client = await openClient();
  await using _consumer = client.for(wallet).consume(
    'prize',
    onOpening,
    (): Effects => ({
      append: [{ customerId: 'ed', aggregate: 'wallet', events: { type: 'won', data: { euros: 2 } } }],
    }),
  );
  await expect.poll(() => client.for(wallet).get('ed')).toMatchObject({ state: { cents: 200 } });
  expect(warnings).toEqual([expect.stringContaining("'won' is read as version 1")]);
});

it('a consumer needs no right for `customer` to append to its own aggregate', async () => {
  const node = await startGuardedNode({ aggregates: [wallet] });
  onTestFinished(() => node.stop());
  const token = await node.grant('bank', { read: ['wallet'], append: ['wallet'], consumers: ['*'] });
  const wallets = node.clientWith(token).for(wallet);
  await wallets.append('ana', { type: 'opened', data: {} });
  await using _consumer = wallets.consume('bonus', onOpening, () => ({
    append: [{ customerId: 'bo', events: received }],
  }));
  await expect.poll(() => eventsOf(node.root, 'bo')).toEqual(['wallet received']);
});

it('a copy of the handled event fails if `customer` cannot take it, and is not credited again', async () => {
  await using client = await openClient();
  const wallets = client.for(wallet);
  await wallets.append('ana', received);
  const errors: unknown[] = [];
  await using _consumer = wallets.consume(
    'mirror',
    { from: 'beginning', eventTypes: ['received'], onError: (error) => void errors.push(error) },
    ({ customerId }) => ({ append: [{ customerId, events: received }] }),
  );
  await expect.poll(() => errors[0]).toMatchObject({ code: 'UNKNOWN_EVENT' });
  expect(await wallets.get('ana')).toMatchObject({ state: { cents: 5 } });
});
