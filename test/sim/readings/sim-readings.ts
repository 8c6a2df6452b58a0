/**
 * The world `personReadings`: `npm run soak -- --world personReadings --seeds 300`.
 *
 * Two writers append to three customers, and link, unlink, redact and remove them. Three readers call `person` with all
 * its parts, `segmentsOf`, `why` and `members` through any of three nodes. Meanwhile leaders change, partitions split,
 * and nodes crash, pause or are cut off.
 *
 * A timeline records each write when the first replica applies it, and a naive oracle computes the answer for each
 * moment of a call. checkers/one-moment.ts says which answers pass. For `members`, it checks each listed person and
 * address, but not who is listed. A soak also fails if too few reads are answered or meet a write (counts.ts).
 *
 * The world has only users: no devices, identifiers, presumed links, copies of orders, time windows or removals of
 * whole persons. In `busyPersonReadings`, four writers never pause, so some answers need the checker's exception.
 */

import { Prng } from '../../../src/lib/numbers/prng.js';
import { CallPort } from '../call-port.js';
import { checkClientError } from '../checkers/client-errors.js';
import { appliedWritesWatcher } from './applied-writes.js';
import { type ReadingsRun, RepeatingClient, type Role } from './client.js';
import { noReadings } from './counts.js';
import { SEGMENT_NAMES, SEGMENTS, type SegmentName } from './naive-segments.js';
import { Reader } from './reader.js';
import { Timeline } from './timeline.js';
import { Writer } from './writer.js';

const NAMES = ['al', 'bo', 'cy'];
const WRITER_COUNT = 2;
const BUSY_WRITER_COUNT = 4;
const DEFINITION_TIMEOUTS_MS = [1000];
const DEFINITION_PAUSE_MS = 20;

/** The clients of the world `personReadings`, and the timeline that their answers are checked against. */
export class SimReadings {
  /** Give it each state machine of each node, before the first entry. */
  readonly watchMachine: ReturnType<typeof appliedWritesWatcher>;
  readonly clients: readonly RepeatingClient[];
  readonly counts = noReadings();
  readonly #timeline: Timeline;
  readonly #run: ReadingsRun;
  readonly #port: CallPort;
  #definitions: Promise<unknown> | undefined;

  constructor(seed: number, readerCount: number, run: ReadingsRun) {
    // Each seed has other ids, and so puts the customers into other partitions.
    this.#timeline = new Timeline(NAMES.map((name) => `${name}-${seed}`));
    this.watchMachine = appliedWritesWatcher(this.#timeline);
    this.#run = run;
    this.#port = new CallPort('segments', run, Prng.seeded(seed, 12), DEFINITION_TIMEOUTS_MS);
    const surroundings = { ...run, timeline: this.#timeline, counts: this.counts };
    const progress = { writes: 0, events: 0 };
    const clients = (
      kind: string,
      length: number,
      key: number,
      roleOf: (name: string, random: Prng) => Role,
    ) =>
      Array.from({ length }, (_, at) => {
        const [name, random] = [`${kind}${at + 1}`, Prng.seeded(seed, key, at)];
        return new RepeatingClient(name, roleOf(name, random), run, random, () => this.#defineAll());
      });
    this.clients = [
      ...clients(
        'writer',
        run.isBusy ? BUSY_WRITER_COUNT : WRITER_COUNT,
        13,
        (name, random) => new Writer(name, surroundings, progress, random),
      ),
      ...clients('reader', readerCount, 14, (name, random) => new Reader(name, surroundings, random)),
    ];
  }

  #defineAll(): Promise<unknown> {
    this.#definitions ??= Promise.all(SEGMENT_NAMES.map((name) => this.#define(name)));
    return this.#definitions;
  }

  async #define(name: SegmentName): Promise<void> {
    const condition = JSON.stringify(SEGMENTS[name].condition);
    for (;;) {
      try {
        await this.#port.call('defineSegment', { name, condition });
        return;
      } catch (thrown) {
        checkClientError(thrown, `the definition of ${name}`, this.#run);
      }
      await this.#run.network.time.sleep(DEFINITION_PAUSE_MS);
    }
  }
}
