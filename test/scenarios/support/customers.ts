import { customerHash, HASH_SPACE_SIZE } from '../../../src/core/hash.js';
import { createModel, customer, defineIndex } from '../../../src/core/model/index.js';
import { anyCall } from '../../support/open-node.js';
import { anAppend, anEvent, anOrder } from '../../support/store-requests.js';
import type { Cluster } from './cluster.js';
import type { StoryNode } from './story-node.js';

const CUSTOMERS = Array.from({ length: 16 }, (_, at) => `customer-${String.fromCharCode(97 + at)}`);
const isInUpperHalf = (customerId: string) => customerHash('', customerId) >= HASH_SPACE_SIZE / 2;

/** Customers that stay in a cluster's only partition when it is split in the middle. */
export const STAYING = CUSTOMERS.filter((customerId) => !isInUpperHalf(customerId));
/** Customers that go to the new partition. */
export const LEAVING = CUSTOMERS.filter(isInUpperHalf);

export const MODEL_WITH_EMAIL_INDEX = createModel(
  [customer],
  [defineIndex({ name: 'email', version: 1, of: customer, keys: ({ profile }) => [profile.email] })],
);

export function register({ node }: StoryNode, customerId: string, email: string) {
  return node.store.append(anAppend(customerId, [anEvent('registered', { email })]), anyCall);
}

export function placeOrders({ node }: StoryNode, customerId: string, ...orderIds: string[]) {
  const orders = orderIds.map((orderId) => anOrder(orderId));
  return node.store.append(anAppend(customerId, orders), anyCall);
}

export async function findByEmail({ node }: StoryNode, email: string): Promise<string[]> {
  const request = { index: 'email', keys: { equals: email }, limit: 10, pageToken: '', isDescending: false };
  const { customers } = await node.queries.find(request, anyCall);
  return customers.map(({ customerId }) => customerId);
}

/**
 * Returns the kinds of the rows on a node's disk whose key or value contains the text. Without a slot, it adds `log` if
 * the text is anywhere in the write-ahead log.
 */
export function tracesOf(text: string, { disk }: StoryNode, slot?: number): string[] {
  const rows = disk.rows({ slot }).filter(({ key, value }) => key.includes(text) || value.includes(text));
  const isInLog = slot === undefined && disk.image().log.some((segment) => segment.includes(text));
  return [...new Set(rows.map(({ kind }) => String(kind))), ...(isInLog ? ['log'] : [])];
}

/** Removes a customer, and lets the time pass in which its data must leave the disks. */
export async function removeAndErase(
  cluster: Cluster,
  { node }: StoryNode,
  customerId: string,
  withinMs: number,
): Promise<void> {
  await cluster.run(node.store.remove({ customerId }, anyCall));
  await cluster.pass(withinMs);
}
