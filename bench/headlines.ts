import type { ComparedFigure } from './compare.js';
import { figure } from './harness.js';
import { BULK_KINDS, besideTitle } from './latency/bulk-work.js';
import type { Report } from './report.js';
import { DAYS } from './shop-day/days.js';
import { withLevelMark } from './warm-up.js';

/** Another system's way of doing the work: its label, and a pattern for `system: how`. */
type Rival = readonly [label: string, pattern: RegExp];

export interface RateHeadline {
  readonly title: string;
  readonly scenario: string;
  readonly callers: number;
  readonly rivals: readonly Rival[];
}

const REDIS_GET: Rival = ['Redis, stored state', /^Redis .*: GET/];
const POSTGRESQL_STATE: Rival = ['PostgreSQL, stored state', /^PostgreSQL .*: query of a ready-made state/];
const POSTGRESQL_EVENTS: Rival = [
  'PostgreSQL, events table',
  /^PostgreSQL .*: query of the events.*pipelined/,
];
const REDIS_APPEND: Rival = ['Redis, fsync always', /^Redis .*: RPUSH/];
const POSTGRESQL: Rival = ['PostgreSQL', /^PostgreSQL /];
const ETCD: Rival = ['etcd', /^etcd /];

export const LOOKUPS: RateHeadline = {
  title: 'Lookups, one node',
  scenario: 'lookups of a customer of 20 events, one node',
  callers: 256,
  rivals: [REDIS_GET, POSTGRESQL_STATE, POSTGRESQL_EVENTS],
};

export const APPENDS: RateHeadline = {
  title: 'Durable appends, one node',
  scenario: 'durable appends, one node',
  callers: 256,
  rivals: [REDIS_APPEND, POSTGRESQL],
};

const RATES: readonly RateHeadline[] = [
  LOOKUPS,
  {
    title: 'Lookups that miss the caches',
    scenario: 'lookups of more customers than the caches hold, one node',
    callers: 64,
    rivals: [POSTGRESQL_STATE, POSTGRESQL_EVENTS],
  },
  {
    title: 'Lookups, three nodes',
    scenario: 'linearizable lookups of a customer of 20 events, three nodes',
    callers: 256,
    rivals: [ETCD],
  },
  APPENDS,
  {
    title: 'Durable appends, three nodes',
    scenario: 'appends acknowledged by a majority, three nodes',
    callers: 256,
    rivals: [ETCD, ['NATS JetStream, no fsync', /^NATS /]],
  },
  {
    title: 'Searches by email',
    scenario: 'customers found by email, one node',
    callers: 64,
    rivals: [POSTGRESQL],
  },
  ...DAYS.map(({ title, scenario, callers }) => ({ title, scenario, callers, rivals: [POSTGRESQL] })),
];

/** The protocols of a caller that has no client of Ringfold. */
const PROTOCOLS = ['HTTP/1.1', 'unary gRPC'] as const;
export type Protocol = (typeof PROTOCOLS)[number];
export const PROTOCOL_CALLERS = 64;
export const nodeClientTitle = (protocol: Protocol) =>
  `lookups over ${protocol} from a Node.js client, ${PROTOCOL_CALLERS} callers`;
export const h2loadTitle = (protocol: Protocol) => `lookups over ${protocol} from h2load, one node`;

/** The figures that somebody who chooses a datastore asks for first. A figure that the run did not measure has no row. */
export function headlineRows(report: Report): string[][] {
  return [
    ...RATES.map((headline) => rateRow(report, headline)),
    ...PROTOCOLS.map((protocol) => protocolRow(report, protocol)),
    latencyRow(report, 'Latency of a lookup', 'lookups, one node', [REDIS_GET, POSTGRESQL_STATE]),
    latencyRow(report, 'Latency of an append', 'durable appends, one node', [REDIS_APPEND, POSTGRESQL]),
    ...BULK_KINDS.map((kind) =>
      latencyRow(report, `Latency of a lookup beside ${kind}`, besideTitle(kind), [POSTGRESQL]),
    ),
    measuredRow(report, 'Longest wait when one of three nodes is killed', /^longest wait of any caller/),
    measuredRow(report, 'Memory with a million events, all looked up', /^anonymous memory .* looked up$/),
  ].filter((row) => row !== undefined);
}

/** Returns Ringfold's figure and then those of its rivals, each with its label. */
export function ratesOf(
  { comparison }: Report,
  { scenario, callers, rivals }: RateHeadline,
): [string, ComparedFigure][] {
  return labelled(
    comparison.figures.filter((one) => one.scenario === scenario && one.callers === callers),
    rivals,
  );
}

function rateRow(report: Report, headline: RateHeadline): string[] | undefined {
  const [own, ...others] = ratesOf(report, headline);
  if (own === undefined) return undefined;
  return [
    `${headline.title}, ${headline.callers} callers`,
    `${rateOf(own[1])}${cpuOf(own[1])}`,
    rivalsCell(others),
  ];
}

/** A Node.js client is slower than the node, so only the rate of h2load shows the node's limit. */
function protocolRow(report: Report, protocol: Protocol): string[] | undefined {
  const title = `Lookups over ${protocol}`;
  const headline = { title, scenario: h2loadTitle(protocol), callers: PROTOCOL_CALLERS, rivals: [ETCD] };
  const [own, ...others] = ratesOf(report, headline);
  const slower = report.results.find(({ scenario }) => scenario === nodeClientTitle(protocol));
  const rates = [
    own && `from h2load: ${rateOf(own[1])}`,
    slower && `from a Node.js client: ${withLevelMark(`${figure(slower.median)}/s`, slower)}`,
  ].filter((rate) => rate !== undefined);
  if (rates.length === 0) return undefined;
  const rivals = others.map(([label, one]): [string, ComparedFigure] => [`${label} from h2load`, one]);
  return [`${title}, ${PROTOCOL_CALLERS} callers`, rates.join('<br>'), rivalsCell(rivals)];
}

function rivalsCell(rivals: readonly [string, ComparedFigure][]): string {
  return rivals
    .map(([label, one]) => `${label}: ${rateOf(one)} (${figure(one.ratio!.median)} ×)${cpuOf(one)}`)
    .join('<br>');
}

function rateOf(row: ComparedFigure): string {
  return withLevelMark(`${figure(row.perSecond.median)}/s`, row);
}

function cpuOf({ serversCpuUs, clientCpuUs }: ComparedFigure): string {
  if (serversCpuUs === undefined || clientCpuUs === undefined) return '';
  return `, CPU ${figure(Math.round(serversCpuUs.median))} + ${figure(Math.round(clientCpuUs.median))} µs`;
}

function latencyRow(
  report: Report,
  title: string,
  scenario: string,
  rivals: readonly Rival[],
): string[] | undefined {
  const measured = report.latencies.filter((one) => one.scenario === scenario);
  const rate = Math.max(...measured.map(({ ratePerSecond }) => ratePerSecond));
  const figures = measured.filter(({ ratePerSecond }) => ratePerSecond === rate);
  const [own, ...others] = labelled(figures, rivals).map(([label, one]) => ({
    label,
    text: withLevelMark(
      `${figure(one.p50Ms.median)} / ${figure(one.p99Ms.median)} ms at ${figure(rate)}/s`,
      one,
    ),
  }));
  if (own === undefined) return undefined;
  return [`${title}, p50 / p99`, own.text, others.map(({ label, text }) => `${label}: ${text}`).join('<br>')];
}

function measuredRow({ results }: Report, title: string, pattern: RegExp): string[] | undefined {
  const found = results.find(({ scenario }) => pattern.test(scenario));
  return found && [title, `${figure(found.median)} ${found.unit}`, ''];
}

function labelled<Figure extends { readonly system: string; readonly how: string }>(
  figures: readonly Figure[],
  rivals: readonly Rival[],
): [string, Figure][] {
  return [['Ringfold', /^Ringfold:/] as const, ...rivals].flatMap(([label, pattern]) => {
    const found = figures.find(({ system, how }) => pattern.test(`${system}: ${how}`));
    return found === undefined ? [] : [[label, found]];
  });
}
