/** The tracked messages of the world `people`. */
import type { Prng } from '../../src/lib/numbers/prng.js';
import type { MessageKind, TrackedMessage } from './people-history.js';

export const DAY_MS = 86_400_000;
export const SECRET_PREFIX = 'secret-';
/** All ids of people begin with it, and the customers of other clients do not. */
export const FAMILY_PREFIX = 'family';

const USERS_PER_FAMILY = 3;
const SERVER_KINDS: readonly MessageKind[] = [
  'page view',
  'page view',
  'identify',
  'identify',
  'order',
  'order',
  'alias',
];

/** A few users, devices and addresses that meet only each other. All clients work on the same family, so their calls race. */
export class Family {
  readonly messages: TrackedMessage[] = [];
  readonly #name: string;

  constructor(number: number) {
    this.#name = `${FAMILY_PREFIX}${number}`;
  }

  anyUserId(random: Prng): string {
    return this.#userId(random.below(USERS_PER_FAMILY));
  }

  anyDeviceId(random: Prng): string {
    return this.#deviceId(random.below(USERS_PER_FAMILY));
  }

  /** Returns a new message. A user mostly has a device and an address to itself, and sometimes uses those of another. */
  drawMessage(random: Prng, isFromBrowser: boolean, nowMs: number): TrackedMessage {
    const kind = isFromBrowser ? 'page view' : random.pick(SERVER_KINDS);
    const user = random.below(USERS_PER_FAMILY);
    const owner = () => (random.chance(0.85) ? user : random.below(USERS_PER_FAMILY));
    const hasUser = kind === 'alias' || random.chance(isFromBrowser ? 0.4 : 0.75);
    const hasDevice = !hasUser || (kind !== 'alias' && random.chance(0.5));
    const hasEmail = kind === 'identify' && random.chance(0.7);
    const previousIds = [this.#deviceId(owner()), this.anyUserId(random)];
    const id = `${this.#name}-message${this.messages.length}`;
    const message: TrackedMessage = {
      id,
      kind,
      isFromBrowser,
      userId: hasUser ? this.#userId(user) : undefined,
      deviceId: hasDevice ? this.#deviceId(owner()) : undefined,
      email: hasEmail ? `${this.#name}-user${owner()}@example.com` : undefined,
      isSignUp: kind === 'identify' && this.messages.length % 2 === 0,
      previousId: kind === 'alias' ? random.pick(previousIds) : undefined,
      secret: kind === 'alias' ? undefined : SECRET_PREFIX + id,
      // No clock is wrong by a day, so an old message is older than every removal for every node.
      statedAtMs: random.chance(kind === 'page view' ? 0.3 : 0.7) ? nowMs - DAY_MS : nowMs,
      attempts: [],
    };
    this.messages.push(message);
    return message;
  }

  #userId(number: number): string {
    return `${this.#name}-user${number}`;
  }

  #deviceId(number: number): string {
    return `${this.#name}-device${number}`;
  }
}

/** Returns the body of a batch. As in Segment's libraries, each attempt has a new `sentAt`. */
export function batchOf(messages: readonly TrackedMessage[], nowMs: number): Record<string, unknown> {
  const batch = messages.map((message) => ({
    messageId: message.id,
    userId: message.userId,
    anonymousId: message.deviceId,
    timestamp: new Date(message.statedAtMs).toISOString(),
    ...fieldsOf(message),
  }));
  return { batch, sentAt: new Date(nowMs).toISOString() };
}

function fieldsOf({ id, kind, secret, email, previousId, isSignUp, statedAtMs }: TrackedMessage): object {
  switch (kind) {
    case 'page view':
      return { type: 'page', properties: { secret } };
    case 'identify':
      return {
        type: 'identify',
        traits: { email, secret, createdAt: isSignUp ? new Date(statedAtMs).toISOString() : undefined },
      };
    case 'order': {
      const properties = { order_id: `order-${id}`, total: 10, currency: 'EUR', secret };
      return { type: 'track', event: 'Order Completed', properties };
    }
    case 'alias':
      return { type: 'alias', previousId };
  }
}
