import { withoutTokens } from '../core/access/token-text.js';

/** Characters in a request id. Past this limit, a longer id is ignored. */
const REQUEST_ID_LENGTH_MAX = 128;
/** These characters cannot end a header or a log line, steer a terminal, or spell an email address. */
const PLAIN_ID = /^[\w.:=+/-]+$/;
/** W3C Trace Context: version, trace id, parent id and flags. Later versions may add fields. */
const TRACEPARENT = /^(?!ff)[\da-f]{2}-(?!0{32})([\da-f]{32})-[\da-f]{16}-[\da-f]{2}(?:-|$)/;

/** Returns the id in a caller's headers, if it is safe to log and to send back. */
export function givenRequestId(requestId: unknown, traceparent: unknown): string | undefined {
  if (typeof requestId === 'string' && isPlain(requestId)) return requestId;
  return typeof traceparent === 'string' ? TRACEPARENT.exec(traceparent)?.[1] : undefined;
}

function isPlain(id: string): boolean {
  return id.length <= REQUEST_ID_LENGTH_MAX && PLAIN_ID.test(id) && withoutTokens(id) === id;
}
