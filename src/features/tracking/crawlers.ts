import { isBot } from 'isbot';
import type { Fields } from './message.js';

/** Only the start of a user agent is searched, because anybody can send one and the pattern is large. */
const USER_AGENT_LENGTH_MAX = 512;

/** `isbot` takes every program but a browser for a bot. Apps and proxies send real visits under these names. */
const APP_OR_PROXY =
  /^(?:analytics-|rudder|okhttp\/|dalvik\/|dart\/|axios\/|go-http-client\/|(?:node|undici|amazon cloudfront)$)| cfnetwork\//i;

export function isCrawler(userAgent: unknown): boolean {
  if (typeof userAgent !== 'string') return false;
  const start = userAgent.slice(0, USER_AGENT_LENGTH_MAX);
  return isBot(start) && !APP_OR_PROXY.test(start);
}

/** Whether `context.userAgent` names a crawler. The message's own takes precedence over that of its batch. */
export function isFromCrawler(message: unknown, batch: Fields | undefined): boolean {
  return isCrawler(Object(message).context?.userAgent ?? Object(batch).context?.userAgent);
}
