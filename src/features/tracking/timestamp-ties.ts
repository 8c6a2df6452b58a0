import { orderKey } from '../../core/shop/sales/payment-references.js';
import { CUSTOMER_ID, nameOf, normalized } from '../identity/identifiers.js';
import { hasUser, type TrackedMessage } from './tracked-message.js';

/**
 * Keeps the order of a request's updates that have the same timestamp. PHP stamps whole seconds, and ties would be
 * decided by the values. So each update is dated a millisecond after the previous one about the same subject. The
 * result depends only on the request, so a retry gets the same times.
 */
export class BatchTimes {
  /** The latest time assigned so far, by timestamp and by the name of the update's subject. */
  readonly #bySubject = new Map<string, number>();
  /** The same for each name that an update mentions. Users who share a device do not delay each other. */
  readonly #byMention = new Map<string, number>();

  /** Call it for the messages in their order. */
  ordered(tracked: TrackedMessage): TrackedMessage {
    const names = namesOf(tracked);
    if (names === undefined) return tracked;
    const { occurredAtMs } = tracked.message;
    const after = (times: Map<string, number>, some: readonly string[]) =>
      some.map((name) => (times.get(`${occurredAtMs} ${name}`) ?? Number.NEGATIVE_INFINITY) + 1);
    // An order's own time is the date of the sale, so only its updates move.
    const asOfMs =
      tracked.order?.action === 'completed'
        ? occurredAtMs
        : Math.max(
            occurredAtMs,
            ...after(this.#bySubject, names.mentioned),
            ...after(this.#byMention, names.subject),
          );
    // Record it under the new time too, because a later message may carry that timestamp.
    for (const atMs of new Set([occurredAtMs, asOfMs])) {
      for (const name of names.subject) raise(this.#bySubject, `${atMs} ${name}`, asOfMs);
      for (const name of names.mentioned) raise(this.#byMention, `${atMs} ${name}`, asOfMs);
    }
    return asOfMs === occurredAtMs ? tracked : { ...tracked, asOfMs };
  }
}

/** Returns undefined for a message that replaces no value, or that overrides by its arrival. */
function namesOf({
  message,
  identifiers,
  traits,
  order,
}: TrackedMessage): { subject: string[]; mentioned: string[] } | undefined {
  if (order?.action === 'completed' || order?.action === 'updated') {
    const subject = [nameOf({ kind: 'order', value: orderKey(order.orderId) })];
    return { subject, mentioned: subject };
  }
  if (traits === undefined || message.statedAtMs === undefined || message.isAhead) return undefined;
  const others = identifiers.map(normalized).map(nameOf);
  if (!hasUser(message)) return { subject: others, mentioned: others };
  const user = nameOf({ kind: CUSTOMER_ID, value: message.userId! });
  return { subject: [user], mentioned: [user, ...others] };
}

function raise(times: Map<string, number>, key: string, atMs: number): void {
  times.set(key, Math.max(times.get(key) ?? atMs, atMs));
}
