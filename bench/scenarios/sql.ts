import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { connect } from '../../src/client/index.js';
import { checkThat, type Measurement, measurement, type Scale, SEED, withDirectory } from '../harness.js';
import { withCluster } from '../ringfold-cluster.js';
import { patiently } from '../ringfold-nodes.js';
import type { Run, Scenario } from '../scenario.js';
import {
  amountOf,
  CUSTOMERS,
  dataText,
  fill,
  idOf,
  ORDERS_PER_CUSTOMER,
  orderOf,
} from '../shop-customers.js';
import { timeAndMemory, timedCommand } from '../timed-command.js';

const MIRROR_QUERIES: Record<Scale['name'], number> = { full: 3, small: 1 };
const LONG_STREAM_EVENTS: Record<Scale['name'], number> = { full: 1_000_000, small: 1000 };
/** The ledger of the long stream takes about 2 GB, and the default heap depends on the machine. */
const HEAP_FLAG = '--max-old-space-size=4096';
const EVENTS_PER_APPEND = 1000;
/** Before each query from the mirror. */
const NEW_ORDERS = 100;
const MIB = 1024 * 1024;

const REVENUE = `select country, date_trunc('month', placed_at) as month, sum(total_minor - cancelled_minor) as minor
  from orders join customers using (customer_id) group by all`;

export const sqlScenario: Scenario = {
  name: 'sql',
  about: '`ringfold sql`: the first answer, answers from a mirror, and peak memory',
  peers: [],

  conditions: (scale) => ({
    nodes: [1],
    clients: 1,
    callers: [1],
    data: `${dataText(scale)}; at the end, one customer with ${LONG_STREAM_EVENTS[scale.name]} orders`,
    warmUp: 'none',
    duration: `each command from start to end; revenue by country and month; ${NEW_ORDERS} new orders before each query from the mirror`,
    repetitions: 1,
    seed: SEED,
  }),

  run: (run) =>
    withDirectory((directory) =>
      withCluster(
        { directory, nodeCount: 1, partitions: run.scale.comparison.partitions },
        async ({ nodes }) => ({
          measurements: await measure(nodes[0]!.address, join(directory, 'mirror.duckdb'), run),
        }),
      ),
    ),
};

async function measure(address: string, file: string, { scale, note }: Run): Promise<Measurement[]> {
  await using client = connect({ address });
  const customers = CUSTOMERS[scale.name];
  note('appending');
  await fill(client, customers);
  let expectedMinor = 0;
  for (let at = 0; at < customers; at++) expectedMinor += ORDERS_PER_CUSTOMER * amountOf(at);

  const measurements: Measurement[] = [];
  const record = async (name: string, words: string[], times = 1, before = async () => {}) => {
    note(name);
    const answers = [];
    for (let count = 0; count < times; count++) {
      await before();
      answers.push(await ask(address, words, expectedMinor));
    }
    measurements.push(...timeAndMemory(`SQL, ${name}`, answers));
  };
  const mirror = ['--mirror', file];
  await record('first answer', []);
  await record('first answer with a new mirror', mirror);
  measurements.push(measurement('SQL, size of the mirror', 'MiB', [(await stat(file)).size / MIB]));
  let orders = 0;
  await record('next answer from the mirror', mirror, MIRROR_QUERIES[scale.name], async () => {
    for (let count = 0; count < NEW_ORDERS; count++) {
      const at = 1 + ((++orders * 7919) % (customers - 1));
      await client.append(idOf(at), orderOf(at, `new-${orders}`, 0));
      expectedMinor += amountOf(at);
    }
  });
  await record('answer from the mirror after a removal', mirror, 1, async () => {
    await client.remove(idOf(0));
    expectedMinor -= ORDERS_PER_CUSTOMER * amountOf(0);
  });
  await record('answer from the mirror after one long stream', mirror, 1, async () => {
    for (let at = 0; at < LONG_STREAM_EVENTS[scale.name]; at += EVENTS_PER_APPEND) {
      const events = Array.from({ length: EVENTS_PER_APPEND }, (_, more) =>
        orderOf(0, `long-${at + more}`, 0),
      );
      await client.append('long', events, patiently);
      expectedMinor += EVENTS_PER_APPEND * amountOf(0);
    }
  });
  return measurements;
}

async function ask(address: string, words: readonly string[], expectedMinor: number) {
  const args = ['sql', REVENUE, '--address', address, ...words];
  const answer = await timedCommand<{ minor: number }>(args, [HEAP_FLAG]);
  const minor = answer.lines.reduce((sum, line) => sum + line.minor, 0);
  checkThat(minor === expectedMinor, `SQL found a revenue of ${minor}, not ${expectedMinor}`);
  return answer;
}
