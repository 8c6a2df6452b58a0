/** What appends and writes share: conditions, append ids, events and revisions. */

import { checkEventCount } from '../../codec/wire/append.js';
import { checkEventType } from '../../core/check-names.js';
import type { AppendResult, ExpectedRevision, ProposedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { adviceToRepeat, WriteAttempts } from '../../core/write-outcome.js';
import { NO_BYTES, utf8Bytes } from '../../lib/binary/bytes.js';
import { keyedUuid } from '../../lib/uuid/keyed-uuid.js';
import { randomUuid } from '../../lib/uuid/random-uuid.js';
import { timedUuid, uuidText } from '../../lib/uuid/uuid.js';
import type { Call } from './operation.js';
import { invalid } from './request-input.js';
import type { NewEvent } from './schemas.js';
import { timeMsOf } from './shared-parameters.js';

export const IDEMPOTENCY_HEADER = {
  'Idempotency-Key':
    'A UUID or another unique text. Requests with the same key for a customer are applied once.',
};
export const CHANGE_HEADERS = {
  'If-Match': 'Write only if this is still the `ETag`, such as `"3"`.',
  'If-None-Match': 'With `*`, write only if the stream or value does not exist yet.',
  ...IDEMPOTENCY_HEADER,
};

export function expectationOf(call: Call): ExpectedRevision {
  const match = call.header('if-match');
  const noneMatch = call.header('if-none-match');
  if (noneMatch !== undefined) {
    if (noneMatch === '*' && match === undefined) return { kind: 'no_stream' };
    throw invalid('If-None-Match must be *, and cannot be combined with If-Match');
  }
  if (match === undefined) return { kind: 'any' };
  if (match === '*') return { kind: 'stream_exists' };
  // Accept an ETag without quotes, which shells strip, or with `W/`, which compressing proxies add.
  const digits = /^(?:W\/)?("?)(\d{1,15})\1$/.exec(match)?.[2];
  if (digits === undefined) throw invalid('If-Match must be one ETag, such as "3", or *');
  return { kind: 'exact', revision: Number(digits) };
}

/** Returns the error of a request that writes. It says if the outcome is unknown, and how to repeat the write safely. */
export function writeFailure(
  thrown: unknown,
  appendId: Uint8Array | undefined,
  text = 'Check with a GET whether it was done, before you repeat it.',
): unknown {
  if (!(thrown instanceof RingfoldError) || thrown.details.outcome === 'done') return thrown;
  const attempts = new WriteAttempts();
  return attempts.finalError(attempts.failed(thrown), () =>
    appendId === undefined ? { text } : adviceToRepeat('the Idempotency-Key', uuidText(appendId)),
  );
}

/** A write without a key gets a new append id, so that its error can name one. */
export function appendIdOf(call: Call): Uint8Array {
  call.appendId ??= appendIdOfKey(call.header('idempotency-key'));
  return call.appendId;
}

function appendIdOfKey(key: string | undefined): Uint8Array {
  if (key === undefined) return timedUuid(randomUuid(), Date.now());
  // Node.js reads each byte of a header as one character.
  const id = keyedUuid(Buffer.from(key, 'latin1'), LIMITS.appendKeyBytesMax);
  if (id === undefined) throw invalid(`Idempotency-Key must have 1 to ${LIMITS.appendKeyBytesMax} bytes`);
  return id;
}

export function proposedEvents(events: readonly NewEvent[]): ProposedEvent[] {
  checkEventCount(events.length);
  return events.map(({ type, version, data = {}, metadata, occurredAt }) => {
    checkEventType(type);
    return {
      type,
      version,
      data: jsonBytes(data),
      metadata: metadata === undefined ? NO_BYTES : jsonBytes(metadata),
      occurredAtMs: occurredAt === undefined ? undefined : timeMsOf(occurredAt, 'occurredAt'),
    };
  });
}

export function jsonBytes(parsed: unknown): Uint8Array {
  return utf8Bytes(JSON.stringify(parsed));
}

export function revisionsJson({
  firstRevision,
  lastRevision,
  filteredEvents,
  warnings,
}: Pick<AppendResult, 'firstRevision' | 'lastRevision' | 'filteredEvents' | 'warnings'>) {
  return { firstRevision, lastRevision, filteredEvents, warnings };
}
