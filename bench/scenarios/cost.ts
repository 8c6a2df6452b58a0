import { EVENTS_PER_CUSTOMER } from '../customers.js';
import {
  closedLoop,
  type Measurement,
  measurement,
  NODE_COUNTS,
  type Scale,
  SEED,
  type WarmUpOutcome,
  withDirectory,
} from '../harness.js';
import type { Operation } from '../peers/peer.js';
import type { ClusterNode } from '../ringfold-cluster.js';
import { type RunningRingfold, startRingfold } from '../ringfold-nodes.js';
import type { Scenario } from '../scenario.js';
import { continuing } from '../timed-loop.js';
import { warmUpText, warmUpWithCallers } from '../warm-up.js';

const CALLERS = 256;

/** What the processes have used since they began. */
interface Usage {
  readonly clientCpuUs: number;
  readonly nodesCpuUs: number;
  readonly fsyncs: number;
  readonly storedRows: number;
  readonly storedBytes: number;
}

/** What one call used in each repetition. */
interface Costs {
  readonly runs: readonly Usage[];
  readonly warmUps: readonly WarmUpOutcome[];
}

/** CPU time hardly depends on what else the machine does, so it shows a slower version where rates do not. */
export const costScenario: Scenario = {
  name: 'cost',
  about: 'CPU time, fsyncs, rows and bytes of an append, and CPU time of a lookup',
  peers: [],

  conditions: ({ name, appendsPerRun, repetitions, comparison: { customers, steady } }) => ({
    nodes: NODE_COUNTS[name],
    clients: 1,
    callers: [CALLERS],
    data: `${customers} customers of ${EVENTS_PER_CUSTOMER} events are looked up, as many others appended to`,
    warmUp: warmUpText(steady),
    duration: `${appendsPerRun} calls`,
    repetitions,
    seed: SEED,
  }),

  async run({ scale, note }) {
    const measurements: Measurement[] = [];
    for (const nodeCount of NODE_COUNTS[scale.name]) {
      note(nodeCount === 1 ? 'one node' : `${nodeCount} nodes`);
      measurements.push(...(await withDirectory((directory) => costs(directory, nodeCount, scale))));
    }
    return { measurements };
  },
};

async function costs(directory: string, nodeCount: number, scale: Scale): Promise<Measurement[]> {
  const { customers, partitions } = scale.comparison;
  const ringfold = await startRingfold({ directory, customers, partitions, nodeCount });
  const where = nodeCount === 1 ? 'one node' : `${nodeCount} nodes`;
  try {
    await ringfold.cluster.readyFor(scale);
    const lookups = await perCall(ringfold, ringfold.lookup, scale);
    const appends = await perCall(ringfold, ringfold.append, scale);
    await ringfold.check();
    const row = (what: string, unit: string, { runs, warmUps }: Costs, figure: (usage: Usage) => number) => ({
      ...measurement(`${what}, ${where}, ${CALLERS} callers`, unit, runs.map(figure)),
      warmUps,
    });
    return [
      row('CPU time of a lookup in the client', 'µs', lookups, (usage) => usage.clientCpuUs),
      row('CPU time of a lookup in the nodes', 'µs', lookups, (usage) => usage.nodesCpuUs),
      row('CPU time of an append in the client', 'µs', appends, (usage) => usage.clientCpuUs),
      row('CPU time of an append in the nodes', 'µs', appends, (usage) => usage.nodesCpuUs),
      row('fsyncs of an append', 'fsyncs', appends, (usage) => usage.fsyncs),
      row('rows that an append puts or deletes', 'rows', appends, (usage) => usage.storedRows),
      row('bytes that an append gives to the stores', 'bytes', appends, (usage) => usage.storedBytes),
    ];
  } finally {
    await ringfold.stop();
  }
}

/** Warms up the nodes, and measures what one call uses. */
export async function perCall(ringfold: RunningRingfold, operation: Operation, scale: Scale): Promise<Costs> {
  const warmUp = await warmUpWithCallers(
    continuing(operation),
    CALLERS,
    ringfold.pids,
    scale.comparison.steady,
  );
  const runs: Usage[] = [];
  for (let i = 0; i < scale.repetitions; i++) {
    const before = await usageOf(ringfold.cluster.nodes);
    await closedLoop(CALLERS, scale.appendsPerRun, operation.call);
    const after = await usageOf(ringfold.cluster.nodes);
    const used = (figure: keyof Usage) => (after[figure] - before[figure]) / scale.appendsPerRun;
    runs.push({
      clientCpuUs: used('clientCpuUs'),
      nodesCpuUs: used('nodesCpuUs'),
      fsyncs: used('fsyncs'),
      storedRows: used('storedRows'),
      storedBytes: used('storedBytes'),
    });
  }
  return { runs, warmUps: [warmUp] };
}

/** Of the nodes and this process. */
export async function usageOf(nodes: readonly ClusterNode[]): Promise<Usage> {
  const pages = await Promise.all(
    nodes.map(async ({ metricsAddress }) => (await fetch(`http://${metricsAddress}/metrics`)).text()),
  );
  const total = (metric: string) => pages.reduce((sum, page) => sum + sampleOf(page, metric), 0);
  const { user, system } = process.cpuUsage();
  return {
    clientCpuUs: user + system,
    nodesCpuUs: total('process_cpu_seconds_total') * 1e6,
    fsyncs: total('ringfold_store_commit_duration_seconds_count'),
    storedRows: total('ringfold_store_rows_total'),
    storedBytes: total('ringfold_store_batch_bytes_sum'),
  };
}

/** Of a metric without labels. */
function sampleOf(page: string, metric: string): number {
  const line = page.split('\n').find((one) => one.startsWith(`${metric} `));
  if (line === undefined) throw new Error(`a node has no metric ${metric}`);
  return Number(line.slice(metric.length));
}
