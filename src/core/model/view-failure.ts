import { shorten } from '../../lib/text/shorten.js';
import { type ErrorDetails, RingfoldError } from '../errors.js';
import type { Index, ProjectedEvent, Projection } from './view-types.js';

const REASON_LENGTH_MAX = 300;

/** What a function of an index or projection was called for. */
export interface CalledFor {
  /** The function's name in the definition. */
  readonly functionName: string;
  /** For the message, like `customer 'ana'`. */
  readonly target: string;
  readonly details: ErrorDetails;
}

/** The error for a failure in an author's function. It affects only that index or projection. */
export function derivedFailure(
  { kind, name, version }: Pick<Index | Projection, 'kind' | 'name' | 'version'>,
  { functionName, target, details }: CalledFor,
  why: string,
  cause?: unknown,
): RingfoldError {
  const reason = shorten(why, REASON_LENGTH_MAX);
  return new RingfoldError(
    'FOLD_FAILED',
    `'${functionName}' of ${kind} '${name}' version ${version} failed for ${target}: ${reason}`,
    { details: { [kind]: name, version, ...details, reason }, cause },
  );
}

/** Describes the event that a function was called for. */
export function eventContext(event: ProjectedEvent): Omit<CalledFor, 'functionName'> {
  const { customerId, revision, type } = event;
  return {
    target: `revision ${revision} of customer '${customerId}', event '${type}'`,
    details: { customerId, revision, eventType: type },
  };
}
