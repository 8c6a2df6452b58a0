import { CUSTOMER } from '../../core/access/caller.js';
import type { CallContext } from '../../core/customer-store.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import { foldedEvent } from '../../core/model/folded-event.js';
import type { Model } from '../../core/model/model.js';
import { writingModel } from '../../core/model/rollout.js';
import type { CustomerState } from '../../core/shop/customer-state.js';
import { builtInPart, isExtensionFailure } from '../../core/shop/fold-built-in-fields.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import { type FeatureCalls, LINEARIZABLE } from './reserved-streams.js';

export interface CustomerParts {
  readonly calls: Pick<FeatureCalls, 'get' | 'read'>;
  readonly model: Model;
}

/** Whether new events go to the built-in `customer`, or to an extension of it. */
export function writesBuiltInCustomer(model: Model): boolean {
  return writingModel(model).aggregates.some((one) => one.type === CUSTOMER && hasBuiltInFields(one));
}

/**
 * Returns the built-in fields of a customer, even if an extension's fold fails. A replaced aggregate may lack them.
 * Undefined if the stream has no events.
 */
export async function currentCustomer(
  { calls, model }: CustomerParts,
  customerId: string,
  context: CallContext,
): Promise<Partial<CustomerState> | undefined> {
  const stream = { customerId, aggregateType: CUSTOMER, ...LINEARIZABLE };
  try {
    const found = await calls.get(stream, context);
    return found.status === 'found' ? parseJsonBytes(found.state) : undefined;
  } catch (thrown) {
    if (!isExtensionFailure(thrown, model.aggregate(CUSTOMER))) throw thrown;
  }
  return await foldBuiltInFields(calls, customerId, context);
}

/** As `currentCustomer`, from all events. It runs no fold of a model file. */
export async function foldBuiltInFields(
  calls: Pick<FeatureCalls, 'read'>,
  customerId: string,
  context: CallContext,
): Promise<CustomerState | undefined> {
  const stream = { customerId, aggregateType: CUSTOMER, ...LINEARIZABLE };
  const all = { ...stream, direction: 'forwards', limit: Number.POSITIVE_INFINITY } as const;
  let state: CustomerState | undefined;
  for await (const { events } of calls.read(all, context))
    for (const event of events)
      state = builtInPart.fold(state ?? builtInPart.initial, foldedEvent(event)) as CustomerState;
  return state;
}
