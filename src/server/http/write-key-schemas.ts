import { z } from 'zod';
import { REJECTION_REASONS } from '../../core/shop/write-keys.js';
import { named, time } from './schemas.js';

export const name = z.string().min(1).describe('The name of the write key.');
const rate = z.int().min(1).describe('Messages per second that each node accepts.');
const isBrowser = z.boolean().describe('The key is public, and can only add activity.');
const dropsCrawlers = z
  .boolean()
  .describe("A browser's key drops messages whose user agent names a crawler.");
const isHistory = z.boolean().describe('The key loads old data, so its events count as imported.');

const Webhook = named(
  'WebhookSettings',
  z.strictObject({
    vendor: z.string().describe('`shopify`, `stripe` or `woocommerce`.'),
    shop: z.string().min(1).optional().describe('The same name as in `ringfold import --source`.'),
    mapping: z.string().min(1).optional().describe('The JSON text of a mapping for other topics.'),
  }),
);
const Deliveries = named(
  'WebhookDeliveries',
  z.object({
    lastAt: time.optional(),
    counts: z.record(z.string(), z.int()).describe('By result, on this node since it started.'),
  }),
);

export const Key = named(
  'WriteKey',
  z.object({
    name,
    isBrowser,
    key: z.string().optional().describe("A server's key is shown only when it is created."),
    rate,
    createdAt: time,
    isHistory: isHistory.optional(),
    dropsCrawlers: dropsCrawlers.optional(),
    webhook: Webhook.optional(),
    sites: z.array(z.string()).optional().describe('The addresses whose webhooks the key takes.'),
    deliveries: Deliveries.optional(),
  }),
);
export const KeyList = named('WriteKeyList', z.object({ keys: z.array(Key) }));
export const NewKey = named(
  'NewWriteKey',
  z.strictObject({
    name,
    isBrowser: isBrowser.optional(),
    rate: rate.optional(),
    isHistory: isHistory.optional(),
    dropsCrawlers: dropsCrawlers.optional(),
    webhook: Webhook.optional(),
  }),
);

const Rejected = named(
  'RejectedMessage',
  z.object({
    at: time,
    reason: z.enum(REJECTION_REASONS),
    detail: z.string(),
    excerpt: z.string().describe("The beginning of the message's JSON."),
  }),
);
export const RejectedList = named('RejectedMessageList', z.object({ messages: z.array(Rejected) }));
const Warning = named(
  'MessageWarning',
  z.object({ ...Rejected.shape, reason: z.string().describe('Such as `order-unknown`.') }),
);
export const WarningList = named('MessageWarningList', z.object({ warnings: z.array(Warning) }));
const DeletedRecord = named(
  'DeletedRecord',
  z.object({
    kind: z.string().describe('`customer` or `order`.'),
    id: z.string().describe("The vendor's number for it. Empty if unknown."),
    topic: z.string().describe("The webhook's topic."),
  }),
);
const RemainingRecords = named(
  'RemainingRecords',
  z.object({
    orders: z.int(),
    payments: z.int().describe('The charges of payment providers.'),
    lastSaleAt: time.optional(),
    accounts: z.array(z.string()).describe("The vendors' customer numbers, such as `stripe cus_42`."),
  }),
);
const Deletion = named(
  'DeletionRequest',
  z.object({
    at: time,
    keyName: name,
    personId: z.string(),
    identifier: z.string().describe('`KIND=VALUE`. Releasing this identifier dismisses the request.'),
    deleted: z.array(DeletedRecord).optional().describe('What the vendor has deleted, if that is known.'),
    remaining: RemainingRecords.optional().describe('What the person still has, from all sources.'),
  }),
);
export const DeletionList = named('DeletionRequestList', z.object({ requests: z.array(Deletion) }));

export type Key = z.output<typeof Key>;
