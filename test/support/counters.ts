import type { Client } from '../../src/client/index.js';
import type { RunningNode } from '../../src/embedded.js';
import { waitUntil } from './wait-until.js';

const METRICS = {
  gets: 'ringfold_customer_reads_total',
  writes: 'ringfold_customer_writes_total',
  evaluations: 'ringfold_segment_evaluations_total',
};

type Counts = Record<keyof typeof METRICS, number>;

/** Counts a node's steps by its metrics. */
export function countersOf({ node, client }: { node: RunningNode; client: Client }) {
  const read = async (): Promise<Counts> => {
    const text = await (await fetch(`http://${node.metricsAddress}/metrics`)).text();
    const of = (name: string) => Number(new RegExp(`^${name} (\\d+)$`, 'm').exec(text)![1]);
    return { gets: of(METRICS.gets), writes: of(METRICS.writes), evaluations: of(METRICS.evaluations) };
  };
  const untilFresh = async () => {
    const now = new Date();
    const isFresh = async () =>
      (await client.segments.list()).every(({ status, asOf }) => status === 'live' && asOf >= now);
    await waitUntil(isFresh, 'the lists of members');
  };
  return {
    /** Returns the steps of the work, with all that it causes in the segments' job. */
    async during(work: () => Promise<unknown>): Promise<Counts> {
      const before = await read();
      await work();
      // The job's own appends give it more to check.
      for (let round = 0; round < 2; round++) await untilFresh();
      const { gets, writes, evaluations } = await read();
      return {
        gets: gets - before.gets,
        writes: writes - before.writes,
        evaluations: evaluations - before.evaluations,
      };
    },
  };
}
