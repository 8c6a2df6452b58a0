/**
 * Changes a customer in three steps: reads it at one moment, calls a pure `decide`, and writes at the revisions that it
 * has read. A sale chooses among the ledgers of several customers, so it has its own append.
 */

import type { CallContext, StreamEvents, WriteRequest, WriteResult } from '../../core/customer-store.js';
import { unlessConflict, untilDecided } from '../../core/retry-budget.js';
import type { Recipient } from '../../core/shop/guarded-write.js';
import { assert } from '../../lib/assert.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import type { Reading } from './reading/reading.js';
import type { Readings } from './reading/readings.js';
import { unchanged } from './reserved-streams.js';

/** What a decision about one customer depends on. */
export interface Wanted<Input> {
  /** The streams that the decision may append to. Their states come with the first call to the owner. */
  readonly aggregateTypes: readonly string[];
  /** Reads the input of the decision. It may run several times, so it must not write. */
  read(reading: Reading): Promise<Input>;
}

/** The events for one stream. Only a stream that was not read has `expected`. */
export type StreamChange = Omit<StreamEvents, 'expected'> & Partial<StreamEvents>;

/** One atomic write. Without streams, nothing is written. */
export interface Change
  extends Omit<Recipient, 'customerId'>,
    Partial<Pick<WriteRequest, 'appendId' | 'isImported' | 'skipsRules'>> {
  readonly streams: readonly StreamChange[];
}

export const NO_CHANGE: Change = { streams: [] };

/** The input of a decision, read at one moment. */
export interface Snapshot<Input> {
  readonly input: Input;
  /** Writes the change. Returns undefined if one of its streams has changed since it was read. @throws as `write` */
  write(change: Change): Promise<WriteResult | undefined>;
}

/** Changes a customer's streams depending on what they hold. */
export class Updates {
  readonly #readings: Readings;

  constructor(readings: Readings) {
    this.#readings = readings;
  }

  /**
   * Reads at one moment, calls the pure `decide`, and writes its change at the revisions that were read. It starts over
   * if another call was faster. `written` is undefined if the change had no streams.
   * @throws as `write`, but UNAVAILABLE in place of REVISION_CONFLICT
   */
  update<Input, Decision extends Change>(
    customerId: string,
    wanted: Wanted<Input>,
    decide: (input: Input) => Decision,
    context: CallContext,
  ): Promise<{ decision: Decision; written?: WriteResult }> {
    return untilDecided('the customer', context, async () => {
      const snapshot = await this.read(customerId, wanted, context);
      const decision = decide(snapshot.input);
      if (decision.streams.length === 0) return { decision };
      const written = await snapshot.write(decision);
      return written && { decision, written };
    });
  }

  /** The first step of `update`, for a decision about several customers. */
  read<Input>(customerId: string, wanted: Wanted<Input>, context: CallContext): Promise<Snapshot<Input>> {
    const work = async (reading: Reading): Promise<Snapshot<Input>> => {
      reading.want(...wanted.aggregateTypes.map((aggregateType) => ({ aggregateType, withState: true })));
      const input = await wanted.read(reading);
      const revisions = new Map<string, number | undefined>();
      for (const type of wanted.aggregateTypes)
        revisions.set(type, (await reading.head(customerId, type))?.lastRevision);
      return { input, write: (change) => this.#write(customerId, revisions, change, context) };
    };
    // A write checks only the revisions of the streams that it appends to, so all streams must be read at one moment.
    return untilDecided('the customer', context, async () => {
      const { result, isOfOneMoment } = await this.#readings.attempt(context, work, () => true);
      return isOfOneMoment ? result : undefined;
    });
  }

  async #write(
    customerId: string,
    revisions: ReadonlyMap<string, number | undefined>,
    change: Change,
    context: CallContext,
  ): Promise<WriteResult | undefined> {
    const { appendId = NO_BYTES, notRemovedAfter, isImported, skipsRules } = change;
    const streams = change.streams.map(({ aggregateType, events, expected }) => {
      assert(
        revisions.has(aggregateType) === (expected === undefined),
        'a stream was read or has an expectation',
      );
      return {
        aggregateType,
        events,
        expected: expected ?? unchanged({ revision: revisions.get(aggregateType) }),
      };
    });
    const request = { customerId, appendId, streams, values: [], notRemovedAfter, isImported, skipsRules };
    return await this.#readings.calls.write(request, context).catch(unlessConflict);
  }
}
