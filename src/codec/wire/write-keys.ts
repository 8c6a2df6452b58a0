import type {
  DeletionRequest,
  Deliveries,
  MessageNotice,
  MessageWarning,
  NewWriteKey,
  RejectedMessage,
  RejectionReason,
  WebhookSettings,
  WriteKey,
} from '../../core/write-keys.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { EMPTY } from './admin-requests.js';

function writeKeyToWire({ deliveries, ...key }: WriteKey): ringfold.v1.IWriteKey {
  if (deliveries === undefined) return key;
  const counts = Object.entries(deliveries.counts).map(([result, count]) => ({ result, count }));
  return { ...key, deliveries: { ...deliveries, counts } };
}

function writeKeyFromWire(wire: ringfold.v1.IWriteKey): WriteKey {
  const { name, isBrowser, key, rate, createdAtMs, webhook, deliveries } = wire;
  return {
    name: name ?? '',
    isBrowser: isBrowser ?? false,
    key: key ?? '',
    rate: rate ?? 0,
    createdAtMs: createdAtMs ?? 0,
    ...(webhook && { webhook: settingsFromWire(webhook) }),
    ...(deliveries && { deliveries: deliveriesFromWire(deliveries) }),
  };
}

function settingsFromWire({ vendor, shop, mapping }: ringfold.v1.IWebhookSettings): WebhookSettings {
  return { vendor: vendor ?? '', ...(shop && { shop }), ...(mapping && { mapping }) };
}

function deliveriesFromWire({ lastAtMs, counts }: ringfold.v1.IWebhookDeliveries): Deliveries {
  const entries = (counts ?? []).map(({ result, count }) => [result ?? '', count ?? 0]);
  return { lastAtMs: lastAtMs ?? 0, counts: Object.fromEntries(entries) };
}

const NAME = coding(
  ringfold.v1.WriteKeyName,
  (request: { name: string }) => request,
  ({ name }) => ({ name }),
);

export const createWriteKeyCodec = {
  request: coding(
    ringfold.v1.CreateWriteKeyRequest,
    (request: NewWriteKey) => request,
    ({ name, isBrowser, key, rate, webhook }) => ({
      name,
      isBrowser,
      key,
      rate,
      ...(webhook && { webhook: settingsFromWire(webhook) }),
    }),
  ),
  response: coding(ringfold.v1.WriteKey, writeKeyToWire, writeKeyFromWire),
};

export const listWriteKeysCodec = {
  request: EMPTY,
  response: coding(
    ringfold.v1.ListWriteKeysResponse,
    (keys: readonly WriteKey[]) => ({ keys: keys.map(writeKeyToWire) }),
    ({ keys }) => keys.map(writeKeyFromWire),
  ),
};

export const revokeWriteKeyCodec = {
  request: NAME,
  response: coding(
    ringfold.v1.RevokeWriteKeyResponse,
    (result: { isChanged: boolean }) => result,
    ({ isChanged }) => ({ isChanged }),
  ),
};

export const listRejectedMessagesCodec = {
  request: NAME,
  response: coding(
    ringfold.v1.ListRejectedMessagesResponse,
    (messages: readonly RejectedMessage[]) => ({ messages: [...messages] }),
    ({ messages }) => messages.map(noticeFromWire<RejectionReason>),
  ),
};

export const listMessageWarningsCodec = {
  request: NAME,
  response: coding(
    ringfold.v1.ListMessageWarningsResponse,
    (warnings: readonly MessageWarning[]) => ({ warnings: [...warnings] }),
    ({ warnings }) => warnings.map(noticeFromWire<string>),
  ),
};

export const listDeletionRequestsCodec = {
  request: EMPTY,
  response: coding(
    ringfold.v1.ListDeletionRequestsResponse,
    (requests: readonly DeletionRequest[]) => ({ requests: [...requests] }),
    ({ requests }) =>
      requests.map(({ atMs, keyName, personId, identifier }) => ({
        atMs: atMs ?? 0,
        keyName: keyName ?? '',
        personId: personId ?? '',
        identifier: identifier ?? '',
      })),
  ),
};

function noticeFromWire<Reason extends string>(
  notice: ringfold.v1.ListRejectedMessagesResponse.IMessage,
): MessageNotice<Reason> {
  const { atMs, reason, detail, excerpt } = notice;
  return { atMs: atMs ?? 0, reason: reason as Reason, detail: detail ?? '', excerpt: excerpt ?? '' };
}
