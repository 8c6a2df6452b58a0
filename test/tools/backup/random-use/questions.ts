/** Everything that a cluster can be asked, in a form that does not depend on its partitions. */

import {
  type Client,
  type CustomerValue,
  connect,
  type RemovalItem,
  RingfoldError,
  type SubscriptionItem,
} from '../../../../src/client/index.js';
import { isBehindTruncation } from '../../../../src/codec/truncated-checkpoint.js';
import { collect } from '../../../support/collect.js';
import { waitUntil } from '../../../support/wait-until.js';
import { CONSUMERS, friendOf } from './consumers.js';
import { AGGREGATES, INDEXES, PROJECTIONS } from './model.js';
import type { Cluster } from './world.js';

export type Answers = Record<string, unknown>;

type Item = SubscriptionItem | RemovalItem;

/** A subscription's items, up to and including `caughtUp`. It goes on past truncated events. */
export async function itemsFrom(client: Client, checkpoint: string | undefined): Promise<Item[]> {
  const items: Item[] = [];
  const from = checkpoint === undefined ? 'beginning' : { checkpoint };
  try {
    for await (const item of client.subscribe({ from, removals: true, deadlineMs: 30_000 })) {
      items.push(item);
      if (item.kind === 'caughtUp') break;
    }
  } catch (thrown) {
    if (!isBehindTruncation(thrown)) throw thrown;
    items.push(...(await itemsFrom(client, String(thrown.details.checkpoint))));
  }
  return items;
}

/** @param ignored names of fields to leave out */
export async function askEverything(cluster: Cluster, ignored: readonly string[] = []): Promise<Answers> {
  await whenExpired(cluster);
  const questions = {
    ...customerQuestions(cluster),
    ...viewQuestions(cluster),
    ...feedQuestions(cluster),
    ...operatorQuestions(cluster),
  };
  const answers = Object.entries(questions).map(async ([name, ask]) => [name, await answerOf(ask, ignored)]);
  return Object.fromEntries(await Promise.all(answers));
}

/** Sends every write of the past again, then other content under its append id. */
export async function retryEverything({ client, world }: Cluster): Promise<Answers> {
  const answers: Answers = {};
  for (const [at, retry] of world.retries.entries()) {
    answers[`retry ${at}`] = await answerOf(() => retry(client, false));
    answers[`reuse ${at}`] = await answerOf(() => retry(client, true));
  }
  return answers;
}

/** A leader deletes a value shortly after its time. */
async function whenExpired({ client, world }: Cluster): Promise<void> {
  const isLive = ({ expiresAt }: CustomerValue) => expiresAt === undefined || +expiresAt > world.nowMs;
  for (const id of world.customerIds)
    await waitUntil(async () => (await client.values.list(id)).every(isLive), `values of ${id} expire`);
}

type Questions = Record<string, () => Promise<unknown>>;

function customerQuestions({ client, world }: Cluster): Questions {
  const customerIds = world.customerIds.flatMap((customerId) => [customerId, friendOf(customerId)]);
  const questions: Questions = {
    list: async () => (await client.list().toArray()).map(({ customerId }) => customerId).toSorted(),
    histories: async () =>
      (await collect(client.histories())).toSorted((a, b) => a.customerHash - b.customerHash),
  };
  for (const aggregate of AGGREGATES)
    questions[`states of ${aggregate}`] = () => client.getMany(customerIds, { aggregate });
  for (const id of customerIds) questions[`values of ${id}`] = () => client.values.list(id);
  const atTime = new Date(world.nowMs - 86_400_000);
  for (const id of world.customerIds) {
    questions[`activity of ${friendOf(id)}`] = () =>
      collect(client.read(friendOf(id), { aggregate: 'activity' }));
    for (const aggregate of ['account', 'meter']) {
      questions[`${aggregate} of ${id}`] = () => collect(client.read(id, { aggregate }));
      questions[`${aggregate} of ${id} at revision 2`] = () => client.get(id, { aggregate, atRevision: 2 });
      questions[`${aggregate} of ${id} yesterday`] = () => client.get(id, { aggregate, atTime });
      questions[`why ${aggregate} of ${id}`] = () => client.explain(id, 'tag', { aggregate });
    }
  }
  return questions;
}

function viewQuestions({ client }: Cluster): Questions {
  const questions: Questions = {};
  // Customers with the same key have no order.
  for (const { name } of INDEXES)
    questions[name] = async () =>
      (await client.find(name, {}).toArray()).map((found) => `${found.key} ${found.customerId}`).toSorted();
  for (const { name } of PROJECTIONS) questions[name] = () => client.for(name).list().toArray();
  return questions;
}

function feedQuestions({ client, world }: Cluster): Questions {
  const byStream = async (checkpoint: string | undefined) => {
    const streams: Record<string, unknown[]> = {};
    for (const item of await itemsFrom(client, checkpoint)) {
      if (item.kind === 'caughtUp') continue;
      const [stream, seen] =
        item.kind === 'event'
          ? [`${item.event.aggregate} of ${item.event.customerId}`, item.event.revision]
          : [
              `removed ${item.removal.aggregate} of ${item.removal.customerDigest}`,
              item.removal.lastRevision,
            ];
      streams[stream] = [...(streams[stream] ?? []), seen];
    }
    return streams;
  };
  const checkpoints = [undefined, ...world.checkpoints];
  return Object.fromEntries(checkpoints.map((checkpoint, at) => [`feed ${at}`, () => byStream(checkpoint)]));
}

function operatorQuestions({ client, admin, node, world }: Cluster): Questions {
  const questions: Questions = {
    accounts: () => admin.access.list(),
    consumers: async () =>
      (await client.consumers.list()).map(({ processes, appendsBehind, behindMs, events, ...consumer }) => ({
        ...consumer,
        events: events.toSorted(
          (a, b) => a.customerId.localeCompare(b.customerId) || Number(a.revision - b.revision),
        ),
      })),
  };
  for (const name of CONSUMERS)
    questions[`kept by ${name}`] = async () => (await client.consumers.inventory(name))?.kept;
  for (const [at, token] of ['', ...world.tokens].entries())
    questions[`with token ${at}`] = async () => {
      await using other = connect({ address: node.address, token });
      return await other.getMany(world.customerIds, { aggregate: 'account' });
    };
  return questions;
}

/** The answer, or the error's code, as plain JSON. Session tokens name partitions, so they are left out. */
async function answerOf(ask: () => Promise<unknown>, ignored: readonly string[] = []): Promise<unknown> {
  const answer = await ask().catch((thrown: unknown) => {
    // Two clusters that do not answer have not given the same answer.
    if (!(thrown instanceof RingfoldError) || thrown.retryable || thrown.code === 'DEADLINE_EXCEEDED')
      throw thrown;
    return thrown;
  });
  return JSON.parse(
    JSON.stringify({ answer }, function (this: Record<string, unknown>, name) {
      const value = this[name];
      if (name === 'sessionToken' || ignored.includes(name)) return undefined;
      if (value instanceof RingfoldError) return value.code;
      if (value instanceof Uint8Array) return Buffer.from(value).toString('base64');
      return typeof value === 'bigint' || value instanceof Date ? Number(value) : value;
    }),
  ).answer;
}
