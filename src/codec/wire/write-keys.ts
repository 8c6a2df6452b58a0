import type {
  MessageNotice,
  MessageWarning,
  NewWriteKey,
  RejectedMessage,
  RejectionReason,
  WriteKey,
} from '../../core/write-keys.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { EMPTY } from './admin-requests.js';

function writeKeyFromWire({ name, isBrowser, key, rate, createdAtMs }: ringfold.v1.IWriteKey): WriteKey {
  return {
    name: name ?? '',
    isBrowser: isBrowser ?? false,
    key: key ?? '',
    rate: rate ?? 0,
    createdAtMs: createdAtMs ?? 0,
  };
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
    ({ name, isBrowser, key, rate }) => ({ name, isBrowser, key, rate }),
  ),
  response: coding(ringfold.v1.WriteKey, (key: WriteKey) => key, writeKeyFromWire),
};

export const listWriteKeysCodec = {
  request: EMPTY,
  response: coding(
    ringfold.v1.ListWriteKeysResponse,
    (keys: readonly WriteKey[]) => ({ keys: [...keys] }),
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

function noticeFromWire<Reason extends string>(
  notice: ringfold.v1.ListRejectedMessagesResponse.IMessage,
): MessageNotice<Reason> {
  const { atMs, reason, detail, excerpt } = notice;
  return { atMs: atMs ?? 0, reason: reason as Reason, detail: detail ?? '', excerpt: excerpt ?? '' };
}
