import { KEEP_ALIVE_INTERVAL_MS } from '../src/server/http/limits.js';
import { ApiError, type LatestEvents, type RecordedEvent, request } from './api.js';
import type { Field } from './format.js';
import { withQuery } from './route.js';

export const SEGMENTS_AGGREGATE = '$segments';
const RECONNECT_MS = 1000;
/** A node that hangs keeps its connections open. After two missed keep-alives, the feed counts as broken. */
const SILENCE_MS_MAX = 2 * KEEP_ALIVE_INTERVAL_MS + 5000;
/** Beyond this rate the feed skips ahead: a tab must not fall behind, or keep a busy node busier. */
const EVENTS_PER_SECOND_MAX = 2000;

export interface EventQuery {
  readonly aggregate?: string;
  readonly type?: string | readonly string[];
  readonly where?: readonly Field[];
  readonly limit: number;
}

export interface FeedListener {
  /** The list replaces all earlier events. */
  onLatest(latest: LatestEvents): void;
  /** It also gets events that do not match `where`. */
  onEvent(event: RecordedEvent): void;
  /** Events were removed or redacted. */
  onErasure(isErased: (event: RecordedEvent) => boolean): void;
  onSkip(): void;
  onStatus(status: 'live' | Error): void;
}

/** A message `removed` or `redacted`. The node may have forgotten the id of a removed customer. */
interface Erasure {
  readonly customerId?: string;
  readonly aggregate: string;
  /** Only of a redaction. */
  readonly revision?: number;
}

/** The form of a filter in a link and in a request: a JSON list of the path and then the value. */
export function filterText({ path, value }: Field): string {
  return JSON.stringify([...path, value]);
}

export async function latestEvents(
  query: EventQuery,
  signal = AbortSignal.timeout(SILENCE_MS_MAX),
): Promise<LatestEvents> {
  const path = withQuery('feed/latest', { ...query, where: query.where?.map(filterText) });
  return await (await request(path, { signal })).json();
}

/**
 * Lists the latest events, then follows the feed until the signal, and resumes after breaks.
 * `EventSource` cannot send a token.
 */
export async function followFeed(
  query: EventQuery,
  listener: FeedListener,
  leaving: AbortSignal,
): Promise<void> {
  const path = withQuery('feed', { aggregate: query.aggregate, type: query.type, redactions: true });
  /** Undefined: begin again with the latest events. */
  let lastId: string | undefined;
  const skip = () => {
    lastId = undefined;
    listener.onSkip();
  };
  while (!leaving.aborted) {
    const watchdog = new Watchdog();
    const signal = AbortSignal.any([leaving, watchdog.signal]);
    try {
      if (lastId === undefined) {
        const latest = await latestEvents(query, signal);
        listener.onLatest(latest);
        lastId = latest.checkpoint;
      }
      const response = await request(path, { signal, headers: { 'last-event-id': lastId } });
      listener.onStatus('live');
      const isTooFast = rateLimit();
      for await (const { event, data, id } of messagesOf(response)) {
        watchdog.restart();
        if (data === undefined) continue;
        // The next request gets the problem as its answer, if it lasts.
        if (event === 'problem') {
          if (new ApiError(JSON.parse(data)).isBehindTruncation) skip();
          break;
        }
        lastId = id ?? lastId;
        if (event === undefined) listener.onEvent(JSON.parse(data));
        if (event === 'removed' || event === 'redacted') {
          const erasure: Erasure = JSON.parse(data);
          listener.onErasure((one) => mayConcern(erasure, one));
          // A new list has the event as it is now, and the events of the customers that were not meant.
          if (event === 'redacted' || erasure.customerId === undefined) lastId = undefined;
        }
        if (isTooFast()) skip();
        if (lastId === undefined) break;
      }
    } catch (error) {
      if (leaving.aborted) return;
      const failure = error instanceof ApiError ? error : new Error('the connection to the node broke');
      listener.onStatus(watchdog.signal.reason ?? failure);
      if (error instanceof ApiError && error.isBehindTruncation) skip();
      else if (error instanceof ApiError && !error.retryable) return;
    } finally {
      watchdog.stop();
    }
    await new Promise((resolve) => setTimeout(resolve, RECONNECT_MS));
  }
}

/** Aborts its signal after too long a silence. */
class Watchdog {
  readonly #silence = new AbortController();
  readonly signal = this.#silence.signal;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor() {
    this.restart();
  }

  restart(): void {
    this.stop();
    const problem = `the node has sent nothing for ${SILENCE_MS_MAX / 1000} seconds, so the console is connecting again`;
    this.#timer = setTimeout(() => this.#silence.abort(new Error(problem)), SILENCE_MS_MAX);
  }

  stop(): void {
    clearTimeout(this.#timer);
  }
}

function mayConcern(erasure: Erasure, event: RecordedEvent): boolean {
  const { customerId = event.customerId, aggregate, revision = event.revision } = erasure;
  return customerId === event.customerId && aggregate === event.aggregate && revision === event.revision;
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
