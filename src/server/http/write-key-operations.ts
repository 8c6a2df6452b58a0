import { z } from 'zod';
import type { Calls } from '../../api/calls.js';
import { type MessageNotice, REJECTION_REASONS, type WriteKey } from '../../core/write-keys.js';
import { newWriteKey } from '../../lib/write-key-text.js';
import { type Operation, operation } from './operation.js';
import { HttpRefusal } from './problem.js';
import { named, time } from './schemas.js';

const PATH = '/v1/cluster/write-keys';
const RIGHTS = '`--operate`';
const name = z.string().min(1).describe('The name of the write key.');
const rate = z.int().min(1).describe('Messages per second that each node accepts.');
const isBrowser = z.boolean().describe('The key is public, and can only add activity.');

const Key = named(
  'WriteKey',
  z.object({
    name,
    isBrowser,
    key: z.string().optional().describe("A server's key is shown only when it is created."),
    rate,
    createdAt: time,
  }),
);
const KeyList = named('WriteKeyList', z.object({ keys: z.array(Key) }));
const NewKey = named(
  'NewWriteKey',
  z.strictObject({ name, isBrowser: isBrowser.optional(), rate: rate.optional() }),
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
const RejectedList = named('RejectedMessageList', z.object({ messages: z.array(Rejected) }));
const Warning = named(
  'MessageWarning',
  z.object({ ...Rejected.shape, reason: z.string().describe('Such as `order-unknown`.') }),
);
const WarningList = named('MessageWarningList', z.object({ warnings: z.array(Warning) }));

/** Served on the control plane's port only. */
export function writeKeyOperations(calls: Calls): Operation[] {
  return [
    operation({
      id: 'listWriteKeys',
      method: 'GET',
      path: PATH,
      summary: 'List the keys of the tracking port',
      rights: RIGHTS,
      parameters: {},
      answer: KeyList,
      run: async (_, { context }) => ({ keys: (await calls.listWriteKeys({}, context)).map(keyJson) }),
    }),
    operation({
      id: 'createWriteKey',
      method: 'POST',
      path: PATH,
      summary: 'Create a write key',
      rights: RIGHTS,
      parameters: {},
      body: NewKey,
      answer: Key,
      async run(_, { body: { name, isBrowser = false, rate = 0 }, context }) {
        const key = newWriteKey(isBrowser);
        return keyJson({ ...(await calls.createWriteKey({ name, isBrowser, key, rate }, context)), key });
      },
    }),
    operation({
      id: 'revokeWriteKey',
      method: 'DELETE',
      path: `${PATH}/{name}`,
      summary: 'Revoke a write key',
      rights: RIGHTS,
      parameters: { name },
      status: 204,
      async run({ name }, { context }) {
        const { isChanged } = await calls.revokeWriteKey({ name }, context);
        if (!isChanged) throw new HttpRefusal(404, 'there is no such write key');
      },
    }),
    operation({
      id: 'listRejectedMessages',
      method: 'GET',
      path: `${PATH}/{name}/rejected`,
      summary: "List a write key's latest messages that this node has rejected",
      rights: RIGHTS,
      parameters: { name },
      answer: RejectedList,
      async run({ name }, { context }) {
        const messages = await calls.listRejectedMessages({ name }, context);
        return { messages: messages.map(noticeJson) };
      },
    }),
    operation({
      id: 'listMessageWarnings',
      method: 'GET',
      path: `${PATH}/{name}/warnings`,
      summary: "List this node's latest warnings about a write key's accepted messages",
      rights: RIGHTS,
      parameters: { name },
      answer: WarningList,
      async run({ name }, { context }) {
        const warnings = await calls.listMessageWarnings({ name }, context);
        return { warnings: warnings.map(noticeJson) };
      },
    }),
  ];
}

function noticeJson<Reason extends string>({ atMs, ...rest }: MessageNotice<Reason>) {
  return { at: new Date(atMs).toISOString(), ...rest };
}

function keyJson({ name, isBrowser, key, rate, createdAtMs }: WriteKey): z.output<typeof Key> {
  return { name, isBrowser, key: key || undefined, rate, createdAt: new Date(createdAtMs).toISOString() };
}
