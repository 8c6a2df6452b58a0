import type { CallContext } from '../../core/customer-store.js';
import type { AttemptBudget } from '../../core/retry-budget.js';
import type { IdentifyRequest } from '../../core/shop/people.js';
import type { IdentityServices } from '../identity/services.js';
import { NameReads } from './name-reads.js';
import { givenNames } from './requested-identifiers.js';

interface Started {
  readonly request: IdentifyRequest;
  readonly reads: Promise<NameReads | undefined>;
}

/**
 * Lets a call begin the reads of `identify` while it checks other things. The call's next attempt of `identify` ends
 * them, whomever that is about. So they never predate a claim or a link that the same call has made.
 */
export class EarlyNameReads {
  readonly #services: IdentityServices;
  /** A call has one budget, which all its contexts share. */
  readonly #byCall = new WeakMap<AttemptBudget, Started>();

  constructor(services: IdentityServices) {
    this.#services = services;
  }

  /** It writes nothing and never fails. Call it before `forCustomer`, whose later attempts must read anew. */
  start(request: IdentifyRequest, context: CallContext): void {
    if (!context.attempts) return;
    this.#byCall.set(context.attempts, {
      request,
      reads: this.#read(request, context).catch(() => undefined),
    });
  }

  /** Returns the call's reads if they are for the same names, and forgets them in any case. */
  take(request: IdentifyRequest, { attempts }: CallContext): Started['reads'] | undefined {
    const started = attempts && this.#byCall.get(attempts);
    if (started === undefined) return undefined;
    this.#byCall.delete(attempts!);
    const { customerId, identifiers, contact } = started.request;
    const isSame =
      customerId === request.customerId && identifiers === request.identifiers && contact === request.contact;
    return isSame ? started.reads : undefined;
  }

  async #read(request: IdentifyRequest, context: CallContext): Promise<NameReads | undefined> {
    if (!(await this.#services.hiddenIds.load(context))) return undefined;
    return new NameReads(this.#services, request, givenNames(request), context);
  }
}
