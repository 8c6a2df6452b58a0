import type { RestoreAnswer, RestoreStep } from '../core/backup-restore.js';
import type {
  AppendRequest,
  AppendResult,
  CustomerHistory,
  GetRequest,
  GetResult,
  RestoreResult,
} from '../core/customer-store.js';
import { LIMITS } from '../core/limits.js';
import { EXCHANGE } from './exchange.js';
import { ringfold } from './generated/messages.js';
import { type Coding, coding, methodsOf, type OrError } from './method.js';
import {
  decodeRestoreAnswer,
  decodeRestoreStep,
  encodeRestoreAnswer,
  encodeRestoreStep,
} from './restore-step.js';
import { emptyFromWire, emptyToWire } from './wire/admin-requests.js';
import * as append from './wire/append.js';
import { batchOfEncoded, itemsFromWire, resultFromWire, resultToWire } from './wire/batch.js';
import { checkItemCount } from './wire/checks.js';
import * as consume from './wire/consume.js';
import * as explain from './wire/explain.js';
import * as find from './wire/find.js';
import * as get from './wire/get.js';
import * as history from './wire/history.js';
import * as read from './wire/read.js';
import * as remove from './wire/remove.js';
import * as routes from './wire/routes.js';
import * as subscribe from './wire/subscribe.js';
import * as write from './wire/write.js';

const v1 = ringfold.v1;

export const CUSTOMER_STORE_SERVICE_NAME = 'ringfold.v1.CustomerStore';
/** In the trailers of a failed call: an ErrorDetail. */
export const ERROR_TRAILER = 'ringfold-error-bin';
/** In the headers of a call: the id of the cluster that it is meant for. */
export const CLUSTER_HEADER = 'ringfold-cluster-id';
/** What a node of another cluster answers, with UNAVAILABLE. */
export const OTHER_CLUSTER = 'this node belongs to another cluster';

const appendRequest = coding(v1.AppendRequest, append.appendRequestToWire, append.appendRequestFromWire);
const appendResponse = coding(v1.AppendResponse, append.appendResultToWire, append.appendResultFromWire);
const getRequest = coding(v1.GetRequest, get.getRequestToWire, get.getRequestFromWire);
const getResponse = coding(v1.GetResponse, get.getResultToWire, get.getResultFromWire);
const readRequest = coding(v1.ReadRequest, read.readRequestToWire, read.readRequestFromWire);
const readResponse = coding(v1.ReadResponse, read.readBatchToWire, read.readBatchFromWire);
const removeRequest = coding(v1.RemoveRequest, remove.removeRequestToWire, remove.removeRequestFromWire);
const removeResponse = coding(v1.RemoveResponse, remove.removeResultToWire, remove.removeResultFromWire);
const writeRequest = coding(v1.WriteRequest, write.writeRequestToWire, write.writeRequestFromWire);
const writeResponse = coding(v1.WriteResponse, write.writeResultToWire, write.writeResultFromWire);
const getValuesRequest = coding(
  v1.GetValuesRequest,
  write.getValuesRequestToWire,
  write.getValuesRequestFromWire,
);
const getValuesResponse = coding(
  v1.GetValuesResponse,
  write.getValuesResultToWire,
  write.getValuesResultFromWire,
);
const subscribeRequest = coding(
  v1.SubscribeRequest,
  subscribe.subscribeRequestToWire,
  subscribe.subscribeRequestFromWire,
);
const subscribeResponse = coding(
  v1.SubscribeResponse,
  subscribe.subscriptionStepToWire,
  subscribe.subscriptionStepFromWire,
);

const watchRoutesRequest = coding(v1.WatchRoutesRequest, emptyToWire, emptyFromWire);
const routeUpdate = coding(v1.WatchRoutesResponse, routes.routeUpdateToWire, routes.routeUpdateFromWire);

const appendBatchRequest: Coding<readonly Uint8Array[], OrError<AppendRequest>[]> = {
  encode: batchOfEncoded,
  decode(bytes) {
    const { appends } = v1.AppendBatchRequest.decode(bytes);
    checkItemCount(appends.length, 'appends');
    return itemsFromWire(appends, append.appendRequestFromWire);
  },
};

const appendBatchResponse: Coding<readonly OrError<AppendResult>[]> = {
  encode: (results) =>
    v1.AppendBatchResponse.encode({
      results: results.map((result) => resultToWire(result, append.appendResultToWire)),
    }).finish(),
  decode: (bytes) =>
    v1.AppendBatchResponse.decode(bytes).results.map((result) =>
      resultFromWire(result, append.appendResultFromWire),
    ),
};

const batchGetRequest: Coding<readonly Uint8Array[], OrError<GetRequest>[]> = {
  encode: batchOfEncoded,
  decode(bytes) {
    const { gets } = v1.BatchGetRequest.decode(bytes);
    checkItemCount(gets.length, 'lookups');
    return itemsFromWire(gets, get.getRequestFromWire);
  },
};

const batchGetResponse: Coding<readonly OrError<GetResult>[]> = {
  encode: (results) =>
    v1.BatchGetResponse.encode({
      results: results.map((result) => resultToWire(result, get.getResultToWire)),
    }).finish(),
  decode: (bytes) =>
    v1.BatchGetResponse.decode(bytes).results.map((result) => resultFromWire(result, get.getResultFromWire)),
};

const explainRequest = coding(
  v1.ExplainRequest,
  explain.explainRequestToWire,
  explain.explainRequestFromWire,
);
const explainResponse = coding(v1.ExplainResponse, explain.explanationToWire, explain.explanationFromWire);
const exportRequest = coding(v1.ExportRequest, history.exportRequestToWire, history.exportRequestFromWire);
const exportResponse = coding(v1.ExportResponse, history.exportChunkToWire, history.exportChunkFromWire);

const restoreRequest: Coding<readonly CustomerHistory[], CustomerHistory[]> = {
  encode: (customers) =>
    v1.RestoreRequest.encode({ customers: customers.map(history.historyToWire) }).finish(),
  decode(bytes) {
    const customers = v1.RestoreRequest.decode(bytes).customers as ringfold.v1.CustomerHistory[];
    checkItemCount(customers.length, 'histories');
    return customers.map(history.historyFromWire);
  },
};

const restoreResponse: Coding<readonly OrError<RestoreResult>[]> = {
  encode: (results) =>
    v1.RestoreResponse.encode({
      results: results.map((result) => resultToWire(result, history.restoreResultToWire)),
    }).finish(),
  decode: (bytes) =>
    v1.RestoreResponse.decode(bytes).results.map((result) =>
      resultFromWire(result, history.restoreResultFromWire),
    ),
};

const restoreStep = coding(
  v1.RestoreBackupRequest,
  (step: RestoreStep) => ({ step: encodeRestoreStep(step) }),
  ({ step }) => decodeRestoreStep(step),
);
const restoreAnswer = coding(
  v1.RestoreBackupResponse,
  (answer: RestoreAnswer) => ({ answer: encodeRestoreAnswer(answer) }),
  ({ answer }) => decodeRestoreAnswer(answer),
);

const findRequest = coding(v1.FindRequest, find.findRequestToWire, find.findRequestFromWire);
const findResponse = coding(v1.FindResponse, find.findPageToWire, find.findPageFromWire);
const projectionRequest = coding(
  v1.ReadProjectionRequest,
  find.projectionRequestToWire,
  find.projectionRequestFromWire,
);
const projectionResponse = coding(
  v1.ReadProjectionResponse,
  find.projectionPageToWire,
  find.projectionPageFromWire,
);

const takeRequest = coding(v1.TakeEventsRequest, consume.takeRequestToWire, consume.takeRequestFromWire);
const deliveries = coding(v1.TakeEventsResponse, consume.deliveriesToWire, consume.deliveriesFromWire);
const finishRequest = coding(
  v1.FinishEventsRequest,
  consume.finishRequestToWire,
  consume.finishRequestFromWire,
);
const finishResults = coding(
  v1.FinishEventsResponse,
  consume.finishResultsToWire,
  consume.finishResultsFromWire,
);
const listConsumersRequest = coding(
  v1.ListConsumersRequest,
  consume.listConsumersRequestToWire,
  consume.listConsumersRequestFromWire,
);
const consumerViews = coding(
  v1.ListConsumersResponse,
  consume.consumerViewsToWire,
  consume.consumerViewsFromWire,
);
const changeConsumerRequest = coding(
  v1.ChangeConsumerRequest,
  consume.changeConsumerRequestToWire,
  consume.changeConsumerRequestFromWire,
);
const changedCount = coding(
  v1.ChangeConsumerResponse,
  (changed: number) => ({ changed }),
  ({ changed }) => changed,
);

const { unary, serverStream } = methodsOf(CUSTOMER_STORE_SERVICE_NAME);

/**
 * The service of proto/ringfold/v1/customer_store.proto. By hand and not generated, so that both ends deal in the
 * domain's types and never see a message (docs/internals/decisions/0002-protobufjs.md); a test holds it against the .proto.
 */
export const CUSTOMER_STORE_SERVICE = {
  append: unary('Append', appendRequest, appendResponse),
  appendBatch: unary('AppendBatch', appendBatchRequest, appendBatchResponse),
  get: unary('Get', getRequest, getResponse),
  batchGet: unary('BatchGet', batchGetRequest, batchGetResponse),
  read: serverStream('Read', readRequest, readResponse),
  subscribe: serverStream('Subscribe', subscribeRequest, subscribeResponse),
  write: unary('Write', writeRequest, writeResponse),
  getValues: unary('GetValues', getValuesRequest, getValuesResponse),
  remove: unary('Remove', removeRequest, removeResponse),
  exchange: EXCHANGE,
  watchRoutes: serverStream('WatchRoutes', watchRoutesRequest, routeUpdate),
  explain: unary('Explain', explainRequest, explainResponse),
  export: serverStream('Export', exportRequest, exportResponse),
  restore: unary('Restore', restoreRequest, restoreResponse, LIMITS.restoreBytesMax),
  restoreBackup: unary('RestoreBackup', restoreStep, restoreAnswer, LIMITS.restoreBytesMax),
  find: unary('Find', findRequest, findResponse),
  readProjection: unary('ReadProjection', projectionRequest, projectionResponse),
  takeEvents: unary('TakeEvents', takeRequest, deliveries),
  finishEvents: unary('FinishEvents', finishRequest, finishResults),
  listConsumers: unary('ListConsumers', listConsumersRequest, consumerViews),
  changeConsumer: unary('ChangeConsumer', changeConsumerRequest, changedCount),
};
