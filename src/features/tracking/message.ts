/** Reads one message of Segment's HTTP API. docs/reference/tracking.md lists the fields. */
import { utf8SizeBytes } from '../../lib/bytes.js';
import { TRACKING_LIMITS } from './limits.js';
import { type MessageTime, skewOf, timeOf } from './message-time.js';
import { Rejection } from './rejections.js';

export const MESSAGE_TYPES = ['identify', 'track', 'page', 'screen', 'group', 'alias'] as const;

export type MessageType = (typeof MESSAGE_TYPES)[number];

export type Fields = Readonly<Record<string, unknown>>;

export interface Message extends MessageTime {
  readonly type: MessageType;
  readonly messageId: string | undefined;
  readonly userId: string | undefined;
  readonly anonymousId: string | undefined;
  /** Only an alias has it. */
  readonly previousId: string | undefined;
  /** The event of `track`. Otherwise the message's type. */
  readonly name: string;
  /** The properties or traits. */
  readonly data: Fields;
  readonly context: Fields | undefined;
}

/** What the messages of one request share. */
export interface Envelope {
  /** The type that the route names. Undefined in a batch. */
  readonly type: MessageType | undefined;
  readonly context: Fields | undefined;
  readonly receivedAtMs: number;
  /** Undefined if the batch has no `sentAt`. Each message's own then counts. */
  readonly skewMs: number | undefined;
}

/** @throws Rejection */
export function readMessage(sent: unknown, envelope: Envelope): Message {
  if (!isFields(sent)) throw invalidMessage('a message must be a JSON object');
  checkSize(sent);
  const type = envelope.type ?? MESSAGE_TYPES.find((known) => known === sent.type);
  if (type === undefined) throw invalidMessage(`type must be one of ${MESSAGE_TYPES.join(', ')}`);
  const { receivedAtMs, skewMs = skewOf(sent.sentAt, receivedAtMs) } = envelope;
  const { occurredAtMs, statedAtMs } = timeOf(sent, skewMs, receivedAtMs);
  const own = fieldsIn(sent, 'context');
  const context = envelope.context === undefined ? own : { ...envelope.context, ...own };
  const userId = type === 'alias' ? requiredIdIn(sent, 'userId') : idIn(sent, 'userId');
  const anonymousId = idIn(sent, 'anonymousId');
  if (userId === undefined && anonymousId === undefined)
    throw new Rejection('no-identity', 'a message needs a userId or an anonymousId');
  return {
    type,
    messageId: idIn(sent, 'messageId'),
    userId,
    anonymousId,
    previousId: type === 'alias' ? requiredIdIn(sent, 'previousId') : undefined,
    name: type === 'track' ? requiredIdIn(sent, 'event').trim() : type,
    data: dataOf(type, sent, context),
    context: type === 'identify' && context !== undefined ? { ...context, traits: undefined } : context,
    occurredAtMs,
    statedAtMs,
  };
}

function dataOf(type: MessageType, sent: Fields, context: Fields | undefined): Fields {
  switch (type) {
    case 'track':
      return fieldsIn(sent, 'properties') ?? {};
    case 'page':
    case 'screen':
      return { name: idIn(sent, 'name'), category: idIn(sent, 'category'), ...fieldsIn(sent, 'properties') };
    case 'identify':
      // RudderStack's libraries send the traits in the context.
      return { ...(isFields(context?.traits) && context.traits), ...fieldsIn(sent, 'traits') };
    case 'group':
      return { ...fieldsIn(sent, 'traits'), groupId: requiredIdIn(sent, 'groupId') };
    case 'alias':
      // The link is the record of `previousId`, and a removal of that customer must leave no copy of its id.
      return {};
  }
}

function checkSize(sent: Fields): void {
  const { messageBytesMax } = TRACKING_LIMITS;
  let text: string;
  try {
    text = JSON.stringify(sent);
  } catch {
    throw invalidMessage('the message is nested too deeply');
  }
  const sizeBytes = utf8SizeBytes(text);
  if (sizeBytes > messageBytesMax)
    throw new Rejection(
      'too-large',
      `a message has at most ${messageBytesMax} bytes, this one has ${sizeBytes}`,
    );
}

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function fieldsIn(fields: Fields, name: string): Fields | undefined {
  const value = fields[name];
  if (isFields(value)) return value;
  // PHP writes an empty object as an empty list.
  if (value == null || (Array.isArray(value) && value.length === 0)) return undefined;
  throw invalidMessage(`${name} must be a JSON object`);
}

/** Returns undefined for a missing, null or empty field. @throws Rejection */
export function idIn(fields: Fields, name: string): string | undefined {
  const value = fields[name];
  if (value == null || value === '') return undefined;
  if (typeof value === 'string') return value;
  if (Number.isSafeInteger(value)) return String(value);
  throw invalidMessage(`${name} must be text or a whole number`);
}

function requiredIdIn(fields: Fields, name: string): string {
  const id = idIn(fields, name);
  if (id === undefined) throw invalidMessage(`${name} is missing`);
  return id;
}

export function invalidMessage(detail: string): Rejection {
  return new Rejection('invalid-message', detail);
}
