import {
  type AggregateStreamOptions,
  type AggregateStreamResult,
  type AppendToStreamOptions,
  type AppendToStreamResult,
  assertExpectedVersionMatchesCurrent,
  downcastRecordedMessages,
  type Event,
  type ExpectedStreamVersion,
  ExpectedVersionConflictError,
  NO_CONCURRENCY_CHECK,
  type ReadEvent,
  type ReadStreamOptions,
  type ReadStreamResult,
  STREAM_DOES_NOT_EXIST,
  STREAM_EXISTS,
  upcastRecordedMessage,
} from '@event-driven-io/emmett';
import { type Client, type Expected, newAppendId } from '../../../src/client/index.js';
import { isConflict } from './conflict.js';
import { type RingfoldReadEventMetadata, toMessage, toNewEvent, versionAfter } from './messages.js';

/** It is built in and takes any event. */
const DEFAULT_AGGREGATE = 'activity';
const VERSION_MAX = BigInt(Number.MAX_SAFE_INTEGER);

type Message<EventType extends Event = Event> = ReadEvent<EventType, RingfoldReadEventMetadata>;

export interface Appended {
  readonly result: AppendToStreamResult;
  /** The events that were stored. */
  readonly messages: () => Message[] | Promise<Message[]>;
}

/** Emmett's streams in Ringfold: the name of a stream is a customer id. */
export class Streams {
  readonly client: Client;
  /** Longest first, so that `cart-item-1` belongs to `cart-item` rather than `cart`. */
  readonly aggregates: readonly string[];

  constructor(client: Client, aggregates: readonly string[]) {
    this.client = client;
    this.aggregates = [...new Set([...aggregates, DEFAULT_AGGREGATE])].sort((a, b) => b.length - a.length);
  }

  aggregateOf(streamName: string): string {
    const isPrefix = (type: string) => streamName.startsWith(`${type}-`) || streamName.startsWith(`${type}:`);
    return this.aggregates.find(isPrefix) ?? DEFAULT_AGGREGATE;
  }

  async version(streamName: string): Promise<bigint> {
    const aggregate = this.aggregateOf(streamName);
    let revision: bigint | undefined;
    for await (const event of this.client.read(streamName, { aggregate, direction: 'backwards', limit: 1 }))
      revision = event.revision;
    return versionAfter(revision);
  }

  async read<EventType extends Event, Stored extends Event>(
    streamName: string,
    options: ReadStreamOptions<bigint, EventType, Stored> = {},
  ): Promise<ReadStreamResult<EventType, RingfoldReadEventMetadata>> {
    const events: Message<EventType>[] = [];
    const version = await this.visit(streamName, options, (event) => events.push(event));
    return { events, currentStreamVersion: version, streamExists: version > 0n };
  }

  async fold<State, EventType extends Event, Stored extends Event>(
    streamName: string,
    {
      evolve,
      initialState,
      read = {},
    }: AggregateStreamOptions<State, EventType, RingfoldReadEventMetadata, Stored>,
  ): Promise<AggregateStreamResult<State>> {
    let state = initialState();
    let folded = read.from ?? 0n;
    const version = await this.visit(streamName, read, (event) => {
      state = evolve(state, event);
      folded = event.metadata.streamPosition;
    });
    // An earlier state has an earlier version, so that a decision based on it conflicts.
    return { state, currentStreamVersion: least(folded, version), streamExists: version > 0n };
  }

  async append<EventType extends Event, Stored extends Event>(
    streamName: string,
    events: EventType[],
    options: AppendToStreamOptions<bigint, EventType, Stored> = {},
  ): Promise<Appended> {
    const { expectedStreamVersion: expected = NO_CONCURRENCY_CHECK, schema } = options;
    // Versions often come from an ETag. One that no stream can have is a conflict like any other.
    const isImpossible = typeof expected === 'bigint' && (expected < 0n || expected > VERSION_MAX);
    if (events.length === 0 || isImpossible) return await this.appendNothing(streamName, expected);
    const appendId = newAppendId();
    const stored = downcastRecordedMessages(events, schema?.versioning).map(toNewEvent);
    const { firstRevision, lastRevision, beganStream, filteredEvents } = await this.client
      .append(streamName, stored, {
        aggregate: this.aggregateOf(streamName),
        appendId,
        expected: toExpected(expected),
      })
      .catch((thrown: unknown) => {
        if (!isConflict(thrown)) throw thrown;
        const actual = String(thrown.details.actualRevision);
        throw new ExpectedVersionConflictError(
          actual === 'none' ? 0n : versionAfter(BigInt(actual)),
          expected,
        );
      });
    if (filteredEvents === events.length) return await this.appendNothing(streamName, expected);
    const version = versionAfter(lastRevision);
    return {
      result: { nextExpectedStreamVersion: version, createdNewStream: beganStream },
      messages: async () => {
        // Only the node knows which events a stage of its model has dropped.
        if (filteredEvents) return (await this.read(streamName, { from: firstRevision, to: version })).events;
        return events.map((event, at) =>
          toMessage({ ...event, customerId: streamName, appendId, revision: firstRevision + BigInt(at) }),
        );
      },
    };
  }

  private async appendNothing(streamName: string, expected: ExpectedStreamVersion): Promise<Appended> {
    const version = await this.version(streamName);
    assertExpectedVersionMatchesCurrent(version, expected, 0n);
    return { result: { nextExpectedStreamVersion: version, createdNewStream: false }, messages: () => [] };
  }

  /** Calls `onEvent` for the events after version `from` and up to version `to`. Returns the stream's version. */
  private async visit<EventType extends Event, Stored extends Event>(
    streamName: string,
    options: ReadStreamOptions<bigint, EventType, Stored>,
    onEvent: (event: Message<EventType>) => void,
  ): Promise<bigint> {
    const { from = 0n, maxCount, expectedStreamVersion, schema } = options;
    const to = least(options.to ?? VERSION_MAX, VERSION_MAX);
    let version: bigint;
    if (to <= from) version = await this.version(streamName);
    else {
      const reading = this.client.read(streamName, {
        aggregate: this.aggregateOf(streamName),
        // Naming even revision 0 makes a stream that retention has cut fail, instead of folding to a wrong state.
        fromRevision: from,
        toRevision: to - 1n,
        limit: maxCount ? Number(least(maxCount, VERSION_MAX)) : undefined,
      });
      for await (const event of reading)
        onEvent(
          upcastRecordedMessage<EventType, Stored, RingfoldReadEventMetadata>(
            toMessage<Stored>(event),
            schema?.versioning,
          ),
        );
      version = versionAfter(reading.lastRevision);
    }
    assertExpectedVersionMatchesCurrent(version, expectedStreamVersion, 0n);
    return version;
  }
}

function toExpected(expected: ExpectedStreamVersion): Expected {
  if (expected === NO_CONCURRENCY_CHECK) return 'any';
  if (expected === STREAM_EXISTS) return 'stream_exists';
  if (expected === STREAM_DOES_NOT_EXIST || expected === 0n) return 'no_stream';
  return BigInt(expected) - 1n;
}

function least(one: bigint, other: bigint): bigint {
  return one < other ? one : other;
}
