import { useEffect, useRef, useState } from 'preact/hooks';
import { ApiError, ask } from './api.js';

/** Typing and sliding start no more loads than this allows. */
const LOAD_INTERVAL_MS_MIN = 120;
const RETRY_MS = 3000;

export interface Resource<Value> {
  /** Stays while the next one loads, so that the view does not flicker. */
  readonly value?: Value;
  readonly error?: Error;
  /** The value or error belongs to the current key. */
  readonly isCurrent: boolean;
  reload(): void;
}

interface ResourceOptions<Value> {
  /** Default: the key is a path of the API. */
  load?: (key: string) => Promise<Value>;
  /** Loads again after this time, while the page is visible. */
  refreshMs?: number;
}

/** Loads whenever the key changes, and again after a temporary failure. */
export function useResource<Value>(
  key: string,
  { load = ask, refreshMs }: ResourceOptions<Value> = {},
): Resource<Value> {
  const [loaded, setLoaded] = useState<{ key?: string; value?: Value; error?: Error; startedAtMs: number }>({
    startedAtMs: 0,
  });
  const [round, setRound] = useState(0);
  const nextAtMs = useRef(0);
  useEffect(() => {
    let isWanted = true;
    const runAfter = (delayMs: number) => {
      if (isWanted) timer = setTimeout(() => (document.hidden ? runAfter(delayMs) : run()), delayMs);
    };
    const run = async () => {
      const startedAtMs = performance.now();
      nextAtMs.current = startedAtMs + LOAD_INTERVAL_MS_MIN;
      try {
        const value = await load(key);
        // An answer for an earlier key is still shown, unless a later one has overtaken it.
        setLoaded((last) => (last.startedAtMs > startedAtMs ? last : { key, value, startedAtMs }));
        if (refreshMs !== undefined) runAfter(refreshMs);
      } catch (error) {
        if (!isWanted) return;
        const isTemporary = !(error instanceof ApiError) || error.retryable;
        setLoaded((last) => ({
          key,
          startedAtMs,
          error: error as Error,
          value: isTemporary && last.key === key ? last.value : undefined,
        }));
        if (isTemporary) runAfter(RETRY_MS);
      }
    };
    let timer = setTimeout(run, nextAtMs.current - performance.now());
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [key, round]);
  return {
    value: loaded.value,
    error: loaded.error,
    isCurrent: loaded.key === key,
    reload: () => setRound((last) => last + 1),
  };
}
