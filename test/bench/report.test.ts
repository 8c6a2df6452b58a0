import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { drawCharts } from '../../bench/charts.js';
import { figuresOf } from '../../bench/compare.js';
import { checkState, customerNames, foldHistory, historyOf, writerNames } from '../../bench/customers.js';
import { FULL, measurement, spreadOf } from '../../bench/harness.js';
import { APPENDS, h2loadTitle, LOOKUPS, nodeClientTitle } from '../../bench/headlines.js';
import { besideTitle } from '../../bench/latency/bulk-work.js';
import { latencyFigure } from '../../bench/latency/latency-figure.js';
import { mergeReports, type Report } from '../../bench/report.js';
import { publishReport } from '../../bench/report-files.js';
import { renderResults } from '../../bench/results-page.js';
import { DAYS } from '../../bench/shop-day/days.js';
import { renderTables } from '../../bench/terminal-report.js';
import { callsPerSecond } from '../../bench/timed-loop.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { aRound } from './latency-round.js';

const report: Report = {
  machine: { cpu: 'A processor', cores: 2, memoryGib: 8, node: 'v20.19.0', commit: 'abc1234' },
  scale: FULL,
  conditions: {
    'one-node': {
      nodes: [0, 1],
      clients: 2,
      callers: [1, 64],
      data: 'ten customers',
      warmUp: '500 ms',
      duration: '2000 ms',
      repetitions: 3,
      seed: 7,
    },
  },
  results: [],
  failures: [],
  sizes: [],
  latencies: [
    latencyFigure({ scenario: 'lookups', system: 'Ringfold', how: 'get' }, [
      aRound(750, { serversCpuUs: 45 }),
    ]),
    latencyFigure({ scenario: 'lookups', system: 'Ringfold', how: 'get' }, [aRound(1500)]),
  ],
  growths: [
    {
      scenario: 'cost of a lookup',
      along: 'customers',
      unit: 'µs',
      curves: [
        { name: 'in the cache', points: [1, 10].map((size) => ({ size, value: 5 })) },
        { name: 'from disk', points: [{ size: 10, value: 40 }] },
      ],
    },
  ],
  comparison: {
    figures: [
      {
        scenario: 'appends',
        callers: 64,
        system: 'Ringfold',
        how: 'append',
        perSecond: spreadOf([3000, 1000, 2000]),
        serversCpuUs: spreadOf([30, 50, 40]),
        clientCpuUs: spreadOf([7, 8, 9]),
      },
      {
        scenario: 'appends',
        callers: 64,
        system: 'Other 1.2',
        how: 'insert',
        perSecond: spreadOf([500, 400, 600]),
        ratio: spreadOf([4, 5, 3]),
      },
      {
        scenario: 'appends',
        callers: 256,
        system: 'Other 1.2',
        how: 'insert',
        perSecond: spreadOf([500, 400, 600]),
        ratio: spreadOf([3.4, 3.6, 3]),
      },
    ],
    skipped: ['Another is skipped: another-server not found; apt-get install another'],
  },
};

describe('the report of a benchmark', () => {
  it('has figures with their spread, ratios, and the systems that were missing', () => {
    const runs = [
      { commit: 'abc1234', arguments: ['--peers'] },
      { commit: 'def5678', arguments: ['--only', 'size'] },
    ];
    const text = renderResults(report, runs, drawCharts(report));
    expect(text).toContain('A processor, 2 cores, 8 GiB, Node.js v20.19.0.');
    expect(text).toContain(
      'npm run bench -- --peers   # commit abc1234\nnpm run bench -- --only size   # commit def5678\n',
    );
    expect(text).toContain(
      '| appends | 64 | Ringfold: append | 2,000 (1,000 to 3,000) | 40 (30 to 50) | 8 (7 to 9) |  |\n',
    );
    expect(text).toContain('| appends | 64 | Other 1.2: insert | 500 (400 to 600) |  |  | 4 (3 to 5) × |\n');
    expect(text).toContain('| 3.4 (3 to 3.6) × |\n');
    expect(text).toContain('\nAnother is skipped: another-server not found');
  });

  it('has latencies, how cost grows, charts, and under which conditions all was measured', () => {
    const text = renderResults(report, [], drawCharts(report));
    expect(text).toContain(
      '| lookups | 750 | Ringfold: get | 0.3 | 0.6 | 1.5 | 4 | 12 | 0.1 | 0.2 | 5,000 | 743 | 45 |  |',
    );
    expect(text).toContain(
      '### Cost of a lookup, by customers (µs)\n\n| customers | in the cache | from disk |\n| --- | --- | --- |\n' +
        '| 1 | 5 |  |\n| 10 | 5 | 40 |\n',
    );
    expect(text).toContain('](charts/throughput-appends.svg)');
    expect(text).toContain(
      '| one-node | in process, 1 | 2 | 1, 64 | ten customers | 500 ms | 2000 ms | 3 | 7 |',
    );
    expect(renderTables(report)).toContain('Cost of a lookup, by customers (µs)');
  });

  it('begins with the headline figures that were measured, each beside the systems that it names', () => {
    const rate = (
      scenario: string,
      callers: number,
      system: string,
      how: string,
      perSecond: number,
      ratio?: number,
    ) => ({
      scenario,
      callers,
      system,
      how,
      perSecond: spreadOf([perSecond]),
      ratio: ratio === undefined ? undefined : spreadOf([ratio]),
    });
    const figures = [
      rate(LOOKUPS.scenario, 64, 'Ringfold', 'get', 700),
      rate(LOOKUPS.scenario, 256, 'Ringfold', 'get', 900),
      rate(LOOKUPS.scenario, 256, 'Redis 7', 'LRANGE', 100, 9),
      rate(LOOKUPS.scenario, 256, 'Redis 7', 'GET', 600, 1.5),
      rate(APPENDS.scenario, 256, 'Ringfold', 'append', 300),
    ];
    const measured = { ...report, comparison: { figures, skipped: [] } };
    const charts = drawCharts(measured);
    expect(renderResults(measured, [], charts).split('\n').slice(4, 7)).toEqual([
      '| Lookups, one node, 256 callers | 900/s | Redis, stored state: 600/s (1.5 ×) |',
      '| Durable appends, one node, 256 callers | 300/s |  |',
      '',
    ]);
    expect(charts[0]?.fileName).toBe('throughput-overview.svg');
    expect(charts[0]?.svg).toMatch(/>900<.*>600<.*>300</s);
  });

  it("has a headline for each form of a shop's day, with CPU time beside each rate", () => {
    const figures = DAYS.flatMap(({ scenario, callers }) =>
      figuresOf(scenario, callers, [
        {
          system: 'Ringfold',
          how: 'tracking',
          samples: [{ calls: 1, perSecond: 900, serversCpuUs: 700.4, clientCpuUs: 60 }],
        },
        { system: 'PostgreSQL 15', how: 'tables', samples: [{ calls: 1, perSecond: 600, clientCpuUs: 80 }] },
      ]),
    );
    const cells = '900/s, CPU 700 + 60 µs | PostgreSQL: 600/s (1.5 ×)';
    const lines = renderResults({ ...report, comparison: { figures, skipped: [] } }, [], []).split('\n');
    expect(lines.slice(4, 8)).toEqual([
      `| A shop's day, PostgreSQL called directly, 64 callers | ${cells} |`,
      `| A shop's day, both behind HTTP, 400 callers | ${cells} |`,
      `| A shop's day, both behind HTTP, batches of 20, 400 callers | ${cells} |`,
      `| A shop's day behind HTTP, three nodes, 64 callers | ${cells} |`,
    ]);
  });

  it('has a headline for each protocol, with the rates of h2load and of a Node.js client', () => {
    const figures = figuresOf(h2loadTitle('unary gRPC'), 64, [
      { system: 'Ringfold', how: 'get', samples: [{ calls: 1, perSecond: 900 }] },
      { system: 'etcd 3', how: 'get', samples: [{ calls: 1, perSecond: 600 }] },
    ]);
    const results = [
      measurement(nodeClientTitle('HTTP/1.1'), '1/s', [400]),
      measurement(nodeClientTitle('unary gRPC'), '1/s', [300]),
    ];
    const text = renderResults({ ...report, results, comparison: { figures, skipped: [] } }, [], []);
    expect(text.split('\n').slice(4, 6)).toEqual([
      '| Lookups over HTTP/1.1, 64 callers | from a Node.js client: 400/s |  |',
      '| Lookups over unary gRPC, 64 callers | from h2load: 900/s<br>from a Node.js client: 300/s | etcd from h2load: 600/s (1.5 ×) |',
    ]);
  });

  it('has headlines of latency: the median round at the highest rate, and beside bulk work', () => {
    const row = (scenario: string, system: string, rate: number, p99sMs: number[]) =>
      latencyFigure(
        { scenario, system, how: 'GET' },
        p99sMs.map((p99Ms) => aRound(rate, { p99Ms })),
      );
    const latencies = [
      row('lookups, one node', 'Ringfold', 1000, [1]),
      row('lookups, one node', 'Ringfold', 7000, [120, 3, 4]),
      row('lookups, one node', 'Redis 7', 7000, [2]),
      row(besideTitle('a bulk read'), 'Ringfold', 500, [900]),
      row(besideTitle('a bulk read'), 'PostgreSQL 15', 500, [9]),
    ];
    const text = renderResults({ ...report, latencies }, [], []);
    expect(text.split('\n').slice(4, 6)).toEqual([
      '| Latency of a lookup, p50 / p99 | 0.3 / 4 ms at 7,000/s | Redis, stored state: 0.3 / 2 ms at 7,000/s |',
      '| Latency of a lookup beside a bulk read, p50 / p99 | 0.3 / 900 ms at 500/s | PostgreSQL: 0.3 / 9 ms at 500/s |',
    ]);
    expect(text).toContain('| 4 (3 to 120) |');
  });

  it('marks only the system that did not get level', () => {
    const series = (system: string, isLevel: boolean) => ({
      system,
      how: 'GET',
      samples: [{ calls: 1, perSecond: 900 }],
      warmUps: [{ isLevel, calls: 1, durationMs: 1, costsUs: [] }],
    });
    const figures = figuresOf(LOOKUPS.scenario, 256, [series('Ringfold', false), series('Redis 7', true)]);
    const marked = { ...report, comparison: { figures, skipped: [] } };
    for (const text of [renderTables(marked), renderResults(marked, [], [])]) {
      expect(text).toContain('Ringfold: GET [not level]');
      expect(text).not.toContain('Redis 7: GET [not level]');
      expect(text).toContain('[not level] marks a row');
    }
    expect(renderResults(marked, [], [])).toContain('256 callers | 900/s [not level] |');
  });

  it.each([
    [undefined, 80],
    [0, 80],
    [50, 50],
  ])('fits a terminal of width %s in %i columns', (width, expected) => {
    const failures = [{ name: 'bulk', message: 'a long message '.repeat(20) }];
    const lines = renderTables({ ...report, failures }, width).split('\n');
    expect(Math.max(...lines.map(({ length }) => length))).toBe(expected);
  });

  it('has the sizes of a store side by side, although they come from two runs', () => {
    const run = (customers: number, serversCpuUs: number, share: number): Report => {
      const cost = { job: 'export', unit: 'customer', count: 1, seconds: 4, share, serversCpuUs };
      const job = { ...cost, callersCpuUs: 20, writtenBytes: 7, serverPeakMib: 200, commandPeakMib: 50 };
      const store = { setup: 'one node', system: 'Ringfold', customers, diskBytes: 900 * customers };
      return { ...report, sizes: [{ ...store, loadedAt: 'abc1234', jobs: [job] }] };
    };
    const text = renderResults(mergeReports([run(10_000, 280, 0.1), run(1000, 100, 1)]), [], []);
    expect(text).toContain('### 1,000 and 10,000 customers, one node');
    expect(text).toContain('| export | customer | 4; ~40 | 120; 300 | 2.5 × | 7; 7 | 200 (50); 200 (50) |');
    expect(text).toContain('| 900; 900 |');
    const elsewhere = { ...report, machine: { ...report.machine, cores: 4 } };
    expect(() => mergeReports([report, elsewhere])).toThrow('the runs differ');
  });

  it('is published only if nothing failed', async () => {
    const directory = await temporaryDirectory();
    const published = () => [
      readFileSync(join(directory, 'RESULTS.md'), 'utf8'),
      ...readdirSync(join(directory, 'charts')),
    ];
    expect(publishReport(report, directory, [])).toBe(true);
    const before = published();
    expect(before).toContain('latency-lookups.svg');
    const partial = { ...report, latencies: [], failures: [{ name: 'open-loop', message: 'wrong' }] };
    expect(publishReport(partial, directory, [])).toBe(false);
    expect(published()).toEqual(before);
  });

  it('is published with sixteen headline figures', () => {
    const published = readFileSync(new URL('../../bench/RESULTS.md', import.meta.url), 'utf8');
    const [, firstTable] = published.split('\n\n');
    expect(firstTable?.split('\n').slice(2)).toHaveLength(16);
  });

  it('is the source of the figures in the README', () => {
    const [published, readme] = ['bench/RESULTS.md', 'README.md'].map((file) =>
      readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8'),
    );
    const figuresOfTable = (page: string, words: string) =>
      page
        .split('\n\n')
        .find((text) => text.includes(words))
        ?.match(/\d+[,.]\d+|\d{3,}/g) ?? [];
    const figures = figuresOfTable(readme!, 'lookups a second');
    expect(figures).not.toEqual([]);
    expect(figuresOfTable(published!, 'Lookups, one node')).toEqual(expect.arrayContaining(figures));
  });
});

describe('a closed loop', () => {
  it('counts no answer of the warm-up, and goes on until each caller could have one', async () => {
    let calls = 0;
    const operation = { how: 'nothing', call: async () => void calls++ };
    const perSecond = await callsPerSecond(operation, 8, { warmUpMs: 5, durationMs: 5 });
    expect(perSecond).toBeGreaterThan(0);
    expect((perSecond * 5) / 1000).toBeLessThan(calls);
    await expect(callsPerSecond(operation, 8, { warmUpMs: 0, durationMs: 0 })).resolves.toBeGreaterThan(0);
  });

  it('ends with the error of a caller', async () => {
    const operation = { how: 'nothing', call: () => Promise.reject(new Error('a wrong answer')) };
    await expect(callsPerSecond(operation, 2, { warmUpMs: 5, durationMs: 5 })).rejects.toThrow(
      'a wrong answer',
    );
  });
});

describe('the customers that are compared with', () => {
  it('have twenty events each, and a state that is told from any other', () => {
    const names = customerNames(100);
    expect(new Set([...names, ...writerNames(100)]).size).toBe(200);
    const [one, another] = names as [string, string];
    const events = historyOf(one);
    expect(events).toHaveLength(20);
    checkState(one, foldHistory(one, events));
    expect(() => checkState(one, foldHistory(one, events.slice(0, -1)))).toThrow('benchmark result is wrong');
    expect(() => checkState(another, foldHistory(one, events))).toThrow('benchmark result is wrong');
    expect(() => checkState(one, undefined)).toThrow('benchmark result is wrong');
  });
});
