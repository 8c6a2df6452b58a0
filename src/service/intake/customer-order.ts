import { RingfoldError } from '../../core/errors.js';
import { type CallerWatch, WaitingLine } from '../../lib/async/waiting-line.js';
import { latin1Text } from '../../lib/binary/bytes.js';

/** A request's place in the queue of its customer. Each wait fails when the request's caller goes. */
export interface Turn {
  /** If an earlier request has the same append id, resolves when all earlier requests are answered. */
  afterDuplicates(): Promise<void> | undefined;
  /** Resolves when all earlier requests are answered. Like `propose`, it fails if one of them has to be sent again. */
  alone(): Promise<void>;
  /** Calls `send` after all earlier requests have called theirs; later ones do not wait for its result. */
  propose<Result>(send: () => Promise<Result>): Promise<Result>;
}

/** Requests in their order of arrival. Each has a line of its own, in which it waits to become the first. */
type Requests = Set<WaitingLine>;

class Lane {
  /** Requests are numbered from 1. */
  lastNumber = 0;
  readonly unproposed: Requests = new Set();
  readonly unanswered: Requests = new Set();
  /** The number of unanswered requests with each append id. */
  readonly idCounts = new Map<string, number>();
  /** The requests up to this number waited behind one that failed. */
  failure: { lastNumber: number; error: RingfoldError } | undefined;
}

/** Lets a customer's requests pass their stages at the same time, and reach the log in the order of their arrival. */
export class CustomerOrder {
  private readonly lanes = new Map<string, Lane>();

  isBusy(customerId: string): boolean {
    return this.lanes.has(customerId);
  }

  /**
   * A request whose caller has gone waits for no other. It keeps its place only while `work` runs, so that `alone`
   * covers a write that is in the log.
   * @param appendId may be empty
   */
  async take<Result>(
    customerId: string,
    appendId: Uint8Array,
    watch: CallerWatch,
    work: (turn: Turn) => Promise<Result>,
  ): Promise<Result> {
    const lane = this.lanes.getOrInsertComputed(customerId, () => new Lane());
    const { unproposed, unanswered, idCounts } = lane;
    const number = ++lane.lastNumber;
    const own = new WaitingLine();
    unproposed.add(own);
    unanswered.add(own);
    const id = latin1Text(appendId);
    const isDuplicate = id !== '' && idCounts.has(id);
    idCounts.set(id, (idCounts.get(id) ?? 0) + 1);
    const isBehind = (requests: Requests) => requests.has(own) && firstOf(requests) !== own;
    const waitIn = async (requests: Requests) => {
      while (isBehind(requests)) await own.wait(watch);
    };
    const earlierFailure = () =>
      number <= (lane.failure?.lastNumber ?? 0) ? lane.failure?.error : undefined;
    const checkEarlier = () => {
      if (earlierFailure() !== undefined) throw earlierFailure();
    };
    const turn: Turn = {
      afterDuplicates: () => (isDuplicate ? waitIn(unanswered) : undefined),
      alone: () => waitIn(unanswered).then(checkEarlier),
      async propose(send) {
        if (isBehind(unproposed)) await waitIn(unproposed);
        checkEarlier();
        leave(unproposed, own);
        return await send();
      },
    };
    try {
      const result = await work(turn);
      leave(unproposed, own);
      if (isBehind(unanswered)) await waitIn(unanswered).catch(() => undefined);
      return result;
    } catch (thrown) {
      if (isBehind(unproposed)) await waitIn(unproposed);
      const error = RingfoldError.from(thrown);
      if (holdsUpOthers(error) && earlierFailure() === undefined)
        lane.failure = { lastNumber: lane.lastNumber, error: behind(error) };
      leave(unproposed, own);
      // Answers leave in order too: a node that is not the owner forwards each request when it is refused here.
      if (isBehind(unanswered)) await waitIn(unanswered);
      throw error;
    } finally {
      leave(unproposed, own);
      leave(unanswered, own);
      if (idCounts.get(id) === 1) idCounts.delete(id);
      else idCounts.set(id, idCounts.get(id)! - 1);
      if (unanswered.size === 0) this.lanes.delete(customerId);
    }
  }
}

function firstOf(requests: Requests): WaitingLine | undefined {
  return requests.values().next().value;
}

function leave(requests: Requests, own: WaitingLine): void {
  if (requests.delete(own)) firstOf(requests)?.startAll();
}

/** Whether the requests behind a failed one must fail too. Otherwise they would overtake it when it is sent again. */
function holdsUpOthers({ code }: RingfoldError): boolean {
  return code === 'STAGE_UNAVAILABLE' || code === 'UNAVAILABLE' || code === 'RESOURCE_EXHAUSTED';
}

function behind({ code, message, details, retryAfterMs }: RingfoldError): RingfoldError {
  const text = `the request waited behind another one of its customer, which failed: ${message}`;
  return new RingfoldError(code, text, { details, retryAfterMs });
}
