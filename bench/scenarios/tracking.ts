import { Agent } from 'node:http';
import { type Client, connect, connectAdmin } from '../../src/client/index.js';
import {
  checkThat,
  closedLoop,
  type Measurement,
  measurement,
  type Scale,
  SEED,
  withDirectory,
} from '../harness.js';
import { RingfoldCluster } from '../ringfold-cluster.js';
import { patiently } from '../ringfold-nodes.js';
import type { Scenario } from '../scenario.js';
import { KEY_RATE_MAX, postBatch, postWithAgent } from '../tracking-requests.js';

const BATCH = 100;
const CALLERS = 8;
const NODES = [1, 3];
const CONTEXT = { library: { name: 'bench', version: '1.0.0' } };

/** Returns when the events with these numbers are durable. */
type Sender = (numbers: readonly number[]) => Promise<void>;

export const trackingScenario: Scenario = {
  name: 'tracking',
  about: 'tracked events in batches of 100, beside appends of the same events',
  peers: [],
  conditions: ({ customers, appendsPerRun, repetitions }) => ({
    nodes: NODES,
    clients: 1,
    callers: [CALLERS],
    data: `${customers} users with a device each; the events of a batch belong to different users`,
    warmUp: 'one event of each user, which identifies it; its rate is reported too',
    duration: `${appendsPerRun} events, alternately tracked and appended`,
    repetitions,
    seed: SEED,
  }),
  async run({ scale }) {
    const measurements: Measurement[] = [];
    for (const nodeCount of NODES)
      await withDirectory(async (directory) => {
        const { partitions } = scale.comparison;
        const nodeArguments = ['--tracking-listen', '127.0.0.1:0'];
        const cluster = await RingfoldCluster.start({ directory, nodeCount, partitions, nodeArguments });
        const agent = new Agent({ keepAlive: true });
        try {
          await cluster.readyFor(scale);
          measurements.push(...(await measure(cluster, agent, scale)));
        } finally {
          agent.destroy();
          await cluster.stop();
        }
      });
    return { measurements };
  },
};

async function measure(
  { nodes, addresses }: RingfoldCluster,
  agent: Agent,
  scale: Scale,
): Promise<Measurement[]> {
  const { customers, appendsPerRun, repetitions } = scale;
  await using admin = connectAdmin(nodes[0]!.controlAddress);
  await using client = connect({ addresses });
  const { key } = await admin.writeKeys.create('bench', { rate: KEY_RATE_MAX });
  let sent = 0;
  let requests = 0;
  const track: Sender = (numbers) => {
    const timestamp = new Date().toISOString();
    const batch = numbers.map((number) => ({
      type: 'track',
      event: 'Product Viewed',
      properties: propertiesOf(number),
      context: CONTEXT,
      timestamp,
      userId: `user-${number % customers}`,
      anonymousId: `device-${number % customers}`,
      messageId: `message-${sent++}`,
    }));
    const { trackingUrl } = nodes[requests++ % nodes.length]!;
    return postBatch(postWithAgent(agent, trackingUrl!), { batch, writeKey: key, sentAt: timestamp });
  };
  const append: Sender = async (numbers) => {
    const items = numbers.map((number) => {
      const metadata = { source: 'bench', messageId: `message-${sent++}`, context: CONTEXT };
      const events = { type: 'Product Viewed', data: propertiesOf(number), metadata };
      return { customerId: `writer-${number % customers}`, aggregate: 'activity', events };
    });
    checkThat(
      (await client.appendMany(items, patiently)).every(({ ok }) => ok),
      'an append failed',
    );
  };
  const first = await rateOf(track, customers);
  await rateOf(append, customers);
  const rounds: { tracked: number; appended: number }[] = [];
  for (let round = 0; round < repetitions; round++)
    rounds.push({
      tracked: await rateOf(track, appendsPerRun),
      appended: await rateOf(append, appendsPerRun),
    });
  const stored = await countEvents(client, customers);
  checkThat(stored === customers + repetitions * appendsPerRun, `${stored} tracked events are stored`);
  const on = nodes.length === 1 ? 'one node' : `${nodes.length} nodes`;
  return [
    measurement(
      `tracked events, ${on}`,
      '1/s',
      rounds.map(({ tracked }) => tracked),
    ),
    measurement(
      `appended events, ${on}`,
      '1/s',
      rounds.map(({ appended }) => appended),
    ),
    measurement(
      `tracked events against appended, ${on}`,
      '% of appends',
      rounds.map((one) => (100 * one.tracked) / one.appended),
    ),
    measurement(`tracked events of new users, ${on}`, '1/s', [first]),
  ];
}

function propertiesOf(number: number) {
  return { sku: `SKU-${number % 500}`, name: 'Green tea', price: 7.9 };
}

async function rateOf(send: Sender, count: number): Promise<number> {
  const durationMs = await closedLoop(CALLERS, Math.ceil(count / BATCH), (batch) =>
    send(Array.from({ length: Math.min(BATCH, count - batch * BATCH) }, (_, at) => batch * BATCH + at)),
  );
  return (count / durationMs) * 1000;
}

async function countEvents(client: Client, customers: number): Promise<number> {
  const ids = Array.from({ length: customers }, (_, at) => `user-${at}`);
  const lookups = await client.getMany(ids, { ...patiently, aggregate: 'activity' });
  return lookups.reduce(
    (sum, lookup) => sum + (lookup.status === 'found' ? Number(lookup.revision) + 1 : 0),
    0,
  );
}
