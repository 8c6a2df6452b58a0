/** The entries in the table of calls for write keys, and for what has arrived with them. */

import { ABSENT_IF_EMPTY, callCodec, EMPTY, each, onlyField, optional, plain, v1 } from '../codec/plain.js';
import type { SiteAcceptance } from '../core/shop/webhook-sites.js';
import type { Deliveries, NewWriteKey, RejectionReason, WriteKey } from '../core/shop/write-keys.js';
import { call, FOR_OPERATORS } from './call.js';

const WEBHOOK = optional(plain(v1.WebhookSettings, { shop: ABSENT_IF_EMPTY, mapping: ABSENT_IF_EMPTY }));

const DELIVERIES = plain(v1.WebhookDeliveries, {
  counts: {
    toWire: (counts: Deliveries['counts']) =>
      Object.entries(counts).map(([result, count]) => ({ result, count })),
    fromWire: (counts) => Object.fromEntries(counts.map(({ result, count }) => [result, count])),
  },
});

const NEW_WRITE_KEY = plain(v1.CreateWriteKeyRequest, {
  isHistory: ABSENT_IF_EMPTY,
  dropsCrawlers: ABSENT_IF_EMPTY,
  webhook: WEBHOOK,
});

const WRITE_KEY = plain(v1.WriteKey, {
  isHistory: ABSENT_IF_EMPTY,
  dropsCrawlers: ABSENT_IF_EMPTY,
  webhook: WEBHOOK,
  sites: ABSENT_IF_EMPTY,
  deliveries: optional(DELIVERIES),
});

const REJECTED_MESSAGE = plain(v1.ListRejectedMessagesResponse.Message, {
  reason: (reason) => reason as RejectionReason,
});

const DELETION = plain(v1.ListDeletionRequestsResponse.Request, { deleted: ABSENT_IF_EMPTY });

export const WRITE_KEY_CALLS = {
  createWriteKey: call({
    kind: 'command',
    codec: callCodec<NewWriteKey, WriteKey>(NEW_WRITE_KEY, WRITE_KEY),
    ...FOR_OPERATORS,
  }),
  listWriteKeys: call({
    kind: 'command',
    codec: callCodec(EMPTY, onlyField('keys', plain(v1.ListWriteKeysResponse, { keys: each(WRITE_KEY) }))),
    ...FOR_OPERATORS,
  }),
  revokeWriteKey: call({
    kind: 'command',
    codec: callCodec(plain(v1.WriteKeyName), plain(v1.RevokeWriteKeyResponse)),
    ...FOR_OPERATORS,
  }),
  acceptWebhookSites: call({
    kind: 'command',
    codec: callCodec<SiteAcceptance, WriteKey>(plain(v1.AcceptWebhookSitesRequest), WRITE_KEY),
    ...FOR_OPERATORS,
  }),
  listRejectedMessages: call({
    kind: 'command',
    codec: callCodec(
      plain(v1.WriteKeyName),
      onlyField('messages', plain(v1.ListRejectedMessagesResponse, { messages: each(REJECTED_MESSAGE) })),
    ),
    ...FOR_OPERATORS,
    logAs: ({ name }) => ['rejected', { writeKey: name }],
  }),
  listMessageWarnings: call({
    kind: 'command',
    codec: callCodec(plain(v1.WriteKeyName), onlyField('warnings', plain(v1.ListMessageWarningsResponse))),
    ...FOR_OPERATORS,
    logAs: ({ name }) => ['warnings', { writeKey: name }],
  }),
  listDeletionRequests: call({
    kind: 'command',
    codec: callCodec(
      EMPTY,
      onlyField('requests', plain(v1.ListDeletionRequestsResponse, { requests: each(DELETION) })),
    ),
    ...FOR_OPERATORS,
    logAs: () => ['deletions', {}],
  }),
  dismissWebhookLoss: call({
    kind: 'command',
    codec: callCodec(plain(v1.DismissWebhookLossRequest), EMPTY),
    ...FOR_OPERATORS,
  }),
};
