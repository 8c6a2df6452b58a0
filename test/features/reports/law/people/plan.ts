/** Chooses the entrance and the rounds of each statement. */
import type { Prng } from '../../../../../src/lib/numbers/prng.js';
import { type Delivery, LATER_ROUNDS, pickRounds, REPAIR_ROUND, ROUNDS, roundsOf } from '../trial.js';
import { CHANGED_MS, DAY_MS, type Statement } from './population.js';
import { renderFile, renderLive } from './render.js';
import type { Story } from './stories.js';

const ROUNDS_AFTER_REMOVAL = LATER_ROUNDS.map((_, at) => ROUNDS.length + at);

export class Plan {
  readonly imported = new Set<Statement>();
  readonly importedPlainly = new Set<Statement>();
  readonly firstRounds = new Map<Statement, number>();
  readonly #story: Story;
  readonly #random: Prng;
  readonly #fileShare: number;
  /** A shop that has begun to import with `--identify` keeps to it. */
  readonly #firstIdentifyingRound: number;

  constructor(story: Story, random: Prng) {
    this.#story = story;
    this.#random = random;
    this.#fileShare = random.pick([0, 0.5, 0.5, 1]);
    this.#firstIdentifyingRound = random.pick([0, 0, 1, Infinity, Infinity]);
  }

  beforeRemoval(): Delivery[] {
    const random = this.#random;
    // A shuffle seldom gives the order in which things have happened, which is the usual one in a real shop.
    const isInOrder = random.chance(0.3);
    const rounds = isInOrder ? [0] : pickRounds(random);
    const planned = this.#story.statements
      .filter(({ isHeldBack }) => !isHeldBack)
      .sort((one, other) => one.asOfMs - other.asOfMs)
      .flatMap((statement) => {
        // An undated file says what is true when it is imported. So the changes come after the first round's files.
        const isChange =
          statement.asOfMs >= CHANGED_MS && this.#firstIdentifyingRound > 0 && this.#fileShare > 0;
        return roundsOf(rounds, random).map((round) => ({ statement, round: isChange ? round || 2 : round }));
      });
    for (const { statement, round } of planned)
      this.firstRounds.set(statement, Math.min(round, this.firstRounds.get(statement) ?? round));
    // Writers who race for unlinked customers may miss each other. The next statements about the sale repair that.
    const racing = planned.filter(({ round }) => ROUNDS[round] === 'at once').map((one) => one.statement);
    const raced = [...new Set(racing)].filter(
      (one) => racing.filter((other) => isSameSale(one, other)).length > 1,
    );
    const deliveries = [
      ...planned.map(({ statement, round }) => this.#delivery(statement, round)),
      ...raced.map((statement) => ({ round: REPAIR_ROUND, input: renderLive(statement) })),
    ];
    return isInOrder ? deliveries : random.shuffled(deliveries);
  }

  /** Repeats old statements among the new ones, which no export has yet. */
  afterRemoval(news: readonly Statement[]): Delivery[] {
    const random = this.#random;
    const { statements, erased } = this.#story;
    const rounds = random.pick([ROUNDS_AFTER_REMOVAL, ...ROUNDS_AFTER_REMOVAL.map((round) => [round])]);
    const repeated = statements.filter(({ owner }) => owner === erased.tag || random.chance(0.5));
    return random.shuffled([
      ...repeated.map((statement) => this.#delivery(statement, random.pick(rounds))),
      ...news.flatMap((one) => roundsOf(rounds, random).map((round) => ({ round, input: renderLive(one) }))),
    ]);
  }

  #delivery(statement: Statement, round: number): Delivery {
    const isPlain = round < this.#firstIdentifyingRound;
    const asOfMs = CHANGED_MS + (statement.asOfMs < CHANGED_MS ? -7 : 7) * DAY_MS;
    const dated = ['--identify', '--as-of', new Date(asOfMs).toISOString(), '--on-change', 'correct'];
    const options = isPlain ? [] : dated;
    const mayBeFile = !isPlain || this.#mayBeUndated(statement, round);
    const file =
      mayBeFile && this.#random.chance(this.#fileShare) ? renderFile(statement, options) : undefined;
    if (file === undefined) return { round, input: renderLive(statement) };
    this.imported.add(statement);
    if (isPlain) this.importedPlainly.add(statement);
    return { round, input: file };
  }

  /** Without a date, a stale file would undo a change of address. It must not bring an erased human back, though. */
  #mayBeUndated({ owner, asOfMs }: Statement, round: number): boolean {
    const { statements, erased } = this.#story;
    if (asOfMs >= CHANGED_MS) return false;
    if (round === 0 || (round >= ROUNDS.length && owner === erased.tag)) return true;
    return !statements.some(
      (one) => one.owner === owner && one.asOfMs >= CHANGED_MS && one.asOfMs > one.createdAtMs,
    );
  }
}

function isSameSale(one: Statement, other: Statement): boolean {
  return one.sale !== undefined && one.sale === other.sale;
}
