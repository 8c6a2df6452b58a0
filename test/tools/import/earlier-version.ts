import type { Client, NewEvent } from '../../../src/client/types.js';
import { run } from '../../support/command-line.js';

/** Stores a file's events as earlier versions did: under the same append ids, but not marked as imported. */
export async function storeUnmarked(
  client: Client,
  stdin: string,
  change = (event: NewEvent) => event,
): Promise<void> {
  const { log } = (await run(['import', '-'], { stdin })).client;
  for (const { customerId, appendId, type, data, metadata, occurredAt } of log)
    await client.append(customerId, change({ type, data, metadata, occurredAt }), { appendId });
}
