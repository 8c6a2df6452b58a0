import { setTimeout as pause } from 'node:timers/promises';
import type { Client } from '../src/client/index.js';

const POLL_MS = 100;

/** Resolves when all segments are built, and include every write that was acknowledged before the call. */
export async function untilFresh(client: Client): Promise<void> {
  const now = new Date();
  while (!(await client.segments.list()).every(({ status, asOf }) => status === 'live' && asOf >= now))
    await pause(POLL_MS);
}
