/** Reads the console's figures from the node's metrics, so that the console and Prometheus cannot disagree. */
import { CALLS } from '../../api/calls.js';
import { NODE_METRICS } from '../../ports/node-metrics.js';
import type { Durations, Load } from './schemas.js';

const LONG_POLLS = Object.values(CALLS)
  .filter(({ kind }) => kind === 'long_poll')
  .map(({ methodName }) => methodName);

interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly count: number;
}

/** @param text in Prometheus' text format */
export function loadIn(text: string): Omit<Load, 'atMs'> {
  const { appendSeconds, lookupSeconds, callSeconds, calls } = NODE_METRICS;
  const bucketsOf = ({ name }: { name: string }) => samplesIn(text, `${name}_bucket`);
  const byCall = (samples: Sample[]) => Map.groupBy(samples, ({ labels }) => labels.call!);
  const results = byCall(samplesIn(text, calls.name));
  return {
    appends: durationsOf(bucketsOf(appendSeconds)),
    lookups: durationsOf(bucketsOf(lookupSeconds)),
    calls: [...byCall(bucketsOf(callSeconds))].map(([call, buckets]) => ({
      call,
      isLongPoll: LONG_POLLS.includes(call),
      durations: durationsOf(buckets),
      errors: errorsOf(results.get(call) ?? []),
    })),
  };
}

function samplesIn(text: string, name: string): Sample[] {
  const lines = text.matchAll(new RegExp(String.raw`^${name}\{(.+)\} (\d+)$`, 'gm'));
  return [...lines].map(([, labels, count]) => ({
    labels: Object.fromEntries([...labels!.matchAll(/(\w+)="([^"]*)"/g)].map((match) => match.slice(1))),
    count: Number(count),
  }));
}

/** The last bucket has no bound, and counts everything. */
function durationsOf(samples: readonly Sample[]): Durations {
  const buckets = samples.map(({ labels, count }) => ({ upToMs: Number(labels.le) * 1000, count }));
  return { count: buckets.at(-1)?.count ?? 0, buckets: buckets.slice(0, -1) };
}

function errorsOf(results: readonly Sample[]): Record<string, number> {
  const errors: Record<string, number> = {};
  for (const { labels, count } of results)
    if (labels.result !== 'ok') errors[labels.result!] = (errors[labels.result!] ?? 0) + count;
  return errors;
}
