import { expect } from 'vitest';
import type { Client, NewEvent } from '../../../src/client/types.js';
import { run } from '../../support/command-line.js';

/** Stores a file's events as earlier versions did: under the same append ids, but not marked as imported. */
export async function storeUnmarked(
  client: Client,
  stdin: string,
  change = (event: NewEvent) => event,
): Promise<void> {
  for (const { customerId, appendId, event } of await appendsOf(stdin, []))
    await client.append(customerId, change(event), { appendId });
}

/** Like `storeUnmarked`, for a file whose records an earlier version gave to one customer, without identifiers. */
export async function storeUnder(
  client: Client,
  customerId: string,
  stdin: string,
  ...words: string[]
): Promise<void> {
  for (const { appendId, event } of await appendsOf(stdin, words))
    await client.append(customerId, event, { appendId });
}

async function appendsOf(text: string, words: readonly string[]) {
  const { exitCode, stderr, client } = await run(['import', '-', ...words], { stdin: `${text}\n` });
  expect(exitCode, stderr).toBe(0);
  // Earlier versions stored no address for a payer.
  return client.log
    .filter(({ type, metadata }) => type !== 'email-changed' || metadata.source !== 'stripe')
    .map(({ customerId, appendId, type, data, metadata, occurredAt }) => ({
      customerId,
      appendId,
      event: { type, data, metadata, occurredAt },
    }));
}
