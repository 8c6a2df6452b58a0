/**
 * The warm-up of every compared system: it works in steps until its CPU time for each call is level.
 *
 * A cold node's cost is flat too, for as long as V8's compiler is busy. The rule therefore asks for a minimum of work
 * first. Its windows grow with the warm-up, so that a slow decline shows and noise averages out.
 *
 * - A step is 1 s of calls, or a whole round in `shop-day`, `derived` and `h2load`.
 * - The minimum is 30,000 calls, or 30 s of CPU time.
 * - The cost is level if the last quarter of the steps is within 10 % of the quarter before it. Each has at least two
 *   steps.
 * - After 120 s, the warm-up ends and the report marks the row `[not level]`.
 *
 * The scenarios `cost`, `derived` and `http` use the same rule. Other scenarios without peers have a fixed warm-up or
 * none. The JSON file has the cost of each step under `warmUps`. The servers' CPU time comes from Linux's /proc;
 * elsewhere the rule uses elapsed time.
 */
import type { Sample } from './cpu-time.js';
import { figure, type WarmUpOutcome, type WarmUpRule } from './harness.js';
import type { Operation } from './peers/peer.js';
import { sampleLoop } from './timed-loop.js';

const WINDOW_SHARE = 0.25;
const WINDOW_STEPS_MIN = 2;

/**
 * Repeats a step that several systems take together, until all are level or one reaches the rule's bound.
 * @param step returns a sample for each system, always in the same order
 */
export async function warmUpTogether(
  step: () => Promise<readonly Sample[]>,
  rule: WarmUpRule,
): Promise<WarmUpOutcome[]> {
  const histories = (await step()).map((sample) => [sample]);
  for (;;) {
    for (const [at, sample] of (await step()).entries()) histories[at]!.push(sample);
    const outcomes = histories.map((steps) => outcomeOf(steps, rule));
    const isOverdue = outcomes.some(({ durationMs }) => durationMs >= rule.durationMsMax);
    if (isOverdue || outcomes.every(({ isLevel }) => isLevel)) return outcomes;
  }
}

/** Repeats the step until the system is level or reaches the rule's bound. */
export async function warmUpInSteps(step: () => Promise<Sample>, rule: WarmUpRule): Promise<WarmUpOutcome> {
  const [outcome] = await warmUpTogether(async () => [await step()], rule);
  return outcome!;
}

/** Warms up the servers with these `pids` in a closed loop. */
export function warmUpWithCallers(
  operation: Operation,
  callers: number,
  pids: readonly number[],
  rule: WarmUpRule,
): Promise<WarmUpOutcome> {
  const times = { warmUpMs: 0, durationMs: rule.stepMs };
  return warmUpInSteps(() => sampleLoop(operation, callers, times, pids), rule);
}

export function warmUpText({ callsMin, cpuMsMin, tolerance, durationMsMax }: WarmUpRule): string {
  return (
    `until its CPU time for each call is level within ${figure(100 * tolerance)} %, after at least ` +
    `${figure(callsMin)} calls or ${figure(cpuMsMin / 1000)} s of CPU time, for at most ${figure(durationMsMax / 1000)} s`
  );
}

export const NOT_LEVEL = '[not level]';

/** Marks the text if one of the figure's warm-ups ended at the bound. */
export function withLevelMark(
  text: string,
  { warmUps = [] }: { warmUps?: readonly WarmUpOutcome[] },
): string {
  return warmUps.every(({ isLevel }) => isLevel) ? text : `${text} ${NOT_LEVEL}`;
}

function outcomeOf(steps: readonly Sample[], rule: WarmUpRule): WarmUpOutcome {
  const calls = sum(steps, (step) => step.calls);
  const hasWorked = calls >= rule.callsMin || (calls * meanCostUs(steps)) / 1000 >= rule.cpuMsMin;
  return {
    isLevel: hasWorked && isFlat(steps, rule.tolerance),
    calls,
    durationMs: sum(steps, (step) => (1000 * step.calls) / step.perSecond),
    costsUs: steps.map(costUs),
  };
}

function isFlat(steps: readonly Sample[], tolerance: number): boolean {
  const window = Math.max(WINDOW_STEPS_MIN, Math.ceil(steps.length * WINDOW_SHARE));
  if (steps.length < 2 * window) return false;
  const earlierUs = meanCostUs(steps.slice(-2 * window, -window));
  const latestUs = meanCostUs(steps.slice(-window));
  return Math.abs(earlierUs - latestUs) <= tolerance * latestUs;
}

function meanCostUs(steps: readonly Sample[]): number {
  return sum(steps, (step) => step.calls * costUs(step)) / sum(steps, (step) => step.calls);
}

/** Elapsed time stands in where the servers' CPU time cannot be read. */
function costUs({ serversCpuUs, perSecond }: Sample): number {
  return serversCpuUs ?? 1e6 / perSecond;
}

function sum(steps: readonly Sample[], amountOf: (step: Sample) => number): number {
  return steps.reduce((total, step) => total + amountOf(step), 0);
}
