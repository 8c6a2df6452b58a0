import type { ExpectedRevision } from '../customer-store.js';
import { RingfoldError } from '../errors.js';

/** A revision that no stream reaches. An append that expects it stores nothing. */
export const IMPOSSIBLE_REVISION = Number.MAX_SAFE_INTEGER;

/**
 * Checks a stream against the caller's expectation. `actual` is its last revision, or undefined if it has no events.
 *
 * @returns undefined if it matches, otherwise REVISION_CONFLICT with `actualRevision` ("none" for no events) in its
 * details
 */
export function expectationFailure(
  expected: ExpectedRevision,
  actual: number | undefined,
  stream: { aggregateType: string | undefined; customerId: string },
): RingfoldError | undefined {
  if (isMet(expected, actual)) return undefined;
  return new RingfoldError(
    'REVISION_CONFLICT',
    `the ${stream.aggregateType} stream of customer ${JSON.stringify(stream.customerId)} ${found(expected, actual)}`,
    { details: { actualRevision: actual ?? 'none', expected: expectedName(expected) } },
  );
}

function isMet(expected: ExpectedRevision, actual: number | undefined): boolean {
  switch (expected.kind) {
    case 'any':
      return true;
    case 'no_stream':
      return actual === undefined;
    case 'stream_exists':
      return actual !== undefined;
    case 'exact':
      return actual === expected.revision;
  }
}

function found(expected: ExpectedRevision, actual: number | undefined): string {
  if (expected.kind !== 'exact')
    return actual === undefined ? 'has no events' : `has events already, up to revision ${actual}`;
  return actual === undefined
    ? `has no events, so it is not at revision ${expected.revision}`
    : `is at revision ${actual}, not ${expected.revision}`;
}

function expectedName(expected: ExpectedRevision): string {
  return expected.kind === 'exact' ? String(expected.revision) : expected.kind;
}
