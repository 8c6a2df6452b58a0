/** An operator's jobs. Each runs beside steady lookups and orders. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { type Client, connect } from '../../src/client/index.js';
import { checkThat, closedLoop, type Scale } from '../harness.js';
import { patiently } from '../ringfold-nodes.js';
import { idOf } from '../shop-customers.js';
import {
  bystanderAt,
  DEVICE_EVERY,
  deviceOf,
  EVENTS_PER_CUSTOMER,
  emailOf,
  findByEmail,
  leaverAt,
  lookUp,
  lookUpByDevice,
  scattered,
} from './customers.js';
import type { Job } from './job-cost.js';
import type { LargeStore } from './large-store.js';
import { CALLERS } from './loading-jobs.js';
import { besideSteadyCalls, placeOrder, placeOrders } from './steady-calls.js';

export const REMOVALS: Record<Scale['name'], number> = { full: 100, small: 2 };
const STEADY_SECONDS: Record<Scale['name'], number> = { full: 10, small: 0.1 };
const CHECKED_CUSTOMERS: Record<Scale['name'], number> = { full: 1000, small: 10 };
/** Placed to warm the nodes up, and again between the two backups. */
const ORDERS: Record<Scale['name'], number> = { full: 1000, small: 5 };
const REMOVING_CALLERS = 4;
const POLL_MS = 250;

interface Backup {
  readonly events: number;
}

/** `work` returns the number of units. */
function steadyJob(
  job: Omit<Job<LargeStore>, 'run'>,
  work: (store: LargeStore) => Promise<number>,
): Job<LargeStore> {
  return { ...job, run: (store) => besideSteadyCalls(store, () => work(store)) };
}

const steady = steadyJob(
  {
    name: 'steady',
    title: 'the steady calls alone',
    unit: 'second',
    prepare: (store) => placeOrders(store, ORDERS[store.scale.name]),
  },
  async ({ scale }) => {
    await pause(1000 * STEADY_SECONDS[scale.name]);
    return STEADY_SECONDS[scale.name];
  },
);

const fullBackupOf = ({ directory }: LargeStore) => join(directory, 'backups', 'full');

function backUp(store: LargeStore, ...words: string[]): Promise<Backup> {
  return store.command('backup', ...words, '--control', store.cluster.nodes[0]!.controlAddress);
}

async function backUpOnce(store: LargeStore): Promise<void> {
  if (!existsSync(fullBackupOf(store))) await backUp(store, fullBackupOf(store));
}

export const backup = steadyJob({ name: 'backup', title: 'full backup', unit: 'customer' }, async (store) => {
  const { events } = await backUp(store, fullBackupOf(store));
  checkThat(events > store.customers * EVENTS_PER_CUSTOMER, `the backup has ${events} events`);
  return store.customers;
});

const incremental = steadyJob(
  {
    name: 'incremental',
    title: 'incremental backup',
    unit: 'customer',
    async prepare(store) {
      await backUpOnce(store);
      await placeOrders(store, ORDERS[store.scale.name]);
    },
  },
  async (store) => {
    const next = join(store.directory, 'backups', 'next');
    const { events } = await backUp(store, next, '--since', fullBackupOf(store));
    checkThat(events >= ORDERS[store.scale.name], `the incremental backup has ${events} events`);
    return store.customers;
  },
);

/** The steady calls go to the old cluster. The restored one must take calls as soon as the command has ended. */
const restore = steadyJob(
  {
    name: 'restore',
    title: 'restore',
    unit: 'customer',
    prepare: (store) => backUpOnce(store).then(() => store.startTarget()),
    async check(store) {
      await using client = connect({ addresses: store.target!.addresses });
      await checkSome({ ...store, client });
      await store.stopTarget();
    },
  },
  async (store) => {
    const { addresses } = store.target!;
    await store.command('restore', fullBackupOf(store), '--address', addresses[0]!);
    await using client = connect({ addresses });
    await placeOrder(client, store.newOrders, store.customers);
    return store.customers;
  },
);

function checkSome({ client, customers, scale }: Pick<LargeStore, 'client' | 'customers' | 'scale'>) {
  return closedLoop(CALLERS, CHECKED_CUSTOMERS[scale.name], async (step) => {
    await lookUp(client, bystanderAt(step, customers));
    await findByEmail(client, bystanderAt(step, customers));
    await lookUpByDevice(client, 2 * DEVICE_EVERY * scattered(step, customers / (2 * DEVICE_EVERY)));
  });
}

export const remove = steadyJob(
  {
    name: 'remove',
    title: 'remove and erase persons',
    unit: 'person',
  },
  async ({ client, customers, scale }) => {
    const numbers = Array.from({ length: REMOVALS[scale.name] }, (_, step) => leaverAt(step, customers));
    await closedLoop(REMOVING_CALLERS, numbers.length, async (step) => {
      const at = numbers[step]!;
      await client.persons.remove((await client.person(idOf(at)))!);
      const traces = [
        await client.person({ anonymous: deviceOf(at) }),
        ...(await client.find('email', emailOf(at)).toArray()),
      ];
      checkThat(!traces.some(Boolean), `${idOf(at)} is found after the removal`);
    });
    await awaitErasure(client, numbers.map(idOf));
    return numbers.length;
  },
);

async function awaitErasure(client: Client, customerIds: readonly string[]): Promise<void> {
  const { complete } = await client.awaitErasure(customerIds, { waitMs: patiently.deadlineMs });
  checkThat(complete, 'the erasure is incomplete');
}

/** A partition has an eighth of the customers. A receipt waits until each half has deleted those of the other. */
export const split = steadyJob(
  { name: 'split', title: 'split a partition', unit: 'customer', check: checkSome },
  async (store) => {
    await using admin = store.admin();
    const { child } = await admin.splitPartition({ partition: 0 });
    const isLed = async () =>
      (await admin.listPartitions()).partitions.some((one) => one.partition === child && one.leaderNodeId);
    while (!(await isLed())) await pause(POLL_MS);
    await awaitErasure(store.client, []);
    return store.customers;
  },
);

const replace = steadyJob(
  { name: 'replace', title: 'replace a node', unit: 'customer', check: checkSome },
  async (store) => {
    await store.cluster.replace(store.setup.nodeCount - 1);
    return store.customers;
  },
);

export const OPERATING_JOBS = [steady, backup, incremental, restore, remove, split, replace];
