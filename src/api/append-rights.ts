import type { AppendCheck, CheckAppendsRequest, CheckAppendsResult } from '../core/append-checks.js';
import { RingfoldError } from '../core/errors.js';
import type { Filter } from './call.js';

/** Checks the right for each append by itself, as a batch does. No stage or rule sees an append that lacks it. */
export const filterAppends: Filter<CheckAppendsRequest, Promise<CheckAppendsResult>> =
  (check, access) => async (request, context) => {
    const caller = access.callerOf(context.principal);
    const refusals = request.appends.map((append): AppendCheck | undefined => {
      try {
        caller?.needForAppend(append);
        return undefined;
      } catch (thrown) {
        return { status: 'refused', error: RingfoldError.from(thrown) };
      }
    });
    const appends = request.appends.filter((_, at) => refusals[at] === undefined);
    // A caller who may append nothing here must not learn whether the stream exists.
    const result =
      appends.length === 0
        ? { lastRevision: undefined, hasEvents: false, checks: [] }
        : await check({ ...request, appends }, context);
    let next = 0;
    // As in a conflict, a removed stream looks like a new one to a caller who may not read it.
    const showsHead = result.hasEvents || (caller?.has('read', request.aggregateType) ?? true);
    return {
      ...result,
      lastRevision: showsHead ? result.lastRevision : undefined,
      checks: refusals.map((refusal) => refusal ?? result.checks[next++]!),
    };
  };
