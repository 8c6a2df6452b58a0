import { CUSTOMER_STORE_SERVICE } from '../../src/api/customer-store-service.js';
import {
  type Delivery,
  type DeliveryDone,
  type FinishedDelivery,
  NO_EFFECTS,
} from '../../src/core/consumers.js';
import { RingfoldError } from '../../src/core/errors.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import type { Prng } from '../../src/lib/numbers/prng.js';
import { checkClientError } from './checkers/client-errors.js';
import { checkFired, DISTANT_MS, DISTANT_TIMER } from './checkers/majority-time.js';
import type { ClientOptions } from './client-options.js';
import { ClientPort, type ClientRequest, type ConsumerMethod } from './client-port.js';
import { type ConsumerHistory, copyKeyOf, isWithCopy, isWithTimer, timerKeyOf } from './consumer-history.js';
import type { FaultProfile } from './fault-profile.js';
import { callThrough } from './outgoing-call.js';
import { SimClock } from './sim-clock.js';
import { SimNetwork } from './sim-network.js';

const { takeEvents, finishEvents } = CUSTOMER_STORE_SERVICE;
const TIMEOUT_MS = 1000;
const WAIT_MS = 200;
/** Fewer polls make quiet time cheaper to simulate. */
const STEADY_WAIT_MS = 800;
const PAUSE_MS_MAX = 50;
const WORK_MS_MAX = 20;
const FAILURE_PROBABILITY = 0.05;
const RETRY_MS_MAX = 200;
const TIMER_MS_MAX = 500;
const DISTANT = { name: DISTANT_TIMER, afterMs: DISTANT_MS, data: utf8Bytes('distant') };
/** Of a process, after it has taken events. */
const DEATH_PROBABILITY = 0.03;
/** It sleeps, and finishes what others have by then. */
const SLEEP_PROBABILITY = 0.01;
const SLEEP_MS = 5000;
/** When nothing has come for so long, nothing more will: not even what a process had that has died. */
const QUIET_MS = 5500;
/** A leader looks at its wall clock so often while it has timers. */
const TIMER_LOOK_MS = 500;

type ConsumerOptions = Pick<ClientOptions, 'hasLoneReplicas'> &
  Pick<FaultProfile, 'clockSkewMsMax' | 'clockDriftMax' | 'hasWrongDates'>;

interface Session {
  readonly id: string;
  receivedId: number;
  /** Told with the next call for events. */
  doneIds: number[];
}

/**
 * A process of a consumer: whatever is appended, it copies to another customer, some of it later. It takes events of each
 * node by itself.
 */
export class SimConsumer {
  readonly name: string;
  private readonly network: SimNetwork;
  private readonly clock: SimClock;
  private readonly nodeIds: readonly string[];
  private readonly random: Prng;
  private readonly history: ConsumerHistory;
  private readonly options: ConsumerOptions;
  private isFinishing = false;
  private isSteady = false;
  private quietSinceMs = 0;
  private sessions = 0;

  constructor(
    name: string,
    nodeIds: readonly string[],
    network: SimNetwork,
    random: Prng,
    history: ConsumerHistory,
    options: ConsumerOptions,
  ) {
    this.name = name;
    this.network = network;
    this.clock = new SimClock(network.time);
    this.nodeIds = nodeIds;
    this.random = random;
    this.history = history;
    this.options = options;
  }

  get isDone(): boolean {
    return this.isFinishing && this.clock.monotonicMs() - this.quietSinceMs >= this.quietMs;
  }

  /** A timer that the fastest clock has set may be waiting for the slowest one. */
  private get quietMs(): number {
    const { clockSkewMsMax, clockDriftMax } = this.options;
    const apartMs = 2 * (clockSkewMsMax + clockDriftMax * this.quietSinceMs);
    return Math.max(QUIET_MS, (apartMs + TIMER_MS_MAX + TIMER_LOOK_MS) / (1 - clockDriftMax));
  }

  start(): void {
    for (const nodeId of this.nodeIds)
      this.takeFrom(nodeId).catch((thrown) => this.network.time.fail(thrown));
  }

  /** From now on the process does not die or sleep, and its handler does not fail. */
  steady(): void {
    this.isSteady = true;
  }

  /** Nothing new comes. */
  finish(): void {
    if (this.isFinishing) return;
    this.isFinishing = true;
    this.steady();
    this.quietSinceMs = this.clock.monotonicMs();
  }

  private async takeFrom(nodeId: string): Promise<void> {
    const { random, network } = this;
    let session = this.newSession(nodeId);
    while (!this.isDone) {
      const deliveries = await this.take(nodeId, session);
      if (deliveries === undefined) {
        await network.time.sleep(random.between(1, PAUSE_MS_MAX));
        continue;
      }
      session.doneIds = [];
      if (deliveries.length === 0) continue;
      this.quietSinceMs = this.clock.monotonicMs();
      session.receivedId = deliveries.at(-1)!.id;
      if (!this.isSteady && random.chance(DEATH_PROBABILITY)) {
        session = this.newSession(nodeId);
        continue;
      }
      const finished = deliveries.map((delivery) => this.handle(delivery));
      const isAsleep = !this.isSteady && random.chance(SLEEP_PROBABILITY);
      await network.time.sleep(isAsleep ? SLEEP_MS : random.between(0, WORK_MS_MAX));
      session.doneIds = finished.filter(({ outcome }) => outcome === NO_EFFECTS).map(({ id }) => id);
      const withEffects = finished.filter(({ outcome }) => outcome !== NO_EFFECTS);
      await this.tell(nodeId, session.id, withEffects);
    }
  }

  private newSession(nodeId: string): Session {
    return { id: `${this.name}-${nodeId}-${++this.sessions}`, receivedId: 0, doneIds: [] };
  }

  private async take(
    nodeId: string,
    { id: sessionId, receivedId, doneIds }: Session,
  ): Promise<readonly Delivery[] | undefined> {
    const request = takeEvents.requestSerialize({
      consumer: { name: 'copies', aggregateTypes: ['customer'], eventTypes: [] },
      start: { kind: 'beginning' },
      nodeId,
      sessionId,
      receivedId,
      doneIds,
      capacity: 8,
      waitMs: this.isSteady ? STEADY_WAIT_MS : WAIT_MS,
      isLeaving: false,
    });
    const answer = await this.call(nodeId, 'takeEvents', request);
    return answer && takeEvents.responseDeserialize(answer);
  }

  private async tell(nodeId: string, sessionId: string, finished: FinishedDelivery[]): Promise<void> {
    for (let left = finished; left.length > 0;) {
      const request = finishEvents.requestSerialize({
        nodeId,
        consumer: 'copies',
        sessionId,
        deliveries: left,
      });
      const answer = await this.call(nodeId, 'finishEvents', request);
      if (answer === undefined) {
        await this.network.time.sleep(this.random.between(1, PAUSE_MS_MAX));
        continue;
      }
      for (const error of finishEvents.responseDeserialize(answer))
        if (error !== undefined) checkClientError(error, `${this.name} finishes events`, this.options);
      left = [];
    }
  }

  private handle({ id, subject, state }: Delivery): FinishedDelivery {
    const { random, history, network } = this;
    if (subject.kind === 'refusal') throw new Error('the process has not asked for refusals');
    if (subject.kind === 'timer') {
      const { customerId: key, name: timer, dueAtMs } = subject.timer;
      checkFired(timer, key);
      history.turns.push({ key, timer, dueAtMs });
    }
    if (!this.isSteady && random.chance(FAILURE_PROBABILITY)) {
      const retryAfterMs = random.between(0, RETRY_MS_MAX);
      return { id, outcome: { kind: 'failed', message: 'for a test', retryAfterMs, isParked: false } };
    }
    if (subject.kind === 'timer') {
      const { customerId, data } = subject.timer;
      return { id, outcome: { ...NO_EFFECTS, writes: [tagged(timerKeyOf(customerId), utf8Text(data))] } };
    }
    const { customerId, revision, data, recordedAtMs } = subject.event;
    history.turns.push({ key: customerId, revision, recordedAtMs });
    const { tag } = JSON.parse(utf8Text(data)) as { tag: string };
    network.trace.tell(this.name, 'handles', `${customerId} ${revision}`);
    // Copies of copies would have no end.
    if (!history.keys.includes(customerId)) return { id, outcome: NO_EFFECTS };
    const count = state.length === 0 ? 0 : Number(utf8Text(state));
    history.told(customerId, revision, count);
    if (!isWithCopy(revision)) return { id, outcome: NO_EFFECTS };
    // Whoever looks for removed data looks for the append ids as they are.
    const copy = Buffer.from(tag).toString('hex');
    const later = { name: `t${revision}`, afterMs: random.between(0, TIMER_MS_MAX), data: utf8Bytes(copy) };
    return {
      id,
      outcome: {
        kind: 'done',
        state: utf8Bytes(String(count + 1)),
        writes: [tagged(copyKeyOf(customerId), copy)],
        later: [...(isWithTimer(revision) ? [later] : []), ...(this.options.hasWrongDates ? [DISTANT] : [])],
        cancelled: [],
      },
    };
  }

  /** Undefined: it failed. */
  private async call(
    node: string,
    method: ConsumerMethod,
    bytes: Uint8Array,
  ): Promise<Uint8Array | undefined> {
    const { network, clock, name: from, options } = this;
    const nodeId = ClientPort.nameOf(node);
    const to = { nodeId, address: SimNetwork.addressOf(nodeId) };
    const request: ClientRequest = { consume: method, bytes: Buffer.from(bytes).toString('base64') };
    try {
      const deadlineMs = clock.monotonicMs() + TIMEOUT_MS;
      const encoded = utf8Bytes(JSON.stringify(request));
      const answer = utf8Text(await callThrough({ network, from, to, clock }, encoded, { deadlineMs }));
      return Buffer.from((JSON.parse(answer) as { bytes: string }).bytes, 'base64');
    } catch (thrown) {
      checkClientError(RingfoldError.from(thrown), `${from} asks ${node} to ${method}`, options);
      return undefined;
    }
  }
}

function tagged(customerId: string, tag: string): DeliveryDone['writes'][number] {
  const events = [{ type: 'tagged', data: utf8Bytes(JSON.stringify({ tag })), metadata: NO_BYTES }];
  const streams = [{ aggregateType: 'customer', expected: { kind: 'any' }, events }] as const;
  return { customerId, appendId: NO_BYTES, streams, values: [] };
}
