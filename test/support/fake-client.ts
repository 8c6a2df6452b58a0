import { once } from 'node:events';
import { isDeepStrictEqual } from 'node:util';
import { recordedEvent } from '../../src/client/calls/results.js';
import type { Identified, Identifiers, IdentifyOptions } from '../../src/client/people-types.js';
import type {
  AppendItem,
  AppendOptions,
  AppendOutcome,
  AppendResult,
  CallOptions,
  Client,
  CustomerHistory,
  EventReading,
  GetOptions,
  HistoriesOptions,
  Lookup,
  LookupOutcome,
  NewEvent,
  ReadOptions,
  RecordedEvent,
  RemoveOptions,
  RemoveResult,
  RestoreOutcome,
  SubscribeOptions,
  Subscription,
  SubscriptionItem,
} from '../../src/client/types.js';
import type * as domain from '../../src/core/customer-store.js';
import { RingfoldError } from '../../src/core/errors.js';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import { customerHash } from '../../src/core/hash.js';
import { NO_BYTES, utf8Bytes } from '../../src/lib/binary/bytes.js';
import { dateOf } from '../../src/lib/time/temporal.js';
import { uuidBytes, uuidText } from '../../src/lib/uuid/uuid.js';
import { probeAppends } from './fake-append-checks.js';

/** One append as it was asked for. */
export interface FakeAppend {
  item: AppendItem;
  firstRevision: number;
  events: readonly NewEvent[];
}

/** Lets a fake have the type of a client with only the calls that tests make. */
const ClientWithoutCalls = class {} as new () => Client;

/**
 * A client whose store is a list: enough of the rules (append ids, expected revisions, removal) for commands to be
 * tested against. Checkpoints are places in that list.
 */
export class FakeClient extends ClientWithoutCalls {
  readonly log: RecordedEvent[] = [];
  readonly callOptions: CallOptions[] = [];
  readonly batchSizes: number[] = [];
  readonly removed = new Map<string, bigint>();
  closed = false;
  /** Asked before each append; what it returns is the append's fate. */
  refuse: (item: AppendItem) => RingfoldError | undefined = () => undefined;
  /** Awaited before each batch is answered. */
  delay: (items: readonly AppendItem[]) => Promise<void> = async () => {};
  readonly #appends = new Map<string, FakeAppend>();
  /** Of the log, by customer and aggregate. */
  readonly #streams = new Map<string, RecordedEvent[]>();

  override async append(
    customerId: string,
    events: NewEvent | readonly NewEvent[],
    { aggregate, appendId, expected, ...call }: AppendOptions = {},
  ): Promise<AppendResult> {
    this.callOptions.push(call);
    return this.#append({ customerId, events, aggregate, appendId, expected });
  }

  /** An import lists them; no other call is in these tests. */
  override get consumers(): never {
    return { list: async () => [] } as never;
  }

  override async readableModel() {
    return { account: '', aggregates: [{ type: 'customer', fingerprint: '' }] };
  }

  /** Nobody is linked. */
  override async person(): Promise<undefined> {}

  /** As with a model that has no indexes. */
  override find(): never {
    throw new RingfoldError('INVALID_ARGUMENT', 'the model has no such index');
  }

  override async appendMany(items: readonly AppendItem[], call: CallOptions = {}): Promise<AppendOutcome[]> {
    this.callOptions.push(call);
    this.batchSizes.push(items.length);
    await this.delay(items);
    return items.map((item) => {
      try {
        return { ok: true, ...this.#append(item) };
      } catch (thrown) {
        return { ok: false, error: RingfoldError.from(thrown) };
      }
    });
  }

  override checkAppends(items: readonly AppendItem[], call?: CallOptions) {
    return probeAppends(this, items, call);
  }

  #append(item: AppendItem): AppendResult {
    const refusal = this.refuse(item);
    if (refusal !== undefined) throw refusal;
    const { customerId, aggregate = 'customer', appendId = '', expected = 'any' } = item;
    const events = [item.events].flat() as NewEvent[];
    const known = this.#appends.get(`${customerId} ${appendId}`);
    if (known !== undefined) {
      if (!isDeepStrictEqual(known.events, events)) {
        const details = { firstRevision: String(known.firstRevision) };
        throw new RingfoldError('APPEND_ID_REUSED', 'other events', { details });
      }
      return resultOf(known.firstRevision, events.length, true);
    }
    const last = this.#stream(customerId, aggregate).at(-1)?.revision ?? this.removed.get(customerId);
    const firstRevision = Number(last ?? -1) + 1;
    if (typeof expected !== 'string' && Number(expected) !== firstRevision - 1) {
      throw new RingfoldError('REVISION_CONFLICT', `the stream is at revision ${firstRevision - 1}`);
    }
    this.#appends.set(`${customerId} ${appendId}`, { item, firstRevision, events });
    this.removed.delete(customerId);
    events.forEach((event, at) => {
      const stored = recorded({ customerId, aggregate, appendId, revision: firstRevision + at, ...event });
      this.log.push(stored);
      this.#stream(customerId, aggregate).push(stored);
    });
    return resultOf(firstRevision, events.length, false);
  }

  override async get<State>(customerId: string, options: GetOptions = {}): Promise<Lookup<State>> {
    this.callOptions.push(options);
    const removedAt = this.removed.get(customerId);
    if (removedAt !== undefined) return { status: 'removed', revision: removedAt, sessionToken: 's' };
    const events = this.#stream(customerId, options.aggregate ?? 'customer');
    const last = events.at(Number(options.atRevision ?? events.length - 1));
    if (last === undefined) return { status: 'not_found', sessionToken: 's' };
    const { revision, recordedAt } = last;
    const state = { lastEvent: last.type, eventCount: Number(revision) + 1 } as State;
    return { status: 'found', state, revision, stateVersion: 1, recordedAt, sessionToken: 's' };
  }

  override async getMany<State>(customerIds: readonly string[]): Promise<LookupOutcome<State>[]> {
    return Promise.all(customerIds.map((customerId) => this.get<State>(customerId)));
  }

  override read(customerId: string, options: ReadOptions = {}): EventReading {
    return Object.assign(this.#events(customerId, options), { lastRevision: undefined });
  }

  async *#events(customerId: string, options: ReadOptions): AsyncGenerator<RecordedEvent> {
    this.callOptions.push(options);
    const { aggregate = 'customer', direction = 'forwards', limit = Number.POSITIVE_INFINITY } = options;
    const all = this.#stream(customerId, aggregate);
    const events = direction === 'forwards' ? all : all.toReversed();
    const from = options.fromRevision;
    const isWanted = ({ revision }: RecordedEvent) =>
      from === undefined || (direction === 'forwards' ? revision >= from : revision <= from);
    yield* events.filter(isWanted).slice(0, limit);
  }

  override async *histories({ customerId, ...call }: HistoriesOptions = {}): AsyncGenerator<CustomerHistory> {
    this.callOptions.push(call);
    const customers = Map.groupBy(this.log, (event) => event.customerId);
    for (const [id, events] of [...customers].toSorted(
      ([a], [b]) => customerHash('', a) - customerHash('', b),
    )) {
      if (customerId !== undefined && customerId !== id) continue;
      const named = { customerId: id, customerHash: customerHash('', id), customerDigest: NO_BYTES };
      yield { ...named, removals: [], removedAppends: [], events: events.map(storedEvent) };
    }
  }

  override async restoreBackup(): Promise<never> {
    throw new Error('the fake client restores no backups');
  }

  override async featureLevel(): Promise<number> {
    return FEATURE_LEVEL;
  }

  /** It has no identifiers, which an import asks about. */
  /** Names a new customer after its identifier, so that tests can tell their customers apart. */
  override async identify(ids: Identifiers, options: IdentifyOptions = {}): Promise<Identified> {
    const named = ids.customerId || ids.email || Object.values(ids).find(Boolean) || '';
    const customerId = options.dryRun ? '' : named;
    return { status: 'created', customerId, linked: [], refusals: [], hasIdentities: false };
  }

  override async clusterId(): Promise<string> {
    return 'fake-cluster';
  }

  /** Appends what it does not have, an append a request: what a real node makes of it is for tests of one. */
  override async restore(
    histories: readonly CustomerHistory[],
    call: CallOptions = {},
  ): Promise<RestoreOutcome[]> {
    this.callOptions.push(call);
    this.batchSizes.push(histories.length);
    return histories.map(({ customerId, events, removals }) => {
      const known = this.log.filter(
        (event) =>
          event.customerId === customerId && event.appendId === uuidText(events[0]?.appendId ?? NO_BYTES),
      );
      const given = events.map((event) => ({ ...recordedEvent(event) }));
      if (known.length > 0 && !isDeepStrictEqual(known, given))
        return new RingfoldError('APPEND_ID_REUSED', 'other content');
      for (const event of known.length > 0 ? [] : given) {
        this.log.push(event);
        this.#stream(customerId, event.aggregate).push(event);
      }
      const none = {
        movedEvents: 0,
        removedEvents: 0,
        sessionToken: 's',
        values: 0,
        repeatedValues: 0,
        removedValues: 0,
      };
      const [written, repeatedEvents] = known.length > 0 ? [0, events.length] : [events.length, 0];
      return { ...none, events: written, repeatedEvents, removals: removals.length };
    });
  }

  override subscribe(options: SubscribeOptions = {}): Subscription {
    this.callOptions.push(options);
    return new FakeSubscription(this.log, options);
  }

  override async remove(customerId: string, { aggregate }: RemoveOptions = {}): Promise<RemoveResult> {
    const isGone = (event: RecordedEvent) =>
      event.customerId === customerId && (aggregate === undefined || event.aggregate === aggregate);
    const streams = new Set(this.log.filter(isGone).map((event) => event.aggregate));
    this.log.splice(0, this.log.length, ...this.log.filter((event) => !isGone(event)));
    for (const name of streams) this.#stream(customerId, name).length = 0;
    if (streams.size > 0) this.removed.set(customerId, 0n);
    return { removedStreams: streams.size, removedValues: 0, sessionToken: 's' };
  }

  override async close(): Promise<void> {
    this.closed = true;
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  #stream(customerId: string, aggregate: string): RecordedEvent[] {
    const key = `${customerId} ${aggregate}`;
    const stream = this.#streams.get(key) ?? [];
    this.#streams.set(key, stream);
    return stream;
  }
}

class FakeSubscription implements Subscription {
  checkpoint = '';
  readonly #log: readonly RecordedEvent[];
  readonly #options: SubscribeOptions;
  readonly #end = new AbortController();

  constructor(log: readonly RecordedEvent[], options: SubscribeOptions) {
    this.#log = log;
    this.#options = options;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<SubscriptionItem> {
    const { from = 'now', aggregates, eventTypes, signal } = this.#options;
    const start = from === 'beginning' ? 0 : from === 'now' ? this.#log.length : Number(from.checkpoint);
    for (let at = start; at < this.#log.length; at++) {
      const event = this.#log[at]!;
      if (aggregates && !aggregates.includes(event.aggregate)) continue;
      if (eventTypes && !eventTypes.includes(event.type)) continue;
      this.checkpoint = String(at + 1);
      yield { kind: 'event', event, checkpoint: this.checkpoint };
    }
    yield { kind: 'caughtUp', checkpoint: String(this.#log.length) };
    const end = AbortSignal.any([this.#end.signal, ...(signal ? [signal] : [])]);
    if (!end.aborted) await once(end, 'abort');
    if (signal?.aborted) throw new RingfoldError('CANCELLED', 'cancelled');
  }

  close(): void {
    this.#end.abort();
  }
}

function storedEvent(event: RecordedEvent): domain.RecordedEvent {
  const { customerId, aggregate: aggregateType, type, version, data, metadata, isTimeGiven } = event;
  return {
    customerId,
    aggregateType,
    type,
    version,
    isTimeGiven,
    revision: Number(event.revision),
    data: utf8Bytes(JSON.stringify(data)),
    metadata: Object.keys(metadata).length === 0 ? NO_BYTES : utf8Bytes(JSON.stringify(metadata)),
    occurredAtMs: event.occurredAt.getTime(),
    recordedAtMs: event.recordedAt.getTime(),
    appendId: uuidBytes(event.appendId)!,
  };
}

type FakeEvent = NewEvent & { customerId: string; aggregate: string; appendId: string; revision: number };

function recorded(event: FakeEvent): RecordedEvent {
  // Days apart, so that outputs differ, and the same in each run.
  const recordedAt = new Date(Date.UTC(2026, 0, 1 + event.revision));
  const { customerId, aggregate, appendId, type, data } = event;
  return {
    customerId,
    aggregate,
    appendId,
    type,
    data,
    recordedAt,
    revision: BigInt(event.revision),
    version: event.version ?? 1,
    metadata: event.metadata ?? {},
    occurredAt: event.occurredAt === undefined ? recordedAt : dateOf(event.occurredAt),
    // As in the store: a time that is that of recording says nothing.
    isTimeGiven:
      event.occurredAt !== undefined && dateOf(event.occurredAt).getTime() !== recordedAt.getTime(),
  };
}

function resultOf(firstRevision: number, count: number, repeated: boolean): AppendResult {
  const lastRevision = BigInt(firstRevision + count - 1);
  const beganStream = firstRevision === 0;
  return { firstRevision: BigInt(firstRevision), lastRevision, sessionToken: 's', repeated, beganStream };
}
