import { isViolation } from '../../core/model/constraints.js';
import type { RemovalGuards } from '../../core/shop/guarded-write.js';
import { namesToRetract } from '../../core/shop/sales/buyer-names.js';
import type { Move, Step } from '../../core/shop/sales/moves-between-customers.js';
import { type MoveStep, nextStep } from '../../core/shop/sales/plan-sale.js';
import type { NewSaleEvent } from '../../core/shop/sales/report.js';
import { hasChangedSince } from '../../core/shop/sales/stored-sale.js';
import { writesBuiltInCustomer } from '../base/read-built-in-customer.js';
import { ANY, unchanged } from '../base/reserved-streams.js';
import { type Mark, saleMarks } from '../identity/sale-marks.js';
import { retractNames } from './billing-names.js';
import type { SaleStreams, Stored } from './sale-streams.js';
import type { StreamLedger } from './stream-ledgers.js';

/**
 * - `blocked`: retention, a stage, a constraint or the model has refused a step.
 * - `overtaken`: another writer has changed the sale, so it needs a new plan.
 */
export type MovesEnd = 'stored' | 'blocked' | 'overtaken';

/**
 * Stores the moves of one plan, and stops at the first failure. A step is overtaken if another writer has changed the
 * sale in its stream, or a part could end up with a customer whom the order has left.
 *
 * Two writers who move an entry in opposite directions could each take it from one customer, and so lose it. So a writer
 * appends to the new holder's marks before it moves anything in. It moves an entry out only while the old holder's marks
 * are as they were when it planned. Of two such writers, at least one is overtaken.
 */
export class SaleMoves {
  /** The events that were appended for the new holders. */
  readonly events: NewSaleEvent[] = [];
  hasMovedOut = false;
  readonly #streams: SaleStreams;
  /** The revision of each customer's marks at the time of the plan. */
  readonly #marksRevisions: Map<string, number | undefined>;
  /** The revision of each stream that the plan and this writer's own steps account for. */
  readonly #revisions: Map<string, number>;
  readonly #fencedIds = new Set<string>();

  /** Call it with the plan, before anything is awaited. */
  constructor(streams: SaleStreams, planned: readonly StreamLedger[]) {
    this.#streams = streams;
    this.#revisions = new Map(planned.map(({ customerId, revision }) => [customerId, revision ?? -1]));
    this.#marksRevisions = new Map(
      planned.map(({ customerId, marksRevision }) => [customerId, marksRevision]),
    );
  }

  /** Records that the caller has stored the plan's report and a mark. The mark serves as that customer's fence. */
  recordReport(customerId: string, { appended }: Stored): void {
    this.#fencedIds.add(customerId);
    if (appended !== undefined) this.#revisions.set(customerId, appended.lastRevision);
  }

  async store(moves: readonly Move[]): Promise<MovesEnd> {
    for (let step = nextStep(moves, 'report', 'stored'); step; step = nextStep(moves, step, 'stored')) {
      const end = step.direction === 'in' ? await this.#moveIn(step, moves) : await this.step(step);
      if (end !== 'stored') return end;
    }
    return 'stored';
  }

  /** Stores steps that take entries from a customer, and give them to nobody. */
  async takeOut(steps: readonly Step[]): Promise<MovesEnd> {
    for (const step of steps) {
      const end = await this.step(step);
      if (end !== 'stored') return end;
    }
    return 'stored';
  }

  /** Repeats an earlier step. Returns whether that has appended anything. */
  async repair(step: Step): Promise<boolean> {
    const revision = this.#revisions.get(step.customerId);
    await this.step(step);
    return this.#revisions.get(step.customerId) !== revision;
  }

  /** Stores one step in a stream that exists. */
  async step(step: Step, mark?: Mark): Promise<MovesEnd> {
    try {
      return await this.#streams.untilStored(
        () => step.customerId,
        (guards) => this.#attempt(step, mark, guards),
      );
    } catch (thrown) {
      // A constraint that refuses a move must not fail the call, because the report itself is stored already.
      if (isViolation(thrown)) return 'blocked';
      throw thrown;
    }
  }

  async #attempt(
    step: Step,
    mark: Mark | undefined,
    removalGuards: RemovalGuards,
  ): Promise<MovesEnd | undefined> {
    const { customerId, report } = step;
    const { parts, context } = this.#streams;
    const stream = await this.#streams.read(customerId);
    const isFenced = report.move === 'out' && this.#marksRevisions.has(customerId);
    const revision = this.#marksRevisions.get(customerId);
    if (
      hasChangedSince(stream.ledger, step, this.#revisions.get(customerId) ?? Number.POSITIVE_INFINITY) ||
      (isFenced && stream.marksRevision !== revision)
    )
      return 'overtaken';
    if (stream.revision === undefined) return 'blocked';
    if (
      report.move === 'out' &&
      namesToRetract(stream, report.lines[0]!.id).length > 0 &&
      writesBuiltInCustomer(parts.model)
    ) {
      // The name goes first, because nothing is planned for this customer once the order has left.
      await retractNames(parts, stream, context, report.lines[0]!.id);
      return undefined;
    }
    const guards = isFenced
      ? [{ aggregateType: saleMarks.type, expected: unchanged({ revision }) }]
      : undefined;
    const stored = await this.#streams.store(stream, report, removalGuards, { guards, mark });
    if (stored === undefined) return undefined;
    if (stored.appended !== undefined) this.#revisions.set(customerId, stored.appended.lastRevision);
    if (report.move === 'in') this.events.push(...stored.events);
    const isPartial = stored.warnings.some((code) => code === 'filtered' || code === 'not-stored');
    if (stored.refusal !== undefined || isPartial) return 'blocked';
    this.hasMovedOut ||= report.move === 'out';
    return 'stored';
  }

  async #moveIn(step: MoveStep, moves: readonly Move[]): Promise<MovesEnd> {
    const streams = this.#streams;
    // Check both streams before either is written, because half a move counts the money twice.
    for (const { customerId, report } of [step, step.move.moveOut])
      if (!(await streams.wouldTake(await streams.read(customerId), report))) return 'blocked';
    return (await this.#fence(step.customerId, moves)) ? await this.step(step) : 'overtaken';
  }

  async #fence(customerId: string, moves: readonly Move[]): Promise<boolean> {
    if (!this.#marksRevisions.has(customerId) || this.#fencedIds.has(customerId)) return true;
    const { parts, context } = this.#streams;
    // A linked customer may both get and lose entries. This fence must then not hide another writer's.
    const isSource = moves.some(({ moveOut }) => moveOut.customerId === customerId);
    const expected = isSource ? unchanged({ revision: this.#marksRevisions.get(customerId) }) : ANY;
    const revision = await parts.marks.fence(customerId, expected, context);
    this.#marksRevisions.set(customerId, revision);
    this.#fencedIds.add(customerId);
    return revision !== undefined;
  }
}
