import { useRef, useState } from 'preact/hooks';
import { ask, type Load } from '../api.js';
import { durationText, numberText } from '../format.js';
import { quantileMs } from '../rates.js';
import { useResource } from '../resource.js';
import { Card } from './page.js';

const SAMPLE_INTERVAL_MS = 1000;
const SPAN_MS_MIN = 30_000;
const SPAN_MS_MAX = 5 * 60_000;

/** Rates and latencies of the node that serves the page. */
export function LoadCharts() {
  const kept = useRef<Load[]>([]);
  const load = async (path: string) => {
    const sample = await ask<Load>(path);
    // A node that has restarted counts from 0 again.
    const isUseful = ({ atMs, appends, lookups }: Load) =>
      atMs < sample.atMs &&
      atMs > sample.atMs - SPAN_MS_MAX &&
      appends.count <= sample.appends.count &&
      lookups.count <= sample.lookups.count;
    kept.current = [...kept.current.filter(isUseful), sample];
    return kept.current;
  };
  const { value: samples = [] } = useResource('cluster/load', { load, refreshMs: SAMPLE_INTERVAL_MS });
  const series = (measure: (before: Load, after: Load) => number | undefined) =>
    samples.slice(1).map((after, at) => measure(samples[at]!, after));
  const agesMs = samples.slice(1).map(({ atMs }) => samples.at(-1)!.atMs - atMs);
  const rate = (kind: 'appends' | 'lookups') => ({
    'per second': series((a, b) => ((b[kind].count - a[kind].count) * 1000) / (b.atMs - a.atMs)),
  });
  const latency = (kind: 'appends' | 'lookups') => ({
    median: series((a, b) => quantileMs(a[kind], b[kind], 0.5)),
    p99: series((a, b) => quantileMs(a[kind], b[kind], 0.99)),
  });
  return (
    <div class="charts">
      <Chart title="Appends" agesMs={agesMs} lines={rate('appends')} format={numberText} />
      <Chart title="Append latency" agesMs={agesMs} lines={latency('appends')} format={durationText} />
      <Chart title="Lookups" agesMs={agesMs} lines={rate('lookups')} format={numberText} />
      <Chart title="Lookup latency" agesMs={agesMs} lines={latency('lookups')} format={durationText} />
    </div>
  );
}

interface ChartProps {
  title: string;
  /** Of each point, oldest first. */
  agesMs: readonly number[];
  /** A line has a gap where a value is undefined. */
  lines: Record<string, readonly (number | undefined)[]>;
  format(value: number): string;
}

function Chart({ title, agesMs, lines, format }: ChartProps) {
  const [pointedPercent, setPointed] = useState<number>();
  const spanMs = Math.max(SPAN_MS_MIN, agesMs[0] ?? 0);
  const top = roundUp(
    Math.max(
      0,
      ...Object.values(lines)
        .flat()
        .map((value) => value ?? 0),
    ) || 1,
  );
  const xs = agesMs.map((ageMs) => 100 - (100 * ageMs) / spanMs);
  const shown = xs.findIndex((x) => x >= (pointedPercent ?? 100));
  const pathOf = (values: ChartProps['lines'][string]) =>
    values
      .map((value, at) =>
        value === undefined
          ? ''
          : `${values[at - 1] === undefined ? 'M' : 'L'}${xs[at]} ${100 - (100 * value) / top}h0`,
      )
      .join('');
  return (
    <Card title={title} aside="this node">
      <div class="chart">
        <div class="row">
          {Object.entries(lines).map(([name, values], at) => (
            <span key={name}>
              <strong class={`line-${at}`}>
                {values[shown] === undefined ? '–' : format(values[shown])}
              </strong>{' '}
              {name}
            </span>
          ))}
        </div>
        <span>{format(top)}</span>
        <svg
          viewBox="0 0 100 100"
          preserveAspectRatio="none"
          role="img"
          aria-label={`${title} over time`}
          onPointerMove={({ offsetX, currentTarget }) =>
            setPointed((100 * offsetX) / currentTarget.clientWidth)
          }
          onPointerLeave={() => setPointed(undefined)}
        >
          <path
            class="grid"
            d={`M0 0h100M0 50h100M0 100h100${pointedPercent === undefined ? '' : `M${xs[shown] ?? 100} 0v100`}`}
          />
          {Object.entries(lines).map(([name, values], at) => (
            <path key={name} class={`line-${at}`} d={pathOf(values)} />
          ))}
        </svg>
        <div class="spread">
          <span>{durationText(spanMs)} ago</span>
          <span>now</span>
        </div>
      </div>
    </Card>
  );
}

/** To 1, 2 or 5 times a power of ten. */
function roundUp(value: number): number {
  const power = 10 ** Math.floor(Math.log10(value));
  return power * ([1, 2, 5].find((factor) => factor * power >= value) ?? 10);
}
