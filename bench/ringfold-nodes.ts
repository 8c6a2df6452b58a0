import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { type Client, type Consumer, connect } from '../src/client/index.js';
import type { CustomerState } from '../src/core/model/index.js';
import {
  checkState,
  customerNames,
  historyOf,
  orderEvent,
  ordersOf,
  revenueCheck,
  type StoredEvent,
  writerNames,
} from './customers.js';
import { Delivered } from './delivered.js';
import { checkThat, packageRoot } from './harness.js';
import {
  type Connection,
  type Contender,
  eachOf,
  type Holding,
  type Operation,
  type Target,
} from './peers/peer.js';
import { type ClusterOptions, RingfoldCluster } from './ringfold-cluster.js';

const CUSTOMERS_PER_BATCH = 100;
const LOOKUPS_PER_BATCH = 500;
const ORDERS_PER_BATCH = 2000;
const CONSUMER_CONCURRENCY = 256;
const STALL_MS_MAX = 60_000;
/** A batch shares the machine with all others. The first question to an index or projection waits until it is built. */
export const patiently = { deadlineMs: 600_000 };

export interface RingfoldOptions extends ClusterOptions {
  /** How many are looked up, and how many are appended to. */
  customers: number;
  /** Events of each customer who is looked up; 0 if nobody is. Default: `EVENTS_PER_CUSTOMER`. */
  eventCount?: number;
  /** Events that the revenue is the sum of; needs `REVENUE_MODEL`. Default: none. */
  orders?: number;
  /** The directory already holds the customers who are looked up. */
  isFilled?: boolean;
}

/** Ringfold, running and holding the customers, and its one client. */
export interface RunningRingfold extends Contender {
  readonly cluster: RingfoldCluster;
  readonly client: Client;
  readonly target: Target;
  /** Of the customers that are looked up. */
  readonly lookup: Operation;
  /** To others, which `check` counts. */
  readonly append: Operation;
  /** Of those who are looked up, by email. */
  readonly find: Operation;
}

/** Resolves when the index `name`, which begins at its first query, is built. */
export async function buildNameIndex(client: Client): Promise<void> {
  const found = await client.find('name', { prefix: 'customer' }, { ...patiently, limit: 1 }).toArray();
  checkThat(found.length === 1, 'the index of names finds a customer');
}

/** Arguments of nodes that keep the revenue of each day. */
export const REVENUE_MODEL = ['--model', join(packageRoot(), 'bench', 'revenue-model.ts')];

/** Ringfold as its users have it: a process a node, and the client in this process. */
export async function startRingfold(options: RingfoldOptions): Promise<RunningRingfold> {
  const { customers, eventCount, orders = 0, isFilled = false } = options;
  const cluster = await RingfoldCluster.start(options);
  const client = connect({ addresses: cluster.addresses });
  try {
    if (eventCount !== 0 && !isFilled) await fill(client, customers, eventCount);
    await fillOrders(client, orders);
    return running(client, cluster, options);
  } catch (error) {
    await client.close();
    await cluster.stop();
    throw error;
  }
}

/** Its calls have a long deadline, so that a stall counts as latency and not as a failure. */
export function connectToRingfold(address: string, holding: Holding): Connection {
  return connectionOf(connect(`${address}?deadlineMs=${STALL_MS_MAX}`), holding, { count: 0 });
}

function connectionOf(
  client: Client,
  { customers, eventCount }: Holding,
  appended: { count: number },
): Connection {
  const names = customerNames(customers);
  const writers = writerNames(customers);
  return {
    lookup: {
      how: 'linearizable get',
      call: (at) => checkedLookup(client, names[at % customers]!, eventCount),
    },
    append: {
      how: 'append of an event',
      call: async () => {
        const at = appended.count++;
        const { type, data } = orderEvent(at);
        await client.append(writers[at % customers]!, { type, data });
      },
    },
    async check() {
      const found = await countEvents(client, writers);
      checkThat(found === appended.count, `Ringfold has ${found} of ${appended.count} appended events`);
    },
  };
}

function running(
  client: Client,
  cluster: RingfoldCluster,
  { customers, eventCount, orders = 0 }: RingfoldOptions,
): RunningRingfold {
  const names = customerNames(customers);
  const writers = writerNames(customers);
  const appended = { count: 0 };
  const { lookup, append, check } = connectionOf(client, { customers, eventCount }, appended);
  const find: Operation = {
    how: 'find by email',
    call: async (at) => {
      const name = names[at % customers]!;
      const found = await client.find('email', `${name}@example.com`, patiently).toArray();
      checkThat(found.length === 1 && found[0]!.customerId === name, `whom the email of ${name} finds`);
    },
  };
  const delivered = new Delivered();
  let consumer: Consumer | undefined;
  const deliver: Operation = {
    how: 'append, and a consumer',
    call: async () => {
      consumer ??= client.consume('bench', { concurrency: CONSUMER_CONCURRENCY }, (event) =>
        delivered.note(event.appendId),
      );
      const at = appended.count++;
      const { type, data } = orderEvent(at);
      const appendId = randomUUID();
      const isHandled = delivered.wait(appendId);
      await client.append(writers[at % customers]!, { type, data }, { appendId });
      await isHandled;
    },
  };
  return {
    get pids() {
      return cluster.pids;
    },
    target: { client: 'ringfold', address: `ringfold://${cluster.addresses.join()}` },
    deliveries: [deliver],
    cluster,
    client,
    lookup,
    append,
    find,
    lookups: [lookup],
    appends: [append],
    finds: [find],
    valuePuts: [
      { how: 'values.put', call: (at) => client.values.put(writers[at % customers]!, 'value', { at }) },
    ],
    valueGets: [
      {
        how: 'linearizable values.get',
        call: async (at) => {
          const found = await client.values.get<{ at: number }>(writers[at % customers]!, 'value');
          checkThat(typeof found?.value.at === 'number', 'a value of Ringfold is what was put');
        },
      },
    ],
    revenues: orders === 0 ? [] : [revenue(client, orders)],
    check,
    async stop() {
      await consumer?.close();
      await client.close();
      await cluster.stop();
    },
  };
}

function revenue(client: Client, orders: number): Operation {
  const check = revenueCheck(orders);
  const projection = client.for<number>({ kind: 'projection', name: 'revenue-by-day' });
  return {
    how: 'list of a projection',
    call: async () => {
      const days = await projection.list({}, patiently).toArray();
      check(days.map(({ key, value }) => [String(key), value]));
    },
  };
}

export async function checkedLookup(client: Client, name: string, eventCount?: number): Promise<void> {
  const lookup = await client.get<CustomerState>(name);
  checkState(name, lookup.status === 'found' ? lookup.state : undefined, eventCount);
}

/** How many events these customers have. */
export async function countEvents(client: Client, customers: readonly string[]): Promise<number> {
  let found = 0;
  for (let at = 0; at < customers.length; at += LOOKUPS_PER_BATCH) {
    for (const lookup of await client.getMany(customers.slice(at, at + LOOKUPS_PER_BATCH))) {
      checkThat(lookup.status === 'found' || lookup.status === 'not_found', `a lookup ${lookup.status}`);
      if (lookup.status === 'found') found += Number(lookup.revision) + 1;
    }
  }
  return found;
}

async function fill(client: Client, customers: number, eventCount?: number): Promise<void> {
  const names = customerNames(customers);
  await eachOf(Math.ceil(customers / CUSTOMERS_PER_BATCH), 4, async (part) => {
    const some = names.slice(part * CUSTOMERS_PER_BATCH, (part + 1) * CUSTOMERS_PER_BATCH);
    const items = some.map((customerId) => ({
      customerId,
      events: historyOf(customerId, eventCount).map(eventOf),
    }));
    for (const outcome of await client.appendMany(items, patiently)) {
      checkThat(outcome.ok, `an append of a batch failed: ${outcome.ok ? '' : outcome.error.message}`);
    }
  });
}

async function fillOrders(client: Client, orders: number): Promise<void> {
  await eachOf(Math.ceil(orders / ORDERS_PER_BATCH), 4, async (part) => {
    const from = part * ORDERS_PER_BATCH;
    const some = ordersOf(from, Math.min(orders, from + ORDERS_PER_BATCH));
    const items = [...Map.groupBy(some, ({ buyer }) => buyer)].map(([customerId, own]) => ({
      customerId,
      events: own.map(({ day, amountMinor }, at) => ({
        type: 'order-placed',
        data: { orderId: `order-${at}`, itemCount: 1, total: { amountMinor, currency: 'USD' } },
        occurredAt: day,
      })),
    }));
    for (const outcome of await client.appendMany(items, patiently))
      checkThat(outcome.ok, `orders were not appended: ${outcome.ok ? '' : outcome.error.message}`);
  });
}

function eventOf({ type, data, occurredAtMs }: StoredEvent) {
  return { type, data, occurredAt: new Date(occurredAtMs) };
}
