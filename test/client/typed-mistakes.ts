/** Mistakes that must not compile. Each comment quotes the compiler's error, which the test of the package compares. */
import { type Client, customer, defineAggregate } from '../../src/client/index.js';
import { z } from '../../src/core/model/index.js';

const wallet = defineAggregate({
  type: 'wallet',
  stateVersion: 1,
  initial: { balance: 0 },
  events: {
    received: { schema: z.strictObject({ amount: z.number() }), fold: (state) => state },
    rated: { schema: z.strictObject({ tier: z.enum(['gold', 'tin']) }), fold: (state) => state },
  },
});

declare const client: Client;
const wallets = client.for(wallet);
const customers = client.for(customer);
const customerId = 'ana';
const aggregate = 'wallet';
const data = { amount: 1 };
const events = { type: 'received', data } as const;

// @ts-expect-error Property 'profil' does not exist
(await customers.person('ana'))?.state?.profil;
// @ts-expect-error Property 'points' does not exist
(await wallets.getMany(['ana'])).map((one) => one.status === 'found' && one.state.points);

wallets.write('ana', {
  appends: [
    { events },
    { aggregate: customer, events: { type: 'tagged', data: { tag: 'a' } } },
    { aggregate: 'cart', events: { type: 'emptied', data } },
  ],
});
wallets.write('ana', { appends: [{ events: [{ type: 'rated', data: { tier: 'tin' } }], expected: 'any' }] });
// @ts-expect-error Did you mean '"received"'?
wallets.write('ana', { appends: [{ events: [events, { type: 'recieved', data }] }] });
// @ts-expect-error Did you mean '"received"'?
wallets.write('ana', { appends: [{ events: { type: 'recieved', data } }] });
// @ts-expect-error Type 'string' is not assignable to type 'number'
wallets.write('ana', { appends: [{ events: { type: 'received', data: { amount: '1' } } }] });
// @ts-expect-error Type '"lost"' is not assignable
wallets.write('ana', { appends: [{ aggregate: 'wallet', events: { type: 'lost', data } }] });
// @ts-expect-error is not assignable
wallets.write('ana', { appends: [{ events }, { aggregate: customer, events }] });

// @ts-expect-error there is no event 'recieved': did you mean 'received'?
wallets.consume('a', () => ({ append: [{ customerId, events: { type: 'recieved', data } }] }));
// @ts-expect-error there is no event 'receive': did you mean 'received'?
wallets.consume('a', { eventTypes: ['received'] }, async ({ data }) => {
  if (data.amount === 0) return;
  if (data.amount === 1) return { state: 1 };
  return {
    append: [
      { customerId, aggregate: 'cart', events },
      { customerId, events: [events, { type: 'receive', data }] },
    ],
  };
});
// @ts-expect-error wallet has no event 'lost'
wallets.consume('a', () => ({
  append: [{ customerId, aggregate: 'wallet', events: { type: 'lost', data } }],
}));
// @ts-expect-error the event 'received' has wrong or missing data.amount
wallets.consume('a', (_) => ({
  append: [{ customerId, aggregate: 'wallet', events: { type: 'received', data: { amount: '1' } } }],
}));
// @ts-expect-error the event 'received' has wrong or missing data.amount
wallets.consume('a', () => ({
  append: [{ customerId, aggregate, events: { type: 'received', data: { amont: 1 } } }],
}));
// @ts-expect-error the event 'rated' has wrong or missing data.tier
wallets.consume('a', () => ({
  append: [{ customerId, aggregate, events: { type: 'rated', data: { tier: 'lead' } } }],
}));
// @ts-expect-error there is no event 'taged': did you mean 'tagged'?
customers.consume('a', () => ({ append: [{ customerId, events: { type: 'taged', data } }] }));
// @ts-expect-error the event 'tagged' has wrong or missing data.tag
customers.consume('a', () => ({ append: [{ customerId, events: { type: 'tagged', data } }] }));
wallets.consume(
  'a',
  // @ts-expect-error there is no event 'ratted': did you mean 'rated'?
  { onTimer: (_) => ({ append: [{ customerId, events: { type: 'ratted', data } }] }) },
  () => {},
);
// @ts-expect-error there is no event 'Received': did you mean 'received'?
wallets.consume('a', () => ({
  append: ['bo'].map((customerId) => ({ customerId, events: { type: 'Received', data } })),
}));

const member = customer.extend({
  stateVersion: 1,
  events: { 'shop.joined': { schema: z.strictObject({}), fold: () => ({}) } },
});
// @ts-expect-error customer has no event 'lost'
client.for(member).consume('a', () => ({ append: [{ customerId, events: { type: 'lost', data } }] }));
// @ts-expect-error the event 'tagged' has wrong or missing data.tag
client.for(member).consume('a', () => ({ append: [{ customerId, events: { type: 'tagged', data } }] }));

wallets.consume(
  'a',
  // @ts-expect-error the event 'rated' has wrong or missing data.tier
  { onRefused: (_) => ({ append: [{ customerId, aggregate, events: { type: 'rated', data } }] }) },
  () => {},
);
wallets.consume(
  'a',
  // @ts-expect-error there is no event 'ratted': did you mean 'rated'?
  { onRefused: (_) => ({ append: [{ customerId, events: { type: 'ratted', data } }] }) },
  () => {},
);
// @ts-expect-error Property 'tier' does not exist
wallets.consume('a', { eventTypes: ['received'], onRefused: ({ event }) => event?.data.tier }, () => {});
