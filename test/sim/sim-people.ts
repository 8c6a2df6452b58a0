/**
 * The world `people`: `npm run soak -- --world people --seeds 500`.
 *
 * Four clients work on the same few users, devices and addresses, so their calls race. They send batches with a server
 * key and a browser key, repeat old messages, link, unlink, redact, remove customers and persons, ask for receipts, and
 * redefine segments. Some calls are abandoned half done.
 *
 * The clients only record what they sent and saw. After the faults, the test reads every person and segment, and the
 * checkers compare them with that record. The world calls the tracker without HTTP, and no event leaves a segment's
 * time window during a run.
 */

import { Prng } from '../../src/lib/numbers/prng.js';
import { checkPeopleErased, erasedTexts } from './checkers/people-erased.js';
import { RemovalReach } from './checkers/removal-reach.js';
import { checkLinksKept, checkSamePerson } from './checkers/same-person.js';
import { checkChangesAlternate, checkSegmentMembers } from './checkers/segment-members.js';
import { checkTrackedKept, checkTrackedOnce } from './checkers/tracked-once.js';
import { Violation } from './checkers/violation.js';
import type { FaultProfile } from './fault-profile.js';
import { takeCensus } from './people-census.js';
import { type PeopleClientSurroundings, SimPeopleClient } from './people-client.js';
import { type Census, type PeopleCounts, PeopleHistory } from './people-history.js';
import { PeoplePort } from './people-port.js';
import type { SimTime } from './sim-clock.js';

/** Abandoned calls end within this time, and the lists of members catch up. */
const SETTLE_MS = 15_000;
const FIRST_PAUSE_MS = 250;

/** The clients of the world `people`, their history and its judgement. */
export class SimPeople {
  readonly clients: readonly SimPeopleClient[];
  readonly #history = new PeopleHistory();
  readonly #profile: FaultProfile;
  readonly #time: SimTime;
  readonly #port: PeoplePort;

  constructor(
    seed: number,
    profile: FaultProfile,
    run: Omit<PeopleClientSurroundings, 'history' | 'families'>,
  ) {
    const surroundings = { ...run, history: this.#history, families: [] };
    this.clients = Array.from(
      { length: profile.peopleClientCount ?? 0 },
      (_, at) => new SimPeopleClient(at, surroundings, Prng.seeded(seed, 10, at)),
    );
    this.#profile = profile;
    this.#time = run.network.time;
    this.#port = new PeoplePort('census', surroundings, Prng.seeded(seed, 11));
  }

  get counts(): PeopleCounts {
    return this.#history.counts;
  }

  /** Call it when the faults and the clients have ended. Returns the texts that must leave the disks. @throws Violation */
  async judge(): Promise<ReadonlySet<string>> {
    const untilMs = this.#time.nowMs + SETTLE_MS;
    for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs *= 2) {
      await this.#time.sleep(pauseMs);
      const census = await takeCensus(this.#port, this.#history);
      const { clockSkewMsMax, clockDriftMax } = this.#profile;
      const reach = new RemovalReach(this.#history, clockSkewMsMax + clockDriftMax * this.#time.nowMs);
      this.#checkHistory(reach);
      try {
        this.#checkSettled(census, reach);
      } catch (thrown) {
        if (thrown instanceof Violation && this.#time.nowMs < untilMs) continue;
        throw thrown;
      }
      this.#countChanges(census);
      return erasedTexts(this.#history, reach);
    }
  }

  /** These laws hold for every answer, also during the faults. */
  #checkHistory(reach: RemovalReach): void {
    checkTrackedOnce(this.#history, reach);
    checkPeopleErased(this.#history, reach);
    checkLinksKept(this.#history);
    checkChangesAlternate(this.#history);
  }

  /** These laws hold once no write is under way. */
  #checkSettled(census: Census, reach: RemovalReach): void {
    checkTrackedKept(this.#history, census, reach);
    checkSamePerson(this.#history, census);
    checkSegmentMembers(census, this.#port.clock.nowMs());
  }

  #countChanges({ customers }: Census): void {
    for (const { type } of [...customers.values()].flatMap(({ events }) => events)) {
      if (type.endsWith('entered')) this.counts['entered segment']++;
      if (type.endsWith('left')) this.counts['left segment']++;
    }
  }
}
