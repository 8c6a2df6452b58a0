import { Agent, get } from 'node:http';
import { Client, credentials } from '@grpc/grpc-js';
import { CUSTOMER_STORE_SERVICE } from '../../src/api/customer-store-service.js';
import { connect } from '../../src/client/index.js';
import type { GetResult } from '../../src/core/customer-store.js';
import { utf8Text } from '../../src/lib/binary/bytes.js';
import { aGet, customerIdOf } from '../fixture.js';
import {
  checkThat,
  closedLoop,
  type Measurement,
  measurement,
  type Scale,
  SEED,
  withDirectory,
} from '../harness.js';
import { type ClusterNode, RingfoldCluster } from '../ringfold-cluster.js';
import type { Scenario } from '../scenario.js';

const CALLERS = 64;

interface State {
  readonly orders: { readonly placed: number };
}

/** What callers get without the client of this package, which sends many lookups in one message. */
export const httpScenario: Scenario = {
  name: 'http',
  about: 'lookups over HTTP beside unary gRPC calls, on one node',
  peers: [],
  conditions: ({ customers, eventsPerCustomer, grpcCallsPerRun, repetitions }) => ({
    nodes: [1],
    clients: 1,
    callers: [CALLERS],
    data: `${customers} customers of ${eventsPerCustomer} events`,
    warmUp: 'each customer once with each protocol',
    duration: `${grpcCallsPerRun} lookups, alternating the protocols`,
    repetitions,
    seed: SEED,
  }),
  run: ({ scale }) =>
    withDirectory(async (directory) => {
      const cluster = await RingfoldCluster.start({
        directory,
        nodeCount: 1,
        partitions: scale.comparison.partitions,
      });
      try {
        await fill(cluster.nodes[0]!, scale);
        return { measurements: await measure(cluster.nodes[0]!, scale) };
      } finally {
        await cluster.stop();
      }
    }),
};

async function fill({ address }: ClusterNode, { customers, eventsPerCustomer }: Scale): Promise<void> {
  await using client = connect({ address });
  const total = { amountMinor: 4990, currency: 'USD' };
  await closedLoop(CALLERS, customers, (at) => {
    const orders = Array.from({ length: eventsPerCustomer }, (_, order) => ({
      type: 'order-placed',
      data: { orderId: `${at}-${order}`, itemCount: 1, total },
    }));
    return client.append(customerIdOf(at, customers), orders);
  });
}

async function measure({ address, httpUrl }: ClusterNode, scale: Scale): Promise<Measurement[]> {
  const agent = new Agent({ keepAlive: true });
  const channel = new Client(address, credentials.createInsecure());
  const protocols = [
    { name: 'HTTP/1.1', lookUp: (id: string) => overHttp(agent, httpUrl, id), rates: [] as number[] },
    { name: 'unary gRPC', lookUp: (id: string) => overGrpc(channel, id), rates: [] as number[] },
  ];
  const rateOf = async (lookUp: (id: string) => Promise<State>, count: number) => {
    const durationMs = await closedLoop(CALLERS, count, async (at) => {
      const state = await lookUp(customerIdOf(at, scale.customers));
      checkThat(state.orders.placed === scale.eventsPerCustomer, 'a state lacks orders');
    });
    return (count / durationMs) * 1000;
  };
  try {
    for (const { lookUp } of protocols) await rateOf(lookUp, scale.customers);
    for (let round = 0; round < scale.repetitions; round++) {
      for (const { lookUp, rates } of protocols) rates.push(await rateOf(lookUp, scale.grpcCallsPerRun));
    }
    return protocols.map(({ name, rates }) =>
      measurement(`lookups over ${name}, ${CALLERS} callers`, '1/s', rates),
    );
  } finally {
    agent.destroy();
    channel.close();
  }
}

async function overHttp(agent: Agent, url: string, id: string): Promise<State> {
  const body = await new Promise<Buffer>((resolve, reject) => {
    get(`${url}/v1/customers/${id}`, { agent }, (response) => {
      const chunks: Buffer[] = [];
      response
        .on('data', (chunk) => chunks.push(chunk))
        .on('error', reject)
        .on('end', () => resolve(Buffer.concat(chunks)));
    }).on('error', reject);
  });
  return JSON.parse(body.toString()).state;
}

async function overGrpc(channel: Client, id: string): Promise<State> {
  const { path, requestSerialize, responseDeserialize } = CUSTOMER_STORE_SERVICE.get;
  const result = await new Promise<GetResult>((resolve, reject) => {
    channel.makeUnaryRequest(path, requestSerialize, responseDeserialize, aGet(id), (error, answer) =>
      error ? reject(error) : resolve(answer!),
    );
  });
  if (result.status !== 'found') throw new Error(`${id} was not found`);
  return JSON.parse(utf8Text(result.state));
}
