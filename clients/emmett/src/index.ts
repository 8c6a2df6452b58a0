/** `ringfold-emmett`: Ringfold as an event store for Emmett. */

export type { RingfoldCheckpoint } from './checkpoints.js';
export type { RingfoldConsumer, RingfoldConsumerOptions, RingfoldMessageMetadata } from './consumer.js';
export {
  getRingfoldEventStore,
  type RingfoldEventStore,
  type RingfoldEventStoreOptions,
} from './event-store.js';
export type { RingfoldReadEventMetadata } from './messages.js';
