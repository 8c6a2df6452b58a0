/** Reads one message of Segment's HTTP API. docs/reference/tracking.md lists the fields. */
import { EVENT_NAME } from '../../core/model/known-events.js';
import { type DestinationChoices, withSharedChoices } from '../../core/shop/destination-choices.js';
import { Rejection } from '../write-keys/rejections.js';
import type { AgentKind } from './crawlers.js';
import { choicesOfMessage, type SentChoices } from './message-choices.js';
import { type MessageTime, skewOf, timeOf } from './message-time.js';
import { type Repaired, repairMessage } from './repair-message.js';
import { badFields, type Warning } from './warnings.js';

export const MESSAGE_TYPES = ['identify', 'track', 'page', 'screen', 'group', 'alias'] as const;

export type MessageType = (typeof MESSAGE_TYPES)[number];

export type Fields = Readonly<Record<string, unknown>>;

export interface Message extends MessageTime {
  readonly type: MessageType;
  readonly messageId: string | undefined;
  readonly userId: string | undefined;
  readonly anonymousId: string | undefined;
  /** The id that an alias links to the user. Other messages have none. */
  readonly previousId: string | undefined;
  /** The event of `track`. Otherwise the message's type. */
  readonly name: string;
  /** The properties or traits. */
  readonly data: Fields;
  readonly context: Fields | undefined;
  readonly choices: DestinationChoices;
  /** What was repaired or left out. */
  readonly warnings: readonly Warning[];
}

/** What the messages of one request share. */
export interface Envelope {
  /** The type that the route names. Undefined in a batch. */
  readonly type: MessageType | undefined;
  /** Holds the batch's `context`. */
  readonly shared: Repaired | undefined;
  /** The batch's `integrations` and consent categories. */
  readonly sharedChoices: SentChoices | undefined;
  /** What the header `User-Agent` names. It is read only for a key that drops crawlers. */
  readonly agent: AgentKind;
  readonly isBrowser: boolean;
  readonly receivedAtMs: number;
  /** The skew of the sender's clock. Undefined if the batch has no `sentAt`; each message's own is then used. */
  readonly skewMs: number | undefined;
}

/** @throws Rejection */
export function readMessage(given: unknown, envelope: Envelope): Message {
  if (!isFields(given)) throw invalidMessage('a message must be a JSON object');
  const { fields: sent, faults: repairedFaults } = repairMessage(given);
  const type = envelope.type ?? MESSAGE_TYPES.find((known) => known === sent.type);
  if (type === undefined) throw invalidMessage(`type must be one of ${MESSAGE_TYPES.join(', ')}`);
  const { shared, receivedAtMs, isBrowser, skewMs = skewOf(sent.sentAt, receivedAtMs) } = envelope;
  const { occurredAtMs, statedAtMs, isAhead, warning } = timeOf(sent, { receivedAtMs, skewMs, isBrowser });
  const faults = repairedFaults.concat(shared?.faults ?? []);
  const own = fieldsIn(sent, 'context', faults);
  const common = shared && fieldsIn(shared.fields, 'context', faults);
  const context = common === undefined ? own : { ...common, ...own };
  const userId = type === 'alias' ? requiredIdIn(sent, 'userId') : idIn(sent, 'userId');
  const anonymousId = userId === undefined ? idIn(sent, 'anonymousId') : deviceOfUser(type, sent, faults);
  if (userId === undefined && anonymousId === undefined)
    throw new Rejection('no-identity', 'a message needs a userId or an anonymousId');
  const name = type === 'track' ? eventNameIn(sent, faults) : type;
  const data = dataOf(type, sent, context, faults);
  const warnings = warning === undefined ? [] : [warning];
  const choices = choicesIn(given, envelope.sharedChoices, faults);
  if (faults.length > 0) warnings.push(badFields(faults));
  return {
    type,
    messageId: idIn(sent, 'messageId'),
    userId,
    anonymousId,
    previousId: type === 'alias' ? previousIdIn(sent, anonymousId) : undefined,
    name,
    data,
    context: type === 'identify' && context !== undefined ? { ...context, traits: undefined } : context,
    choices,
    occurredAtMs,
    statedAtMs,
    isAhead,
    warnings,
  };
}

function choicesIn(given: Fields, shared: SentChoices | undefined, faults: string[]): DestinationChoices {
  const own = choicesOfMessage(given);
  faults.push(...own.faults, ...(shared?.faults ?? []));
  return shared === undefined ? own.choices : withSharedChoices(own.choices, shared.choices);
}

/**
 * Returns the anonymous id in a user's message, unless it may be invented. RudderStack's Go library invents an
 * anonymous id for each message that lacks one, except for `identify` and `alias`. These would soon use up a person's
 * devices. Segment's library has the same name, but sends no `channel`.
 */
function deviceOfUser(type: MessageType, sent: Fields, faults: string[]): string | undefined {
  const isRudderStackGo = sent.channel === 'server' && Object(sent.context).library?.name === 'analytics-go';
  const mayBeInvented = isRudderStackGo && type !== 'identify' && type !== 'alias';
  return mayBeInvented ? undefined : sideTextIn(sent, 'anonymousId', faults);
}

/**
 * Reads an alias's `previousId`, which is optional if there is an anonymous id. Segment's Swift library sends none
 * before the first login, and the alias then only links its device.
 */
function previousIdIn(sent: Fields, anonymousId: string | undefined): string | undefined {
  return anonymousId === undefined ? requiredIdIn(sent, 'previousId') : idIn(sent, 'previousId');
}

function eventNameIn(sent: Fields, faults: string[]): string {
  const name = requiredIdIn(sent, 'event').trim();
  if (EVENT_NAME.test(name)) return name;
  faults.push('event has invisible characters, which were replaced');
  return name
    .replace(/\p{Cf}/gu, '')
    .replace(/[\s\p{C}]+/gu, ' ')
    .trim();
}

function dataOf(type: MessageType, sent: Fields, context: Fields | undefined, faults: string[]): Fields {
  switch (type) {
    case 'track':
      return fieldsIn(sent, 'properties', faults) ?? {};
    case 'page':
    case 'screen':
      return {
        name: sideTextIn(sent, 'name', faults),
        category: sideTextIn(sent, 'category', faults),
        ...fieldsIn(sent, 'properties', faults),
      };
    case 'identify':
      // RudderStack's libraries send the traits in the context.
      return { ...(context && fieldsIn(context, 'traits', faults)), ...fieldsIn(sent, 'traits', faults) };
    case 'group':
      return { ...fieldsIn(sent, 'traits', faults), groupId: requiredIdIn(sent, 'groupId') };
    case 'alias':
      // Store no `previousId`: the link records it, and a removal of that customer must leave no copy of its id.
      return {};
  }
}

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function fieldsIn(fields: Fields, name: string, faults: string[]): Fields | undefined {
  const value = fields[name];
  if (isFields(value)) return value;
  // PHP writes an empty object as an empty list.
  const isEmpty = value == null || (Array.isArray(value) && value.length === 0);
  if (!isEmpty) faults.push(`${name} is not a JSON object, and was left out`);
  return undefined;
}

/** Reads a field that the message can do without. */
function sideTextIn(fields: Fields, name: string, faults: string[]): string | undefined {
  const value = fields[name];
  if (value == null || Number.isSafeInteger(value) || (typeof value === 'string' && value.isWellFormed()))
    return idIn(fields, name);
  faults.push(`${name} is not readable text, and was left out`);
  return undefined;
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
