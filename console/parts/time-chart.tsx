import { useState } from 'preact/hooks';
import { decimalsOf } from '../../src/lib/numbers/money.js';
import { amountText, type Series } from '../totals.js';
import { Card } from './page.js';

/** The share of its period that a bar fills. */
const BAR_SHARE = 0.8;
/** In percent of the chart, so that one hour in a year stays visible, and one year does not fill it. */
const BAR_WIDTH = { min: 0.15, max: 12 };

/** Bars on a true time axis: a period without a total leaves a gap. The pointer and the arrow keys choose one. */
export function TimeChart({ series: { title, currency, points } }: { series: Series }) {
  const [chosenMs, choose] = useState<number>();
  const [first, last] = [points[0]!, points.at(-1)!];
  const found = points.findIndex(({ startMs }) => startMs === chosenMs);
  const at = found < 0 ? points.length - 1 : found;
  const values = points.map(({ value }) => value);
  const { low, high, ticks } = axisOf(Math.min(0, ...values), Math.max(0, ...values));
  const spanMs = last.startMs + last.lengthMs - first.startMs;
  const middleOf = ({ startMs, lengthMs }: typeof first) =>
    (100 * (startMs + lengthMs / 2 - first.startMs)) / spanMs;
  const yOf = (value: number) => (100 * (high - value)) / (high - low);
  const barOf = (point: typeof first) => {
    const share = (100 * BAR_SHARE * point.lengthMs) / spanMs;
    const width = Math.min(BAR_WIDTH.max, Math.max(BAR_WIDTH.min, share));
    return `M${middleOf(point) - width / 2} ${yOf(0)}V${yOf(point.value)}h${width}V${yOf(0)}z`;
  };
  const point = ({ offsetX, currentTarget }: PointerEvent & { currentTarget: Element }) => {
    const distanceOf = (one: typeof first) =>
      Math.abs(middleOf(one) - (100 * offsetX) / currentTarget.clientWidth);
    choose(points.reduce((near, one) => (distanceOf(one) < distanceOf(near) ? one : near)).startMs);
  };
  const chosen = points[at]!;
  const chosenText = amountText(chosen.value, currency);
  return (
    <Card title={title}>
      <div class="time-chart">
        <p>
          <strong>{chosenText}</strong> {chosen.text}
        </p>
        <div class="ticks" aria-hidden="true">
          {ticks.map((tick) => (
            <span key={tick}>{tickText(tick, currency)}</span>
          ))}
        </div>
        <div class="plot" onPointerMove={point} onPointerDown={point}>
          <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
            <path class="rules" d={ticks.map((tick) => `M0 ${yOf(tick)}h100`).join('')} />
            <path class="cursor" d={`M${middleOf(chosen)} 0v100`} />
            <path class="bars" d={points.map(barOf).join('')} />
            <path class="chosen" d={barOf(chosen)} />
          </svg>
          <input
            type="range"
            max={points.length - 1}
            value={at}
            aria-label={`${title} over time`}
            aria-valuetext={`${chosen.text}: ${chosenText}`}
            onInput={({ currentTarget }) => choose(points[currentTarget.valueAsNumber]!.startMs)}
          />
        </div>
        <div class="spread">
          <span>{first.text}</span>
          {last !== first && <span>{last.text}</span>}
        </div>
      </div>
    </Card>
  );
}

/** Steps of 1, 2 or 5 times a power of ten, from the top. */
function axisOf(min: number, max: number): { low: number; high: number; ticks: number[] } {
  const rough = (max - min || 1) / 4;
  const power = 10 ** Math.floor(Math.log10(rough));
  const round = power * ([1, 2, 5].find((factor) => factor * power >= rough) ?? 10);
  const step = Number.isInteger(min) && Number.isInteger(max) ? Math.max(1, round) : round;
  const lowest = Math.floor(min / step);
  const highest = Math.max(lowest + 1, Math.ceil(max / step));
  const ticks = Array.from({ length: highest - lowest + 1 }, (_, at) => (highest - at) * step);
  return { low: lowest * step, high: highest * step, ticks };
}

function tickText(value: number, currency: string | undefined): string {
  const short = { notation: 'compact', maximumSignificantDigits: 3 } as const;
  if (currency === undefined) return value.toLocaleString(undefined, short);
  const units = value / 10 ** (decimalsOf(currency) ?? 0);
  return units.toLocaleString(undefined, { ...short, style: 'currency', currency });
}
