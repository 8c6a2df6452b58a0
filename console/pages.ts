import { ApiError, ask } from './api.js';
import { type Query, withQuery } from './route.js';

/** The most that the API returns at once. */
const PAGE_ITEMS = 1000;
const ATTEMPTS_MAX = 5;
const RETRY_MS = 1000;

/** All pages of a list, or those from the query's `pageToken` on. A temporary failure, such as a change of leader, does not waste the pages so far. */
export async function* pagesOf<Page extends { nextPageToken?: string }>(
  path: string,
  query: Query = {},
): AsyncGenerator<Page> {
  let { pageToken } = query;
  do {
    const page = await askPatiently<Page>(withQuery(path, { limit: PAGE_ITEMS, ...query, pageToken }));
    yield page;
    pageToken = page.nextPageToken;
  } while (pageToken !== undefined);
}

/** The rows of all pages of a list. */
export async function* rowsOf<Page extends { nextPageToken?: string }>(
  path: string,
  query: Query,
  rowsIn: (page: Page) => readonly object[],
): AsyncGenerator<readonly object[]> {
  for await (const page of pagesOf<Page>(path, query)) yield rowsIn(page);
}

/** Waits for a count or a build however long it takes, because it ends. */
export function askPatiently<Answer>(path: string): Promise<Answer> {
  return patiently(() => ask<Answer>(path));
}

/** Repeats a request after a temporary failure. It must be safe to repeat. */
export async function patiently<Answer>(request: () => Promise<Answer>): Promise<Answer> {
  for (let failures = 0; ;) {
    try {
      return await request();
    } catch (error) {
      if (!(error instanceof ApiError && error.retryable)) throw error;
      if (!error.isBeingBuilt && ++failures === ATTEMPTS_MAX) throw error;
      await pause(RETRY_MS);
    }
  }
}

export function pause(delayMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, delayMs));
}
