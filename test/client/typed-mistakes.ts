/** Mistakes that must not compile. Each comment quotes the compiler's error, which the test of the package compares. */
import { type Client, customer, defineAggregate, type TypedEvent } from '../../src/client/index.js';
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

// A consumer's result is checked where the program asks for it.
type WalletEvent = TypedEvent<typeof wallet>;
wallets.consume('a', () => ({
  append: [
    { customerId, aggregate, events: { type: 'rated', data: { tier: 'tin' } } satisfies WalletEvent },
    // @ts-expect-error Did you mean '"received"'?
    { customerId, events: { type: 'recieved', data } satisfies WalletEvent },
    // @ts-expect-error Type '"lost"' is not assignable
    { customerId, aggregate, events: [events, { type: 'lost', data }] satisfies WalletEvent[] },
    // @ts-expect-error Type 'string' is not assignable to type 'number'
    { customerId, aggregate, events: { type: 'received', data: { amount: '1' } } satisfies WalletEvent },
    // @ts-expect-error Type '"lead"' is not assignable
    { customerId, aggregate, events: { type: 'rated', data: { tier: 'lead' } } satisfies WalletEvent },
  ],
}));

const member = customer.extend({
  stateVersion: 1,
  events: { 'shop.joined': { schema: z.strictObject({}), fold: () => ({}) } },
});
type MemberEvent = TypedEvent<typeof member>;
client.for(member).consume('a', () => ({
  append: [
    { customerId, events: { type: 'shop.joined', data: {} } satisfies MemberEvent },
    // @ts-expect-error Did you mean '"tagged"'?
    { customerId, events: { type: 'taged', data: { tag: 'a' } } satisfies MemberEvent },
  ],
}));
// @ts-expect-error Property 'tier' does not exist
wallets.consume('a', { eventTypes: ['received'], onRefused: ({ event }) => event?.data.tier }, () => {});
