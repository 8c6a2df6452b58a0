import { randomBytes } from 'node:crypto';
import type { Calls } from '../../api/calls.js';
import { newWriteKey } from '../../core/access/write-key-text.js';
import { remainingJson } from '../../core/shop/deletion-details.js';
import type { WriteKey } from '../../core/shop/write-keys.js';
import { type Operation, operation } from './operation.js';
import { HttpRefusal } from './problem.js';
import { DeletionList, Key, KeyList, NewKey, name, RejectedList, WarningList } from './write-key-schemas.js';

const PATH = '/v1/cluster/write-keys';
const RIGHTS = '`--operate`';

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
      async run(_, { body: { name, isBrowser = false, rate = 0, webhook, ...settings }, context }) {
        const key = webhook ? '' : newWriteKey(isBrowser, randomBytes);
        return keyJson({
          ...(await calls.createWriteKey({ name, isBrowser, key, rate, webhook, ...settings }, context)),
          key,
        });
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
    operation({
      id: 'listDeletionRequests',
      method: 'GET',
      path: '/v1/cluster/deletion-requests',
      summary: "List the persons that vendors' webhooks have asked to delete",
      rights: RIGHTS,
      parameters: {},
      answer: DeletionList,
      async run(_, { context }) {
        const requests = await calls.listDeletionRequests({}, context);
        return {
          requests: requests.map(({ deleted, remaining, ...request }) => ({
            ...noticeJson(request),
            ...(deleted && { deleted: [...deleted] }),
            ...(remaining && { remaining: remainingJson(remaining) }),
          })),
        };
      },
    }),
  ];
}

function noticeJson<Notice extends { atMs: number }>({ atMs, ...rest }: Notice) {
  return { at: new Date(atMs).toISOString(), ...rest };
}

function keyJson({
  name,
  isBrowser,
  key,
  rate,
  createdAtMs,
  dropsCrawlers,
  isHistory,
  webhook,
  sites,
  deliveries,
}: WriteKey): Key {
  return {
    name,
    isBrowser,
    key: key || undefined,
    rate,
    createdAt: new Date(createdAtMs).toISOString(),
    dropsCrawlers,
    isHistory,
    webhook,
    sites: sites && [...sites],
    deliveries: deliveries && {
      lastAt: deliveries.lastAtMs === 0 ? undefined : new Date(deliveries.lastAtMs).toISOString(),
      counts: deliveries.counts,
    },
  };
}
