import { figure } from '../harness.js';
import type { Row } from '../report-cells.js';
import type { JobCost, SizeFigures } from './job-cost.js';

export const SIZE_LEGEND =
  'A cell with several figures has one for each size. "CPU" is the CPU time of the servers and the callers for each unit, ' +
  'and "growth" is that of the largest store divided by that of the smallest. "written" is what the servers wrote to disk for each unit. ' +
  'Times with ~ are scaled up from a sample. "memory" is the peak of one server, and in parentheses that of the command.';

export interface SizeTable {
  readonly title: string;
  readonly head: Row;
  readonly rows: readonly Row[];
}

/** Returns the tables of each setup: its jobs, with all sizes side by side, and the latency of its steady calls. */
export function sizeTables(all: readonly SizeFigures[]): SizeTable[] {
  return [...Map.groupBy(all, ({ setup }) => setup)].flatMap(([setup, figures]) => {
    const sorted = figures.toSorted((a, b) => a.customers - b.customers);
    const own = sorted.filter(({ system }) => system === 'Ringfold');
    const peer = sorted.filter(({ system }) => system !== 'Ringfold');
    const title = `${own.map(({ customers }) => figure(customers)).join(' and ')} customers, ${setup}`;
    return [jobTable(title, own, peer), steadyTable(`Steady calls: ${title}`, own)].filter(
      ({ rows }) => rows.length > 0,
    );
  });
}

function jobTable(title: string, own: readonly SizeFigures[], peer: readonly SizeFigures[]): SizeTable {
  const peerCells = (cell: string) => (peer.length === 0 ? [] : [cell]);
  const diskBytes = ({ diskBytes, customers }: SizeFigures) => figure(diskBytes / customers);
  const jobRows = costsByJob(own).map(([job, costs]) => [
    job,
    costs[0]!.unit,
    side(costs, ({ seconds, share = 1 }) => `${share < 1 ? '~' : ''}${rounded(seconds / share)}`),
    side(costs, (cost) => rounded(cpuUsOf(cost))),
    costs.length < 2 ? '' : `${rounded(cpuUsOf(costs.at(-1)!) / cpuUsOf(costs[0]!))} ×`,
    side(costs, ({ writtenBytes }) => figure(Math.round(writtenBytes))),
    side(costs, memoryOf),
    ...peerCells(side(costsOf(peer, job), (cost) => rounded(cpuUsOf(cost)))),
  ]);
  return {
    title,
    head: [
      ...['job', 'unit', 'time, s', 'CPU, µs', 'growth', 'written, bytes', 'memory, MiB'],
      ...peerCells(`${peer[0]?.system}: CPU, µs`),
    ],
    rows: [
      ...jobRows,
      [
        'bytes on disk after the load',
        'customer',
        '',
        '',
        '',
        side(own, diskBytes),
        '',
        ...peerCells(side(peer, diskBytes)),
      ],
    ],
  };
}

function steadyTable(title: string, own: readonly SizeFigures[]): SizeTable {
  const rows = costsByJob(own)
    .filter(([, [first]]) => first!.lookupP99Ms !== undefined)
    .map(([job, costs]) => [
      job,
      side(costs, ({ lookupP99Ms }) => rounded(lookupP99Ms!)),
      side(costs, ({ slowestCallMs }) => rounded(slowestCallMs!)),
    ]);
  return { title, head: ['beside', 'p99 of lookups, ms', 'slowest lookup or order, ms'], rows };
}

function costsByJob(figures: readonly SizeFigures[]): [string, JobCost[]][] {
  return [
    ...Map.groupBy(
      figures.flatMap(({ jobs }) => jobs),
      ({ job }) => job,
    ),
  ];
}

function costsOf(figures: readonly SizeFigures[], title: string): JobCost[] {
  return figures.flatMap(({ jobs }) => jobs.filter(({ job }) => job === title));
}

function memoryOf({ serverPeakMib, commandPeakMib }: JobCost): string {
  const server = figure(Math.round(serverPeakMib));
  return commandPeakMib === 0 ? server : `${server} (${figure(Math.round(commandPeakMib))})`;
}

const cpuUsOf = ({ serversCpuUs, callersCpuUs }: JobCost) => serversCpuUs + callersCpuUs;
const side = <Item>(items: readonly Item[], cell: (item: Item) => string) => items.map(cell).join('; ');
/** Each job runs once, so more digits would say nothing. */
const rounded = (value: number) => value.toLocaleString('en-US', { maximumSignificantDigits: 2 });
