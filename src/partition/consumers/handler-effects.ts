import { checkValueName } from '../../core/check-names.js';
import type { DeliveryDone, TimerRequest } from '../../core/consumers.js';
import type { ProposedEvent, RecordedEvent, WriteRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { refusalOfType } from '../../core/model/event-type-selection.js';
import type { Model } from '../../core/model/model.js';
import type { ConsumerTimer } from '../../core/stream/consumer-stream-state.js';
import { hexText, parseJsonBytes, utf8Bytes } from '../../lib/binary/bytes.js';
import { writeSizeBytes } from '../write/prepare-append.js';
import { type Cause, causeFields, timerOrigin } from './causes.js';

export interface EffectsContext {
  readonly consumer: string;
  /** The customer of the delivered event or timer. */
  readonly customerId: string;
  /** The delivery's key. */
  readonly key: string;
  /** The consumers whose writes caused the delivered event. */
  readonly chain: readonly string[];
  readonly cause: Cause | undefined;
  readonly digest: (bytes: Uint8Array) => Uint8Array;
  readonly nowMs: number;
}

/** A later date is probably a mistake, such as microseconds. Past this limit, the event fails with `INVALID_ARGUMENT`. */
const TIMER_YEARS_MAX = 100;
/** A date from 1970 to March 1973 is a time in seconds, or a delay. It fails the event, because it would be due at once. */
const TIMER_AT_MS_MIN = 1e11;
const YEAR_MS = 365.25 * 86_400_000;

/**
 * A result that fits without causes must not be refused for them, nor become too large to be parked.
 * @limit consumer Size of a handler's writes with their causes. Its events get no `causedBy` and no copied `correlationId`.
 */
const WRITES_WITH_CAUSES_BYTES_MAX = 384 * 1024;

/** A metadata field of the events that a consumer appends. */
const CHAIN_FIELD = 'consumerChain';
const NO_CAUSE = { causedBy: undefined, correlationId: undefined };

/** The consumers whose writes caused the event, in order. */
export function chainOf({ metadata }: Pick<RecordedEvent, 'metadata'>): readonly string[] {
  const chain = metadata.length === 0 ? undefined : Object(parseJsonBytes(metadata))[CHAIN_FIELD];
  if (!Array.isArray(chain)) return [];
  // Limit the chain's size, because any writer can set metadata, and each timer stores a copy of the chain.
  return chain
    .slice(0, LIMITS.consumerChainMax)
    .map((name) => String(name).slice(0, LIMITS.consumerNameBytesMax));
}

/**
 * The writes and timers of a handler's result. Their ids derive from the delivery's key, so a repeat takes effect once.
 * @throws INVALID_ARGUMENT, REQUEST_TOO_LARGE
 */
export function effectsOf(
  { state, writes, later }: DeliveryDone,
  context: EffectsContext,
): { writes: WriteRequest[]; timers: ConsumerTimer[] } {
  const { consumer, key, chain, cause, digest, nowMs } = context;
  checkSizes({ state, writes, later });
  for (const timer of later) checkTime(timer, nowMs);
  if (writes.some(isConditional)) {
    const message =
      'what a handler returns cannot have `expected`: it is written after the event is done. Use `client.write` in the handler';
    throw new RingfoldError('INVALID_ARGUMENT', message, { details: { consumer } });
  }
  if (chain.length >= LIMITS.consumerChainMax && writes.some(({ streams }) => streams.length > 0)) {
    const message =
      `the event comes from a chain of ${chain.length} consumers, the longest there may be (${chain.join(', ')}): does one ` +
      'of them react to events that it has led to itself?';
    throw new RingfoldError('INVALID_ARGUMENT', message, {
      details: { consumer, chainLength: chain.length },
    });
  }
  const origin = cause && timerOrigin(cause);
  return {
    writes: stampedWrites(writes, context).map((write, at) => ({
      ...write,
      appendId: asUuid(digest(utf8Bytes(`${key}/${at}`))),
    })),
    timers: [...new Map(later.map((timer) => [timer.name, timer])).values()].map(
      ({ name, afterMs, atMs, data }) => ({
        // The chain does not grow here, because a timer may set the next one for ever.
        name,
        data,
        // A past date would overtake stored events, and a timer that sets it again would hold them up for ever.
        dueAtMs: Math.max(nowMs, atMs ?? nowMs + afterMs),
        key: `${consumer}/${hexText(digest(utf8Bytes(`${key}/${name}`)))}`,
        chain,
        ...(origin && { origin }),
        attempts: 0,
        message: '',
      }),
    ),
  };
}

/**
 * Refuses an append that names no aggregate, if both the default aggregate and one that the consumer reads have its events.
 * @throws INVALID_ARGUMENT
 */
export function checkUnambiguous({ writes }: DeliveryDone, model: Model, readTypes: readonly string[]): void {
  for (const { aggregateType, events, isUnnamed } of writes.flatMap(({ streams }) => streams)) {
    if (!isUnnamed || events.length === 0) continue;
    const other = model.aggregates.find(
      ({ type, eventVersions }) =>
        type !== aggregateType &&
        readTypes.includes(type) &&
        events.every((event) => eventVersions.has(event.type)),
    );
    if (other === undefined || events.some(({ type }) => refusalOfType(model.aggregate(aggregateType), type)))
      continue;
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `both '${aggregateType}' and '${other.type}' have the event '${events[0]!.type}': set \`aggregate\` in the append`,
    );
  }
}

/** Adds the chain and the cause to each event. They replace a handler's own, which may be copies from another event. */
function stampedWrites(writes: readonly WriteRequest[], context: EffectsContext): WriteRequest[] {
  const { consumer, customerId, chain, cause } = context;
  const stamped: WriteRequest[] = [];
  let sizeBytes = 0;
  for (const write of writes) {
    const { causedBy, correlationId } = cause ? causeFields(cause, customerId, write.customerId) : NO_CAUSE;
    const stamp = (event: ProposedEvent): ProposedEvent => {
      const known: unknown = event.metadata.length === 0 ? {} : parseJsonBytes(event.metadata);
      // The store refuses metadata that is not an object.
      if (typeof known !== 'object' || known === null || Array.isArray(known)) return event;
      const metadata = {
        ...known,
        [CHAIN_FIELD]: [...chain, consumer],
        causedBy,
        ...(!('correlationId' in known) && { correlationId }),
      };
      return { ...event, metadata: utf8Bytes(JSON.stringify(metadata)) };
    };
    const streams = write.streams.map((stream) => ({ ...stream, events: stream.events.map(stamp) }));
    stamped.push({ ...write, streams });
    sizeBytes += writeSizeBytes(stamped.at(-1)!);
    if (cause && sizeBytes > WRITES_WITH_CAUSES_BYTES_MAX)
      return stampedWrites(writes, { ...context, cause: undefined });
  }
  return stamped;
}

function isConditional({ streams, values }: WriteRequest): boolean {
  return (
    streams.some(({ expected }) => expected.kind !== 'any') ||
    values.some(({ expectedVersion }) => expectedVersion !== undefined)
  );
}

/** A version 8 UUID. It must not look like version 7, whose time the store uses to recognize new append ids. */
function asUuid(bytes: Uint8Array): Uint8Array {
  const id = Uint8Array.from(bytes);
  id[6] = (id[6]! & 0x0f) | 0x80;
  id[8] = (id[8]! & 0x3f) | 0x80;
  return id;
}

function checkSizes({ state, writes, later }: Pick<DeliveryDone, 'state' | 'writes' | 'later'>): void {
  if (state !== undefined) checkBytes(state.length, LIMITS.totalBytesMax, 'the state that a consumer keeps');
  const writesBytes = writes.reduce((sum, write) => sum + writeSizeBytes(write), 0);
  checkBytes(writesBytes, LIMITS.consumerWritesBytesMax, 'what an event leads to');
  if (writes.length > LIMITS.consumerWritesMax) {
    const message = `an event leads to at most ${LIMITS.consumerWritesMax} writes, this one to ${writes.length}`;
    throw new RingfoldError('REQUEST_TOO_LARGE', message);
  }
  if (later.length > LIMITS.consumerTimersMax) {
    const message = `an event leads to at most ${LIMITS.consumerTimersMax} timers, this one to ${later.length}`;
    throw new RingfoldError('REQUEST_TOO_LARGE', message);
  }
  for (const { name, data } of later) {
    checkValueName(name);
    checkBytes(data.length, LIMITS.totalBytesMax, 'the data of a timer');
  }
}

function checkTime({ name, afterMs, atMs }: TimerRequest, nowMs: number): void {
  const refusal = (reason: string) => new RingfoldError('INVALID_ARGUMENT', `the timer '${name}' ${reason}`);
  if (!(Number.isSafeInteger(afterMs) && afterMs >= 0 && afterMs <= LIMITS.valueTtlMsMax))
    throw refusal(`must come after 0 to ${LIMITS.valueTtlMsMax} ms, not after ${afterMs}`);
  if (atMs === undefined) return;
  if (afterMs !== 0) throw refusal('has both a date and a delay');
  if (atMs > 0 && atMs < TIMER_AT_MS_MIN)
    throw refusal(
      `is set for ${new Date(atMs).toJSON()}. If ${atMs} is a Unix time in seconds, multiply it by 1000`,
    );
  if (!(Number.isSafeInteger(atMs) && atMs <= nowMs + TIMER_YEARS_MAX * YEAR_MS))
    throw refusal(`must be due within ${TIMER_YEARS_MAX} years, not at ${new Date(atMs).toJSON() ?? atMs}`);
}

function checkBytes(sizeBytes: number, sizeBytesMax: number, what: string): void {
  if (sizeBytes <= sizeBytesMax) return;
  const message = `${what} has at most ${sizeBytesMax} bytes, this has ${sizeBytes}`;
  throw new RingfoldError('REQUEST_TOO_LARGE', message);
}
