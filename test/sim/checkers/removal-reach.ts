import { type PeopleHistory, precedes, type Removal, type TrackedMessage } from '../people-history.js';

/** A node corrects a message's time only if the clocks differ by seconds. The correction includes the time in transit. */
const CORRECTED_FROM_MS = 2000;
const TRANSIT_MS_MAX = 60_000;

/** What a removal may do to a message, by the rules in docs/reference/people.md. */
export class RemovalReach {
  readonly #history: PeopleHistory;
  readonly #toleranceMs: number;

  /** @param clockErrorMs no node's clock has been further from the clients' clock */
  constructor(history: PeopleHistory, clockErrorMs: number) {
    this.#history = history;
    this.#toleranceMs = 2 * clockErrorMs + (clockErrorMs < CORRECTED_FROM_MS ? 0 : TRANSIT_MS_MAX);
  }

  /** Whether a removal may have deleted the message, or may have suppressed it. */
  mayBeMissing(message: TrackedMessage): boolean {
    return (
      this.#removalsOf(message).some((removal) => !this.#surelyFollows(message, removal)) ||
      this.#inheritedRemovalsOf(message).some((removal) => !this.#looksNewer(message, removal))
    );
  }

  /**
   * Whether a retry may store the message under a second customer. Append ids belong to a customer, and a device or an
   * address gets a new customer after a removal. A user keeps its id.
   */
  mayBeStoredAgain(message: TrackedMessage): boolean {
    if (message.userId !== undefined || message.attempts.length === 1) return false;
    return this.#removalsOf(message).some(
      (removal) => removal.kind === 'customer' || this.mayLookNewer(message, removal),
    );
  }

  /** Whether a message may have begun a new customer with this id after the removal. */
  mayReturn(customerId: string, removal: Removal): boolean {
    return [...this.#history.messages.values()].some(
      (message) =>
        message.userId === customerId &&
        (removal.kind === 'customer' || (beginsAnew(message) && this.mayLookNewer(message, removal))),
    );
  }

  /** The message and the removal get their times from different clocks. */
  mayLookNewer({ statedAtMs }: TrackedMessage, { invokedAtMs }: Removal): boolean {
    return statedAtMs + this.#toleranceMs >= invokedAtMs;
  }

  /** Whether the message must be stored although the removal names its sender. */
  #surelyFollows(message: TrackedMessage, removal: Removal): boolean {
    if (!precedes(removal, message.attempts[0]!)) return false;
    if (removal.kind === 'customer') return true;
    return beginsAnew(message) && this.#looksNewer(message, removal);
  }

  #looksNewer({ statedAtMs }: TrackedMessage, { completedAtMs }: Removal): boolean {
    return statedAtMs - this.#toleranceMs > completedAtMs;
  }

  /**
   * A user that is created with a removed person's address inherits the time of that removal. Its older messages then
   * stay out, also if they have no address.
   */
  #inheritedRemovalsOf(message: TrackedMessage): Removal[] {
    if (message.userId === undefined) return [];
    const ofUser = [...this.#history.messages.values()].filter(({ userId }) => userId === message.userId);
    // Once the message is stored, or the user surely exists, no call can create the user.
    const settling = ofUser
      .filter((one) => one === message || (one.kind !== 'alias' && this.#removalsOf(one).length === 0))
      .flatMap(({ attempts }) => attempts);
    const mayCreateUser = (other: TrackedMessage, removal: Removal) =>
      other.email !== undefined &&
      removal.names.some(isOfFamily(other.email)) &&
      this.mayLookNewer(other, removal) &&
      other.attempts.some(
        (attempt) => !precedes(attempt, removal) && !settling.some((one) => precedes(one, attempt)),
      );
    return this.#history.removals.filter(
      (removal) =>
        removal.kind === 'person' &&
        !message.attempts.some((attempt) => precedes(attempt, removal)) &&
        ofUser.some((other) => mayCreateUser(other, removal)),
    );
  }

  #removalsOf({ userId, deviceId, email }: TrackedMessage): Removal[] {
    // Any customer may hold an address, or have it in its profile.
    return this.#history.removals.filter(
      ({ kind, names }) =>
        names.includes(userId ?? deviceId!) ||
        (email !== undefined && (userId === undefined || kind === 'person') && names.some(isOfFamily(email))),
    );
  }
}

function beginsAnew({ kind, isFromBrowser, isSignUp }: TrackedMessage): boolean {
  return !isFromBrowser && (kind === 'order' || isSignUp);
}

function isOfFamily(name: string): (other: string) => boolean {
  return (other) => other.split('-')[0] === name.split('-')[0];
}
