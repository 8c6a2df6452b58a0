import { type Agent, request } from 'node:http';
import type { Dispatcher } from 'undici';
import { checkThat } from './harness.js';

/** The highest rate that a key can have, so that the limit does not decide the result. */
export const KEY_RATE_MAX = 10_000_000;
const ATTEMPTS_MAX = 10;
const PATH = '/v1/batch';

/** Posts JSON to a tracking port's route for batches, and resolves to the answer's text. */
export type Post = (json: string) => Promise<string>;

/** Sends a batch again after a 503, as a library would. Its time counts. */
export async function postBatch(post: Post, body: object, attempt = 1): Promise<void> {
  const answer = await post(JSON.stringify(body));
  if (attempt < ATTEMPTS_MAX && JSON.parse(answer).status === 503)
    return await postBatch(post, body, attempt + 1);
  checkThat(answer.trim() === '{"success":true}', `a batch was not stored: ${answer}`);
}

export function postWithAgent(agent: Agent, trackingUrl: string): Post {
  return (json) =>
    new Promise((resolve, reject) => {
      request(`${trackingUrl}${PATH}`, { method: 'POST', agent }, (response) => {
        response
          .setEncoding('utf8')
          .toArray()
          .then((chunks) => resolve(chunks.join('')), reject);
      })
        .on('error', reject)
        .end(json);
    });
}

/** `dispatch` creates no streams, so it leaves more of the machine to the servers than `node:http` does. */
export function postWithDispatcher(dispatcher: Dispatcher): Post {
  return (json) =>
    new Promise((resolve, reject) => {
      const chunks: Buffer[] = [];
      dispatcher.dispatch(
        { method: 'POST', path: PATH, body: json },
        {
          onRequestStart: () => undefined,
          onResponseStart: () => undefined,
          onResponseData: (_, chunk) => void chunks.push(chunk),
          onResponseEnd: () => resolve(Buffer.concat(chunks).toString()),
          onResponseError: (_, error) => reject(error),
        },
      );
    });
}
