import { useRef } from 'preact/hooks';
import { ask, type Stream, streamPath } from './api.js';

/** Returns a function that appends an event. After a lost answer, sending the same event again appends it only once. */
export function useAppend(): (stream: Stream, body: string) => Promise<void> {
  const attempt = useRef<{ request: string; key: string } | undefined>(undefined);
  return async (stream, body) => {
    const path = streamPath(stream, '/events');
    const request = `${path} ${body}`;
    if (attempt.current?.request !== request)
      attempt.current = { request, key: crypto.getRandomValues(new Uint32Array(4)).join('-') };
    const headers = { 'content-type': 'application/json', 'idempotency-key': attempt.current.key };
    await ask(path, { method: 'POST', headers, body });
    attempt.current = undefined;
  };
}
