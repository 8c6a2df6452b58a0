import { useRef } from 'preact/hooks';
import { ApiError, ask, type Stream, streamPath } from './api.js';
import { sentence } from './format.js';
import type { Outcome } from './parts/outcome.js';

/**
 * Returns a function that appends an event. After a lost answer, sending the same event again appends it only once.
 * It throws a warning, so that no form reports a change for which the state had no room.
 */
export function useAppend(): (stream: Stream, body: string) => Promise<void> {
  const attempt = useRef<{ request: string; key: string } | undefined>(undefined);
  return async (stream, body) => {
    const path = streamPath(stream, '/events');
    const request = `${path} ${body}`;
    if (attempt.current?.request !== request)
      attempt.current = { request, key: crypto.getRandomValues(new Uint32Array(4)).join('-') };
    const headers = { 'content-type': 'application/json', 'idempotency-key': attempt.current.key };
    const { warnings } = await ask<{ warnings?: { message: string }[] }>(path, {
      method: 'POST',
      headers,
      body,
    });
    attempt.current = undefined;
    if (warnings)
      throw new Error(['The event is stored.', ...warnings.map(({ message }) => message)].join(' '));
  };
}

/**
 * Makes a change for several linked customers. A rule sees one stream, so it may refuse the change for only some of them.
 * @returns a warning if it has, and otherwise undefined
 * @throws the refusal if nothing was saved
 */
export async function changeEach(
  ids: readonly string[],
  change: (id: string) => Promise<void>,
): Promise<Outcome | undefined> {
  const refusals = new Map<string, ApiError>();
  for (const id of ids)
    await change(id).catch((error) => {
      if (!(error instanceof ApiError) || error.retryable) throw error;
      refusals.set(id, error);
    });
  const [refusal] = refusals.values();
  if (refusal === undefined) return undefined;
  const savedIds = ids.filter((id) => !refusals.has(id));
  if (savedIds.length === 0) throw refusal;
  const text = `saved only for ${savedIds.join(', ')}. For ${[...refusals.keys()].join(', ')}: ${refusal.message}`;
  return { text: sentence(text), isPartial: true };
}
