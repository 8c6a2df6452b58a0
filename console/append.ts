import { useRef } from 'preact/hooks';
import { ApiError, ask, type Stream, streamPath } from './api.js';
import type { DraftKey } from './drafts.js';
import { type Attempt, changeFormDraft, formDrafts } from './form-state.js';
import { sentence } from './format.js';
import type { Outcome } from './parts/outcome.js';

/** The events are stored, but the node has warned of something. */
export class AppendWarning extends Error {}

/**
 * Returns a function that appends an event. After a lost answer, sending the same event again appends it only once.
 * It throws an `AppendWarning`, so that no form reports a change for which the state had no room.
 * @param draftKey the form's. A draft that is sent from a later view then counts as the same attempt.
 */
export function useAppend(draftKey?: DraftKey): (stream: Stream, body: string) => Promise<void> {
  const own = useRef<Attempt | undefined>(undefined);
  const keep = (attempt: Attempt | undefined) => {
    if (draftKey === undefined) own.current = attempt;
    else changeFormDraft(draftKey, { attempt });
  };
  return async (stream, body) => {
    const path = streamPath(stream, '/events');
    const request = `${path} ${body}`;
    const last = draftKey === undefined ? own.current : formDrafts.get(draftKey)?.attempt;
    const key = last?.request === request ? last.key : crypto.getRandomValues(new Uint32Array(4)).join('-');
    keep({ request, key });
    const headers = { 'content-type': 'application/json', 'idempotency-key': key };
    const { warnings } = await ask<{ warnings?: { message: string }[] }>(path, {
      method: 'POST',
      headers,
      body,
    });
    keep(undefined);
    if (warnings)
      throw new AppendWarning(['The event is stored.', ...warnings.map(({ message }) => message)].join(' '));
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
