import { z } from 'zod';
import { shorten } from '../../lib/text/shorten.js';
import { similarName } from '../../lib/text/similar-name.js';
import { RingfoldError } from '../errors.js';
import { compiledSchema } from './compiled-schema.js';
import { expectedFields } from './expected-fields.js';
import { type JsonValue, NotJsonError, toJson } from './json.js';
import {
  EVENT_NAME,
  EVENT_VERSION_MAX,
  type KnownEvent,
  type KnownEvents,
  knownEvent,
  upcast,
} from './known-events.js';
import type { FailedIn } from './model-fault.js';

/** These limits keep an error short, because it travels in gRPC trailers, which hold only a few kilobytes. */
const ISSUES_SHOWN_MAX = 5;
const REASON_LENGTH_MAX = 200;
const EVENT_TYPES_LENGTH_MAX = 1000;

/** The built-in aggregate that takes any event. */
export const ACTIVITY = 'activity';
/** Points newcomers to the aggregate that needs no model. The command line says it in its own terms. */
export const ACTIVITY_ADVICE = `For an event of your own aggregate, name that one. The aggregate '${ACTIVITY}' takes any event. `;

interface Issue {
  readonly path: readonly PropertyKey[];
  readonly message: string;
  /** Fields that a strict schema does not know. */
  readonly keys?: readonly string[];
  /** The type that the value should have. */
  readonly expected?: string;
}

/** Implements `Aggregate.check`. */
export function checkEvent(
  events: KnownEvents,
  type: string,
  version: number | undefined,
  data: unknown,
): { version: number; data: JsonValue } {
  const known = knownEvent(events, type, version);
  if (!known) throw unknownEvent(events, type);
  if (!events.byType.has(type)) checkUnlisted(events, known);
  const sentVersion = version ?? known.defaultVersion ?? known.version;
  try {
    const current = upcastChecked(events, known, sentVersion, data);
    return { version: known.version, data: parse(events, known, current, sentVersion) };
  } catch (thrown) {
    throw version === undefined && known.version > 1 ? withAssumedVersion(thrown, sentVersion) : thrown;
  }
}

/** Adds the assumed version to the error, because a program that names no version may have meant another one. */
function withAssumedVersion(thrown: unknown, version: number): RingfoldError {
  const { code, message, details, cause } = RingfoldError.from(thrown);
  const note = `read as version ${version}; for another, send a version or set defaultVersion in the model`;
  return new RingfoldError(code, `${message} (${note})`, { details, cause });
}

/** Checks the name and version. For a listed event they were checked with its definition. */
function checkUnlisted(events: KnownEvents, known: KnownEvent): void {
  const issue = (message: string) => invalidEvent(events, known, [{ path: [], message }]);
  if (!EVENT_NAME.test(known.type))
    throw issue('its type must be text without control characters, and without spaces at its ends');
  if (known.version > EVENT_VERSION_MAX)
    throw issue(`version ${known.version} is more than ${EVENT_VERSION_MAX}`);
}

function unknownEvent(events: KnownEvents, type: string): RingfoldError {
  const names = [...events.byType.keys()];
  const meant = similarName(type, names);
  const other = events.aggregateType === ACTIVITY ? '' : ACTIVITY_ADVICE;
  const advice =
    meant === undefined
      ? `${other}'${events.aggregateType}' has: ${shorten(names.join(', '), EVENT_TYPES_LENGTH_MAX)}`
      : `Did you mean '${meant}'?`;
  return new RingfoldError(
    'UNKNOWN_EVENT',
    `'${events.aggregateType}' has no event '${shorten(type, REASON_LENGTH_MAX)}'. ${advice}`,
    {
      details: {
        aggregate: events.aggregateType,
        eventType: shorten(type, REASON_LENGTH_MAX),
        ...(meant !== undefined && { meant }),
      },
    },
  );
}

function upcastChecked(events: KnownEvents, known: KnownEvent, version: number, data: unknown): unknown {
  if (!Number.isSafeInteger(version) || version < 1) {
    throw invalidEvent(events, known, [
      { path: [], message: `version ${version} is not a positive integer` },
    ]);
  }
  if (version > known.version) {
    throw new RingfoldError(
      'MODEL_OUTDATED',
      `event '${known.type}' of '${events.aggregateType}' has version ${version}, but the node's model knows` +
        ` it only up to version ${known.version}: start the node with the newer model first`,
      { details: { aggregate: events.aggregateType, eventType: known.type, version } },
    );
  }
  try {
    return upcast(known, version, data);
  } catch (thrown) {
    const message = `cannot be brought up from version ${version}: ${reasonOf(thrown)}`;
    throw invalidEvent(events, known, [{ path: [], message }], { failedIn: 'upcaster', cause: thrown });
  }
}

function parse(events: KnownEvents, known: KnownEvent, data: unknown, sentVersion: number): JsonValue {
  let issues: readonly Issue[];
  try {
    const parsed = compiledSchema(known.schema).safeParse(data);
    if (parsed.success) return toJson(parsed.data);
    issues = parsed.error.issues;
  } catch (thrown) {
    if (!(thrown instanceof NotJsonError)) {
      // A refinement has thrown, is asynchronous or recurses too deep.
      const message = `the schema failed: ${reasonOf(thrown)}`;
      throw invalidEvent(events, known, [{ path: [], message }], { failedIn: 'schema' });
    }
    issues = [{ path: thrown.path, message: thrown.message }];
  }
  // List the expected fields only for an event of the newest version, because the schema describes no other.
  const needsFields = sentVersion === known.version && issues.some(isAboutFields);
  throw invalidEvent(events, known, issues, { fields: needsFields ? expectedFields(known.schema) : '' });
}

/** Whether a list of the expected fields would help. It does not if the issue is just one field's wrong value. */
function isAboutFields({ path, message, keys, expected }: Issue): boolean {
  return path.length === 0 || keys !== undefined || expected === 'object' || MISSING.test(message);
}

function invalidEvent(
  events: KnownEvents,
  known: KnownEvent,
  issues: readonly Issue[],
  { fields, failedIn, cause }: { fields?: string; failedIn?: FailedIn; cause?: unknown } = {},
): RingfoldError {
  const described = issues.slice(0, ISSUES_SHOWN_MAX).map((issue) => describeIssue(issue, known));
  const more = issues.length - described.length;
  const list = [...described.map(issueText), ...(more > 0 ? [`and ${more} more`] : [])].join('; ');
  const advice = fields ? `${list.endsWith('?') ? '' : '.'} It takes ${fields}` : '';
  return new RingfoldError('INVALID_EVENT', `event '${known.type}' is not valid: ${list}${advice}`, {
    details: {
      aggregate: events.aggregateType,
      eventType: known.type,
      path: described[0]?.path ?? '',
      reason: described[0]?.reason ?? '',
      ...(failedIn && { failedIn }),
    },
    cause,
  });
}

/** Joins path and reason: `tag is missing`, but `tag: Invalid input` for zod's own messages. */
function issueText({ path, reason }: { path: string; reason: string }): string {
  if (path === '') return reason;
  return /^[a-z]/.test(reason) ? `${path} ${reason}` : `${path}: ${reason}`;
}

/** Matches zod's message for a missing field. */
const MISSING = /^Invalid input: expected .*, received undefined$/;

function describeIssue(issue: Issue, known: KnownEvent): { path: string; reason: string } {
  const reason = MISSING.test(issue.message) ? 'is missing' : shorten(issue.message, REASON_LENGTH_MAX);
  return {
    path: shorten(z.core.toDotPath(issue.path), REASON_LENGTH_MAX),
    reason: reason + meant(issue, known),
  };
}

/** Suggests the field that a misspelt name most likely means. */
function meant({ path, keys = [] }: Issue, { schema }: KnownEvent): string {
  if (path.length > 0 || !(schema instanceof z.ZodObject)) return '';
  const similar = similarName(keys[0] ?? '', Object.keys(schema.shape));
  return similar === undefined ? '' : `. Did you mean "${similar}"?`;
}

function reasonOf(thrown: unknown): string {
  return shorten(thrown instanceof Error ? thrown.message : String(thrown), REASON_LENGTH_MAX);
}
