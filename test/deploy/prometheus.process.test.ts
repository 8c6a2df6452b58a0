// Prometheus scrapes a real node with the configuration of the guide. The alerts and the dashboard must fit what it finds.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import { freeAddress } from '../../bench/free-ports.js';
import { type Client, connect, connectAdmin } from '../../src/client/index.js';
import { ERROR_CODES } from '../../src/core/errors.js';
import { NODE_METRICS } from '../../src/ports/node-metrics.js';
import { codeBlocks } from '../docs/markdown.js';
import { startGuardedNode } from '../support/guarded-node.js';
import { hasProgram } from '../support/not-tested.js';
import { type NodeProcess, runRingfold, startRingfold } from '../support/ringfold-process.js';
import { slowGame } from '../support/slow-log.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { ALERT_TESTS, ALERTS, ALERTS_FILE, groupingLabelsIn, selectorsIn } from './prometheus-files.js';

const WAIT = { interval: 200 };

type Labels = Record<string, string>;

/** A healthy node has no series of these metrics, so their definitions stand in. */
const ONLY_IN_TROUBLE = [NODE_METRICS.lostWebhooks, NODE_METRICS.retentionHeldSeconds].map(
  ({ name, labels }) => ({
    __name__: name,
    job: '',
    instance: '',
    ...labels,
  }),
);

interface Dashboard {
  templating: { list: { type: string; query: string }[] };
  panels: { targets?: { expr: string; legendFormat?: string }[] }[];
}

const dashboard: Dashboard = JSON.parse(readFileSync('deploy/grafana/ringfold.json', 'utf8'));
const filledIn = (query: string) =>
  query.replaceAll('$job', 'ringfold').replaceAll('$namespace', '.*').replaceAll('$__rate_interval', '5m');
const panelQueries = dashboard.panels
  .flatMap(({ targets = [] }) => targets)
  .map(({ expr, legendFormat = '' }) => ({ query: filledIn(expr), legendFormat }));
/** Grafana's `label_values(SELECTOR, LABEL)` asks for the same series as this query. */
const variableQueries = dashboard.templating.list
  .filter(({ type }) => type === 'query')
  .map(({ query }) => filledIn(query).replace(/^label_values\((.*), (\w+)\)$/, 'group by ($2) ($1)'));

describe.skipIf(!hasProgram('prometheus'))('Prometheus', () => {
  it('finds what the alerts and the dashboard ask for on a node with accounts', async () => {
    const { node, token, client } = await startUsedNode();
    const ask = await startPrometheus(node, token);
    const run = async (query: string) =>
      (await ask<{ result: { metric: Labels }[] }>('query', { query })).result.map(({ metric }) => metric);
    await expect
      .poll(() => run('count_over_time(ringfold_consumer_processes[5m]) > 1'), WAIT)
      .not.toEqual([]);
    await client.get('ada');
    await expect.poll(() => run('rate(ringfold_calls_total{call="Get"}[5m]) > 0'), WAIT).not.toEqual([]);

    const series = await ask<Labels[]>('series', { 'match[]': '{job="ringfold"}' });
    series.push(...ONLY_IN_TROUBLE);
    const queries = [
      ...ALERTS.map(({ expr }) => expr),
      ...panelQueries.map(({ query }) => query),
      ...variableQueries,
    ];
    expect(queries.flatMap((query) => unknownNamesIn(query, series))).toEqual([]);
    const inventedSeries = ALERT_TESTS.flatMap(({ input_series }) =>
      input_series.map((input) => input.series),
    );
    expect(inventedSeries.flatMap((selector) => unknownNamesIn(selector, series))).toEqual([]);

    for (const query of variableQueries) expect(await run(query), query).not.toEqual([]);
    for (const { query, legendFormat } of panelQueries) {
      await run(query);
      // The node has answered no request with an error, so those panels would be empty.
      const [labels] = await run(query.replace('[A-Z_]+', '.+'));
      expect(labels, query).toBeDefined();
      for (const [, label] of legendFormat.matchAll(/\{\{(\w+)\}\}/g))
        expect(labels, query).toHaveProperty(label!);
    }

    // The disk of the machine that runs this test may really be full or slow.
    const silent = ALERTS.filter(({ alert }) => !/DiskAlmostFull|DiskSlow/.test(alert));
    for (const { alert, expr } of silent) expect(await run(expr), alert).toEqual([]);
    const { groups } = await ask<{ groups: { rules: unknown[] }[] }>('rules', {});
    expect(groups.flatMap(({ rules }) => rules)).toHaveLength(ALERTS.length);
  });

  it('fires an alert for failing `person` calls, although most calls succeed', async () => {
    const game = slowGame(() => {
      throw new Error('no such game');
    });
    const { node, root, grant, stop } = await startGuardedNode({ aggregates: [game] });
    onTestFinished(stop);
    await root.append('ada', { type: 'played', data: {} }, { aggregate: 'game' });
    const ask = await startPrometheus(node, await grant('prometheus', {}));
    const firingAfterCalls = async () => {
      await expect(root.person('ada', { aggregate: 'game' })).rejects.toMatchObject({ code: 'FOLD_FAILED' });
      await root.getMany(Array.from({ length: 100 }, (_, at) => `c${at}`));
      const query = 'ALERTS{alertname="RingfoldCallsFailing", alertstate="firing"}';
      return (await ask<{ result: unknown[] }>('query', { query })).result;
    };
    await expect
      .poll(firingAfterCalls, WAIT)
      .toMatchObject([{ metric: { call: 'GetPerson', severity: 'critical' } }]);
  });
});

/** Returns the metrics, labels and label values of a query that no node exports. */
function unknownNamesIn(query: string, series: readonly Labels[]): string[] {
  const seriesOf = (metric: string) => series.filter(({ __name__ }) => __name__ === metric);
  // Kubernetes adds the label `namespace`.
  const hasLabel = (metric: string, label: string) =>
    label === 'namespace' || seriesOf(metric).some((labels) => label in labels);
  // Only these labels have a fixed set of values. An error code appears with its first error.
  const knownValues: Record<string, (string | undefined)[]> = {
    result: [...series.map(({ result }) => result), ...Object.keys(ERROR_CODES)],
    call: series.map(({ call }) => call),
    port: series.map(({ port }) => port),
    role: series.map(({ role }) => role),
    le: series.map(({ le }) => le),
  };
  const selectors = selectorsIn(query);
  const unknown = groupingLabelsIn(query).filter(
    (label) => !selectors.some(({ metric }) => hasLabel(metric, label)),
  );
  for (const { metric, matchers } of selectors) {
    if (seriesOf(metric).length === 0) unknown.push(metric);
    for (const { label, operator, value } of matchers) {
      if (!hasLabel(metric, label)) unknown.push(label);
      const patterns = operator.endsWith('~') ? value.split('|') : [value.replace(/[+.]/g, '\\$&')];
      const isKnown = (pattern: string) =>
        knownValues[label]?.some((known) => known?.match(`^(?:${pattern})$`)) ?? true;
      unknown.push(...patterns.filter((pattern) => !isKnown(pattern)));
    }
  }
  return unknown.map((name) => `${name} in ${query}`);
}

/** Starts a node that has TLS, a backup, accounts and a consumer. Returns the token of Prometheus. */
async function startUsedNode(): Promise<{ node: NodeProcess; token: string; client: Client }> {
  const directory = await temporaryDirectory();
  const pem = (name: string) => `test/support/certificates/${name}.pem`;
  const args = ['--partitions', '2', '--tls-cert', pem('node'), '--tls-key', pem('node-key')];
  const node = await startRingfold(join(directory, 'data'), { args });
  const control = ['--control', node.controlAddress, '--ca', pem('authority')];
  const backup = await runRingfold('backup', join(directory, 'backup'), ...control);
  expect(backup.exitCode, backup.stderr).toBe(0);

  const tls = { certificateAuthorities: readFileSync(pem('authority')) };
  await using anybody = connectAdmin({ address: node.controlAddress, tls });
  const all = ['*'];
  const rights = { operate: true, read: all, append: all, remove: all, consumers: all };
  const rootToken = (await anybody.access.grant('root', rights)).token!;
  await using admin = connectAdmin({ address: node.controlAddress, token: rootToken, tls });
  const token = (await admin.access.grant('prometheus', {})).token!;

  const client = connect({ address: node.address, token: rootToken, tls });
  onTestFinished(() => client.close());
  client.consume('mail', () => undefined);
  return { node, token, client };
}

/** Runs Prometheus until the test ends. Returns a function that calls its HTTP API. */
async function startPrometheus(node: { metricsAddress?: string }, token: string) {
  const directory = await temporaryDirectory();
  const config = parse(
    codeBlocks('docs/guides/monitoring.md').find(({ language }) => language === 'yaml')!.text,
  );
  const [job] = config.scrape_configs;
  job.static_configs[0].targets = [node.metricsAddress];
  job.scrape_interval = '1s';
  config.global = { evaluation_interval: '1s' };
  writeFileSync(join(directory, 'prometheus.yml'), stringify(config));
  writeFileSync(join(directory, 'ringfold.token'), `${token}\n`);
  // Alerts wait for seconds instead of minutes.
  writeFileSync(
    join(directory, 'alerts.yml'),
    readFileSync(ALERTS_FILE, 'utf8').replace(/(for: \d+)m/g, '$1s'),
  );

  const address = await freeAddress();
  const args = [
    '--config.file=prometheus.yml',
    '--storage.tsdb.path=data',
    `--web.listen-address=${address}`,
  ];
  const prometheus = spawn('prometheus', args, { cwd: directory, stdio: 'ignore' });
  const exited = once(prometheus, 'exit');
  onTestFinished(async () => {
    prometheus.kill('SIGKILL');
    await exited;
  });
  return async <Answer>(path: string, parameters: Labels): Promise<Answer> => {
    const response = await fetch(`http://${address}/api/v1/${path}?${new URLSearchParams(parameters)}`);
    const text = await response.text();
    if (!response.ok) throw new Error(`Prometheus refuses ${JSON.stringify(parameters)}: ${text}`);
    return JSON.parse(text).data;
  };
}
