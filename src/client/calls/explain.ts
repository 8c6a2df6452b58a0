import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import { checkCustomerId } from '../../core/check-names.js';
import type { ExplainRequest } from '../../core/customer-store.js';
import { parsePath } from '../../core/model/path-text.js';
import { checkArray, checkText, invalid, revisionNumber, shown } from '../check-arguments.js';
import type { ExplainOptions, Explanation } from '../types.js';
import { answer } from './answer.js';
import { aggregateType } from './append-request.js';
import { CALL_OPTIONS } from './check-request.js';
import { parsedJson } from './json-bytes.js';
import { recordedEvent } from './results.js';
import type { UnaryCall } from './unary-call.js';

const EXPLAIN_OPTIONS = [...CALL_OPTIONS, 'aggregate', 'atRevision'];

/** Implements `Client.explain`. */
export async function explain<Value>(
  call: UnaryCall,
  customerId: string,
  path: string | readonly (string | number)[],
  options: ExplainOptions,
): Promise<Explanation<Value>> {
  const { value, events, revision } = await call(
    CUSTOMER_STORE_SERVICE.explain,
    options,
    () => explainRequest(customerId, path, options),
    { known: EXPLAIN_OPTIONS, routingKey: customerId, followsOwner: true },
  );
  return answer({
    value: value.length === 0 ? undefined : (parsedJson(value, 'a value') as Value),
    events: events.map(recordedEvent),
    revision: BigInt(revision),
  });
}

/** @throws INVALID_ARGUMENT */
export function explainRequest(
  customerId: string,
  path: string | readonly (string | number)[],
  { aggregate, atRevision }: ExplainOptions,
): ExplainRequest {
  checkText(customerId, 'the customer id');
  checkCustomerId(customerId);
  return {
    customerId,
    aggregateType: aggregateType(aggregate),
    path: typeof path === 'string' ? parsePath(path) : fieldsOf(path),
    atRevision: atRevision === undefined ? undefined : revisionNumber(atRevision, 'atRevision'),
  };
}

function fieldsOf(path: readonly (string | number)[]): string[] {
  checkArray(path, 'the path');
  return path.map((field) => {
    if (typeof field === 'string' || Number.isSafeInteger(field)) return String(field);
    throw invalid(`the members of a path must be strings or whole numbers, not ${shown(field)}`);
  });
}
