import { orderKey } from '../../core/shop/sales/payment-references.js';
import { ANONYMOUS, CUSTOMER_ID, nameOf } from '../identity/identifiers.js';
import type { TrackedMessage } from './tracked-message.js';

/** Messages that must be tried again. Others of the same sender or order wait for them, and so keep their order. */
export class PostponedMessages {
  readonly #names = new Set<string>();

  add(tracked: TrackedMessage): void {
    for (const name of namesOf(tracked)) this.#names.add(name);
  }

  /** Postpones the message too if it has to wait, and returns whether it does. */
  holdsBack(tracked: TrackedMessage): boolean {
    const mustWait = this.#names.size > 0 && namesOf(tracked).some((name) => this.#names.has(name));
    if (mustWait) this.add(tracked);
    return mustWait;
  }
}

function namesOf({ message: { userId }, identifiers, previousId, order }: TrackedMessage): string[] {
  const names = [...identifiers];
  if (userId !== undefined) names.push({ kind: CUSTOMER_ID, value: userId });
  if (previousId !== undefined)
    names.push({ kind: CUSTOMER_ID, value: previousId }, { kind: ANONYMOUS, value: previousId });
  if (order !== undefined) names.push({ kind: 'order', value: orderKey(order.orderId) });
  return names.map(nameOf);
}
