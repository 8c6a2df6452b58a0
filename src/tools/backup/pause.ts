import { setTimeout as sleep } from 'node:timers/promises';
import type { CallOptions } from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';

const ATTEMPT_INTERVAL_MS = 2000;

/** @throws CANCELLED with the message when the signal aborts */
export async function pause(
  durationMs: number,
  signal: AbortSignal | undefined,
  message: string,
): Promise<void> {
  await sleep(durationMs, undefined, { signal }).catch((cause: unknown) => {
    throw new RingfoldError('CANCELLED', message, { cause });
  });
}

/** Gives a cluster time to recover from a failure. @throws CANCELLED when the command is stopped meanwhile */
export function beforeNextAttempt({ signal }: CallOptions): Promise<void> {
  return pause(ATTEMPT_INTERVAL_MS, signal, 'stopped while waiting');
}
