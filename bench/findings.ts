import type { Failure, Findings } from './scenario.js';
import { killServers } from './server-process.js';

/** Runs a scenario or a part of one. An error becomes a failure in the findings, so that the run can go on. */
export async function attempt(
  name: string,
  measure: () => Promise<Findings>,
  note: (what: string) => void,
): Promise<Findings> {
  try {
    return await measure();
  } catch (error) {
    // A server that was left running would distort the next figures.
    killServers();
    const failure = failureOf(name, error);
    note(`failed: ${failure.message.split('\n')[0]}`);
    return { failures: [failure] };
  }
}

export function failureOf(name: string, error: unknown): Failure {
  return error instanceof Error
    ? { name, message: error.message, stack: error.stack }
    : { name, message: String(error) };
}

export function mergeFindings(all: readonly Findings[]): Required<Findings> {
  return {
    measurements: all.flatMap(({ measurements = [] }) => measurements),
    latencies: all.flatMap(({ latencies = [] }) => latencies),
    growths: all.flatMap(({ growths = [] }) => growths),
    sizes: all.flatMap(({ sizes = [] }) => sizes),
    comparison: {
      figures: all.flatMap(({ comparison }) => comparison?.figures ?? []),
      skipped: [...new Set(all.flatMap(({ comparison }) => comparison?.skipped ?? []))],
    },
    failures: all.flatMap(({ failures = [] }) => failures),
  };
}
