import type { CallContext } from '../../src/core/customer-store.js';
import { RingfoldError } from '../../src/core/errors.js';
import type { FakeCustomerStore } from './fake-customer-store.js';

/** What happens to one attempt of a write. An error refuses it. */
export type Step = RingfoldError | 'lose the answer' | 'hang';

/** Lets `next` decide the fate of each attempt of an append or a write. Without a step, the attempt succeeds. */
export function scriptWrites(store: FakeCustomerStore, next: (customerId: string) => Step | undefined): void {
  const scripted =
    <Request extends { customerId: string }, Result>(
      call: (request: Request, context: CallContext) => Promise<Result>,
    ) =>
    async (request: Request, context: CallContext) => {
      const step = next(request.customerId);
      if (step instanceof RingfoldError) throw step;
      if (step === 'hang') await new Promise(() => {});
      const result = await call(request, context);
      if (step === undefined) return result;
      throw new RingfoldError('UNAVAILABLE', 'the answer was lost');
    };
  store.append = scripted(store.append.bind(store));
  store.write = scripted(store.write.bind(store));
}
