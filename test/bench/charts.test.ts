import { describe, expect, it } from 'vitest';
import { drawCharts } from '../../bench/charts.js';
import { FULL, spreadOf } from '../../bench/harness.js';
import { latencyFigure } from '../../bench/latency/latency-figure.js';
import type { Report } from '../../bench/report.js';
import { aRound } from './latency-round.js';

const nothing: Report = {
  machine: { cpu: 'A processor' },
  scale: FULL,
  conditions: {},
  results: [],
  sizes: [],
  latencies: [],
  growths: [],
  failures: [],
  comparison: { figures: [], skipped: [] },
};

describe('charts of a benchmark', () => {
  it('of throughput have a bar with its figure for each who and number of callers', () => {
    const figures = ['Ringfold', 'Other 1.2'].flatMap((system, at) =>
      [64, 256].map((callers) => ({
        scenario: 'lookups, one node',
        callers,
        system,
        how: 'get',
        perSecond: spreadOf([1111 * (at + 1) + callers]),
      })),
    );
    const [chart, ...others] = drawCharts({ ...nothing, comparison: { figures, skipped: [] } });
    expect(others).toEqual([]);
    expect(chart?.fileName).toBe('throughput-lookups-one-node.svg');
    for (const text of ['1,175', '1,367', '2,286', '2,478', 'Ringfold: get', 'Other 1.2: get', '256 callers'])
      expect(chart?.svg, text).toContain(`>${text}<`);
  });

  it('of latency have a line for each system and rate', () => {
    const latencies = ['get', 'getMany'].flatMap((how) =>
      [1000, 3000].map((rate) =>
        latencyFigure({ scenario: 'lookups', system: 'Ringfold', how }, [aRound(rate)]),
      ),
    );
    const [chart] = drawCharts({ ...nothing, latencies });
    expect(chart?.fileName).toBe('latency-lookups.svg');
    for (const text of ['Ringfold: get, 1,000/s', 'Ringfold: getMany, 3,000/s', 'p99.9'])
      expect(chart?.svg, text).toContain(`>${text}<`);
  });

  it('of latency are not drawn for one system at one rate', () => {
    const latencies = [
      latencyFigure({ scenario: 'lookups', system: 'Ringfold', how: 'get' }, [aRound(1000)]),
    ];
    expect(drawCharts({ ...nothing, latencies })).toEqual([]);
  });

  it('of growth have a line for each curve, and are drawn without a document', () => {
    const points = [1, 10, 100].map((size) => ({ size, value: size * 2 }));
    const growth = { scenario: 'cost of an append', along: 'event size', unit: 'µs' };
    const [chart] = drawCharts({
      ...nothing,
      growths: [{ ...growth, curves: [{ name: 'one caller', points }] }],
    });
    expect(chart?.svg.startsWith('<svg ')).toBe(true);
    expect(chart?.svg).toContain('>one caller<');
    expect(chart?.title).toBe('cost of an append (µs), by event size');
  });

  it('are none of what was not measured', () => {
    expect(drawCharts(nothing)).toEqual([]);
  });
});
