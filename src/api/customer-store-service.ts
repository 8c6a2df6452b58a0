import { method } from '../codec/method.js';
import { appendBatchCodec } from '../codec/wire/append.js';
import { batchGetCodec } from '../codec/wire/get.js';
import { restoreBatchCodec } from '../codec/wire/history.js';
import type { Caller } from '../core/access/caller.js';
import { CUSTOMER_STORE_SERVICE_NAME, DATA_CALLS } from './data-calls.js';
import { EXCHANGE } from './exchange.js';

/** The name of the trailer in which a failed call carries its ErrorDetail. */
export const ERROR_TRAILER = 'ringfold-error-bin';
/** The name of the header with the id of the cluster that a call is meant for. */
export const CLUSTER_HEADER = 'ringfold-cluster-id';
/** The name of the header with the id under which a node logs a request. */
export const REQUEST_ID_HEADER = 'x-request-id';
/** What a node of another cluster answers, with UNAVAILABLE. */
export const OTHER_CLUSTER = 'this node belongs to another cluster';

/**
 * The gRPC service of the data plane: a method for each call, and four methods that carry many calls at once. Those
 * four need no right, because each call in them is dispatched and checked by itself.
 */
export const CUSTOMER_STORE_SERVICE = {
  ...DATA_CALLS,
  appendBatch: {
    ...method(`/${CUSTOMER_STORE_SERVICE_NAME}/AppendBatch`, appendBatchCodec),
    rightToSend: DATA_CALLS.append.rightToSend,
  },
  batchGet: {
    ...method(`/${CUSTOMER_STORE_SERVICE_NAME}/BatchGet`, batchGetCodec),
    rightToSend: (caller: Caller) => caller.needAny('read'),
  },
  restore: {
    ...method(DATA_CALLS.restore.path, restoreBatchCodec),
    rightToSend: DATA_CALLS.restore.rightToSend,
  },
  exchange: EXCHANGE,
};
