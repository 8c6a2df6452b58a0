/**
 * A customer's marks end with it, so the removal of a whole customer first settles its sales if one is marked. The
 * removal of the stream `customer` does not, so that a partition that stays down cannot block an erasure. A mark for
 * consents holds up no removal, because the removal weighs the remaining customers itself.
 *
 * A removal must keep its place among its customer's writes. So later writes wait while the marks are read and the
 * consents are decided. They cannot wait while the sales are settled, because that work writes to the customer too.
 */
import type { Submitter } from '../../api/call.js';
import { CUSTOMER } from '../../core/access/caller.js';
import { watchCaller } from '../../core/call-end.js';
import type {
  CallContext,
  CustomerStore,
  RemoveRequest,
  RemoveResult,
  WriteRequest,
} from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { messageForLog } from '../../core/model/failure-for-log.js';
import { stateOf } from '../../core/model/stored-json.js';
import { KeyedQueue } from '../../lib/async/keyed-queue.js';
import type { Reply } from '../../lib/async/reply.js';
import { InnerContext } from '../base/reserved-streams.js';
import { isSaleMark, Marks, saleMarks } from '../identity/sale-marks.js';
import type { IdentityServices } from '../identity/services.js';
import { statedTimes } from '../identity/stated-times.js';
import type { RemovalCleanup } from '../people/removal-cleanup.js';
import type { PeekState } from '../profiles/room-check.js';
import type { SaleSettler } from './sale-settler.js';
import { settleRemoved } from './settle-before-removal.js';

interface RemovalParts {
  /** The calls of this node, which owns the customer if the removal succeeds. */
  readonly local: Pick<CustomerStore, 'get'>;
  readonly peek: PeekState;
  readonly remove: Submitter<RemoveRequest, RemoveResult>;
  readonly cleanup: RemovalCleanup;
  readonly settler: SaleSettler;
  readonly services: IdentityServices;
}

export class MarkedRemovals {
  readonly #parts: RemovalParts;
  readonly #marks: Marks;
  /** A customer is busy while its removal is being prepared, and until the writes behind that are submitted. */
  readonly #turns = new KeyedQueue();

  constructor(parts: RemovalParts) {
    this.#parts = parts;
    this.#marks = new Marks(parts.services);
  }

  readonly remove: Submitter<RemoveRequest, RemoveResult> = {
    submit: (request, context, reply) => {
      const { aggregateType = CUSTOMER } = request;
      if (aggregateType !== CUSTOMER) this.inOrder(this.#parts.remove).submit(request, context, reply);
      else this.#remove(request, context, reply).catch((thrown) => reply.reject(thrown));
    },
  };

  /** Keeps the writes from overtaking a removal of their customer. */
  inOrder<Request extends { readonly customerId: string }, Result>(
    writes: Submitter<Request, Result>,
    mayOvertake?: (request: Request) => boolean,
  ): Submitter<Request, Result> {
    const submitInTurn = (request: Request, context: CallContext, reply: Reply<Result>): void => {
      const task = async () => writes.submit(request, context, reply);
      this.#inTurn(request.customerId, context, task).catch((thrown) => reply.reject(thrown));
    };
    const submit = (request: Request, context: CallContext, reply: Reply<Result>): void => {
      if (!this.#turns.isBusy(request.customerId) || mayOvertake?.(request))
        writes.submit(request, context, reply);
      else submitInTurn(request, context, reply);
    };
    return { submit };
  }

  #inTurn<Result>(customerId: string, context: CallContext, task: () => Promise<Result>): Promise<Result> {
    return this.#turns.run(customerId, task, watchCaller(context, this.#parts.services.clock));
  }

  /** Most customers never had a mark, which their row shows at once. */
  #mayBeMarked(customerId: string): boolean {
    try {
      const cached = this.#parts.peek(customerId, saleMarks.type);
      return cached === undefined || cached.state !== undefined || cached.laterEventCount > 0;
    } catch {
      // This copy serves nothing, and the removal has the right error for that.
      return false;
    }
  }

  async #remove(request: RemoveRequest, context: CallContext, reply: Reply<RemoveResult>) {
    const { customerId, aggregateType } = request;
    const submit = async () => {
      const finish = await this.#parts.cleanup.prepare(request, context);
      this.#parts.remove.submit(request, context, {
        resolve: (result) => void finish().then(() => reply.resolve(result)),
        reject: (error) => reply.reject(error),
      });
    };
    const mustSettle = await this.#inTurn(customerId, context, async () => {
      const mayBeMarked = aggregateType === undefined && this.#mayBeMarked(customerId);
      if (mayBeMarked && (await this.#hasMarkedSale(customerId, context))) return true;
      await submit();
      return false;
    });
    if (!mustSettle) return;
    await this.#settle(customerId, context);
    await this.#inTurn(customerId, context, submit);
  }

  async #hasMarkedSale(customerId: string, { principal, deadlineMs }: CallContext): Promise<boolean> {
    try {
      const found = await this.#parts.local.get(
        { customerId, aggregateType: saleMarks.type, consistency: 'linearizable', sessionToken: '' },
        { principal, deadlineMs },
      );
      return found.status === 'found' && stateOf(saleMarks, found).open.some(isSaleMark);
    } catch (thrown) {
      if (RingfoldError.from(thrown).retryable) throw thrown;
      // Nobody can finish marks that cannot be read.
      return false;
    }
  }

  async #settle(customerId: string, { principal, deadlineMs, signal }: CallContext) {
    const { settler, services } = this.#parts;
    // The other half of the time is for the removal, or for the error to reach the caller.
    const halfwayMs = (services.clock.monotonicMs() + deadlineMs) / 2;
    const context = new InnerContext({ principal, deadlineMs: halfwayMs, signal });
    try {
      await settleRemoved({ settler, marks: this.#marks }, customerId, [customerId], context);
    } catch (thrown) {
      throw new RingfoldError(
        'UNAVAILABLE',
        `the customer is not removed, because it has an unfinished sale: ${messageForLog(RingfoldError.from(thrown))}. ` +
          'Try again later. To leave the sale unfinished, first remove only its stream customer (--aggregate customer)',
        { cause: thrown },
      );
    }
  }
}

/** Such a write does not wait for a removal, or the removals of two linked customers would wait for each other. */
export function storesProfile({ streams }: WriteRequest): boolean {
  return streams.some(({ aggregateType }) => aggregateType === statedTimes.type);
}
