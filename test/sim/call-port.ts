import { rowsOf } from '../../src/api/call.js';
import { CALLS, type CallName, type Calls } from '../../src/api/calls.js';
import { utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import type { Prng } from '../../src/lib/numbers/prng.js';
import { ClientPort, type ClientRequest } from './client-port.js';
import { callThrough } from './outgoing-call.js';
import { SimClock } from './sim-clock.js';
import { SimNetwork } from './sim-network.js';
import type { SimCallAnswer, SimTracked, SimTracking } from './sim-node.js';

const CALLS_BY_NAME = new Map(rowsOf(CALLS));

type RequestOf<Name extends CallName> = Parameters<Calls[Name]>[0];
type MessageOf<Answer> = Answer extends AsyncIterable<infer Message> ? Message : Awaited<Answer>;
type AnswerOf<Name extends CallName> = MessageOf<ReturnType<Calls[Name]>>;

export interface CallTargets {
  readonly nodeIds: readonly string[];
  readonly network: SimNetwork;
}

/** Sends each public call of one client to a random node. */
export class CallPort {
  readonly name: string;
  readonly clock: SimClock;
  readonly #targets: CallTargets;
  readonly #random: Prng;
  readonly #timeoutsMs: readonly number[];

  /** @param timeoutsMs each call draws one of them */
  constructor(name: string, targets: CallTargets, random: Prng, timeoutsMs: readonly number[]) {
    this.name = name;
    this.clock = new SimClock(targets.network.time);
    this.#targets = targets;
    this.#random = random;
    this.#timeoutsMs = timeoutsMs;
  }

  /**
   * Makes one attempt at a call with a single answer.
   * @param signal cancels the call. Only with it does the node learn that the caller has left, for whatever reason
   */
  async call<Name extends CallName>(
    name: Name,
    request: RequestOf<Name>,
    signal?: AbortSignal,
  ): Promise<AnswerOf<Name>> {
    return (await this.answersTo(name, request, signal))[0]!;
  }

  /** Makes one attempt at a call, and returns all messages of its answer. */
  async answersTo<Name extends CallName>(
    call: Name,
    request: RequestOf<Name>,
    signal?: AbortSignal,
  ): Promise<AnswerOf<Name>[]> {
    const { requestSerialize, responseDeserialize } = CALLS_BY_NAME.get(call)!;
    const bytes = requestSerialize(request).toString('base64');
    const sent = { call, bytes, ...(signal && { isCancellable: true }) };
    const { messages } = await this.#send<SimCallAnswer>(sent, signal);
    return messages.map((message) => responseDeserialize(Buffer.from(message, 'base64')) as AnswerOf<Name>);
  }

  /** Makes one attempt at a request to the tracking port. */
  track(track: SimTracking): Promise<SimTracked> {
    return this.#send({ track });
  }

  async #send<Answer>(request: ClientRequest, signal?: AbortSignal): Promise<Answer> {
    const { nodeIds, network } = this.#targets;
    const { clock } = this;
    const nodeId = ClientPort.nameOf(this.#random.pick(nodeIds));
    const to = { nodeId, address: SimNetwork.addressOf(nodeId) };
    const deadlineMs = clock.monotonicMs() + this.#random.pick(this.#timeoutsMs);
    const bytes = utf8Bytes(JSON.stringify(request));
    const answer = await callThrough({ network, from: this.name, to, clock }, bytes, { deadlineMs, signal });
    return JSON.parse(utf8Text(answer));
  }
}
