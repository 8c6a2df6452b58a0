/** A program for the previous release, with the forms of its typed client. It is only compiled. */
import {
  type Attempt,
  connect,
  customer,
  type TimerCall,
  type TypedChanges,
  type TypedEvent,
  type WriteRefusal,
} from '../../../src/client/index.js';
import {
  customerModel,
  type DefinedAggregate,
  defineAggregate,
  type EventOf,
  type StateOf,
  type StoredEventOf,
  z,
} from '../../../src/core/model/index.js';

const client = connect('ringfold://127.0.0.1:7400');

// The guide to transfers.
const cents = z.int().positive();
const id = z.string().regex(/^[\w-]{1,64}$/);

export const wallet = defineAggregate({
  type: 'wallet',
  stateVersion: 1,
  initial: { isOpen: false, cents: 0 },
  events: {
    opened: { schema: z.object({}), fold: (state) => ({ ...state, isOpen: true }) },
    closed: { schema: z.object({}), fold: (state) => ({ ...state, isOpen: false }) },
    deposited: {
      schema: z.object({ cents }),
      fold: (state, { data }) => ({ ...state, cents: state.cents + data.cents }),
    },
    sent: {
      schema: z.object({ transferId: id, to: id, cents }),
      allow: (state, { data }) => data.cents <= state.cents || 'the balance is too low',
      fold: (state, { data }) => ({ ...state, cents: state.cents - data.cents }),
    },
    received: {
      schema: z.object({ transferId: id, cents }),
      allow: (state) => state.isOpen || 'the wallet is not open',
      fold: (state, { data }) => ({ ...state, cents: state.cents + data.cents }),
    },
    refunded: {
      schema: z.object({ transferId: id, cents }),
      fold: (state, { data }) => ({ ...state, cents: state.cents + data.cents }),
    },
  },
});

export default customerModel.withAggregates([wallet]);

const wallets = client.for(wallet);

await wallets.append('ana', [
  { type: 'opened', data: {} },
  { type: 'deposited', data: { cents: 1000 } },
]);
await wallets.append('bob', { type: 'opened', data: {} });

for (const { to, cents } of [
  { to: 'bob', cents: 300 },
  { to: 'cy', cents: 200 },
]) {
  const transferId = crypto.randomUUID();
  await wallets.append('ana', { type: 'sent', data: { transferId, to, cents } }, { appendId: transferId });
}

client.for(wallet).consume(
  'transfers',
  {
    from: 'beginning',
    eventTypes: ['sent'],
    onFailure: 'park',
    onRefused({ customerId, event, error }) {
      if (event === undefined) throw error; // Only the write of a timer has no event.
      const { transferId, cents } = event.data;
      console.log(`refunding ${cents} cents: ${error.details.reason ?? error.message}`);
      return {
        append: [
          { customerId, aggregate: 'wallet', events: { type: 'refunded', data: { transferId, cents } } },
        ],
      };
    },
  },
  ({ appendId, data: { transferId, to, cents } }) => {
    if (appendId !== transferId) throw new Error('this debit was restored, or lacks its append id');
    return {
      append: [
        { customerId: to, aggregate: 'wallet', events: { type: 'received', data: { transferId, cents } } },
      ],
    };
  },
);

// The reference of the client.
const customers = client.for(customer); // or your own aggregate
const bob = await customers.get('bob');
if (bob.status === 'found') console.log(bob.state.tags);
console.log((await customers.person({ email: 'bob@example.com' }))?.state?.profile.name);

await customers.write('bob', {
  appends: [{ events: { type: 'tagged', data: { tag: 'vip' } } }],
  values: [{ name: 'cart', delete: true }],
});

// The consumer's own events need no `aggregate`.
const customerId = 'ana';
wallets.consume('a', () => ({ append: [{ customerId, events: { type: 'deposited', data: { cents: 1 } } }] }));

// A result gives its literals their types.
declare function eventOf<Event>(event: Event): Event;
declare function exactly<Type extends string>(type: Type, witness: (type: NoInfer<Type>) => void): Type;
wallets.consume('a', () => ({
  append: [
    { customerId, events: eventOf({ type: 'opened', data: {} }) },
    { customerId, events: { type: exactly('closed', (type) => type satisfies 'closed'), data: {} } },
    { customerId, events: { type: 'closed', data: {} } satisfies TypedEvent<typeof wallet> },
  ],
}));

// The handlers share the inferred event, state and timer.
wallets.consume(
  'a',
  {
    eventTypes: ['sent'],
    onTimer: ({ data }: TimerCall<string>, { state }: Attempt<number>) => ({ state: state ?? data.length }),
    onRefused: ({ event, timer }, { state }) => [event?.data.to.trim(), timer?.data.trim(), state?.toFixed()],
  },
  async ({ data }, { state = 0 }) => ({ state: state + data.cents }),
);
wallets.consume('a', { onRefused: ({ write }: WriteRefusal) => write.events.length }, () => {});

// A definition's type arguments can be given.
type Wallet = typeof wallet;
export const annotated: DefinedAggregate<
  'wallet',
  StateOf<Wallet>,
  EventOf<Wallet>,
  StoredEventOf<Wallet>,
  never
> = wallet;
defineAggregate<'counter', number, { counted: typeof cents }, number>({
  type: 'counter',
  stateVersion: 1,
  initial: 0,
  events: { counted: { schema: cents, fold: (sum, { data }) => sum + data } },
});
customer.extend<Record<never, never>, { tier: string }, never>({
  stateVersion: 1,
  initial: { tier: 'tin' },
  events: {},
});

const changes: TypedChanges<Wallet, [undefined, typeof customer]> = {
  appends: [
    { events: { type: 'opened', data: {} } },
    { aggregate: customer, events: { type: 'tagged', data: { tag: 'vip' } } },
  ],
};
await wallets.write(customerId, changes);
