import type { OrError } from '../codec/method.js';
import type { Empty } from '../codec/wire/admin-requests.js';
import type {
  ChangeConsumerRequest,
  FinishRequest,
  ListConsumersRequest,
  TakeRequest,
} from '../core/consumers.js';
import type { FindRequest, ProjectionRequest } from '../core/customer-queries.js';
import type {
  AppendRequest,
  AppendResult,
  CallContext,
  CustomerHistory,
  ExplainRequest,
  ExportRequest,
  GetRequest,
  GetResult,
  GetValuesRequest,
  ReadRequest,
  RemoveRequest,
  RestoreResult,
  SubscribeRequest,
  WriteRequest,
} from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import { customerHash } from '../core/hash.js';
import { groupBy } from '../lib/group-by.js';
import { pageBuildBytes } from './answer-size.js';
import { exchange } from './exchange.js';
import { failureOf } from './failure.js';
import { BUILD_BYTES } from './memory-budget.js';
import { restoreHandler } from './restore-handler.js';
import { serverStream } from './server-stream.js';
import type { ServiceEnvironment } from './service-environment.js';
import { unary } from './unary.js';

const LOOKUP = { isRepeatable: true };
const PAGE = { isRepeatable: true, buildBytes: pageBuildBytes };
const REPORT = { isRepeatable: true, buildBytes: () => BUILD_BYTES };
const BULK = { isBulk: true };

/** The handlers of `CUSTOMER_STORE_SERVICE`: the store, as far as it can be asked over gRPC. */
export function customerStoreHandlers(environment: ServiceEnvironment) {
  const { store, queries, consumers } = environment;
  return {
    append: unary(environment, (request: AppendRequest, context) => store.append(request, context)),
    appendBatch: unary(environment, (appends: OrError<AppendRequest>[], context) =>
      appendBatch(environment, appends, context),
    ),
    get: unary(environment, (request: GetRequest, context) => store.get(request, context), LOOKUP),
    batchGet: unary(
      environment,
      (gets: OrError<GetRequest>[], context) => batchGet(environment, gets, context),
      LOOKUP,
    ),
    read: serverStream(environment, (request: ReadRequest, context) => store.read(request, context), BULK),
    subscribe: serverStream(
      environment,
      (request: SubscribeRequest, context) => store.subscribe(request, context),
      { ...BULK, isSubscription: true },
    ),
    write: unary(environment, (request: WriteRequest, context) => store.write(request, context)),
    getValues: unary(
      environment,
      (request: GetValuesRequest, context) => store.getValues(request, context),
      LOOKUP,
    ),
    remove: unary(environment, (request: RemoveRequest, context) => store.remove(request, context)),
    exchange: exchange(environment),
    watchRoutes: serverStream(environment, (_: Empty, context) => environment.routes(context)),
    explain: unary(
      environment,
      (request: ExplainRequest, context) => store.explain(request, context),
      REPORT,
    ),
    export: serverStream(
      environment,
      (request: ExportRequest, context) => store.export(request, context),
      BULK,
    ),
    restore: unary(environment, (histories: CustomerHistory[], context) =>
      restoreAll(environment, histories, context),
    ),
    restoreBackup: restoreHandler(environment),
    find: unary(environment, (request: FindRequest, context) => queries.find(request, context), PAGE),
    readProjection: unary(
      environment,
      (request: ProjectionRequest, context) => queries.readProjection(request, context),
      PAGE,
    ),
    takeEvents: unary(
      environment,
      (request: TakeRequest, context) => consumers.takeEvents(request, context),
      { isLongPoll: true, isRepeatable: true },
    ),
    finishEvents: unary(environment, (request: FinishRequest, context) =>
      consumers.finishEvents(request, context),
    ),
    listConsumers: unary(
      environment,
      (request: ListConsumersRequest, context) => consumers.listConsumers(request, context),
      REPORT,
    ),
    changeConsumer: unary(environment, (request: ChangeConsumerRequest, context) =>
      consumers.changeConsumer(request, context),
    ),
  };
}

/**
 * Hands over all appends in this turn, in their order: the store puts each in its partition's mailbox before it
 * returns, so a customer's appends keep their order, and one group commit takes them all.
 */
export function appendBatch(
  environment: Pick<ServiceEnvironment, 'store' | 'logger'>,
  appends: readonly OrError<AppendRequest>[],
  context: CallContext,
): Promise<OrError<AppendResult>[]> {
  return Promise.all(appends.map((append) => appendOne(environment, append, context)));
}

/** Never rejects; calls the store before it first waits. */
async function appendOne(
  { store, logger }: Pick<ServiceEnvironment, 'store' | 'logger'>,
  append: OrError<AppendRequest>,
  context: CallContext,
): Promise<OrError<AppendResult>> {
  if (append instanceof RingfoldError) return append;
  try {
    return await store.append(append, context);
  } catch (thrown) {
    return failureOf(thrown, logger);
  }
}

/**
 * Keeps the answer below the 4 MiB that gRPC clients accept by default. The first state is always included.
 * @limit grpc Size of the states in one `BatchGet` answer. The remaining lookups get `RESOURCE_EXHAUSTED`, and
 * `getMany` retries them.
 */
const BATCH_GET_STATE_BYTES_MAX = 3 * 1024 * 1024;
/** Lookups at a time for one batch: each may hold a state that turns out to be too much. */
const LOOKUPS_AT_ONCE_MAX = 64;

/** One result each, in order. From the first that no longer fits in the answer, all are RESOURCE_EXHAUSTED. */
export async function batchGet(
  environment: Pick<ServiceEnvironment, 'store' | 'logger'>,
  gets: readonly OrError<GetRequest>[],
  context: CallContext,
): Promise<OrError<GetResult>[]> {
  const results: OrError<GetResult>[] = [];
  let stateBytes = 0;
  for (
    let start = 0;
    start < gets.length && stateBytes <= BATCH_GET_STATE_BYTES_MAX;
    start += LOOKUPS_AT_ONCE_MAX
  ) {
    const wave = gets.slice(start, start + LOOKUPS_AT_ONCE_MAX);
    for (const result of await Promise.all(wave.map((get) => lookUp(environment, get, context)))) {
      const isFirst = stateBytes === 0;
      stateBytes += stateBytesOf(result);
      results.push(isFirst || stateBytes <= BATCH_GET_STATE_BYTES_MAX ? result : answerIsFull());
    }
  }
  while (results.length < gets.length) results.push(answerIsFull());
  return results;
}

/** Never rejects. */
async function lookUp(
  { store, logger }: Pick<ServiceEnvironment, 'store' | 'logger'>,
  get: OrError<GetRequest>,
  context: CallContext,
): Promise<OrError<GetResult>> {
  if (get instanceof RingfoldError) return get;
  try {
    return await store.get(get, context);
  } catch (thrown) {
    return failureOf(thrown, logger);
  }
}

function stateBytesOf(result: OrError<GetResult>): number {
  return !(result instanceof RingfoldError) && result.status === 'found' ? result.state.length : 0;
}

function answerIsFull(): RingfoldError {
  return new RingfoldError(
    'RESOURCE_EXHAUSTED',
    `the states before this one fill the answer (${BATCH_GET_STATE_BYTES_MAX} bytes); look this one up in another batch`,
    { details: { stateBytesMax: BATCH_GET_STATE_BYTES_MAX } },
  );
}

/**
 * Hands over all histories at once, in their order; only those after a removal, and append ids, wait for those before. Each names the
 * append that comes before it, so that it waits for its turn wherever one of them is held up. After one that fails, those
 * of the same customer that had to follow it fail alike.
 */
export async function restoreAll(
  { store, logger }: Pick<ServiceEnvironment, 'store' | 'logger'>,
  histories: readonly CustomerHistory[],
  context: CallContext,
): Promise<OrError<RestoreResult>[]> {
  const results: OrError<RestoreResult>[] = [];
  const places = groupBy([...histories.keys()], (at) => hashOf(histories[at]!));
  const ofOneHash = async (own: readonly number[]) => {
    const outcomes: OrError<RestoreResult>[] = [];
    let failure: RingfoldError | undefined;
    for (const run of splitIntoRuns(inOrder(own.map((at) => histories[at]!)))) {
      outcomes.push(...(await Promise.all(run.map((chunk) => failure ?? restoreOne(chunk)))));
      failure ??= outcomes.find((outcome) => outcome instanceof RingfoldError);
    }
    for (const [place, outcome] of outcomes.entries())
      results[own[place]!] = outcome instanceof RingfoldError ? failure! : outcome;
  };
  const restoreOne = (history: CustomerHistory): Promise<OrError<RestoreResult>> =>
    store.restore(history, context).catch((thrown: unknown) => failureOf(thrown, logger));
  await Promise.all([...places.values()].map(ofOneHash));
  return results;
}

/**
 * Events cannot name a removal to wait for. If they overtook it, it would be stored without its time and actor. Known
 * appends that overtook their events would be ignored.
 */
function splitIntoRuns(chunks: readonly CustomerHistory[]): CustomerHistory[][] {
  const runs: CustomerHistory[][] = [[]];
  for (const chunk of chunks) {
    if (chunk.knownAppends !== undefined) runs.push([]);
    runs.at(-1)!.push(chunk);
    if (chunk.removals.length > 0) runs.push([]);
  }
  return runs;
}

/** Of customers with one hash: nearly always a single one. */
function inOrder(chunks: readonly CustomerHistory[]): CustomerHistory[] {
  const lastAppendIds = new Map<string, Uint8Array>();
  return chunks.map((chunk) => {
    const last = chunk.events.at(-1);
    if (last === undefined) return chunk;
    const before = lastAppendIds.get(chunk.customerId);
    lastAppendIds.set(chunk.customerId, last.appendId);
    return before === undefined ? chunk : { ...chunk, afterAppendId: before };
  });
}

/** What a history says of its own hash may be wrong. */
function hashOf({ customerId, customerHash: told }: CustomerHistory): number {
  return customerId === '' ? told : customerHash('', customerId);
}
