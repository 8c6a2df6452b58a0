/**
 * Tells crawlers from visitors by their user agents. A request has one in its header, and each message may have one in
 * its context. They differ if a proxy or a server passes the message on.
 */
import { isBot } from 'isbot';

/** Only the start of a user agent is searched, because anybody can send one and the pattern is large. */
const USER_AGENT_LENGTH_MAX = 512;

/** `isbot` takes every program but a browser for a bot. Apps and proxies send real visits under these names. */
const APP_OR_PROXY =
  /^(?:analytics-|rudder|okhttp\/|dalvik\/|dart\/|ktor[ -]|axios\/|node-fetch|guzzlehttp\/|go-http-client\/|vercel edge|(?:node|undici|amazon cloudfront)$)| cfnetwork\//i;
/** A program is a crawler if it poses as a browser, or names itself or its owner. Any other is an HTTP client. */
const DECLARED_CRAWLER =
  /^mozilla\/|bots?(?:\b|_)|crawl|spider|scrape|preview|google(?!-http|-api)|facebook/i;
/** Captures the part of an Android browser's user agent that names the device. Its maker can choose any words. */
const ANDROID_DEVICE = /^mozilla\/5\.0 \(linux;[^()]*? android[ \d.]*;([^()]*)\)/i;
/** Some crawlers put their name beside the device, with a version, an address or the word `compatible`. */
const NO_DEVICE = /(?<!build)\/|www\.|@|compatible/i;
/** Browsers and apps whose own names or fields match the list, such as a search engine's browser or a screen's size. */
const HARMLESS_WORDS = /sogou(?:mse|mobilebrowser|search)|process\/tools|\.catcher\d|\b\d{3,4}x\d{3,4}\b/gi;

/** `program`: an HTTP client, which may pass on the messages of visitors. */
export type AgentKind = 'visitor' | 'program' | 'crawler';

export function agentKindOf(userAgent = ''): AgentKind {
  const start = userAgent.slice(0, USER_AGENT_LENGTH_MAX);
  if (!isBot(start) || APP_OR_PROXY.test(start)) return 'visitor';
  if (!isBot(withoutDevice(start).replace(HARMLESS_WORDS, ''))) return 'visitor';
  return DECLARED_CRAWLER.test(start) ? 'crawler' : 'program';
}

function withoutDevice(userAgent: string): string {
  const fields = ANDROID_DEVICE.exec(userAgent)?.[1];
  if (fields === undefined || NO_DEVICE.test(fields)) return userAgent;
  // The browser inside an app repeats the model further on.
  const model = fields.replace('; wv', '').split(' Build/')[0]!.split(';').at(-1)!.trim();
  return userAgent.replace(`;${fields})`, '; K)').replaceAll(`; ${model};`, '; K;');
}

/** Returns `context.userAgent`. The message's own takes precedence over that of its batch. */
export function userAgentOf(message: unknown, batch: unknown): string | undefined {
  return [message, batch]
    .map((fields) => Object(fields).context?.userAgent)
    .find((userAgent) => typeof userAgent === 'string' && userAgent !== '');
}

/** A message's user agent decides, unless the header names a crawler or the message has none. */
export function isFromCrawler(message: unknown, batch: unknown, header: AgentKind): boolean {
  const userAgent = header === 'crawler' ? undefined : userAgentOf(message, batch);
  return (userAgent === undefined ? header : agentKindOf(userAgent)) !== 'visitor';
}
