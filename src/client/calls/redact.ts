import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import { pathText } from '../../core/model/path-text.js';
import { eventPath, NOT_REDACTED } from '../../core/redaction.js';
import { NO_BYTES } from '../../lib/bytes.js';
import { revisionNumber } from '../check-arguments.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import { callAt } from '../transport/owner-calls.js';
import { withRetries } from '../transport/retry.js';
import type { Client, RedactOptions, RedactResult } from '../types.js';
import { explainRequest } from './explain.js';
import { jsonBytes } from './json-bytes.js';
import { CALL_OPTIONS, prepareCall } from './prepared-call.js';

const REDACT_OPTIONS = [...CALL_OPTIONS, 'aggregate', 'with'];

/** Implements `Client.redact`. A repeat changes nothing, so it retries like a read. */
export async function redact(
  nodes: ClusterConnections,
  deadlineMs: number,
  [customerId, revision, path, options = {}]: Parameters<Client['redact']>,
): Promise<RedactResult> {
  const method = CUSTOMER_STORE_SERVICE.redact;
  const placeOf = ({ aggregate }: RedactOptions) => explainRequest(customerId, path, { aggregate });
  const { bounds, attempt } = prepareCall({
    options,
    known: REDACT_OPTIONS,
    deadlineMs,
    request: () =>
      method.requestSerialize({
        ...placeOf(options),
        revision: revisionNumber(revision, 'the revision'),
        replacement: options.with === undefined ? NO_BYTES : jsonBytes(options.with, 'the replacement'),
      }),
    send: (request, within) =>
      callAt(nodes, nodes.routeTo(customerId).connection, method, request, within, customerId),
  });
  const result = await withRetries(nodes, bounds, attempt);
  return { path: pathText(eventPath(placeOf(options).path)), ...result, notCovered: [...NOT_REDACTED] };
}
