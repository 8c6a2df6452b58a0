import { rowsOf } from '../../src/api/call.js';
import { CALLS, type CallName, type Calls } from '../../src/api/calls.js';
import type { RecordedEvent } from '../../src/core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../src/core/errors.js';
import type { Person, PersonRequest } from '../../src/core/people.js';
import { utf8Bytes, utf8Text } from '../../src/lib/bytes.js';
import type { Prng } from '../../src/lib/prng.js';
import { checkClientError } from './checkers/client-errors.js';
import type { ClientOptions } from './client-options.js';
import { ClientPort, type ClientRequest } from './client-port.js';
import { callThrough } from './outgoing-call.js';
import type { PeopleHistory, PersonRead, ShownEvent } from './people-history.js';
import { readOf } from './ringfold-requests.js';
import { SimClock } from './sim-clock.js';
import { SimNetwork } from './sim-network.js';
import type { SimCallAnswer, SimTracked, SimTracking } from './sim-node.js';

/** The node goes on with a call that the short timeout has ended, so the call races with its retry. */
const TIMEOUTS_MS = [50, 500, 1000, 1000, 1000, 3000];
const PAUSE_MS_MAX = 100;
const GIVE_UP_PROBABILITY = 0.15;
const CALLS_BY_NAME = new Map(rowsOf(CALLS));

type RequestOf<Name extends CallName> = Parameters<Calls[Name]>[0];
type MessageOf<Answer> = Answer extends AsyncIterable<infer Message> ? Message : Awaited<Answer>;
type AnswerOf<Name extends CallName> = MessageOf<ReturnType<Calls[Name]>>;

export interface PeopleSurroundings extends Pick<ClientOptions, 'hasLoneReplicas'> {
  readonly nodeIds: readonly string[];
  readonly network: SimNetwork;
  readonly history: PeopleHistory;
}

/** Sends each call of one client to a random node, and records what reads have shown. */
export class PeoplePort {
  readonly clock: SimClock;
  readonly #name: string;
  readonly #surroundings: PeopleSurroundings;
  readonly #random: Prng;

  constructor(name: string, surroundings: PeopleSurroundings, random: Prng) {
    this.clock = new SimClock(surroundings.network.time);
    this.#name = name;
    this.#surroundings = surroundings;
    this.#random = random;
  }

  /** Makes one attempt at a call with a single answer. */
  async call<Name extends CallName>(name: Name, request: RequestOf<Name>): Promise<AnswerOf<Name>> {
    return (await this.#answersTo(name, request))[0]!;
  }

  /** Makes one attempt at a request to the tracking port. */
  track(track: SimTracking): Promise<SimTracked> {
    return this.#send({ track });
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
      const batches = await this.#answersTo(call, { ...readOf(customerId, 'linearizable'), aggregateType });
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
    checkClientError(thrown, `${this.#name} calls about people`, this.#surroundings);
    history.counts['failed attempt']++;
    await network.time.sleep(this.#random.between(1, PAUSE_MS_MAX));
  }

  async #answersTo<Name extends CallName>(call: Name, request: RequestOf<Name>): Promise<AnswerOf<Name>[]> {
    const { requestSerialize, responseDeserialize } = CALLS_BY_NAME.get(call)!;
    const bytes = requestSerialize(request).toString('base64');
    const { messages } = await this.#send<SimCallAnswer>({ call, bytes });
    return messages.map((message) => responseDeserialize(Buffer.from(message, 'base64')) as AnswerOf<Name>);
  }

  async #send<Answer>(request: ClientRequest): Promise<Answer> {
    const { nodeIds, network } = this.#surroundings;
    const { clock } = this;
    const nodeId = ClientPort.nameOf(this.#random.pick(nodeIds));
    const to = { nodeId, address: SimNetwork.addressOf(nodeId) };
    const deadlineMs = clock.monotonicMs() + this.#random.pick(TIMEOUTS_MS);
    const bytes = utf8Bytes(JSON.stringify(request));
    const answer = await callThrough({ network, from: this.#name, to, clock }, bytes, { deadlineMs });
    return JSON.parse(utf8Text(answer));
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
