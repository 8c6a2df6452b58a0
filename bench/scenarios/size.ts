/**
 * What each job costs in a small store and in one of ten times the size.
 *
 * A store is loaded once and kept, and each run works on a copy. Each job runs once, in a fixed order, so it meets what
 * the earlier jobs have left: the first lookups store states, for example. The nodes have the heap and the caches of a
 * container with 512 MiB, and a node that takes more fails the run. The operating system's cache holds all files.
 */
import { chmod } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ComparedFigure, figuresOf } from '../compare.js';
import type { Sample } from '../cpu-time.js';
import { attempt, failureOf, mergeFindings } from '../findings.js';
import { checkThat, figure, type Scale, SEED, withDirectory } from '../harness.js';
import { whyNotHere } from '../peers/peer.js';
import { postgresql } from '../peers/postgresql.js';
import type { Findings, Run, Scenario } from '../scenario.js';
import { DEVICE_EVERY, EVENTS_PER_CUSTOMER, lookUp, scattered } from '../size/customers.js';
import type { Job, JobCost } from '../size/job-cost.js';
import { withCopyOf } from '../size/kept-store.js';
import { LargeStore, MEMORY_MIB, type Setup, type StoreOptions } from '../size/large-store.js';
import { CALLERS, link, load } from '../size/loading-jobs.js';
import { type Measured, measure } from '../size/meter.js';
import { OPERATING_JOBS, split } from '../size/operating-jobs.js';
import { POSTGRESQL_JOBS, POSTGRESQL_LOADING_JOBS, PostgresqlTables } from '../size/postgresql-tables.js';
import { CALLS, lookups, READING_JOBS, SAMPLED_CUSTOMERS } from '../size/reading-jobs.js';
import { LOOKUPS_PER_SECOND, ORDERS_PER_SECOND } from '../size/steady-calls.js';
import { continuing, sampleLoop } from '../timed-loop.js';

export const SIZE_JOBS = [...READING_JOBS, ...OPERATING_JOBS];
export const KEPT_STORES = join(tmpdir(), 'ringfold-kept-stores');
const SMALL_CUSTOMERS = [50];

export const sizeScenario = sizeOf('size', [100_000, 1_000_000], {
  title: 'one node',
  nodeCount: 1,
  engine: 'embedded',
});

export const sizeOnThreeNodesScenario = sizeOf('size-three-nodes', [30_000, 300_000], {
  title: 'three nodes',
  nodeCount: 3,
  engine: 'embedded',
});

export const sizeOnPostgresScenario = sizeOf('size-on-postgres', [30_000, 300_000], {
  title: 'one node on PostgreSQL',
  nodeCount: 1,
  engine: 'postgres',
});

function sizeOf(name: string, sizes: readonly number[], setup: Setup): Scenario {
  const sizesAt = (scale: Scale) => (scale.name === 'full' ? sizes : SMALL_CUSTOMERS);
  return {
    name,
    about: `the cost of every long job with ${sizes.map(figure).join(' and ')} customers, ${setup.title}`,
    peers: setup.nodeCount === 1 && setup.engine === 'embedded' ? [postgresql] : [],

    conditions: () => ({
      nodes: [setup.nodeCount],
      clients: 1,
      callers: [CALLERS],
      data: `customers of ${EVENTS_PER_CUSTOMER} events, one in ${DEVICE_EVERY} with a linked device; nodes with ${MEMORY_MIB} MiB`,
      warmUp: 'for lookups and searches, as many calls as are measured',
      duration:
        `each job once, a stream for at most ${figure(SAMPLED_CUSTOMERS)} customers; ` +
        `an operator's jobs beside ${LOOKUPS_PER_SECOND} lookups and ${ORDERS_PER_SECOND} orders a second`,
      repetitions: 1,
      seed: SEED,
    }),

    run: (run) =>
      withDirectory(async (temporary) => {
        const why = setup.engine === 'postgres' ? whyNotHere(postgresql) : undefined;
        if (why !== undefined) return { comparison: { figures: [], skipped: [why] } };
        // PostgreSQL may run as another user.
        await chmod(temporary, 0o755);
        const stores = run.size?.stores ?? (run.scale.name === 'full' ? KEPT_STORES : temporary);
        const found: Findings[] = [];
        for (const customers of run.size?.customers ?? sizesAt(run.scale)) {
          const note = (what: string) => run.note(`${figure(customers)} customers: ${what}`);
          const sized = { ...run, note, setup, customers, stores };
          found.push(await attempt(`${name} (${figure(customers)})`, () => measureSize(name, sized), note));
        }
        return mergeFindings(found);
      }),
  };
}

interface SizedRun extends Run, Omit<StoreOptions, 'directory'> {
  readonly stores: string;
}

async function measureSize(name: string, run: SizedRun): Promise<Findings> {
  const { setup, customers, stores } = run;
  const skipped = run.peers.flatMap((peer) => whyNotHere(peer) ?? []);
  // Partitions on PostgreSQL never split.
  const jobs = SIZE_JOBS.filter((job) => job !== split || setup.engine === 'embedded');
  return await withCopyOf(
    join(stores, `${name}-${customers}`),
    async (directory) => {
      await using store = await LargeStore.start({ ...run, directory });
      return { jobs: await measureAll([load, link], store, run), diskBytes: await store.diskBytes() };
    },
    async (directory, loaded) => {
      await using store = await LargeStore.start({ ...run, directory });
      const costs = [...loaded.jobs];
      const found: Findings[] = [{ comparison: { figures: [], skipped } }];
      try {
        for (const job of chosen(jobs, run)) {
          costs.push(...(await measureAll([job], store, run)));
          if (job === lookups && run.peers.length > skipped.length)
            found.push(await besideTables(store, run));
        }
        checkMemory(costs, setup);
      } catch (error) {
        // The figures so far took long to measure, and help to find the cause.
        found.push({ failures: [failureOf(`${name} (${figure(customers)})`, error)] });
      }
      const figures = { ...loaded, setup: setup.title, system: 'Ringfold', customers, jobs: costs };
      return mergeFindings([{ sizes: [figures] }, ...found]);
    },
  );
}

function chosen<Context>(jobs: readonly Job<Context>[], { size }: Run): Job<Context>[] {
  return jobs.filter(({ name }) => size?.jobs?.includes(name) ?? true);
}

async function measureAll<Context extends Measured>(
  jobs: readonly Job<Context>[],
  context: Context,
  { note }: Run,
): Promise<JobCost[]> {
  const costs: JobCost[] = [];
  for (const job of jobs) {
    const cost = await measure(job, context).catch((error) => {
      throw new Error(`${job.title}: ${error.message}`, { cause: error });
    });
    note(`${job.title}: ${costText(cost)}`);
    costs.push(cost);
  }
  return costs;
}

/** A run takes long, so each job's cost is shown at once. */
function costText({
  seconds,
  serversCpuUs,
  callersCpuUs,
  writtenBytes,
  serverPeakMib,
  unit,
}: JobCost): string {
  const [servers, callers, bytes, peak] = [serversCpuUs, callersCpuUs, writtenBytes, serverPeakMib].map(
    figure,
  );
  return `${figure(seconds)} s, ${peak} MiB; ${servers} + ${callers} µs and ${bytes} bytes for each ${unit}`;
}

function checkMemory(costs: readonly JobCost[], { nodeCount, engine }: Setup): void {
  if (nodeCount > 1 || engine !== 'embedded') return;
  for (const { job, serverPeakMib } of costs)
    checkThat(serverPeakMib <= MEMORY_MIB, `${job}: the node took ${figure(serverPeakMib)} MiB`);
}

/** Runs PostgreSQL's jobs. Only for lookups do the two systems take turns. */
async function besideTables(store: LargeStore, run: SizedRun): Promise<Findings> {
  const { setup, customers, stores } = run;
  const peerRun = { ...run, note: (what: string) => run.note(`${postgresql.name}: ${what}`) };
  return await withCopyOf(
    join(stores, `postgresql-tables-${customers}`),
    async (directory) => {
      await using tables = await PostgresqlTables.start({ ...run, directory });
      const jobs = await measureAll(POSTGRESQL_LOADING_JOBS, tables, peerRun);
      return { jobs, diskBytes: await tables.server.sizeBytes() };
    },
    async (directory, loaded) => {
      await using tables = await PostgresqlTables.start({ ...run, directory });
      const system = `${postgresql.name} ${await tables.server.version()}`;
      const figures = await compareLookups(store, tables, system);
      const jobs = [...loaded.jobs, ...(await measureAll(chosen(POSTGRESQL_JOBS, run), tables, peerRun))];
      return {
        comparison: { figures, skipped: [] },
        sizes: [{ ...loaded, setup: setup.title, system, customers, jobs }],
      };
    },
  );
}

async function compareLookups(
  store: LargeStore,
  tables: PostgresqlTables,
  peer: string,
): Promise<ComparedFigure[]> {
  const { customers, scale, client } = store;
  const entries = [
    { system: 'Ringfold', how: 'linearizable get', pids: store.serverPids, read: lookUp.bind(null, client) },
    {
      system: peer,
      how: 'query of a ready-made state, pipelined',
      pids: tables.serverPids,
      read: tables.lookUp.bind(tables),
    },
  ].map(({ read, ...entry }) => ({
    ...entry,
    operation: continuing({
      how: entry.how,
      call: (step) => read(scattered(2 * CALLS[scale.name] + step, customers)),
    }),
    samples: [] as Sample[],
  }));
  const { warmUpMs, durationMs } = scale.comparison;
  for (let round = 0; round < scale.repetitions; round++)
    for (const { operation, pids, samples } of entries)
      samples.push(await sampleLoop(operation, CALLERS, { warmUpMs, durationMs }, pids));
  return figuresOf(`uncached lookups among ${figure(customers)} customers, one node`, CALLERS, entries);
}
