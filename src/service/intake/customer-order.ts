import { RingfoldError } from '../../core/errors.js';
import { latin1Text } from '../../lib/binary/bytes.js';

/** A request's place in the queue of its customer. */
export interface Turn {
  /** Resolves when an earlier request with the same append id is answered. */
  readonly duplicateAnswered: Promise<void> | undefined;
  /** Resolves when all earlier requests are answered. Like `propose`, it fails if one of them has to be sent again. */
  alone(): Promise<void>;
  /** Calls `send` after all earlier requests have called theirs; later ones do not wait for its result. */
  propose<Result>(send: () => Promise<Result>): Promise<Result>;
}

interface Lane {
  /** Requests are numbered from 1. */
  lastNumber: number;
  proposed?: Promise<void>;
  answered?: Promise<void>;
  readonly answeredById: Map<string, Promise<void>>;
  /** The requests up to this number waited behind one that failed. */
  failure?: { lastNumber: number; error: RingfoldError };
}

/** Lets a customer's requests pass their stages at the same time, and reach the log in the order of their arrival. */
export class CustomerOrder {
  private readonly lanes = new Map<string, Lane>();

  isBusy(customerId: string): boolean {
    return this.lanes.has(customerId);
  }

  /** @param appendId may be empty */
  async take<Result>(
    customerId: string,
    appendId: Uint8Array,
    work: (turn: Turn) => Promise<Result>,
  ): Promise<Result> {
    const lane: Lane = this.lanes.get(customerId) ?? { lastNumber: 0, answeredById: new Map() };
    this.lanes.set(customerId, lane);
    const number = ++lane.lastNumber;
    const { proposed: earlierProposed, answered: earlierAnswered } = lane;
    const proposed = stepAfter(earlierProposed);
    const answered = stepAfter(earlierAnswered);
    lane.proposed = proposed.promise;
    lane.answered = answered.promise;
    const id = latin1Text(appendId);
    const duplicateAnswered = lane.answeredById.get(id);
    if (id !== '') lane.answeredById.set(id, answered.promise);
    const earlierFailure = () =>
      number <= (lane.failure?.lastNumber ?? 0) ? lane.failure?.error : undefined;
    const waitFor = async (earlier: Promise<void> | undefined) => {
      await earlier;
      const failure = earlierFailure();
      if (failure !== undefined) throw failure;
    };
    const propose: Turn['propose'] = async (send) => {
      await waitFor(earlierProposed);
      proposed.done();
      return await send();
    };
    try {
      return await work({ duplicateAnswered, alone: () => waitFor(earlierAnswered), propose });
    } catch (thrown) {
      await earlierProposed;
      const error = RingfoldError.from(thrown);
      if (holdsUpOthers(error) && earlierFailure() === undefined)
        lane.failure = { lastNumber: lane.lastNumber, error: behind(error) };
      throw error;
    } finally {
      proposed.done();
      // Answers leave in order too: a node that is not the owner forwards each request when it is refused here.
      await earlierAnswered;
      answered.done();
      if (lane.answeredById.get(id) === answered.promise) lane.answeredById.delete(id);
      if (lane.lastNumber === number) this.lanes.delete(customerId);
    }
  }
}

/** A promise that resolves once `done` was called and the earlier one has resolved. */
function stepAfter(earlier: Promise<void> | undefined): { promise: Promise<void>; done: () => void } {
  let done!: () => void;
  const promise = new Promise<void>((resolve) => {
    done = () => resolve(earlier);
  });
  return { promise, done };
}

/** Whether the requests behind a failed one must fail too. Otherwise they would overtake it when it is sent again. */
function holdsUpOthers({ code }: RingfoldError): boolean {
  return code === 'STAGE_UNAVAILABLE' || code === 'UNAVAILABLE' || code === 'RESOURCE_EXHAUSTED';
}

function behind({ code, message, details, retryAfterMs }: RingfoldError): RingfoldError {
  const text = `the request waited behind another one of its customer, which failed: ${message}`;
  return new RingfoldError(code, text, { details, retryAfterMs });
}
