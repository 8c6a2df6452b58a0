import { cp } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import {
  anonymousMemoryMib,
  closedLoop,
  measurement,
  type Scale,
  SEED,
  secondsOf,
  withDirectory,
} from '../harness.js';
import { Load } from '../open-loop.js';
import { buildNameIndex, type RunningRingfold, startRingfold } from '../ringfold-nodes.js';
import type { Scenario } from '../scenario.js';

const CUSTOMERS: Record<Scale['name'], number> = { full: 1_000_000, small: 50 };
const EVENT_COUNT = 2;
const LOOKUPS_PER_SECOND = 100;
const APPENDS_PER_SECOND = 50;
const WARM_UP_CALLS = 50;
const SAMPLE_INTERVAL_MS = 50;
/** The caches are small, so that the node's memory shows what the build needs. */
const CACHES = ['fold', 'customer', 'store'];
const CACHE_MIB = 16;

interface Build {
  readonly seconds: number;
  readonly grownMib: number;
  readonly lookupP99Ms: number;
  readonly appendP99Ms: number;
}

/** The first search builds the name index. Each repetition starts a node on a copy of the same store. */
export const indexBuildScenario: Scenario = {
  name: 'index-build',
  about: 'building the name index of a million customers: time, memory, and latency meanwhile',
  peers: [],

  conditions: ({ name, repetitions, comparison: { durationMs } }) => ({
    nodes: [1],
    clients: 1,
    callers: [1],
    data: `${CUSTOMERS[name]} customers of ${EVENT_COUNT} events, three caches of ${CACHE_MIB} MiB`,
    warmUp: `${WARM_UP_CALLS} lookups and appends, and ${durationMs} ms`,
    duration: `until the first search is answered, at ${LOOKUPS_PER_SECOND} lookups and ${APPENDS_PER_SECOND} appends a second`,
    repetitions,
    seed: SEED,
  }),

  async run({ scale, note }) {
    const customers = CUSTOMERS[scale.name];
    const options = {
      customers,
      eventCount: EVENT_COUNT,
      nodeCount: 1,
      partitions: scale.comparison.partitions,
    };
    const nodeArguments = CACHES.flatMap((cache) => [`--${cache}-cache-bytes`, `${CACHE_MIB}MiB`]);
    const builds: Build[] = [];
    await withDirectory(async (filled) => {
      note('storing the customers');
      await (await startRingfold({ ...options, directory: filled })).stop();
      for (let i = 0; i < scale.repetitions; i++) {
        note('building the index');
        await withDirectory(async (directory) => {
          await cp(filled, directory, { recursive: true });
          const ringfold = await startRingfold({ ...options, directory, nodeArguments, isFilled: true });
          builds.push(await build(ringfold, scale).finally(() => ringfold.stop()));
        });
      }
    });
    const what = `name index of ${customers.toLocaleString('en-US')} customers`;
    const row = (figure: keyof Build, name: string, unit: string) =>
      measurement(
        `${what}: ${name}`,
        unit,
        builds.map((one) => one[figure]),
      );
    return {
      measurements: [
        row('seconds', 'time to build', 's'),
        row('grownMib', `peak memory, with ${CACHES.length * CACHE_MIB} MiB of caches`, 'MiB more'),
        row('lookupP99Ms', 'p99 of lookups meanwhile', 'ms'),
        row('appendP99Ms', 'p99 of appends meanwhile', 'ms'),
      ],
    };
  },
};

async function build({ cluster, client, lookup, append }: RunningRingfold, scale: Scale): Promise<Build> {
  for (const { call } of [lookup, append]) await closedLoop(1, WARM_UP_CALLS, call);
  await pause(scale.comparison.durationMs);
  const { pid } = cluster.nodes[0]!.server;
  const beforeMib = anonymousMemoryMib(pid);
  let peakMib = beforeMib;
  const sampler = setInterval(() => {
    peakMib = Math.max(peakMib, anonymousMemoryMib(pid));
  }, SAMPLE_INTERVAL_MS);
  const lookups = new Load((at) => lookup.call(WARM_UP_CALLS + at), LOOKUPS_PER_SECOND);
  const appends = new Load(append.call, APPENDS_PER_SECOND);
  const seconds = await secondsOf(() => buildNameIndex(client)).finally(() => {
    clearInterval(sampler);
    return Promise.all([lookups.stop(), appends.stop()]);
  });
  const grownMib = peakMib - beforeMib;
  return { seconds, grownMib, lookupP99Ms: lookups.take().p99Ms, appendP99Ms: appends.take().p99Ms };
}
