import { RingfoldError } from '../../../src/core/errors.js';
import { LIMITS } from '../../../src/core/limits.js';
import { assert } from '../../../src/lib/assert.js';
import { utf8Text } from '../../../src/lib/binary/bytes.js';
import type { Prng } from '../../../src/lib/numbers/prng.js';
import { CallPort } from '../call-port.js';
import { checkViewAnswer, checkViewFailure } from '../checkers/views-right.js';
import { Violation } from '../checkers/violation.js';
import type { Role } from '../readings/client.js';
import { isProjection, type Mark, TRUNCATED_FROM_LENGTH, VIEWS, type View } from './facts.js';
import { marksIn } from './model.js';
import { marksInSum } from './sums.js';
import type { Surroundings } from './surroundings.js';

const TIMEOUTS_MS = [100, 500];
const ALL_KEYS = { keys: {}, limit: LIMITS.pageItemsMax, pageToken: '', isDescending: false };

/** Reads whole views through any node, and checks each result. */
export class Reader implements Role {
  readonly thinkMsMean: number;
  /** The last error that told it to try again. */
  lastError: RingfoldError | undefined;
  readonly #surroundings: Surroundings;
  readonly #random: Prng;
  readonly #port: CallPort;

  constructor(name: string, surroundings: Surroundings, random: Prng, thinkMsMean: number) {
    this.thinkMsMean = thinkMsMean;
    this.#surroundings = surroundings;
    this.#random = random;
    this.#port = new CallPort(name, surroundings, random, TIMEOUTS_MS);
  }

  step(): Promise<boolean> {
    return this.check(this.#random.pick(VIEWS));
  }

  /** Returns false if the read should be tried again later. */
  async check(view: View): Promise<boolean> {
    const { facts, counts, network } = this.#surroundings;
    const beganAtMs = network.time.nowMs;
    const result = await this.#read(view).catch((thrown: unknown) => {
      if (thrown instanceof RingfoldError) return thrown;
      throw thrown;
    });
    const read = { beganAtMs, endedAtMs: network.time.nowMs };
    if (!(result instanceof RingfoldError)) {
      checkViewAnswer(facts, view, result, read);
      counts['answer of a view']++;
      if (view.kind === 'sums' && result.length > 0) counts['answer with sums']++;
      if (view.aggregateType === 'usage' && this.#hasLongStream) counts['answer with a truncated stream']++;
      return true;
    }
    if (result.retryable || result.code === 'CANCELLED') {
      this.lastError = result;
      return false;
    }
    const reason = checkViewFailure(facts, view, result, read);
    counts[`failure for ${reason}`]++;
    return reason !== 'a model without the view';
  }

  get #hasLongStream(): boolean {
    return this.#surroundings.facts.customers.some(
      ({ aggregateType, changes }) =>
        aggregateType === 'usage' && changes.at(-1)!.events.length >= TRUNCATED_FROM_LENGTH,
    );
  }

  async #read(view: View): Promise<Mark[]> {
    if (isProjection(view)) {
      const { entries } = await this.#port.call('readProjection', { ...ALL_KEYS, projection: view.name });
      return entries.flatMap(({ key, value }) => marksIn(JSON.parse(utf8Text(value)), String(key)));
    }
    if (view.kind === 'sums') return await this.#readSums(view);
    if (view.kind === 'state' && this.#random.chance(0.5)) return await this.#readCounts(view);
    const { customers, nextPageToken } = await this.#port.call('find', { ...ALL_KEYS, index: view.name });
    assert(nextPageToken === '', 'an index fits into one page');
    return customers.flatMap(({ key, customerId }) => marksIn(String(key), customerId));
  }

  async #readSums({ name, aggregateType }: View): Promise<Mark[]> {
    const own = this.#surroundings.facts.customers.filter((one) => one.aggregateType === aggregateType);
    const { totals } = await this.#port.call('readTotals', { ...ALL_KEYS, index: name });
    return totals.flatMap((total) => {
      const [version] = total.key as number[];
      const marks = marksInSum(total.sum!, version!, own);
      if (marks.length !== total.customers || total.sum! < 0)
        throw new Violation(
          'views-right',
          `the count and the sum of ${name} disagree: ${JSON.stringify(total)}`,
        );
      return marks;
    });
  }

  /** A key has the id of an event, which begins with that of its customer. */
  async #readCounts({ name }: View): Promise<Mark[]> {
    const { totals } = await this.#port.call('readTotals', { ...ALL_KEYS, index: name });
    const keys = totals.flatMap(({ key, customers }) => Array<string>(customers).fill(String(key)));
    return keys.flatMap((key) => marksIn(key, key.split(/[:-]/)[1]!));
  }
}
