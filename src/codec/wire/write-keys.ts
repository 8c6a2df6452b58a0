import type { Deliveries, RejectionReason } from '../../core/write-keys.js';
import { ABSENT_IF_EMPTY, optional, plain, v1 } from '../plain.js';

const WEBHOOK = optional(plain(v1.WebhookSettings, { shop: ABSENT_IF_EMPTY, mapping: ABSENT_IF_EMPTY }));

const DELIVERIES = plain(v1.WebhookDeliveries, {
  counts: {
    toWire: (counts: Deliveries['counts']) =>
      Object.entries(counts).map(([result, count]) => ({ result, count })),
    fromWire: (counts) => Object.fromEntries(counts.map(({ result, count }) => [result, count])),
  },
});

export const NEW_WRITE_KEY = plain(v1.CreateWriteKeyRequest, { webhook: WEBHOOK });

export const WRITE_KEY = plain(v1.WriteKey, { webhook: WEBHOOK, deliveries: optional(DELIVERIES) });

export const REJECTED_MESSAGE = plain(v1.ListRejectedMessagesResponse.Message, {
  reason: (reason) => reason as RejectionReason,
});
