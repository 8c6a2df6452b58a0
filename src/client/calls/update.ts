import { DEFAULT_AGGREGATE_TYPE } from '../../codec/wire/checks.js';
import { RingfoldError } from '../../core/errors.js';
import { type CallBounds, remainingMs } from '../transport/call-bounds.js';
import type { Pauses } from '../transport/calls-under-way.js';
import { retryDelayMs } from '../transport/retry.js';
import type { AppendResult, CallOptions, Client, Decide, Expected, Lookup } from '../types.js';
import type { KeyedLock } from './keyed-lock.js';

export const UPDATE_RETRIES_DEFAULT = 10;

const INSTEAD_OF_REPEAT = 'Do not call update again. Pass its events and expected revision to append, with';

export interface UpdateCall<State> {
  customerId: string;
  decide: Decide<State>;
  aggregate: string | undefined;
  retries: number;
  bounds: CallBounds;
}

/**
 * Optimistic concurrency: reads, decides, appends at the revision that was read, and repeats after a conflict. After a
 * conflict, the updates of one client queue on a lock. Otherwise all but one would decide in vain each round.
 */
export async function update<State>(
  client: Pick<Client, 'get' | 'append'>,
  pauses: Pauses,
  locks: KeyedLock,
  call: UpdateCall<State>,
): Promise<AppendResult | undefined> {
  const { customerId, aggregate = DEFAULT_AGGREGATE_TYPE, retries, bounds } = call;
  const key = `${aggregate}\0${customerId}`;
  let release = locks.isTaken(key) ? await locks.take(key, bounds) : undefined;
  try {
    for (let conflicts = 0; ; conflicts++) {
      const attempt = await updateOnce(client, pauses, call);
      if (attempt.conflict === undefined) return attempt.result;
      if (conflicts >= retries) throw gaveUp(attempt.conflict, conflicts + 1);
      if (release === undefined) release = await locks.take(key, bounds);
      // The conflict came from another client, so back off.
      else await pauses.pause(retryDelayMs(conflicts, 0), bounds);
    }
  } finally {
    release?.();
  }
}

function gaveUp(conflict: RingfoldError, decisions: number): RingfoldError {
  const message = `${conflict.message} (update has decided ${decisions} times; pass \`retries: Infinity\` to try until the deadline)`;
  return new RingfoldError(conflict.code, message, { cause: conflict, details: conflict.details });
}

type Attempt =
  | { readonly result: AppendResult | undefined; readonly conflict?: undefined }
  | { readonly conflict: RingfoldError };

async function updateOnce<State>(
  client: Pick<Client, 'get' | 'append'>,
  pauses: Pauses,
  { customerId, decide, aggregate, bounds }: UpdateCall<State>,
): Promise<Attempt> {
  pauses.throwIfEnded(bounds);
  // Name the default consistency, so that a near cache does not answer with a stale state.
  const newest = { aggregate, consistency: 'linearizable', ...optionsOf(bounds) } as const;
  const found = await client.get<State>(customerId, newest);
  const events = await decide(found.status === 'found' ? found.state : undefined, found);
  if (events === undefined || (Array.isArray(events) && events.length === 0)) return { result: undefined };
  pauses.throwIfEnded(bounds);
  try {
    const expected = expectedAfter(found);
    return { result: await client.append(customerId, events, { aggregate, expected, ...optionsOf(bounds) }) };
  } catch (thrown) {
    const error = RingfoldError.from(thrown);
    if (error.code === 'REVISION_CONFLICT') return { conflict: error };
    error.message = error.message.replace('Repeat it with', INSTEAD_OF_REPEAT);
    // An uncaught error is printed by its stack, which begins with the message.
    if (typeof error.stack === 'string')
      error.stack = error.stack.replace('Repeat it with', INSTEAD_OF_REPEAT);
    throw error;
  }
}

function expectedAfter(found: Lookup<unknown>): Expected {
  return found.status === 'found' ? found.revision : 'no_stream';
}

function optionsOf(bounds: CallBounds): CallOptions {
  const { signal } = bounds;
  // If the deadline has just passed, the call itself reports it.
  const deadlineMs = Math.max(Number.EPSILON, remainingMs(bounds));
  return { ...(signal && { signal }), ...(deadlineMs !== Number.POSITIVE_INFINITY && { deadlineMs }) };
}
