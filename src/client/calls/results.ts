import type * as domain from '../../core/customer-store.js';
import { parseKeepingDigits } from '../../lib/json/exact-json.js';
import { uuidText } from '../../lib/uuid/uuid.js';
import type { AppendResult, Lookup, RecordedEvent } from '../types.js';
import { Appended, answer, FoundLookup } from './answer.js';
import { parsedJson } from './json-bytes.js';

/** Converts results to their public form: revisions as bigint, times as Date, data as parsed values. */

/** If the client generated the append id, a repeat can only be its own retry, which is not reported. */
export function isCallersRepeat({ repeated }: { repeated: boolean }, givenId: string | undefined): boolean {
  return repeated && givenId !== undefined;
}

/** @param givenId the caller's append id */
export function appendResult(result: domain.AppendResult, givenId?: string): AppendResult {
  const { sessionToken, beganStream = false, filteredEvents } = result;
  const appended: AppendResult = new Appended(
    BigInt(result.firstRevision),
    BigInt(result.lastRevision),
    sessionToken,
    isCallersRepeat(result, givenId),
    beganStream,
  );
  if (filteredEvents !== undefined) appended.filteredEvents = filteredEvents;
  if (result.warnings !== undefined) appended.warnings = result.warnings;
  return appended;
}

/** The caller's `State` type is not checked. */
export function lookup<State>(result: domain.GetResult): Lookup<State> {
  const { sessionToken } = result;
  if (result.status === 'not_found') return { status: 'not_found', sessionToken };
  const revision = BigInt(result.revision);
  if (result.status === 'removed') return answer({ status: 'removed', revision, sessionToken });
  const { stateVersion } = result;
  const recordedAt = new Date(result.recordedAtMs);
  if (result.status === 'not_modified') {
    return answer({ status: 'not_modified', revision, stateVersion, recordedAt, sessionToken });
  }
  // Parse at once, because nearly every caller uses the state, and invalid JSON should fail the call itself. A getter
  // would nearly double the cost of a used state. On a prototype, it would also be lost in `{ ...found }`,
  // `structuredClone` and the comparisons of tests.
  const state = parsedJson(result.state, 'a state') as State;
  return new FoundLookup(state, revision, stateVersion, recordedAt, sessionToken);
}

export function recordedEvent(event: domain.RecordedEvent): RecordedEvent {
  const { customerId, type, version, metadata } = event;
  return answer({
    customerId,
    aggregate: event.aggregateType,
    revision: BigInt(event.revision),
    type,
    version,
    data: parsedJson(event.data, 'event data'),
    metadata:
      metadata.length === 0
        ? {}
        : (parsedJson(metadata, 'metadata', parseKeepingDigits) as Record<string, unknown>),
    occurredAt: new Date(event.occurredAtMs),
    isTimeGiven: event.isTimeGiven ?? false,
    recordedAt: new Date(event.recordedAtMs),
    appendId: uuidText(event.appendId),
    ...(event.actor !== undefined && { actor: event.actor }),
    ...(event.isImported && { imported: true }),
  });
}
