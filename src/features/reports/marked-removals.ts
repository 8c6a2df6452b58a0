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
  /** The later writes of each customer whose removal is being prepared. */
  readonly #waiting = new Map<string, (() => void)[]>();

  constructor(parts: RemovalParts) {
    this.#parts = parts;
    this.#marks = new Marks(parts.services);
  }

  readonly remove = this.inOrder<RemoveRequest, RemoveResult>({
    submit: (request, context, reply) => {
      const { aggregateType = CUSTOMER } = request;
      if (aggregateType !== CUSTOMER) this.#parts.remove.submit(request, context, reply);
      else this.#remove(request, context, reply).catch((thrown) => reply.reject(thrown));
    },
  });

  /** Keeps the writes from overtaking a removal of their customer. */
  inOrder<Request extends { readonly customerId: string }, Result>(
    writes: Submitter<Request, Result>,
    mayOvertake?: (request: Request) => boolean,
  ): Submitter<Request, Result> {
    const submit = (request: Request, context: CallContext, reply: Reply<Result>): void => {
      const waiting = this.#waiting.size === 0 ? undefined : this.#waiting.get(request.customerId);
      if (waiting === undefined || mayOvertake?.(request)) writes.submit(request, context, reply);
      else
        waiting.push(() => {
          try {
            submit(request, context, reply);
          } catch (thrown) {
            reply.reject(thrown);
          }
        });
    };
    return { submit };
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

  async #remove(request: RemoveRequest, context: CallContext, reply: Reply<RemoveResult>, isSettled = false) {
    const { customerId, aggregateType } = request;
    const mayBeMarked = !isSettled && aggregateType === undefined && this.#mayBeMarked(customerId);
    const waiting: (() => void)[] = [];
    this.#waiting.set(customerId, waiting);
    try {
      if (!mayBeMarked || !(await this.#hasMarkedSale(customerId, context))) {
        const finish = await this.#parts.cleanup.prepare(request, context);
        return this.#parts.remove.submit(request, context, {
          resolve: (result) => void finish().then(() => reply.resolve(result)),
          reject: (error) => reply.reject(error),
        });
      }
    } finally {
      this.#waiting.delete(customerId);
      for (const submit of waiting) submit();
    }
    await this.#settle(customerId, context);
    const submit = () =>
      void this.#remove(request, context, reply, true).catch((thrown) => reply.reject(thrown));
    this.inOrder({ submit }).submit(request, context, reply);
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
