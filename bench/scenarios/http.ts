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
  type WarmUpOutcome,
  withDirectory,
} from '../harness.js';
import { PROTOCOL_CALLERS as CALLERS, nodeClientTitle, type Protocol } from '../headlines.js';
import { type ClusterNode, RingfoldCluster } from '../ringfold-cluster.js';
import type { Scenario } from '../scenario.js';
import { continuing } from '../timed-loop.js';
import { warmUpText, warmUpWithCallers } from '../warm-up.js';

interface State {
  readonly orders: { readonly placed: number };
}

/**
 * What a Node.js program gets without the client of this package, which sends many lookups in one message. The program
 * limits these rates. The scenario `h2load` shows the node's limit.
 */
export const httpScenario: Scenario = {
  name: 'http',
  about: 'lookups over HTTP and unary gRPC from Node.js clients, on one node',
  peers: [],
  conditions: ({ customers, eventsPerCustomer, grpcCallsPerRun, repetitions, comparison: { steady } }) => ({
    nodes: [1],
    clients: 1,
    callers: [CALLERS],
    data: `${customers} customers of ${eventsPerCustomer} events`,
    warmUp: warmUpText(steady),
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
        return { measurements: await measure(cluster, scale) };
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

async function measure({ nodes, pids }: RingfoldCluster, scale: Scale): Promise<Measurement[]> {
  const { address, httpUrl } = nodes[0]!;
  const agent = new Agent({ keepAlive: true });
  const channel = new Client(address, credentials.createInsecure());
  const protocol = (how: Protocol, lookUp: (id: string) => Promise<State>) => {
    const call = async (at: number) => {
      const state = await lookUp(customerIdOf(at, scale.customers));
      checkThat(state.orders.placed === scale.eventsPerCustomer, 'a state lacks orders');
    };
    return {
      how,
      operation: continuing({ how, call }),
      rates: [] as number[],
      warmUps: [] as WarmUpOutcome[],
    };
  };
  const protocols = [
    protocol('HTTP/1.1', (id) => overHttp(agent, httpUrl, id)),
    protocol('unary gRPC', (id) => overGrpc(channel, id)),
  ];
  const calls = scale.grpcCallsPerRun;
  try {
    for (const { operation, warmUps } of protocols)
      warmUps.push(await warmUpWithCallers(operation, CALLERS, pids, scale.comparison.steady));
    for (let round = 0; round < scale.repetitions; round++) {
      for (const { operation, rates } of protocols)
        rates.push((1000 * calls) / (await closedLoop(CALLERS, calls, operation.call)));
    }
    return protocols.map(({ how, rates, warmUps }) => ({
      ...measurement(nodeClientTitle(how), '1/s', rates),
      warmUps,
    }));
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
