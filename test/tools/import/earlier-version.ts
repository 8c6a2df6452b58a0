import type { Client, NewEvent } from '../../../src/client/types.js';
import { run } from '../../support/command-line.js';

/** Stores a file's events as earlier versions did: under the same append ids, but not marked as imported. */
export async function storeUnmarked(
  client: Client,
  stdin: string,
  change = (event: NewEvent) => event,
): Promise<void> {
  const { log } = (await run(['import', '-'], { stdin })).client;
  // Earlier versions stored no address for a payer.
  const stored = log.filter(({ type, metadata }) => type !== 'email-changed' || metadata.source !== 'stripe');
  for (const { customerId, appendId, type, data, metadata, occurredAt } of stored)
    await client.append(customerId, change({ type, data, metadata, occurredAt }), { appendId });
}
