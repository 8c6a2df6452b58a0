// Writes the pages of docs/ that come from tables in src. With --check: fails when what is checked in is stale.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createJiti } from 'jiti';
import { limitsPage } from './limits-page.mjs';

const jiti = createJiti(import.meta.url, { fsCache: false });
const { CONFIG_OPTIONS } = await jiti.import('../src/config.ts');
const { NODE_METRIC_DEFINITIONS } = await jiti.import('../src/node/node-metrics.ts');

const configuration = `<!-- Generated from src/config/options.ts by scripts/generate-docs.mjs: change it there. -->

# Configuration

Options of \`ringfold start\` and \`startNode\`. There are three ways to set one. If you use several, the first in this list
wins:

1. a flag: \`--log-level warn\`
2. an environment variable: \`RINGFOLD_LOG_LEVEL=warn\` (an empty one counts as not set)
3. a JSON file named by \`--config\` or \`RINGFOLD_CONFIG\`: \`{ "logLevel": "warn" }\`

The names of all other options follow the flag in the same way.

| value | how to write it |
| --- | --- |
| size | \`64MiB\`, \`1.5GiB\`, \`500kB\`; a plain number is in bytes |
| duration | \`500ms\`, \`60s\`, \`2m\`, \`1h\`; a plain number is in milliseconds |
| list | repeat the flag; commas in the environment variable; an array in the file |
| path | relative to the directory in which the node is started |

An unknown option or a wrong value is an error (\`INVALID_CONFIGURATION\`) that says where it was set.

| option | default | range | meaning |
| --- | --- | --- | --- |
${CONFIG_OPTIONS.map(optionRow).join('\n')}
`;

function optionRow({ flag, range, meaning, ...option }) {
  const [text, otherwise] = meaning.split(' Default: ');
  const byDefault = option.default ? `\`${option.default}\`` : (otherwise?.replace(/\.$/, '') ?? 'none');
  return `| \`${flag}\` | ${byDefault} | ${range} | ${text} |`;
}

const metrics = `<!-- Generated from src/node/node-metrics.ts by scripts/generate-docs.mjs: change it there. -->

# Metrics

A node serves these pages over HTTP on its metrics port, 7404 by default. Once the cluster has
[accounts](access.md), \`/metrics\` needs the token of one; it needs no rights. The other two pages are always open. The port
has no TLS, so keep it on loopback or on a private network. It shows names of nodes and numbers, nothing about customers.

| path | answer |
| --- | --- |
| \`/metrics\` | the metrics below, in Prometheus text format |
| \`/healthz\` | 200 while the process runs |
| \`/readyz\` | 200 if the node can do its work, else 503 with \`{"status":"not ready","reasons":["…"]}\`. It is not ready while any partition has had no leader for a few seconds |

## Alerts
| alert | meaning |
| --- | --- |
| \`ringfold_ready == 0\` for a minute | the node cannot do its work; \`/readyz\` says why |
| \`count(count by (partition) (ringfold_replica_role{role="leader",partition!="cluster"}))\` is less than the number of partitions | some partitions take no writes |
| \`sum by (consumer) (ringfold_consumer_waiting_events) > 0\` for five minutes | a consumer keeps failing for some customers; see \`ringfold consumers\` |
| \`max by (consumer) (ringfold_consumer_lag_seconds) > 60\` | a consumer is too slow, or does not run |
| \`min(ringfold_backup_age_seconds) > 25 * 3600 or absent(ringfold_backup_age_seconds)\` | the daily backup fails or does not run; \`ringfold status\` names the last good one |
| \`ringfold_store_free_bytes < 5e9\` | the disk will soon be full; then appends fail |
| \`sum(ringfold_replicas{role="quarantined"}) > 0\` | a disk has damaged data |
| \`ringfold_gossip_members{health="failed"} > 0\` | a node is down |
| \`sum(rate(ringfold_leader_changes_total[10m])) > 0.1\` | the timeouts are too short for the disks or the network |
| \`max by (partition) (ringfold_replica_lag_entries) > 10000\` | a follower's disk or network is too slow |

## Queries
| question | query |
| --- | --- |
| successful appends per second | \`sum(rate(ringfold_appends_total{result="appended"}[1m]))\` |
| failed lookups, as a share | \`sum(rate(ringfold_lookups_total{result=~"[A-Z_]+"}[5m])) / sum(rate(ringfold_lookups_total[5m]))\` |
| 99th percentile of an append, in seconds | \`histogram_quantile(0.99, sum by (le) (rate(ringfold_append_duration_seconds_bucket[5m])))\` |
| 99th percentile of a disk write, in seconds | \`histogram_quantile(0.99, sum by (le) (rate(ringfold_store_commit_duration_seconds_bucket[5m])))\` |
| lookups answered from memory, as a share | \`rate(ringfold_fold_cache_hits_total[5m]) / (rate(ringfold_fold_cache_hits_total[5m]) + rate(ringfold_fold_cache_misses_total[5m]))\` |

## All metrics
Names and labels change only with a major version. Counters start at 0 with the process. Durations are measured in the
node, without the network. [Error codes](errors.md) appear as values of \`result\`.

| name | kind | meaning |
| --- | --- | --- |
${NODE_METRIC_DEFINITIONS.map(metricRow).join('\n')}

The usual \`process_*\` and \`nodejs_*\` metrics of a Node.js process are there as well. An event loop without delay shows
100 ms in \`nodejs_eventloop_lag_*\` (except \`nodejs_eventloop_lag_seconds\`): that is the interval of the timer which
measures it.
`;

function metricRow({ name, kind, help, labels }) {
  const listed = Object.entries(labels).map(([label, values]) => `<br>\`${label}\`: ${values}`);
  return `| \`${name}\` | ${kind} | ${help}${listed.join('')} |`;
}

const pages = [
  { target: 'docs/reference/configuration.md', source: 'src/config/options.ts', text: configuration },
  { target: 'docs/reference/metrics.md', source: 'src/node/node-metrics.ts', text: metrics },
  { target: 'docs/reference/limits.md', source: 'the @limit comments in src', text: limitsPage() },
];
const isCheck = process.argv.includes('--check');
for (const { target, source, text } of pages) {
  if (!isCheck) {
    writeFileSync(target, text);
  } else if (!existsSync(target) || readFileSync(target, 'utf8') !== text) {
    console.error(`${target} does not match ${source}. Run: node scripts/generate-docs.mjs`);
    process.exitCode = 1;
  }
}
