import { z } from 'zod';
import type { NewEvent } from '../../client/types.js';
import { similarName } from '../../lib/text/similar-name.js';
import { MomentError, parseMoment } from '../../lib/time/moment.js';

/** The fields of an event as users write it, in `append --events` and in the lines of `import`. */
export const EVENT_INPUT_SHAPE = {
  type: z.string().min(1, 'it is empty'),
  data: z.unknown().refine((data) => data !== undefined, 'it is missing'),
  version: z.int().min(1).optional(),
  // Use z.custom, because z.record would copy the metadata, which must be kept exactly as it is.
  metadata: z.custom<Record<string, unknown>>(isJsonObject, 'it should be a JSON object').optional(),
  occurredAt: z.string().transform(momentOf).optional(),
};

export const EVENT_INPUT = z.strictObject(EVENT_INPUT_SHAPE);
export type EventInput = z.infer<typeof EVENT_INPUT>;

function momentOf(text: string, context: z.RefinementCtx): Date {
  try {
    return parseMoment(text);
  } catch (thrown) {
    if (!(thrown instanceof MomentError)) throw thrown;
    context.addIssue(`it ${thrown.message}`);
    return z.NEVER;
  }
}

function isJsonObject(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Omits absent fields, so that the same event gives the same request however it was written. */
export function newEventOf({ type, data, version, metadata, occurredAt }: EventInput): NewEvent {
  const event: NewEvent = { type, data };
  if (version !== undefined) event.version = version;
  if (metadata !== undefined && Object.keys(metadata).length > 0) event.metadata = metadata;
  if (occurredAt !== undefined) event.occurredAt = occurredAt;
  return event;
}

/** Describes the first problem as `path: reason`. */
export function firstIssue(error: z.ZodError): string {
  const issue = error.issues[0];
  if (issue === undefined) return 'it is not valid';
  const path = issue.path.map(String).join('.');
  const message = issue.message.charAt(0).toLowerCase() + issue.message.slice(1);
  return `${path === '' ? message : `${path}: ${message}`}${likelyKey(issue)}`;
}

function likelyKey(issue: z.core.$ZodIssue): string {
  if (issue.code !== 'unrecognized_keys') return '';
  const similar = similarName(issue.keys[0]!, Object.keys(EVENT_INPUT_SHAPE));
  return similar === undefined ? '' : `; did you mean ${similar}?`;
}
