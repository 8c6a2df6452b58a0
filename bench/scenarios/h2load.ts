/**
 * Compares one node with one node of etcd, at 64 calls at a time. It needs Debian's `nghttp2-client`. h2load uses
 * little CPU time, so these rates show the servers' limits.
 *
 * h2load repeats one request, so all lookups are of one customer. It checks only the HTTP status, which is 200 for a
 * gRPC error too. The benchmark therefore decodes and checks one answer before each turn, and requires the bodies to
 * add up to that answer's size times the number of calls.
 */

import { CUSTOMER_STORE_SERVICE } from '../../src/api/customer-store-service.js';
import { utf8Text } from '../../src/lib/binary/bytes.js';
import { type ComparedFigure, figuresOf, type Series } from '../compare.js';
import { checkState, customerNames, EVENTS_PER_CUSTOMER } from '../customers.js';
import { aGet } from '../fixture.js';
import { h2load, sampleWithH2load } from '../h2load/h2load.js';
import { grpcRequest, httpRequest, type RepeatedRequest } from '../h2load/repeated-request.js';
import { figure, type Scale, SEED, withDirectory } from '../harness.js';
import { PROTOCOL_CALLERS as CALLERS, h2loadTitle } from '../headlines.js';
import { etcd, type RunningEtcd, rangeMethod, startEtcd } from '../peers/etcd.js';
import { whyNotHere } from '../peers/peer.js';
import { type RunningRingfold, startRingfold } from '../ringfold-nodes.js';
import type { Run, Scenario } from '../scenario.js';
import { warmUpInSteps, warmUpText } from '../warm-up.js';

const CALLS: Record<Scale['name'], number> = { full: 10_000, small: 100 };
/** h2load sends the same body with every request, so all lookups are of one customer. */
const CUSTOMER = customerNames(1)[0]!;

interface Entry {
  readonly system: string;
  readonly how: string;
  readonly pids: readonly number[];
  readonly request: RepeatedRequest;
}

/** Shows the server's limit. The rates of the scenario `http` also depend on its Node.js clients. */
export const h2loadScenario: Scenario = {
  name: 'h2load',
  about: 'lookups over unary gRPC and HTTP from the cheap client h2load, beside one node of etcd',
  peers: [etcd],

  conditions: ({ name, repetitions, comparison: { steady } }) => ({
    nodes: [1],
    clients: 1,
    callers: [CALLERS],
    data: `one customer of ${EVENTS_PER_CUSTOMER} events`,
    warmUp: warmUpText(steady),
    duration: `${figure(CALLS[name])} lookups, alternating with the peer`,
    repetitions,
    seed: SEED,
  }),

  async run(run) {
    const skipped = [h2load, ...run.peers].flatMap((program) => whyNotHere(program) ?? []);
    if (whyNotHere(h2load) !== undefined) return { comparison: { figures: [], skipped } };
    const { partitions } = run.scale.comparison;
    const figures = await withDirectory(async (directory) => {
      const ringfold = await startRingfold({ directory, customers: 1, partitions, nodeCount: 1 });
      const own = ringfoldEntries(ringfold);
      const hasPeer = run.peers.includes(etcd) && skipped.length === 0;
      return await (hasPeer ? measureBesideEtcd(own, run) : measure(own, run)).finally(() => ringfold.stop());
    });
    return { comparison: { figures, skipped } };
  },
};

function measureBesideEtcd(own: readonly Entry[], run: Run): Promise<ComparedFigure[]> {
  return withDirectory(async (directory) => {
    const peer = await startEtcd(1, { directory, customers: 1 });
    return await measure([...own, ...etcdEntries(peer)], run).finally(() => peer.stop());
  });
}

async function measure(all: readonly Entry[], { scale, note }: Run): Promise<ComparedFigure[]> {
  const sample = ({ request, pids }: Entry) =>
    sampleWithH2load(request, { calls: CALLS[scale.name], callers: CALLERS, pids });
  const figures: ComparedFigure[] = [];
  for (const [protocol, entries] of Map.groupBy(all, ({ request }) => request.protocol)) {
    note(protocol);
    const series: Series[] = [];
    for (const entry of entries) {
      const warmUp = await warmUpInSteps(() => sample(entry), scale.comparison.steady);
      series.push({ system: entry.system, how: entry.how, samples: [], warmUps: [warmUp] });
    }
    for (let round = 0; round < scale.repetitions; round++) {
      for (const [at, entry] of entries.entries()) series[at]!.samples.push(await sample(entry));
    }
    figures.push(...figuresOf(h2loadTitle(protocol), CALLERS, series));
  }
  return figures;
}

function ringfoldEntries({ cluster, pids }: RunningRingfold): Entry[] {
  const { address, httpUrl } = cluster.nodes[0]!;
  const { path, requestSerialize, responseDeserialize } = CUSTOMER_STORE_SERVICE.get;
  const grpc = grpcRequest(address, path, requestSerialize(aGet(CUSTOMER)), (answer) => {
    const result = responseDeserialize(answer);
    checkState(CUSTOMER, result.status === 'found' ? JSON.parse(utf8Text(result.state)) : undefined);
  });
  const http = httpRequest(`${httpUrl}/v1/customers/${CUSTOMER}`, undefined, (answer) =>
    checkState(CUSTOMER, JSON.parse(answer).state),
  );
  return [grpc, http].map((request) => ({ system: 'Ringfold', how: 'linearizable get', pids, request }));
}

function etcdEntries({ leaderAddress, version, pids }: RunningEtcd): Entry[] {
  const key = Buffer.from(`state/${CUSTOMER}`);
  const checkValue = (value: Buffer) => checkState(CUSTOMER, JSON.parse(String(value)));
  const { path, requestSerialize, responseDeserialize } = rangeMethod();
  const grpc = grpcRequest(leaderAddress, path, requestSerialize({ key }), (answer) =>
    checkValue(responseDeserialize(answer).kvs[0]!.value),
  );
  const body = JSON.stringify({ key: key.toString('base64') });
  const http = httpRequest(`http://${leaderAddress}/v3/kv/range`, body, (answer) =>
    checkValue(Buffer.from(JSON.parse(answer).kvs[0].value, 'base64')),
  );
  const system = `${etcd.name} ${version}`;
  return [
    { system, how: 'linearizable get', pids, request: grpc },
    { system, how: 'linearizable get, JSON gateway', pids, request: http },
  ];
}
