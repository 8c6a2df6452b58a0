import { setTimeout as sleep } from 'node:timers/promises';
import { RingfoldError } from '../../core/errors.js';

/** @throws CANCELLED with the message when the signal aborts */
export async function pause(durationMs: number, signal: AbortSignal, message: string): Promise<void> {
  if (durationMs <= 0) return;
  await sleep(durationMs, undefined, { signal }).catch((cause: unknown) => {
    throw new RingfoldError('CANCELLED', message, { cause });
  });
}
