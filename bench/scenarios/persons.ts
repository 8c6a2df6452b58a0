import { type Client, type CustomerState, connect } from '../../src/client/index.js';
import {
  checkThat,
  closedLoop,
  type Measurement,
  measurement,
  NODE_COUNTS,
  type Scale,
  SEED,
  spreadOf,
  withDirectory,
} from '../harness.js';
import { RingfoldCluster } from '../ringfold-cluster.js';
import type { Run, Scenario } from '../scenario.js';

const SIZES = [1, 3, 20];
const ORDERS_PER_CUSTOMER = 20;
const PERSONS: Record<Scale['name'], number> = { full: 100, small: 2 };
const CALLS: Record<Scale['name'], number> = { full: 3000, small: 4 };
const ROUNDS: Record<Scale['name'], number> = { full: 5, small: 1 };

export const personsScenario: Scenario = {
  name: 'persons',
  about: 'lookups of persons with 1, 3 and 20 linked customers, beside get',
  peers: [],

  conditions: ({ name }) => ({
    nodes: NODE_COUNTS[name],
    clients: 1,
    callers: [1],
    data: `${PERSONS[name]} persons of each size; each customer has an email address and ${ORDERS_PER_CUSTOMER} orders`,
    warmUp: 'one round',
    duration: `${CALLS[name]} calls, alternating person and get`,
    repetitions: ROUNDS[name],
    seed: SEED,
  }),

  async run(run) {
    const measurements: Measurement[] = [];
    for (const nodeCount of NODE_COUNTS[run.scale.name])
      measurements.push(...(await besideGet(nodeCount, run)));
    return { measurements };
  },
};

function besideGet(nodeCount: number, { scale, note }: Run): Promise<Measurement[]> {
  const where = nodeCount === 1 ? 'one node' : `${nodeCount} nodes`;
  note(`person beside get, ${where}`);
  return withDirectory(async (directory) => {
    const cluster = await RingfoldCluster.start({
      directory,
      nodeCount,
      partitions: scale.comparison.partitions,
    });
    try {
      await using client = connect({ addresses: cluster.addresses });
      const measurements: Measurement[] = [];
      for (const size of SIZES) {
        await closedLoop(16, PERSONS[scale.name], (number) => createPerson(client, size, number));
        const rounds = [];
        for (let count = 0; count <= ROUNDS[scale.name]; count++)
          rounds.push(await round(client, size, scale));
        const counted = rounds.slice(1);
        const name = `person of ${size}, p50, ${where}`;
        measurements.push(
          measurement(
            name,
            'ms',
            counted.map(({ personMs }) => personMs),
          ),
          measurement(
            `${name}, beside get`,
            '× get',
            counted.map(({ personMs, getMs }) => personMs / getMs),
          ),
        );
      }
      return measurements;
    } finally {
      await cluster.stop();
    }
  });
}

function idOf(size: number, number: number, member = 0): string {
  return `customer-${size}-${number}-${member}`;
}

async function createPerson(client: Client, size: number, number: number): Promise<void> {
  for (let member = 0; member < size; member++) {
    const customerId = idOf(size, number, member);
    const orders = Array.from({ length: ORDERS_PER_CUSTOMER }, (_, at) => ({
      type: 'order-placed',
      data: { orderId: `${customerId}-${at}`, itemCount: 1, total: { amountMinor: 1000, currency: 'EUR' } },
    }));
    await client.append(customerId, orders);
    await client.identify({ customerId, email: `${customerId}@example.com` });
    if (member > 0) await client.link(idOf(size, number), customerId);
  }
}

async function round(client: Client, size: number, { name }: Scale) {
  const [personsMs, getsMs]: [number[], number[]] = [[], []];
  for (let at = 0; at < CALLS[name]; at++) {
    const customerId = idOf(size, at % PERSONS[name]);
    const beganMs = performance.now();
    const person = await client.person<CustomerState>(customerId);
    const betweenMs = performance.now();
    await client.get(customerId);
    getsMs.push(performance.now() - betweenMs);
    personsMs.push(betweenMs - beganMs);
    checkThat(
      person?.state?.orders.placed === size * ORDERS_PER_CUSTOMER,
      "a person lacks some of its customers' orders",
    );
  }
  return { personMs: spreadOf(personsMs).median, getMs: spreadOf(getsMs).median };
}
