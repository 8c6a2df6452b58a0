import type { RingfoldError } from '../../../src/core/errors.js';
import { type Holders, type Holding, type IndexedKey, isSameKey, keysAfter } from '../keys/holders.js';
import type { KeyWrite } from '../keys/surroundings.js';
import { Violation } from './violation.js';

/** No two customers have one key. Call it whenever a key is taken. */
export function checkOneHolder(holders: Holders, taken: Holding): void {
  if (holders.current.filter((one) => isSameKey(one, taken)).length > 1)
    throw new Violation('unique-keys', `two customers have ${historyText(holders, taken)}`);
}

/**
 * A `KEY_TAKEN` names a key of its write, and another customer who has had that key at some moment of the call. Call it
 * when the call ends.
 * @returns the holder's time with the key
 */
export function checkKeyTaken(
  holders: Holders,
  write: KeyWrite,
  error: RingfoldError,
  beganAtMs: number,
): Holding {
  const violated = (why: string) =>
    new Violation(
      'unique-keys',
      `the call of ${write.customerId} at ${beganAtMs.toFixed(1)} ms got "${error.message}", but ${why}`,
    );
  if (write.storedAtMs !== undefined && write.storedAtMs < beganAtMs)
    throw violated(`it repeats a write that was stored at ${write.storedAtMs.toFixed(1)} ms`);
  const { details } = error;
  const key = keysAfter([], write.events).find(
    (one) => one.index === details.index && JSON.stringify(one.key) === details.key,
  );
  if (key === undefined) throw violated(`its events do not add that key: ${JSON.stringify(write.events)}`);
  if (details.holder === write.customerId) throw violated('that is its own customer');
  const holding = holders
    .historyOf(key)
    .find(({ customerId, untilMs }) => customerId === details.holder && untilMs >= beganAtMs);
  if (holding === undefined) throw violated(`these have had ${historyText(holders, key)}`);
  return holding;
}

function historyText(holders: Holders, key: IndexedKey): string {
  const times = holders
    .historyOf(key)
    .map(
      ({ customerId, fromMs, untilMs }) => `${customerId} at ${fromMs.toFixed(1)}-${untilMs.toFixed(1)} ms`,
    );
  return `the ${key.index} ${key.key}: ${times.slice(-4).join(', ')}`;
}
