/** The gRPC methods that carry a list of calls. Each call is dispatched by itself, and may fail by itself. */

import type { AnyCall } from '../../api/call.js';
import { DATA_CALLS } from '../../api/data-calls.js';
import type { OrError } from '../../codec/method.js';
import { CANCELLED } from '../../core/call-end.js';
import type {
  AppendRequest,
  AppendResult,
  CallContext,
  CustomerHistory,
  GetRequest,
  GetResult,
  RestoreResult,
} from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { customerHash } from '../../core/hash.js';
import { failureOf } from '../../ports/call-failure.js';
import type { Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import { TimeSlice } from '../../ports/time-slice.js';
import type { Dispatcher } from '../../service/dispatch.js';
import type { CallEnvironment } from '../call-environment.js';
import { monitorOf } from '../call-monitor.js';
import { CommandOrder } from './command-order.js';
import { unary } from './unary.js';

/** Appends that start in one step of the scheduler. Those of a step reach their partition together, which costs less. */
export const APPENDS_PER_STEP = 64;

interface BatchEnvironment {
  dispatcher: Dispatcher;
  logger: Logger;
  clock: Clock;
}

export function batchHandlers(dispatcher: Dispatcher, environment: CallEnvironment) {
  const batch = { dispatcher, logger: environment.logger, clock: environment.clock };
  const bind = <Item>(
    logName: string,
    { methodName, kind, retry }: Pick<AnyCall, 'methodName' | 'kind' | 'retry'>,
    run: (batch: BatchEnvironment, items: readonly Item[], context: CallContext) => Promise<unknown[]>,
  ) => {
    const monitor = monitorOf(environment.monitoring, 'grpc', { methodName, logName });
    return unary(environment, { kind, retry, failuresIn }, monitor, (items: Item[], context) =>
      run(batch, items, context),
    );
  };
  return {
    appendBatch: bind('AppendBatch', DATA_CALLS.append, appendBatch),
    batchGet: bind('BatchGet', DATA_CALLS.get, batchGet),
    restore: bind('Restore', DATA_CALLS.restore, restoreAll),
  };
}

/** A lookup that did not fit the answer has not failed. It is counted when the caller sends it again. */
function failuresIn(outcomes: unknown[]): unknown[] {
  return outcomes
    .filter((outcome) => outcome !== ANSWER_IS_FULL)
    .map((outcome) => (outcome instanceof RingfoldError ? outcome : undefined));
}

/** Returns one outcome per append, in order. */
export function appendBatch(
  { dispatcher, logger, clock }: BatchEnvironment,
  appends: readonly OrError<AppendRequest>[],
  context: CallContext,
): Promise<OrError<AppendResult>[]> {
  const outcomes: OrError<AppendResult>[] = new Array(appends.length);
  let openCount = appends.length;
  return new Promise((resolve) => {
    if (openCount === 0) resolve(outcomes);
    const start = (at: number) => {
      // A cancelled batch is dropped quickly, because the memory budget no longer counts it.
      const request = context.isCancelled ? CANCELLED : appends[at]!;
      const settle = (outcome: OrError<AppendResult>) => {
        outcomes[at] = outcome;
        if (--openCount === 0) resolve(outcomes);
      };
      if (request instanceof RingfoldError) settle(request);
      else
        dispatcher.submit.append(request, context, {
          resolve: settle,
          reject: (thrown) => settle(failureOf(thrown, logger)),
        });
    };
    CommandOrder.of(context, clock).startInSteps('AppendBatch', stepsOf(appends), (places) =>
      places.forEach(start),
    );
  });
}

/**
 * Divides the places of the appends into steps. All appends of a customer share one. Between two steps, the owner may
 * change or a full mailbox may empty, and a later append would then overtake one that waits or was refused.
 */
function stepsOf(appends: readonly OrError<AppendRequest>[]): number[][] {
  const byCustomer = Map.groupBy([...appends.keys()], (at) => {
    const request = appends[at]!;
    return request instanceof RingfoldError ? '' : request.customerId;
  });
  const steps: number[][] = [[]];
  for (const places of byCustomer.values()) {
    if (steps.at(-1)!.length >= APPENDS_PER_STEP) steps.push([]);
    for (const at of places) steps.at(-1)!.push(at);
  }
  return steps.map((places) => places.sort((one, other) => one - other));
}

/** Starts the call synchronously, and returns its result or its error. Never rejects. */
async function outcomeOf<Request, Result>(
  call: (request: Request, context: CallContext) => Result | Promise<Result>,
  request: OrError<Request>,
  context: CallContext,
  logger: Logger,
): Promise<OrError<Result>> {
  if (request instanceof RingfoldError) return request;
  try {
    return await call(request, context);
  } catch (thrown) {
    return failureOf(thrown, logger);
  }
}

/**
 * Size of the states in one `BatchGet` answer. Past this limit, the remaining lookups get `RESOURCE_EXHAUSTED`, and
 * `getMany` retries them.
 * Keeps the answer below the 4 MiB that gRPC clients accept by default. The first state is always included.
 */
const BATCH_GET_STATE_BYTES_MAX = 3 * 1024 * 1024;
/** Concurrent lookups of one batch. Each may hold a state that turns out not to fit. */
const LOOKUPS_AT_ONCE_MAX = 64;

/** Returns one result per lookup, in order. The first that does not fit and all later ones are RESOURCE_EXHAUSTED. */
export async function batchGet(
  { dispatcher, logger, clock }: BatchEnvironment,
  gets: readonly OrError<GetRequest>[],
  context: CallContext,
): Promise<OrError<GetResult>[]> {
  const results: OrError<GetResult>[] = [];
  const slice = new TimeSlice(clock, 'BatchGet', context);
  let stateBytes = 0;
  for (
    let start = 0;
    start < gets.length && stateBytes <= BATCH_GET_STATE_BYTES_MAX;
    start += LOOKUPS_AT_ONCE_MAX
  ) {
    const outcomes: Promise<OrError<GetResult>>[] = [];
    for (const get of gets.slice(start, start + LOOKUPS_AT_ONCE_MAX)) {
      if (slice.isOver) await slice.next();
      outcomes.push(outcomeOf(dispatcher.calls.get, get, context, logger));
    }
    for (const result of await Promise.all(outcomes)) {
      const isFirst = stateBytes === 0;
      stateBytes += stateBytesOf(result);
      results.push(isFirst || stateBytes <= BATCH_GET_STATE_BYTES_MAX ? result : ANSWER_IS_FULL);
    }
  }
  while (results.length < gets.length) results.push(ANSWER_IS_FULL);
  return results;
}

function stateBytesOf(result: OrError<GetResult>): number {
  return !(result instanceof RingfoldError) && result.status === 'found' ? result.state.length : 0;
}

const ANSWER_IS_FULL = new RingfoldError(
  'RESOURCE_EXHAUSTED',
  `the states before this one fill the answer (${BATCH_GET_STATE_BYTES_MAX} bytes); look this one up in another batch`,
  { details: { stateBytesMax: BATCH_GET_STATE_BYTES_MAX } },
);

/**
 * Restores the chunks of histories concurrently, except where `splitIntoRuns` separates them. A chunk with events names
 * the append before it, which keeps a customer's events in order. All failed chunks with one customer hash report the
 * first error among them.
 */
export async function restoreAll(
  { dispatcher, logger, clock }: BatchEnvironment,
  histories: readonly CustomerHistory[],
  context: CallContext,
): Promise<OrError<RestoreResult>[]> {
  const results: OrError<RestoreResult>[] = [];
  const places = Map.groupBy([...histories.keys()], (at) => hashOf(histories[at]!));
  const restoreHash = async (own: readonly number[]) => {
    const outcomes: OrError<RestoreResult>[] = [];
    let failure: RingfoldError | undefined;
    for (const run of splitIntoRuns(inOrder(own.map((at) => histories[at]!)))) {
      outcomes.push(...(await Promise.all(run.map((chunk) => failure ?? restoreOne(chunk)))));
      failure ??= outcomes.find((outcome) => outcome instanceof RingfoldError);
    }
    for (const [place, outcome] of outcomes.entries())
      results[own[place]!] = outcome instanceof RingfoldError ? failure! : outcome;
  };
  const restoreOne = (history: CustomerHistory) =>
    outcomeOf(dispatcher.calls.restore, history, context, logger);
  const starts: (() => void)[] = [];
  const restoring = [...places.values()].map(
    (own) => new Promise((resolve) => starts.push(() => resolve(restoreHash(own)))),
  );
  CommandOrder.of(context, clock).startInSteps('Restore', starts, (start) => start());
  await Promise.all(restoring);
  return results;
}

/**
 * Splits chunks into runs that are restored one after another. A run ends after a removal: if later events overtook the
 * removal, it would be stored without its time and actor. A run also ends before `knownAppends`, which would be ignored
 * if they overtook their events.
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

/**
 * Makes each chunk name the preceding append of its customer. The chunks all have one hash, so there is nearly always a
 * single customer.
 */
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

/** Computes the hash from the customer's id if there is one, because the hash that a history states may be wrong. */
function hashOf({ customerId, customerHash: stated }: CustomerHistory): number {
  return customerId === '' ? stated : customerHash('', customerId);
}
