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
import { eventsBehind } from '../../core/model/events-behind.js';
import { PartialFold, type Steps } from '../../core/model/partial-fold.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../lib/bytes.js';
import { deepFreeze } from '../../lib/deep-freeze.js';
import { Semaphore } from '../../lib/semaphore.js';
import type { Clock } from '../../ports/clock.js';
import { messageSizeBytes } from './message-size.js';

/** What a value is explained from. */
export interface ExplainedStore {
  get(request: GetRequest, hash: number): GetResult | Promise<GetResult>;
  read(request: ReadRequest, hash: number): AsyncIterable<ReadBatch>;
}

/** The longest time for which an explanation blocks lookups and appends. */
const TURN_MS = 1;
/**
 * Each call holds a whole history in memory.
 * @limit read `why` or `explain` calls in progress, per node. Further calls wait.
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
  return await explanations.run(async () => {
    const slices = new TimeSlice(clock, context);
    const { events, folded } = await history(store, request, hash, revision, slices);
    const initial = await stateBefore(store, request, hash, events);
    const fold = new PartialFold(
      initial === undefined ? aggregate : { ...aggregate, initial },
      folded,
      request.path,
    );
    const { value, places } = await inTimeSlices(eventsBehind(fold), slices);
    const behind = places.map((place) => newestShape(events[place]!, aggregate));
    checkSize(behind);
    return {
      value: value === undefined ? NO_BYTES : utf8Bytes(JSON.stringify(value)),
      events: behind,
      revision,
    };
  });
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
  const stream = `the ${aggregateType} stream of customer ${JSON.stringify(customerId)}`;
  throw found.status === 'removed'
    ? new RingfoldError('CUSTOMER_REMOVED', `${stream} was removed, up to revision ${found.revision}`)
    : new RingfoldError('REVISION_NOT_REACHED', `${stream} has no events`);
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
  return found.status === 'found' ? deepFreeze(JSON.parse(utf8Text(found.state))) : undefined;
}

async function history(
  store: ExplainedStore,
  { customerId, aggregateType }: ExplainRequest,
  hash: number,
  toRevision: number,
  slices: TimeSlice,
): Promise<{ events: RecordedEvent[]; folded: FoldedEvent[] }> {
  const request: ReadRequest = {
    ...{ customerId, aggregateType, toRevision },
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

function foldedEvent(event: RecordedEvent): FoldedEvent {
  const { type, version, metadata, customerId, revision, occurredAtMs, isTimeGiven, recordedAtMs } = event;
  return {
    ...{ type, version, customerId, revision, occurredAtMs, isTimeGiven, recordedAtMs },
    // The data is folded many times, so a fold that changed it would change the history.
    data: deepFreeze(JSON.parse(utf8Text(event.data))),
    metadata: metadata.length === 0 ? NO_METADATA : deepFreeze(JSON.parse(utf8Text(metadata))),
  };
}

const NO_METADATA = Object.freeze({});

async function inTimeSlices<Result>(steps: Steps<Result>, slices: TimeSlice): Promise<Result> {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
    if (slices.isOver) await slices.next();
  }
}

/** Spreads long work over turns of the event loop. */
class TimeSlice {
  private readonly clock: Clock;
  private readonly context: CallContext;
  private endsAtMs: number;

  constructor(clock: Clock, context: CallContext) {
    this.clock = clock;
    this.context = context;
    this.endsAtMs = clock.monotonicMs() + TURN_MS;
  }

  get isOver(): boolean {
    return this.clock.monotonicMs() >= this.endsAtMs;
  }

  /** @throws CANCELLED, DEADLINE_EXCEEDED when nobody waits for the work any more */
  async next(): Promise<void> {
    const { clock, context } = this;
    if (context.isCancelled ?? context.signal?.aborted)
      throw new RingfoldError('CANCELLED', 'the caller has gone');
    if (clock.monotonicMs() >= context.deadlineMs)
      throw new RingfoldError('DEADLINE_EXCEEDED', 'the deadline passed before the events were found');
    await new Promise<void>((resolve) => clock.defer(resolve));
    this.endsAtMs = clock.monotonicMs() + TURN_MS;
  }
}

function newestShape(event: RecordedEvent, aggregate: Aggregate): RecordedEvent {
  if (aggregate.isNewest(event.type, event.version)) return event;
  const { version, data } = aggregate.newest(event.type, event.version, JSON.parse(utf8Text(event.data)));
  return { ...event, version, data: utf8Bytes(JSON.stringify(data)) };
}

/** Upcasters may have made the events much larger. */
function checkSize(events: readonly RecordedEvent[]): void {
  const sizeBytes = events.reduce((sum, event) => sum + messageSizeBytes(event), 0);
  if (sizeBytes <= LIMITS.explainedBytesMax) return;
  throw new RingfoldError(
    'REQUEST_TOO_LARGE',
    `the ${events.length} events behind the value have ${sizeBytes} bytes, more than one answer holds ` +
      `(${LIMITS.explainedBytesMax}): ask for a smaller part of the state, or at an earlier revision`,
  );
}
