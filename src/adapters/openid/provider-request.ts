import type { IncomingMessage } from 'node:http';
import type { CustomFetchOptions } from 'openid-client';
import { WebRoute } from '../../lib/network/web-route.js';

/** Time for the sign-in provider to answer one request. Past this limit, the status is 503. */
const PROVIDER_ANSWER_MS_MAX = 5000;
/** Metadata, keys and claims take a few KiB. */
const PROVIDER_ANSWER_BYTES_MAX = 4 * 2 ** 20;

/**
 * Replaces `fetch`, whose proxy can only be set for the whole process, and an embedded node shares that.
 * @throws Error if the provider has given no complete answer
 */
export async function requestProvider(
  url: URL,
  { method, headers, body }: Partial<CustomFetchOptions>,
): Promise<Response> {
  // Plain HTTP is for a provider on loopback. A proxy could read the client's secret.
  const route = new WebRoute(url, url.protocol === 'https:' ? process.env : {}, PROVIDER_ANSWER_MS_MAX);
  let timer: NodeJS.Timeout | undefined;
  try {
    return await new Promise((resolve, reject) => {
      const giveUp = (reason: string) => {
        reject(new Error(`${reason}${route.proxyNote}`));
        request.destroy();
      };
      // An error for several addresses has no message.
      const fail = ({ message, code }: NodeJS.ErrnoException) => giveUp(message || String(code));
      const request = route.request({ method, headers }).on('error', fail);
      timer = setTimeout(giveUp, PROVIDER_ANSWER_MS_MAX, `timeout after ${PROVIDER_ANSWER_MS_MAX / 1000} s`);
      request.on('response', (answer) => responseOf(answer).then(resolve, fail));
      request.end(body?.toString());
    });
  } finally {
    clearTimeout(timer);
    route.close();
  }
}

async function responseOf(answer: IncomingMessage): Promise<Response> {
  const chunks: Buffer[] = [];
  let sizeBytes = 0;
  for await (const chunk of answer) {
    chunks.push(chunk);
    sizeBytes += chunk.length;
    if (sizeBytes > PROVIDER_ANSWER_BYTES_MAX)
      throw new Error(`an answer of over ${PROVIDER_ANSWER_BYTES_MAX} bytes`);
  }
  return new Response(sizeBytes === 0 ? null : Buffer.concat(chunks), {
    status: answer.statusCode!,
    headers: Object.entries(answer.headers).map(([name, value]) => [name, String(value)]),
  });
}
