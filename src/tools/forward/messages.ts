/** The JSON that a receiver gets. docs/reference/forward.md describes it. */
import { createHash, randomUUID } from 'node:crypto';
import type { RecordedEvent, StreamRemoval } from '../../client/call-types.js';
import { customerDigest } from '../../client/customer-digest.js';
import type { SegmentMember } from '../../client/segment-types.js';
import { eventJson } from '../terminal/event-json.js';
import type { Selection } from './event-selection.js';

export interface Message {
  readonly id: string;
  readonly type: string;
  readonly timestamp: Date;
  readonly test?: true;
  readonly data: object;
}

export type Contact = SegmentMember & { phone?: string };

/** @param key the consumer's id for the event */
export function eventMessage(key: string, event: RecordedEvent, contact: Contact): Message {
  const { personId, customerIds, name, email, phone, traits } = contact;
  return {
    id: messageId(key),
    type: event.type,
    timestamp: event.occurredAt,
    data: {
      event: eventJson(event),
      person: { id: personId, name, email, phone, traits },
      customerDigests: [...new Set([event.customerId, ...customerIds])].map(customerDigest),
    },
  };
}

/** Builds the message for a removal. It omits the customer's id, because the receiver may never have seen it. */
export function removalMessage(forwarder: string, removal: StreamRemoval): Message {
  const { customerDigest, aggregate, lastRevision, lastRecordedAt } = removal;
  return {
    id: messageId([forwarder, customerDigest, aggregate, lastRevision, lastRecordedAt.getTime()].join('/')),
    type: 'ringfold.removed',
    timestamp: removal.audit?.at ?? new Date(),
    data: { customerDigest, aggregate, lastRevision: Number(lastRevision), lastRecordedAt },
  };
}

export function sampleMessage({ segment, aggregates, eventTypes }: Selection): Message {
  const now = new Date();
  const event: RecordedEvent = {
    customerId: 'sample',
    aggregate: aggregates[0]!,
    revision: 0n,
    type: eventTypes[0] ?? 'registered',
    version: 1,
    data: { segment },
    metadata: {},
    occurredAt: now,
    isTimeGiven: false,
    recordedAt: now,
    appendId: randomUUID(),
  };
  const contact = { personId: 'sample', customerIds: [], name: 'Sam Sample', email: 'sample@example.com' };
  return { ...eventMessage(event.appendId, event, contact), test: true };
}

/** Derives a message id by hashing, because a key can contain dots, which separate the parts of the signed text. */
function messageId(key: string): string {
  return `msg_${createHash('sha256').update(key).digest('hex').slice(0, 32)}`;
}
