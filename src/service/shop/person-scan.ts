import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../core/hash.js';
import type { KeyRange } from '../../core/key-range.js';
import type { IdSource } from '../../features/directory/dependencies.js';
import { fetchedRow, scannedFigures } from '../../features/directory/figures-at-hand.js';
import type { Figures } from '../../features/directory/sort-order.js';
import type { IdentityServices } from '../../features/identity/services.js';
import { areReady } from '../../lib/async/reply.js';
import { parseJsonBytes, utf8Bytes } from '../../lib/binary/bytes.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import { scanCustomers } from '../../partition/read/customer-scan.js';
import { movedOn } from '../../partition/split/moved-customer-error.js';
import type { Engine } from '../../ports/engine.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { damagedCopyError } from '../damaged-copy.js';
import type { OwnerWatch } from '../routing/owner-watch.js';

/** Its request and answer are JSON. */
const METHOD = 'ScanPersons';
/** Ranges scanned at a time. Each holds a page of customers in memory. */
const RANGES_AT_ONCE = 4;
const CUSTOMERS_AT_ONCE = 16;

interface Question {
  readonly range: KeyRange;
  /** The aggregates and state versions of the node that asks. An owner with others gives only ids. */
  readonly model: string;
}

interface Answer {
  readonly figures: Figures[];
  readonly ids: string[];
  readonly nextHash: number;
}

type EngineParts = Pick<Engine, 'nodeId' | 'ownership' | 'peers'>;

/** Has the owners compute the figures for the list of all persons. It goes by hashes, so a split repeats nobody. */
export class PersonScan {
  readonly #engine: EngineParts;
  readonly #partitions: LocalPartitions;
  readonly #ownerWatch: OwnerWatch;
  readonly #parts: IdentityServices;
  readonly #model: string;

  constructor(
    engine: EngineParts,
    partitions: LocalPartitions,
    ownerWatch: OwnerWatch,
    parts: IdentityServices,
  ) {
    this.#engine = engine;
    this.#partitions = partitions;
    this.#ownerWatch = ownerWatch;
    this.#parts = parts;
    this.#model = String(
      parts.model.aggregates
        .map(
          ({ type, stateVersion, codeFingerprint = '' }) =>
            `${type} ${stateVersion}${codeFingerprint && ` ${codeFingerprint}`}`,
        )
        .sort(),
    );
    engine.peers.handle(METHOD, async (bytes, principal, { deadlineMs, signal }) =>
      utf8Bytes(
        JSON.stringify(
          await this.#answer(parseJsonBytes<Question>(bytes), { principal, deadlineMs, signal }),
        ),
      ),
    );
  }

  /** Reads the pages of the scan. Undefined until this node has joined. */
  get source(): IdSource | undefined {
    if (this.#engine.ownership.map.isEmpty) return undefined;
    return (pageToken, context) => this.#page(pageToken, context);
  }

  rowAtHand(customerId: string, context: CallContext) {
    return fetchedRow(this.#parts, customerId, context);
  }

  /** Reads the next page. Its token lists the remaining hash ranges, and never leaves this node. */
  async #page(pageToken: string, context: CallContext) {
    const { map } = this.#engine.ownership;
    const ranges: KeyRange[] =
      pageToken === '' ? map.inOrder.map((number) => map.ranges[number]!) : JSON.parse(pageToken);
    const answers = await Promise.all(
      ranges.slice(0, RANGES_AT_ONCE).map((range) => this.#ask(range, context)),
    );
    const left = ranges
      .map(({ start, end }, at) => ({ start: answers[at]?.nextHash ?? start, end }))
      .filter(({ start, end }) => start < end);
    return {
      figures: answers.flatMap(({ figures }) => figures),
      ids: answers.flatMap(({ ids }) => ids),
      coveredShare: 1 - left.reduce((sum, { start, end }) => sum + end - start, 0) / HASH_SPACE_SIZE,
      nextPageToken: left.length === 0 ? '' : JSON.stringify(left),
    };
  }

  async #ask(range: KeyRange, context: CallContext): Promise<Answer> {
    const { nodeId, ownership, peers } = this.#engine;
    const question = { range, model: this.#model };
    const ownerId = ownership.ownerOf(ownership.map.numberOf(range.start)) ?? nodeId;
    try {
      if (ownerId === nodeId) return await this.#answer(question, context);
      const answer = await this.#ownerWatch.answer(ownerId, range.start, context, (watched) =>
        peers.call(ownerId, METHOD, utf8Bytes(JSON.stringify(question)), watched),
      );
      return parseJsonBytes<Answer>(answer);
    } catch (thrown) {
      if (RingfoldError.from(thrown).code !== 'NOT_OWNER') throw thrown;
      throw new RingfoldError(
        'UNAVAILABLE',
        'a partition has no owner, so the persons cannot be counted; try again',
        { cause: thrown },
      );
    }
  }

  async #answer({ range, model }: Question, context: CallContext): Promise<Answer> {
    const { customers, nextHash } = await this.#scan(range);
    if (model !== this.#model)
      return { figures: [], ids: customers.map(({ customerId }) => customerId), nextHash };
    const answer: Answer = { figures: [], ids: [], nextHash };
    const slice = new TimeSlice(this.#parts.clock, 'personCount', context);
    while (customers.length > 0) {
      const wave = customers.splice(0, CUSTOMERS_AT_ONCE);
      const found: ReturnType<typeof scannedFigures>[] = [];
      for (const customer of wave) {
        found.push(scannedFigures(this.#parts, customer, context));
        if (slice.isOver) await slice.next();
      }
      for (const [at, figures] of (areReady(found) ? found : await Promise.all(found)).entries()) {
        if (figures === undefined) answer.ids.push(wave[at]!.customerId);
        else answer.figures.push(figures);
      }
    }
    return answer;
  }

  async #scan({ start, end }: KeyRange) {
    const { ownership } = this.#engine;
    const number = ownership.map.numberOf(start);
    try {
      const scope = this.#partitions.partition(number).scope();
      if (!scope.keys.has(start)) throw movedOn();
      return await scanCustomers(scope, { start, end: Math.min(end, scope.range.end) });
    } catch (thrown) {
      throw damagedCopyError(thrown, () => ownership.hasOtherCopies(number));
    }
  }
}
