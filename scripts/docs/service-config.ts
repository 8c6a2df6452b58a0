/** The service configuration for stock gRPC clients (gRFC A6 and A17). docs/reference/protocol.md explains it. */
import { status } from '@grpc/grpc-js';
import { type AnyCall, methodNameOf, rowsOf } from '../../src/api/call.js';
import { CUSTOMER_STORE_SERVICE_NAME, DATA_CALLS } from '../../src/api/data-calls.js';
import { ERROR_CODES, type ErrorCode } from '../../src/core/errors.js';
import { STATUS_BY_CODE } from '../../src/server/error-mapping.js';

/** A new kind does not compile until it is listed here. */
const IS_READ: Record<AnyCall['kind'], boolean> = {
  command: false,
  long_poll: false,
  lookup: true,
  page: true,
  report: true,
  stream: true,
  scan: true,
  subscription: true,
};

/** A batch is as safe as its items. `Exchange` is missing, because it may carry a removal. */
const METHODS = { ...DATA_CALLS, appendBatch: DATA_CALLS.append, batchGet: DATA_CALLS.get };

/**
 * gRPC allows five attempts, and a node that forwards to a killed owner fails at once. So the four pauses must outlast
 * an election, even in older libraries, which wait only a random part of each. The first is also as long as the delays
 * that nodes ask for when they are full.
 */
const BACKOFF = { maxAttempts: 5, initialBackoff: '1s', maxBackoff: '8s', backoffMultiplier: 2 };

export function serviceConfig(): string {
  const service = CUSTOMER_STORE_SERVICE_NAME;
  const methods = rowsOf(METHODS)
    .filter(([, { kind, retry }]) => IS_READ[kind] || retry !== undefined)
    .map(([name]) => methodNameOf(name));
  const statuses = (Object.keys(ERROR_CODES) as ErrorCode[])
    .filter((code) => ERROR_CODES[code])
    .map((code) => status[STATUS_BY_CODE[code]]);
  const config = {
    // The default, `pick_first`, ignores health checks.
    loadBalancingConfig: [{ round_robin: {} }],
    healthCheckConfig: { serviceName: service },
    methodConfig: [
      {
        name: methods.toSorted().map((method) => ({ service, method })),
        retryPolicy: { ...BACKOFF, retryableStatusCodes: [...new Set(statuses)].toSorted() },
      },
    ],
  };
  // Each method gets one line.
  return `${JSON.stringify(config, undefined, 2).replace(/\{\s+("service":.*)\s+(.*)\s+\}/g, '{ $1 $2 }')}\n`;
}
