import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { checkedArguments, invalid, shown, timeTextOf } from '../check-arguments.js';
import type { Identifiers } from '../people-types.js';
import type { Order, Report, ReportCalls, ReportResult } from '../report-types.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import { callOwner } from '../transport/owner-calls.js';
import type { CallOptions } from '../types.js';
import { CALL_OPTIONS, checkRequest } from './check-request.js';
import { whoOf } from './people.js';
import { publicOrder } from './public-order.js';
import { type UnaryCall, unaryCall } from './unary-call.js';

const CALLS = CUSTOMER_STORE_SERVICE;
/** The depth of `order.items[0].price.amountMinor`. */
const FIELD_DEPTH_MAX = 5;

/** Any node answers these calls. Each goes to the owner of the customer that it names. */
export class ReportClient implements ReportCalls {
  readonly #nodes: ClusterConnections;
  readonly #deadlineMs: number;
  readonly #call: UnaryCall;
  readonly #onChange: (customerId: string) => void;

  /** @param onChange is called for each customer that a report is known to concern */
  constructor(nodes: ClusterConnections, deadlineMs: number, onChange: (customerId: string) => void) {
    this.#nodes = nodes;
    this.#deadlineMs = deadlineMs;
    this.#call = unaryCall(nodes, deadlineMs);
    this.#onChange = onChange;
  }

  async report(report: Report, options: CallOptions = {}): Promise<ReportResult> {
    let name = '';
    const checked = checkRequest(options, CALL_OPTIONS, this.#deadlineMs, () => {
      if (typeof report !== 'object' || report === null)
        throw invalid(`the report must be an object, not ${shown(report)}`);
      const sent = sendable(report, []) as Report;
      name = String(report.customerId || report.email);
      return CALLS.report.requestSerialize({ report: sent });
    });
    try {
      const result = await callOwner(this.#nodes, name, 'report', checked, (answer) => answer);
      this.#onChange(result.customerId);
      return result;
    } finally {
      this.#onChange(name);
    }
  }

  async orders(given: string | Identifiers, options: CallOptions = {}): Promise<Order[]> {
    const who = checkedArguments(() => whoOf(given));
    const name = typeof who === 'string' ? who : who.value;
    const orders: Order[] = [];
    let pageToken = '';
    do {
      const request = () => ({ who, limit: LIMITS.pageItemsMax, pageToken });
      const page = await this.#call(CALLS.listOrders, options, request, { routingKey: name });
      if (page.isPartial) throw notRetained(page.personId);
      orders.push(...page.orders.map(publicOrder));
      pageToken = page.nextPageToken;
    } while (pageToken !== '');
    return orders;
  }
}

/**
 * Refuses values that JSON cannot carry. NaN and an invalid Date would become null, which the node takes for an absent
 * field. The node checks everything else. Temporal values become texts that the node reads, in a copy.
 */
function sendable(value: unknown, path: readonly string[]): unknown {
  const isNumeric = typeof value === 'number' || value instanceof Date;
  if (isNumeric ? !Number.isFinite(Number(value)) : ['bigint', 'function', 'symbol'].includes(typeof value))
    throw invalid(
      `the report's ${path.join('.')} must not be ${isNumeric ? shown(value) : `a ${typeof value}`}`,
    );
  if (typeof value !== 'object' || value === null || path.length === FIELD_DEPTH_MAX) return value;
  const text = timeTextOf(value, `the report's ${path.join('.')}`);
  if (text !== undefined) return text;
  let copy: object | undefined;
  for (const [name, inner] of Object.entries(value)) {
    const sent = sendable(inner, [...path, name]);
    if (sent === inner) continue;
    copy ??= Array.isArray(value) ? [...value] : { ...value };
    Reflect.set(copy, name, sent);
  }
  return copy ?? value;
}

function notRetained(personId: string): RingfoldError {
  const message = `retention has dropped the oldest events of ${shown(personId)}, so its orders cannot be listed: take the sums from its state`;
  return new RingfoldError('INVALID_ARGUMENT', message, { details: { reason: 'retention' } });
}
