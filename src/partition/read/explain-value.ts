import { watchCaller } from '../../core/call-end.js';
import type {
  CallContext,
  ExplainRequest,
  Explanation,
  GetRequest,
  GetResult,
  ReadBatch,
  ReadRequest,
  RecordedEvent,
} from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type { Aggregate, FoldedEvent } from '../../core/model/aggregate.js';
import { eventsBehind, nothingToExplain } from '../../core/model/explain-value.js';
import { foldedEvent } from '../../core/model/folded-event.js';
import { PartialFold } from '../../core/model/partial-fold.js';
import { traceFold } from '../../lib/async/request-trace.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import { NO_BYTES, parseJsonBytes, utf8Bytes } from '../../lib/binary/bytes.js';
import { deepFreeze } from '../../lib/json/deep-freeze.js';
import type { Clock } from '../../ports/clock.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { messageSizeBytes } from './message-size.js';

/** The reads that an explanation needs. */
export interface ExplainedStore {
  get(request: GetRequest, hash: number): GetResult | Promise<GetResult>;
  read(request: ReadRequest, hash: number): AsyncIterable<ReadBatch>;
}

/**
 * `why` or `explain` calls in progress, per node. Further calls wait.
 * Each call holds a whole history in memory.
 */
const EXPLANATIONS_AT_ONCE_MAX = 2;
const explanations = new Semaphore(EXPLANATIONS_AT_ONCE_MAX);

/**
 * The events behind a value of a state.
 * @throws REVISION_NOT_REACHED, also when the stream has no events; CUSTOMER_REMOVED, FOLD_FAILED, MODEL_OUTDATED,
 *   REQUEST_TOO_LARGE
 */
export async function explainValue(
  store: ExplainedStore,
  { aggregate, clock }: { aggregate: Aggregate; clock: Clock },
  request: ExplainRequest,
  hash: number,
  context: CallContext,
): Promise<Explanation> {
  const revision = await lastRevision(store, request, hash);
  const explain = async () => {
    const slices = new TimeSlice(clock, 'explain', context);
    const { events, folded } = await history(store, request, hash, revision, slices);
    const initial = await stateBefore(store, request, hash, events);
    const fold = new PartialFold(
      initial === undefined ? aggregate : { ...aggregate, initial },
      folded,
      request.path,
    );
    const search = () => slices.run(eventsBehind(fold));
    const { value, places } = await traceFold(context.trace, aggregate.type, search, () => fold.foldCount);
    const behind = places.map((place) => newestShape(events[place]!, aggregate));
    checkSize(behind);
    return {
      value: value === undefined ? NO_BYTES : utf8Bytes(JSON.stringify(value)),
      events: behind,
      revision,
    };
  };
  return await explanations.run(explain, watchCaller(context, clock));
}

async function lastRevision(store: ExplainedStore, request: ExplainRequest, hash: number): Promise<number> {
  const { customerId, aggregateType, atRevision } = request;
  const found = await store.get(
    {
      customerId,
      aggregateType,
      asOf: atRevision === undefined ? undefined : { kind: 'revision', revision: atRevision },
      consistency: 'linearizable',
      sessionToken: '',
    },
    hash,
  );
  if (found.status === 'found' || found.status === 'not_modified') return found.revision;
  throw nothingToExplain(request, found.status === 'removed' ? found.revision : undefined);
}

/** The state before the first event. Undefined if the stream begins there, or what came before was removed. */
async function stateBefore(
  store: ExplainedStore,
  { customerId, aggregateType }: ExplainRequest,
  hash: number,
  [first]: readonly RecordedEvent[],
): Promise<unknown> {
  if (first === undefined || first.revision === 0) return undefined;
  const asOf = { kind: 'revision', revision: first.revision - 1 } as const;
  const request = { customerId, aggregateType, asOf, consistency: 'eventual', sessionToken: '' } as const;
  const found = await store.get(request, hash);
  return found.status === 'found' ? deepFreeze(parseJsonBytes(found.state)) : undefined;
}

async function history(
  store: ExplainedStore,
  { customerId, aggregateType }: ExplainRequest,
  hash: number,
  toRevision: number,
  slices: TimeSlice,
): Promise<{ events: RecordedEvent[]; folded: FoldedEvent[] }> {
  const request: ReadRequest = {
    customerId,
    aggregateType,
    toRevision,
    direction: 'forwards',
    limit: Number.POSITIVE_INFINITY,
    asStored: true,
    // The preceding lookup has waited for everything that is read here.
    consistency: 'eventual',
    sessionToken: '',
  };
  const events: RecordedEvent[] = [];
  const folded: FoldedEvent[] = [];
  let sizeBytes = 0;
  for await (const batch of store.read(request, hash)) {
    for (const event of batch.events) {
      events.push(event);
      folded.push(foldedEvent(event));
      sizeBytes += messageSizeBytes(event);
      if (slices.isOver) await slices.next();
    }
    if (events.length > LIMITS.explainedEventsMax || sizeBytes > LIMITS.explainedBytesMax) {
      throw new RingfoldError(
        'REQUEST_TOO_LARGE',
        `the ${aggregateType} stream of customer ${JSON.stringify(customerId)} has more events than a value is ` +
          `explained from (${LIMITS.explainedEventsMax}, or ${LIMITS.explainedBytesMax} bytes): ask at an earlier revision`,
        { details: { explainedEventsMax: LIMITS.explainedEventsMax } },
      );
    }
  }
  return { events, folded };
}

function newestShape(event: RecordedEvent, aggregate: Aggregate): RecordedEvent {
  if (aggregate.isNewest(event.type, event.version)) return event;
  const { version, data } = aggregate.newest(event.type, event.version, parseJsonBytes(event.data));
  return { ...event, version, data: utf8Bytes(JSON.stringify(data)) };
}

/** Throws if the events do not fit in one answer. Upcasters may have made the events much larger. */
function checkSize(events: readonly RecordedEvent[]): void {
  const sizeBytes = events.reduce((sum, event) => sum + messageSizeBytes(event), 0);
  if (sizeBytes <= LIMITS.explainedBytesMax) return;
  throw new RingfoldError(
    'REQUEST_TOO_LARGE',
    `the ${events.length} events behind the value have ${sizeBytes} bytes, more than one answer holds ` +
      `(${LIMITS.explainedBytesMax}): ask for a smaller part of the state, or at an earlier revision`,
  );
}
