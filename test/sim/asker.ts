import { utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import type { Prng } from '../../src/lib/numbers/prng.js';
import { checkClientError } from './checkers/client-errors.js';
import type { ClientOptions } from './client-options.js';
import { ClientPort, type ClientRequest } from './client-port.js';
import { exponential } from './exponential.js';
import type { History } from './history.js';
import { callThrough } from './outgoing-call.js';
import { SimClock } from './sim-clock.js';
import { SimNetwork } from './sim-network.js';
import type { Asked, SimAnswer, SimEntry, SimQuestion } from './sim-questions.js';

const ALL_ASKED: readonly Asked[] = ['parity', 'customer', 'tag'];
const THINK_MS_MEAN = 300;
const PAUSE_MS_MIN = 5;
const PAUSE_MS_MAX = 50;
const TIMEOUT_MS = 1000;
/** For the last ones, when nodes may still be building what they are asked for. */
const LAST_TIMEOUT_MS = 10_000;
/** So small that answers have several pages, or so large that they have one. */
const LIMITS = [1, 7, 100, 1000];
/** Of questions by tag: for one of those that somebody has appended. */
const ONE_TAG_PROBABILITY = 0.5;

export type AskerOptions = Pick<ClientOptions, 'hasLoneReplicas'> & {
  /** Told after each answer. */
  readonly onAnswered: () => void;
};

/** A client that asks for indexes and projections, each page at any node. */
export class SimAsker {
  readonly name: string;
  private readonly network: SimNetwork;
  private readonly clock: SimClock;
  private readonly nodeIds: readonly string[];
  private readonly random: Prng;
  private readonly history: History;
  private readonly options: AskerOptions;
  private isFinishing = false;
  private isBusy = true;

  constructor(
    name: string,
    nodeIds: readonly string[],
    network: SimNetwork,
    random: Prng,
    history: History,
    options: AskerOptions,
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
    return !this.isBusy;
  }

  start(): void {
    this.work().then(
      () => {
        this.isBusy = false;
      },
      (thrown) => this.network.time.fail(thrown),
    );
  }

  /** From now on everything is there that can be asked for: it asks for all of it once more. */
  finish(): void {
    this.isFinishing = true;
  }

  private async work(): Promise<void> {
    const { random, network } = this;
    while (!this.isFinishing) {
      await network.time.sleep(exponential(random, THINK_MS_MEAN));
      await this.ask(random.pick(ALL_ASKED), TIMEOUT_MS);
    }
    for (const of of ALL_ASKED) while (!(await this.ask(of, LAST_TIMEOUT_MS))) await this.pause();
  }

  private pause(): Promise<void> {
    return this.network.time.sleep(this.random.between(PAUSE_MS_MIN, PAUSE_MS_MAX));
  }

  /** Page by page. @returns whether it was told everything */
  private async ask(of: Asked, timeoutMs: number): Promise<boolean> {
    const { random, history, clock, network } = this;
    const isOfOne = of === 'tag' && !this.isFinishing && random.chance(ONE_TAG_PROBABILITY);
    const equals =
      isOfOne && history.appends.length > 0 ? { equals: random.pick(history.appends).appendId } : {};
    const [limit, isDescending] = [random.pick(LIMITS), random.chance(0.5)];
    const record = history.question(this.name, of, equals.equals);
    const untilMs = clock.monotonicMs() + timeoutMs;
    const entries: SimEntry[] = [];
    for (let pageToken = ''; ;) {
      const page = await this.call({ of, ...equals, limit, pageToken, isDescending }, timeoutMs);
      if (page === undefined && clock.monotonicMs() >= untilMs) return false;
      if (page === undefined) {
        await this.pause();
        continue;
      }
      entries.push(...page.entries);
      pageToken = page.nextPageToken;
      if (pageToken === '') break;
    }
    history.toldEntries(record, entries);
    network.trace.tell(this.name, 'told', `of ${entries.length} by ${of}`);
    this.options.onAnswered();
    return true;
  }

  /** Undefined: it failed. */
  private async call(ask: SimQuestion, timeoutMs: number): Promise<SimAnswer | undefined> {
    const { network, clock, name: from, random, nodeIds, options } = this;
    const node = random.pick(nodeIds);
    const nodeId = ClientPort.nameOf(node);
    const to = { nodeId, address: SimNetwork.addressOf(nodeId) };
    const request: ClientRequest = { ask };
    try {
      const bytes = utf8Bytes(JSON.stringify(request));
      const deadlineMs = clock.monotonicMs() + timeoutMs;
      return JSON.parse(utf8Text(await callThrough({ network, from, to, clock }, bytes, { deadlineMs })));
    } catch (thrown) {
      checkClientError(thrown, `${from} asks ${node} by ${ask.of}`, options);
      return undefined;
    }
  }
}
