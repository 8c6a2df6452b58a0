/** Typed consumers that compile against the released client. The type check fails if one of them stops compiling. */
import {
  type AggregateClient,
  type Attempt,
  type Client,
  customer,
  defineAggregate,
  type Effects,
  type EventHandler,
  type NewEvent,
  segmentEvents,
  type TimerCall,
  type TypedConsumeOptions,
  type TypedEvent,
} from '../../src/client/index.js';
import {
  type Aggregate,
  type AggregateDefinition,
  activity,
  type DefinedAggregate,
  type EventOf,
  z,
} from '../../src/core/model/index.js';

const wallet = defineAggregate({
  type: 'wallet',
  stateVersion: 1,
  initial: 0,
  events: {
    received: { schema: z.object({ amount: z.number() }), fold: (sum, { data }) => sum + data.amount },
    rated: {
      schema: z.object({ tier: z.enum(['gold', 'tin']), at: z.string(), by: z.array(z.string()) }),
      fold: (sum) => sum,
    },
    closed: { schema: z.object({ fee: z.number() }), fold: () => 0 },
  },
});

declare const client: Client;
declare const effects: Effects;
declare const handler: EventHandler;
declare const options: TypedConsumeOptions<'received'>;
declare const text: string;
declare const loose: {
  unknown: unknown;
  object: object;
  // biome-ignore lint/complexity/noBannedTypes: programs use this type
  empty: {};
  record: Record<string, unknown>;
  some?: { amount?: number };
};
const wallets = client.for(wallet);
const customerId = 'ana';
const tagged = { type: 'tagged', data: { tag: 'vip' } } as const;

// Events for other aggregates, which include an extended or replaced `customer`.
wallets.consume('a', () => ({ append: [{ customerId, events: tagged }] }));
wallets.consume('a', () => ({ append: [{ customerId, events: { type: 'closed', data: {} } }] }));
wallets.consume('a', () => ({ append: [{ customerId, events: { type: 'tier-changed', data: {} } }] }));
wallets.consume('a', () => ({ append: [{ customerId, events: { type: 'registered', data: 1 } }] }));
wallets.consume('a', () => ({
  append: [{ customerId, aggregate: 'cart', events: { type: 'received', data: 1 } }],
}));
wallets.consume('a', () => ({
  append: [{ customerId, aggregate: text, events: { type: 'received', data: 1 } }],
}));
client
  .for(customer)
  .consume('a', () => ({ append: [{ customerId, events: { type: 'tier-changed', data: {} } }] }));
client.for(segmentEvents).consume('a', () => ({ append: [{ customerId, events: tagged }] }));
client
  .for(activity)
  .consume('a', () => ({ append: [{ customerId, aggregate: 'activity', events: tagged }] }));
client
  .for(wallet as Aggregate)
  .consume('a', () => ({ append: [{ customerId, aggregate: 'cart', events: tagged }] }));

// Events with loose types.
const rating = { tier: 'gold', at: new Date(), by: ['bo'] as const, extra: 1 };
const aggregate = 'wallet';
wallets.consume('a', () => ({ append: [{ customerId, aggregate, events: { type: text, data: {} } }] }));
wallets.consume('a', () => ({
  append: [{ customerId, aggregate, events: { type: `re${text}`, data: {} } }],
}));
wallets.consume('a', () => ({
  append: [{ customerId, aggregate, events: { type: 'rated', data: rating } }],
}));
wallets.consume('a', () => ({
  append: [{ customerId, aggregate, events: { type: 'rated', version: 1, data: 1 } }],
}));
wallets.consume('a', () => ({
  append: [{ customerId, aggregate, events: { type: 'received', data: loose.unknown } }],
}));
wallets.consume('a', () => ({
  append: [{ customerId, aggregate, events: { type: 'received', data: loose.object } }],
}));
wallets.consume('a', () => ({
  append: [{ customerId, aggregate, events: { type: 'received', data: loose.empty } }],
}));
wallets.consume('a', () => ({
  append: [{ customerId, aggregate, events: { type: 'received', data: loose.record } }],
}));
wallets.consume('a', () => ({
  append: [{ customerId, aggregate, events: { type: 'received', data: loose.some } }],
}));
wallets.consume('a', () => ({
  append: [{ customerId, aggregate, events: { type: 'received', data: JSON.parse(text) } }],
}));
wallets.consume('a', () => ({ append: [{ customerId, aggregate, events: JSON.parse(text) }] }));
wallets.consume('a', ({ type, data }) => ({ append: [{ customerId, aggregate, events: { type, data } }] }));
wallets.consume('a', () => ({
  append: [{ customerId, aggregate, events: { type: text ? 'received' : 'rated', data: rating } }],
}));

// Other results, annotations and explicit type arguments.
wallets.consume('a', () => JSON.parse(text));
wallets.consume('a', () => Promise.resolve({ ok: true }));
wallets.consume('a', () => new Promise((resolve) => resolve()));
wallets.consume('a', () => new Promise((resolve) => resolve(effects)));
wallets.consume('a', () => ({ append: [], values: [{ customerId, name: 'cart', delete: true }] }));
wallets.consume('a', async () => (text ? effects : undefined));
wallets.consume('a', options, handler);
wallets.consume<number>('a', (_, { state = 0 }) => ({
  state: state + 1,
  append: [{ customerId, events: tagged }],
}));
wallets.consume<'received', number, string>(
  'a',
  { onTimer: ({ data }) => data.trim() },
  ({ data }) => data.amount,
);
wallets.consume(
  'a',
  { onTimer: (_: TimerCall<string>, { state }: Attempt<number>) => state },
  (_, { state }) => state?.toFixed(),
);
export const forwarded = (...given: Parameters<typeof wallets.consume>) => wallets.consume(...given);

export function genericAggregate<Defined extends Aggregate>(
  typed: AggregateClient<Defined>,
  defined: Defined,
  events: TypedEvent<Defined> & NewEvent,
) {
  typed.consume('a', () => {});
  typed.consume('a', {}, async () => effects);
  typed.consume('a', () => ({ append: [{ customerId, events: tagged }] }));
  typed.consume('a', () => ({ append: [{ customerId, aggregate: defined.type, events }] }));
}

export function genericResult<
  Result extends Effects,
  Event extends NewEvent,
  Type extends string,
  Data,
  Amount extends number,
>(result: Result, events: Event, type: Type, data: Data, amount: Amount) {
  wallets.consume('a', () => result);
  wallets.consume('a', async () => result);
  wallets.consume('a', () => ({ state: data }));
  wallets.consume('a', () => ({ append: [{ customerId, events }] }));
  wallets.consume('a', () => ({ append: [{ customerId, events: { type, data } }] }));
  wallets.consume('a', () => ({ append: [{ customerId, aggregate, events }] }));
  wallets.consume('a', () => ({ append: [{ customerId, aggregate, events: { type, data } }] }));
  wallets.consume('a', () => ({ append: [{ customerId, aggregate, events: { type: 'received', data } }] }));
  wallets.consume('a', () => ({
    append: [{ customerId, aggregate, events: { type: 'received', data: { amount } } }],
  }));
}

export const widened: AggregateClient<Aggregate> = wallets;
wallets.consume('a', () => ({
  append: [{ customerId, aggregate: text ? 'wallet' : 'customer', events: tagged }],
}));
declare function wrapped<Event, State>(inner: EventHandler<Event, State>): EventHandler<Event, State>;
wallets.consume(
  'a',
  { eventTypes: ['received'] },
  wrapped(({ data }) => data.amount),
);

// The node's `customer` may have an event with the name of a wallet's event, and with other data.
wallets.consume('a', () => ({
  append: [{ customerId, events: { type: 'received', data: { parcel: text } } }],
}));

// An event without `version` has the shape of its `defaultVersion`.
const won = { type: 'won', data: { euros: 2 } } as const;
const prizes = defineAggregate({
  type: 'prizes',
  stateVersion: 1,
  initial: 0,
  events: {
    lost: { schema: z.object({}), fold: () => 0 },
    won: {
      schema: z.object({ cents: z.number() }),
      version: 2,
      defaultVersion: 1,
      upcast: { 1: ({ euros }: { euros: number }) => ({ cents: euros * 100 }) },
      fold: (sum, { data }) => sum + data.cents,
    },
  },
});
client.for(prizes).consume('a', () => ({ append: [{ customerId, aggregate: 'prizes', events: won }] }));
const annotated: DefinedAggregate<'prizes', number, EventOf<typeof prizes>> = prizes;
client.for(annotated).consume('a', () => ({ append: [{ customerId, aggregate: 'prizes', events: won }] }));
const winner = customer.extend({
  stateVersion: 1,
  initial: { cents: 0 },
  events: {
    tagged: { allow: () => true },
    won: {
      schema: z.object({ cents: z.number() }),
      version: 2,
      defaultVersion: 1,
      upcast: { 1: ({ euros }: { euros: number }) => ({ cents: euros * 100 }) },
      fold: (_, { data }) => data,
    },
  },
});
client.for(winner).consume('a', () => ({ append: [{ customerId, events: won }] }));

// A `defaultVersion` does not keep one aggregate from taking the place of another.
const counter = { type: 'counter', stateVersion: 1, initial: null } as const;
const counted = { schema: z.number(), fold: () => null };
[defineAggregate({ ...counter, events: { counted } })].push(
  defineAggregate({ ...counter, events: { counted: { ...counted, defaultVersion: 1 } } }),
);
export const genericDefinition = <State, Schemas extends Record<string, unknown>>(
  definition: AggregateDefinition<'counter', State, Schemas>,
) => defineAggregate(definition);

// A result can be annotated.
wallets.consume('a', (): Effects => ({ append: [{ customerId, events: { type: 'receive', data: 1 } }] }));
