import { createHash } from 'node:crypto';
import {
  type CommonRecordedMessageMetadata,
  type Event,
  JSONParser,
  type ReadEvent,
} from '@event-driven-io/emmett';
import type { NewEvent, RecordedEvent } from '../../../src/client/index.js';

/** It has no global position: Ringfold orders events within a stream only. */
export type RingfoldReadEventMetadata = CommonRecordedMessageMetadata<bigint>;

export type StoredEvent = Pick<RecordedEvent, 'customerId' | 'revision' | 'appendId'> & NewEvent;

/** Emmett counts the events of a stream from 1, Ringfold from 0. */
export function versionAfter(revision: bigint | undefined): bigint {
  return revision === undefined ? 0n : revision + 1n;
}

/** Emmett's serializer turns dates and bigints into text; the client would refuse them. */
export function toNewEvent({ type, data, metadata }: Event & { metadata?: unknown }): NewEvent {
  return JSON.parse(JSONParser.stringify({ type, data, metadata: metadata ?? undefined }));
}

export function toMessage<EventType extends Event>(
  event: StoredEvent,
): ReadEvent<EventType, RingfoldReadEventMetadata> {
  const metadata: RingfoldReadEventMetadata = {
    ...event.metadata,
    messageId: messageIdOf(event),
    streamName: event.customerId,
    streamPosition: versionAfter(event.revision),
  };
  const message = { kind: 'Event', type: event.type, data: event.data, metadata };
  return message as unknown as ReadEvent<EventType, RingfoldReadEventMetadata>;
}

/** A UUID of version 8 (RFC 9562). It is derived, so that events from other clients have a stable one too. */
function messageIdOf({ appendId, revision, customerId }: StoredEvent): string {
  const digest = createHash('sha256').update(`${appendId} ${revision} ${customerId}`).digest('hex');
  return digest.replace(/^(.{8})(.{4})(.{3})(.{3})(.{12}).*/, '$1-$2-8$3-8$4-$5');
}
