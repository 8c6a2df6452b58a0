/** The rows of the table for write keys, and for what has arrived with them. */

import { callCodec, EMPTY, each, onlyField, plain, v1 } from '../codec/plain.js';
import { NEW_WRITE_KEY, REJECTED_MESSAGE, WRITE_KEY } from '../codec/wire/write-keys.js';
import type { NewWriteKey, WriteKey } from '../core/write-keys.js';
import { call, FOR_OPERATORS } from './call.js';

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
    codec: callCodec(EMPTY, onlyField('requests', plain(v1.ListDeletionRequestsResponse))),
    ...FOR_OPERATORS,
    logAs: () => ['deletions', {}],
  }),
};
