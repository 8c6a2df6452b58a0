import type { RecordedEvent } from '../../src/core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../src/core/errors.js';
import type { Person, PersonRequest } from '../../src/core/shop/people.js';
import { utf8Text } from '../../src/lib/binary/bytes.js';
import type { Prng } from '../../src/lib/numbers/prng.js';
import { CallPort, type CallTargets } from './call-port.js';
import { checkClientError } from './checkers/client-errors.js';
import type { ClientOptions } from './client-options.js';
import type { PeopleHistory, PersonRead, ShownEvent } from './people-history.js';
import { readOf } from './ringfold-requests.js';

/** The node goes on with a call that the short timeout has ended, so the call races with its retry. */
const TIMEOUTS_MS = [50, 500, 1000, 1000, 1000, 3000];
const PAUSE_MS_MAX = 100;
const GIVE_UP_PROBABILITY = 0.15;

export interface PeopleSurroundings extends CallTargets, Pick<ClientOptions, 'hasLoneReplicas'> {
  readonly history: PeopleHistory;
}

/** Repeats the calls of one client, and records what reads have shown. */
export class PeoplePort extends CallPort {
  readonly #surroundings: PeopleSurroundings;
  readonly #random: Prng;

  constructor(name: string, surroundings: PeopleSurroundings, random: Prng) {
    super(name, surroundings, random, TIMEOUTS_MS);
    this.#surroundings = surroundings;
    this.#random = random;
  }

  /** Repeats an attempt until it is answered. @throws Violation for a final error */
  async untilAnswered<Result>(attempt: () => Promise<Result>): Promise<Result> {
    for (;;) {
      try {
        return await attempt();
      } catch (thrown) {
        await this.#afterFailure(thrown);
      }
    }
  }

  /**
   * Repeats an attempt, but sometimes gives up and so leaves a change half done. Returns undefined then, and after one of
   * the `refusals`.
   * @throws Violation for any other final error
   */
  async change<Result>(
    attempt: () => Promise<Result>,
    refusals: readonly ErrorCode[] = [],
  ): Promise<Result | undefined> {
    for (;;) {
      try {
        return await attempt();
      } catch (thrown) {
        if (thrown instanceof RingfoldError && refusals.includes(thrown.code)) return undefined;
        await this.#afterFailure(thrown);
      }
      if (this.#random.chance(GIVE_UP_PROBABILITY)) {
        this.#surroundings.history.counts['abandoned call']++;
        return undefined;
      }
    }
  }

  /** @param call `readPerson` also reads the customers that are linked to this one */
  events(call: 'read' | 'readPerson', customerId: string, aggregateType: string): Promise<ShownEvent[]> {
    const { history } = this.#surroundings;
    return this.untilAnswered(async () => {
      const span = history.begin();
      const batches = await this.answersTo(call, { ...readOf(customerId, 'linearizable'), aggregateType });
      history.complete(span);
      const events = batches.flatMap((batch) => batch.events.map(shownEvent));
      history.eventReads.push({ ...span, events });
      return events;
    });
  }

  person(who: PersonRequest['who'], aggregateType: string): Promise<{ person: Person; read: PersonRead }> {
    const { history } = this.#surroundings;
    return this.untilAnswered(async () => {
      const span = history.begin();
      const person = await this.call('getPerson', { who, aggregateType });
      history.complete(span);
      const { customers, links, state } = person;
      const read: PersonRead = {
        ...span,
        customerIds: customers.map(({ customerId }) => customerId).sort(),
        anonymousIds: customers.filter(({ kind }) => kind === 'anonymous').map((one) => one.customerId),
        links: links.map(({ customerId, otherId }) => [customerId, otherId]),
        state: utf8Text(state),
      };
      history.personReads.push(read);
      return { person, read };
    });
  }

  async #afterFailure(thrown: unknown): Promise<void> {
    const { history, network } = this.#surroundings;
    checkClientError(thrown, `${this.name} calls about people`, this.#surroundings);
    history.counts['failed attempt']++;
    await network.time.sleep(this.#random.between(1, PAUSE_MS_MAX));
  }
}

function shownEvent(event: RecordedEvent): ShownEvent {
  const { customerId, aggregateType, revision, type, occurredAtMs } = event;
  const data = JSON.parse(utf8Text(event.data));
  const metadata = event.metadata.length === 0 ? {} : JSON.parse(utf8Text(event.metadata));
  const secret = data.secret ?? metadata.properties?.secret;
  return {
    customerId,
    aggregateType,
    revision,
    type,
    occurredAtMs,
    data,
    messageId: metadata.messageId,
    secret,
  };
}
