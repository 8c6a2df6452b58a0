import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import { pathText } from '../../core/model/path-text.js';
import { eventPath, NOT_REDACTED } from '../../core/redaction.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import { revisionNumber } from '../check-arguments.js';
import type { Client, RedactOptions, RedactResult } from '../types.js';
import { CALL_OPTIONS } from './check-request.js';
import { explainRequest } from './explain.js';
import { jsonBytes } from './json-bytes.js';
import type { UnaryCall } from './unary-call.js';

const REDACT_OPTIONS = [...CALL_OPTIONS, 'aggregate', 'with'];

/** Implements `Client.redact`. A repeat changes nothing, so it retries like a read. */
export async function redact(
  call: UnaryCall,
  [customerId, revision, path, options = {}]: Parameters<Client['redact']>,
): Promise<RedactResult> {
  const placeOf = ({ aggregate }: RedactOptions) => explainRequest(customerId, path, { aggregate });
  const request = () => ({
    ...placeOf(options),
    revision: revisionNumber(revision, 'the revision'),
    replacement: options.with === undefined ? NO_BYTES : jsonBytes(options.with, 'the replacement'),
  });
  const result = await call(CUSTOMER_STORE_SERVICE.redact, options, request, {
    known: REDACT_OPTIONS,
    routingKey: customerId,
    followsOwner: true,
  });
  return { path: pathText(eventPath(placeOf(options).path)), ...result, notCovered: [...NOT_REDACTED] };
}
