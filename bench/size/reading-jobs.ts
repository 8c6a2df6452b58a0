/** Jobs that change no customer, and so can check their answers against the loaded ones. */
import { setTimeout as pause } from 'node:timers/promises';
import { untilFresh } from '../fresh-segments.js';
import { checkThat, closedLoop, type Scale } from '../harness.js';
import { patiently } from '../ringfold-nodes.js';
import { idOf } from '../shop-customers.js';
import {
  BIG_SALES_MINOR,
  bigSpendersAmong,
  DEVICE_EVERY,
  EVENTS_PER_CUSTOMER,
  findByEmail,
  historyOf,
  lookUp,
  lookUpByDevice,
  nameOf,
  numberOf,
  ORDERS_PER_CUSTOMER,
  salesOf,
  scattered,
  sumOver,
} from './customers.js';
import type { Done, Job } from './job-cost.js';
import type { LargeStore } from './large-store.js';
import { CALLERS } from './loading-jobs.js';

export const CALLS: Record<Scale['name'], number> = { full: 20_000, small: 50 };
/** A job that only streams its answer is stopped after so many customers. */
export const SAMPLED_CUSTOMERS = 50_000;
const SEGMENT = 'big-spenders';
const POLL_MS = 500;
const CONSUMER_CONCURRENCY = 256;

export const start: Job<LargeStore> = {
  name: 'start',
  title: 'start a node after kill -9',
  unit: 'customer',
  async run({ cluster, client, customers }) {
    await cluster.kill(0);
    await cluster.restart(0);
    await cluster.settled();
    await closedLoop(CALLERS, CALLERS, (step) => lookUp(client, scattered(step, customers)));
    return { count: customers };
  },
};

const firstLookups: Job<LargeStore> = {
  name: 'first-lookups',
  title: 'first lookup of every customer',
  unit: 'customer',
  async run({ client, customers }) {
    await closedLoop(CALLERS, customers, (step) => lookUp(client, scattered(step, customers)));
    return { count: customers };
  },
};

export const lookups = calls('lookups', 'later lookup', ({ client, customers }, step) =>
  lookUp(client, scattered(step, customers)),
);

export const persons = calls('persons', 'person by device', ({ client, customers }, step) =>
  lookUpByDevice(client, DEVICE_EVERY * scattered(step, customers / DEVICE_EVERY)),
);

export const find = calls('find', 'search by email', ({ client, customers }, step) =>
  findByEmail(client, scattered(step, customers)),
);

function calls(
  name: string,
  title: string,
  call: (store: LargeStore, step: number) => Promise<unknown>,
): Job<LargeStore> {
  return {
    name,
    title,
    unit: 'call',
    // The first calls after a start compile the code, and fill the filters of the indexes.
    prepare(store) {
      const count = CALLS[store.scale.name];
      return closedLoop(CALLERS, count, (step) => call(store, count + step));
    },
    async run(store) {
      const count = CALLS[store.scale.name];
      await closedLoop(CALLERS, count, (step) => call(store, step));
      return { count };
    },
  };
}

const list: Job<LargeStore> = {
  name: 'list',
  title: 'list the customers',
  unit: 'customer',
  run: ({ client, customers }) =>
    sample(client.list({ states: true }), customers, ({ customerId }) => numberOf(customerId) < customers),
};

const subscribe: Job<LargeStore> = {
  name: 'subscribe',
  title: 'subscribe from the beginning',
  unit: 'customer',
  async run({ client, customers }) {
    async function* events() {
      for await (const item of client.subscribe({ from: 'beginning' })) {
        if (item.kind === 'caughtUp') return;
        if (item.kind === 'event') yield item.event;
      }
    }
    return await sample(events(), customers, isLastOfHistory);
  },
};

const consume: Job<LargeStore> = {
  name: 'consume',
  title: 'consume from the beginning',
  unit: 'customer',
  async run({ client, cluster, customers }) {
    const count = Math.min(customers, SAMPLED_CUSTOMERS);
    const handled = new Set<string>();
    const options = {
      from: 'beginning',
      eventTypes: ['registered'],
      concurrency: CONSUMER_CONCURRENCY,
    } as const;
    await using _ = client.consume('size', options, ({ customerId }) => void handled.add(customerId));
    while (handled.size < count) {
      // A consumer would wait for ever for a node that has crashed.
      for (const { server } of cluster.nodes) server.checkRunning();
      await pause(POLL_MS / 10);
    }
    return { count: handled.size, share: handled.size / customers };
  },
};

export const exportAll: Job<LargeStore> = {
  name: 'export',
  title: 'export',
  unit: 'customer',
  run: (store) =>
    sample(store.lines('export', '--address', store.cluster.addresses[0]!), store.customers, (line) =>
      isLastOfHistory(JSON.parse(line)),
    ),
};

function isLastOfHistory(event: { customerId: string; aggregate: string; revision: unknown; data: unknown }) {
  if (event.aggregate !== 'customer' || Number(event.revision) !== EVENTS_PER_CUSTOMER - 1) return false;
  const loaded = historyOf(numberOf(event.customerId)).at(-1)!;
  checkThat(JSON.stringify(event.data) === JSON.stringify(loaded.data), `an event of ${event.customerId}`);
  return true;
}

/** Reads the items until `SAMPLED_CUSTOMERS` of them count, or all `expected` ones. */
export async function sample<Item>(
  items: AsyncIterable<Item>,
  expected: number,
  counts: (item: Item) => boolean,
): Promise<Done> {
  let count = 0;
  for await (const item of items)
    if (counts(item) && ++count === SAMPLED_CUSTOMERS) return { count, share: count / expected };
  checkThat(count === expected, `${count} of ${expected} customers were listed`);
  return { count };
}

export const sql: Job<LargeStore> = {
  name: 'sql',
  title: 'sum all orders in SQL',
  unit: 'customer',
  async run(store) {
    const query = 'select count(*)::int4 as orders, (100 * sum(net_sales))::float8 as minor from orders';
    const address = ['--address', store.cluster.addresses[0]!];
    checkSales(store.customers, await store.command('sql', query, ...address));
    return { count: store.customers };
  },
};

export function checkSales(customers: number, { orders, minor }: { orders: number; minor: number }): void {
  const isRight = orders === customers * ORDERS_PER_CUSTOMER && minor === sumOver(customers, salesOf);
  checkThat(isRight, `${orders} orders with a sum of ${minor}`);
}

/** The node counts only while somebody asks, as an open tab does. */
const consoleList: Job<LargeStore> = {
  name: 'console',
  title: "complete the console's list",
  unit: 'customer',
  async run({ cluster, customers }) {
    for (; ; await pause(POLL_MS)) {
      const response = await fetch(`${cluster.nodes[0]!.httpUrl}/v1/persons?limit=50&partial`);
      const page = (await response.json()) as { count: number; countedAt?: string };
      checkThat(response.ok, `the list of persons: ${JSON.stringify(page)}`);
      if (page.countedAt === undefined) continue;
      checkThat(page.count === customers, `the console counts ${page.count} persons`);
      return { count: customers };
    }
  },
};

export const index: Job<LargeStore> = {
  name: 'index',
  title: 'build the index of names',
  unit: 'customer',
  async run({ client, customers }) {
    const at = customers - 1;
    const found = await client.find('name', nameOf(at), { deadlineMs: 6 * patiently.deadlineMs }).toArray();
    checkThat(found.length === 1 && found[0]!.customerId === idOf(at), `the search for ${nameOf(at)}`);
    return { count: customers };
  },
};

export const segment: Job<LargeStore> = {
  name: 'segment',
  title: 'build a segment',
  unit: 'customer',
  async run({ client, customers }) {
    await client.segments.define(SEGMENT, { netSales: 'EUR', gte: BIG_SALES_MINOR });
    await untilFresh(client);
    const { count } = await client.segments.get(SEGMENT);
    checkThat(count === bigSpendersAmong(customers), `the segment counts ${count} members`);
    return { count: customers };
  },
};

const members: Job<LargeStore> = {
  name: 'members',
  title: "list the segment's members",
  unit: 'member',
  async prepare(store) {
    if ((await store.client.segments.list()).length === 0) await segment.run(store);
  },
  run: ({ client, customers }) =>
    sample(client.segments.members(SEGMENT), bigSpendersAmong(customers), ({ personId }) => {
      checkThat(salesOf(numberOf(personId)) >= BIG_SALES_MINOR, `${personId} is listed as a member`);
      return true;
    }),
};

export const READING_JOBS = [
  start,
  firstLookups,
  lookups,
  persons,
  find,
  list,
  subscribe,
  consume,
  exportAll,
  sql,
  consoleList,
  index,
  segment,
  members,
];
