/**
 * If a scenario or a part of `summary` fails, the others still run. The command prints their figures, writes them to
 * bench/results/latest.json, and exits with 1. `--results` then publishes nothing.
 */

import { attempt, failureOf, mergeFindings } from './findings.js';
import { describeMachine, FULL, SMALL } from './harness.js';
import type { Progress } from './progress.js';
import type { Report } from './report.js';
import type { Findings, Scenario, SizeOptions } from './scenario.js';

/** Runs the scenarios in order. One that fails is listed in the report, and the others still run. */
export async function runScenarios(
  scenarios: readonly Scenario[],
  { small, peers, size }: { small: boolean; peers: boolean; size?: SizeOptions },
  progress: Progress,
): Promise<Report> {
  const scale = small ? SMALL : FULL;
  const machine = describeMachine();
  const found: Findings[] = [];
  for (const [done, scenario] of scenarios.entries()) {
    const note = (what: string) => progress.update(done, scenario.name, what);
    note('');
    // An error in a client's background work would otherwise end the process, and lose all figures.
    const recordUncaught = (error: unknown) => found.push({ failures: [failureOf(scenario.name, error)] });
    process.on('uncaughtException', recordUncaught);
    const measure = () => scenario.run({ scale, size, peers: peers ? scenario.peers : [], note });
    found.push(await attempt(scenario.name, measure, note));
    process.off('uncaughtException', recordUncaught);
  }
  const conditions = Object.fromEntries(scenarios.map((one) => [one.name, one.conditions(scale)]));
  const { measurements, ...others } = mergeFindings(found);
  return { machine, scale, conditions, results: measurements, ...others };
}
