import { type Agent, request } from 'node:http';
import { checkThat } from './harness.js';

/** The highest rate that a key can have, so that the limit does not decide the result. */
export const KEY_RATE_MAX = 10_000_000;
const ATTEMPTS_MAX = 10;

/** Sends a batch again after a 503, as a library would. Its time counts. */
export async function postBatch(agent: Agent, url: string, body: object, attempt = 1): Promise<void> {
  const answer = await new Promise<string>((resolve, reject) => {
    request(url, { method: 'POST', agent }, (response) => {
      response
        .setEncoding('utf8')
        .toArray()
        .then((chunks) => resolve(chunks.join('')), reject);
    })
      .on('error', reject)
      .end(JSON.stringify(body));
  });
  if (attempt < ATTEMPTS_MAX && JSON.parse(answer).status === 503)
    return await postBatch(agent, url, body, attempt + 1);
  checkThat(answer.trim() === '{"success":true}', `a batch was not stored: ${answer}`);
}
