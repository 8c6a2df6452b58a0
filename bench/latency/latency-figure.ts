import { type Scale, type Spread, spreadOf, spreadOfKnown, type WarmUpOutcome } from '../harness.js';
import type { Latencies } from '../open-loop.js';

/** One pause decides a round's p99, so latency has more rounds than other figures. */
export const LATENCY_ROUNDS: Record<Scale['name'], number> = { full: 5, small: 2 };

/** One system's turn at a fixed rate. */
export interface LatencyRound extends Latencies {
  /** CPU time for each call in the servers. */
  readonly serversCpuUs?: number;
  /** The duration of the bulk work beside the calls. */
  readonly workSeconds?: number;
}

export interface LatencyLabel {
  readonly scenario: string;
  readonly system: string;
  readonly how: string;
  readonly warmUps?: readonly WarmUpOutcome[];
}

type Spreads = { readonly [Field in keyof Omit<LatencyRound, 'ratePerSecond'>]: Spread };

/** A row of the latency table. */
export interface LatencyFigure extends LatencyLabel, Spreads {
  readonly ratePerSecond: number;
}

/** Combines rounds that had the same rate. */
export function latencyFigure(label: LatencyLabel, rounds: readonly LatencyRound[]): LatencyFigure {
  const spread = (field: keyof Latencies) => spreadOf(rounds.map((round) => round[field]));
  return {
    ...label,
    ratePerSecond: rounds[0]!.ratePerSecond,
    answeredPerSecond: spread('answeredPerSecond'),
    calls: spread('calls'),
    p50Ms: spread('p50Ms'),
    p90Ms: spread('p90Ms'),
    p99Ms: spread('p99Ms'),
    p999Ms: spread('p999Ms'),
    maxMs: spread('maxMs'),
    latenessP50Ms: spread('latenessP50Ms'),
    latenessP99Ms: spread('latenessP99Ms'),
    serversCpuUs: spreadOfKnown(rounds.map(({ serversCpuUs }) => serversCpuUs)),
    workSeconds: spreadOfKnown(rounds.map(({ workSeconds }) => workSeconds)),
  };
}
