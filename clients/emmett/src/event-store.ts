import {
  type DefaultEventStoreOptions,
  type EventStore,
  type EventStoreSessionFactory,
  tryPublishMessagesAfterCommit,
} from '@event-driven-io/emmett';
import { type Client, type ConnectOptions, connect } from '../../../src/client/index.js';
import { RingfoldConsumer, type RingfoldConsumerOptions } from './consumer.js';
import type { RingfoldReadEventMetadata } from './messages.js';
import { checkOptions } from './options.js';
import { SessionTurns, StreamTurns } from './stream-turns.js';
import { Streams } from './streams.js';

type Store = EventStore<RingfoldReadEventMetadata>;

export interface RingfoldEventStoreOptions extends DefaultEventStoreOptions<Store> {
  /**
   * Aggregates of the nodes' model, or their types. A stream named `cart-1` or `cart:1` belongs to `cart` if that is
   * listed here. All other streams belong to `activity`, which needs no model.
   */
  aggregates?: readonly (string | { readonly type: string })[];
}

export interface RingfoldEventStore extends Store, EventStoreSessionFactory<Store> {
  /** For what Emmett has no call for, such as removing a stream. */
  readonly client: Client;
  /** Makes a consumer of the events of all streams. */
  consumer(options?: RingfoldConsumerOptions): RingfoldConsumer;
  /** Stops the store's consumers, and closes the client unless you have passed it in. */
  close(): Promise<void>;
}

/**
 * An event store for Emmett: `getRingfoldEventStore('ringfold://127.0.0.1:7400')`. It connects when it is first used.
 * @param target what `connect` takes, or a client
 */
export function getRingfoldEventStore(
  target: string | ConnectOptions | Client,
  options: RingfoldEventStoreOptions = {},
): RingfoldEventStore {
  checkOptions('store', options);
  const { aggregates = [], hooks } = options;
  const client = typeof target === 'object' && 'append' in target ? target : connect(target);
  const streams = new Streams(
    client,
    aggregates.map((one) => (typeof one === 'string' ? one : one.type)),
  );
  const turns = new StreamTurns();
  const running = new Set<RingfoldConsumer>();
  return {
    ...storeOf(streams, hooks),
    client,
    // Emmett's command handlers open a session around reading, deciding and appending.
    async withSession(callback) {
      const session = new SessionTurns(turns);
      try {
        return await callback({
          eventStore: storeOf(streams, hooks, session),
          close: async () => session.endAll(),
        });
      } finally {
        session.endAll();
      }
    },
    consumer: (consumerOptions = {}) => new RingfoldConsumer(streams, running, consumerOptions),
    async close() {
      await Promise.all([...running].map((consumer) => consumer.stop()));
      if (client !== target) await client.close();
    },
  };
}

function storeOf(streams: Streams, hooks: RingfoldEventStoreOptions['hooks'], session?: SessionTurns): Store {
  return {
    readStream: (streamName, options) => streams.read(streamName, options),
    streamExists: async (streamName) => (await streams.version(streamName)) > 0n,
    async aggregateStream(streamName, options) {
      await session?.take(streamName);
      return await streams.fold(streamName, options);
    },
    async appendToStream(streamName, events, options) {
      const { result, messages } = await streams.append(streamName, events, options);
      // The hook may send another command to this stream.
      session?.end(streamName);
      const committed = hooks?.onAfterCommit === undefined ? [] : await messages();
      if (committed.length > 0) await tryPublishMessagesAfterCommit<Store>(committed, hooks);
      return result;
    },
  };
}
