import { ApiError, type RecordedEvent, request } from './api.js';

const RECONNECT_MS = 1000;
/** Beyond this rate the feed skips ahead: a tab must not fall behind, or keep a busy node busier. */
const EVENTS_PER_SECOND_MAX = 2000;

export interface FeedListener {
  onEvent(event: RecordedEvent): void;
  onRemoval(stream: { customerId?: string; aggregate: string }): void;
  onSkip(): void;
  onStatus(status: 'live' | Error): void;
}

/** Follows the feed until the signal, and resumes after breaks. `EventSource` cannot send a token. */
export async function followFeed(path: string, listener: FeedListener, signal: AbortSignal): Promise<void> {
  let lastId = '';
  while (!signal.aborted) {
    try {
      const response = await request(path, { signal, headers: { 'last-event-id': lastId } });
      listener.onStatus('live');
      const isTooFast = rateLimit();
      for await (const { event, data, id } of messagesOf(response)) {
        if (data === undefined) continue;
        // The next request gets the problem as its answer, if it lasts.
        if (event === 'problem') break;
        if (event === 'removed') listener.onRemoval(JSON.parse(data));
        if (event === undefined) listener.onEvent(JSON.parse(data));
        lastId = id ?? lastId;
        if (!isTooFast()) continue;
        lastId = '';
        listener.onSkip();
        break;
      }
    } catch (error) {
      if (signal.aborted) return;
      listener.onStatus(error instanceof ApiError ? error : new Error('the connection to the node broke'));
      if (error instanceof ApiError && !error.retryable) return;
    }
    await new Promise((resolve) => setTimeout(resolve, RECONNECT_MS));
  }
}

function rateLimit(): () => boolean {
  let [count, sinceMs] = [0, performance.now()];
  return () => {
    if (performance.now() - sinceMs > 1000) [count, sinceMs] = [0, performance.now()];
    return ++count > EVENTS_PER_SECOND_MAX;
  };
}

async function* messagesOf(response: Response): AsyncIterable<Record<string, string>> {
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  try {
    for (let read = await reader.read(); !read.done; read = await reader.read()) {
      const messages = (rest + read.value).split('\n\n');
      rest = messages.pop()!;
      for (const message of messages)
        yield Object.fromEntries(
          [...message.matchAll(/^(\w+): (.*)$/gm)].map(([, name, text]) => [name, text]),
        );
    }
  } finally {
    await reader.cancel();
  }
}
