import { buyerNames } from '../../core/shop/buyer-emails.js';
import type { Identifier } from '../../core/shop/people.js';
import { readEmail } from '../../core/shop/profile/fields.js';
import { CUSTOMER_ID, EMAIL, isJunk, normalized } from '../identity/identifiers.js';
import { Rejection } from '../write-keys/rejections.js';
import { isFields, type Message } from './message.js';
import { type OrderMessage, orderNameOf, readOrder } from './order-message.js';
import { readTraits, type Traits } from './traits.js';
import { onlyActivity, type Warning } from './warnings.js';

/** A message, and what its key allows it to mean. */
export interface TrackedMessage {
  readonly message: Message;
  readonly identifiers: readonly Identifier[];
  /** As in `IdentifyRequest`. With either flag, the message cannot bring a removed person back. */
  readonly isPassive: boolean;
  readonly isRepeatable?: boolean;
  /**
   * The earliest time that the message's data may be from. The message is suppressed unless this is after its person's
   * removal.
   */
  readonly earliestAtMs: number;
  /**
   * The time of its traits or its update, if `BatchTimes` has moved it behind an earlier message with the same
   * timestamp.
   */
  readonly asOfMs?: number;
  /** Whether the sender is a guest who is identified by the email address in the message's context. */
  readonly isFromContext?: boolean;
  readonly traits?: Traits;
  readonly order?: OrderMessage;
  /** Why a message about an order is only activity. */
  readonly warning?: Warning;
  /** A customer id or an anonymous id, which belongs to the same person. */
  readonly previousId?: string;
}

/**
 * Interprets a browser's message. Anybody can read a browser's key, so the message is stored only as activity, and its
 * only identifier besides `userId` is a device.
 */
export function fromBrowser(message: Message): TrackedMessage {
  const identifiers = deviceOf(message.previousId ?? message.anonymousId);
  return { message, identifiers, isPassive: true, earliestAtMs: message.occurredAtMs };
}

/** @param canKeepMessages whether a message can wait for its order. @throws Rejection */
export function fromServer(message: Message, canKeepMessages: boolean): TrackedMessage {
  const { type, data } = message;
  const identifiers = deviceOf(message.anonymousId);
  // Take the earlier of the corrected and the stated time. A request that is sent again unchanged looks like one from a
  // slow clock, so its corrected time is too late.
  const earliestAtMs = Math.min(message.occurredAtMs, message.statedAtMs ?? message.occurredAtMs);
  // Without a time, the retry of a removed person's old message looks like a new one.
  const isUndated = message.statedAtMs === undefined;
  if (type === 'identify') {
    const traits = readTraits(data);
    const { email, phone } = traits.profile;
    if (email !== undefined) identifiers.push({ kind: 'email', value: email });
    if (phone) identifiers.push({ kind: 'phone', value: phone });
    // As in a report, only the time of registration can bring a removed person back. The message's own time cannot,
    // because a nightly sync sends old records with new timestamps.
    const { createdAtMs = earliestAtMs } = traits;
    const isPassive = traits.namesRegistration
      ? traits.createdAtMs === undefined || (isUndated && createdAtMs > earliestAtMs)
      : isUndated;
    return {
      message,
      identifiers,
      isPassive,
      isRepeatable: !traits.namesRegistration,
      earliestAtMs: Math.min(earliestAtMs, createdAtMs),
      traits,
    };
  }
  const guestEmail = guestEmailOf(message);
  if (guestEmail !== undefined) identifiers.push({ kind: EMAIL, value: guestEmail });
  const { order, warning } = orderIn(message, canKeepMessages);
  // `link` has no guard against placeholders, so a customer named `guest` would join everybody.
  const isNobody = isJunk({ kind: CUSTOMER_ID, value: message.previousId ?? '' });
  const previousId = isNobody ? undefined : message.previousId;
  return {
    message,
    identifiers,
    isPassive: isUndated || order?.action !== 'completed',
    earliestAtMs,
    isFromContext: guestEmail !== undefined,
    order,
    warning,
    previousId,
  };
}

export function hasUser({ userId = '' }: Message): boolean {
  return !isJunk({ kind: CUSTOMER_ID, value: userId });
}

/** A device may be somebody else's, so without a user id the address in the context says whose message it is. */
export function guestEmailOf(message: Message): string | undefined {
  const traits = message.context?.traits;
  if (!isFields(traits)) return undefined;
  const { address: value } = buyerNames({ hasAccount: hasUser(message), contact: readEmail(traits.email) });
  return isJunk(normalized({ kind: EMAIL, value })) ? undefined : value;
}

function orderIn(message: Message, canKeepMessages: boolean): Pick<TrackedMessage, 'order' | 'warning'> {
  const name = message.type === 'track' ? orderNameOf(message.name) : undefined;
  if (name === undefined) return {};
  if (name.isAlsoActivity && !canKeepMessages)
    return {
      warning: onlyActivity('add the event order-reported to your own model'),
    };
  try {
    return { order: readOrder(name, message.data) };
  } catch (thrown) {
    if (name.isAlsoActivity && thrown instanceof Rejection) return { warning: onlyActivity(thrown.detail) };
    throw thrown;
  }
}

/**
 * Returns the message's turn in identifying a batch. An order or a registration is first, because it may bring a removed
 * person back, whose other messages then belong to the new customer. Passive messages are last, because they make no user.
 */
export function turnOf({ isPassive, isRepeatable }: TrackedMessage): number {
  return isPassive ? 2 : isRepeatable ? 1 : 0;
}

/** Whether the message only adds an event to `activity`. */
export function isActivity({ traits, order, previousId }: TrackedMessage): boolean {
  return traits === undefined && order === undefined && previousId === undefined;
}

/** Returns a text that is equal for messages with the same ids and identifiers, and the same kind of key. */
export function senderOf(
  { message: { userId = '' }, identifiers, isFromContext }: TrackedMessage,
  isBrowser: boolean,
): string {
  let name = `${isBrowser ? 'b' : isFromContext ? 'c' : 's'}${userId.length} ${userId}`;
  for (const { kind, value } of identifiers) name += `${kind} ${value.length} ${value}`;
  return name;
}

function deviceOf(anonymousId: string | undefined): Identifier[] {
  return anonymousId === undefined ? [] : [{ kind: 'anonymous', value: anonymousId }];
}
