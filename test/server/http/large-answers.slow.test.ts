import { afterAll, beforeAll, expect, it } from 'vitest';
import type { RunningNode } from '../../../src/embedded.js';
import { askHttp, messagesIn, openHttp } from '../../support/http-api.js';
import { startRealNode } from '../../support/real-node.js';

const TEXTS = [900_000, 900_000, 500_000, 500_000, 100_000].map((sizeBytes, at) =>
  `${at}é`.repeat(sizeBytes / 3),
);
const PAGE = '/v1/customers/big/events?aggregate=activity';

let node: RunningNode;
let url: string;
beforeAll(async () => {
  node = await startRealNode({ partitions: 1 });
  url = node.httpUrl!;
  for (const text of TEXTS)
    expect((await askHttp(url, `POST ${PAGE}`, { json: { type: 'noted', data: { text } } })).status).toBe(
      201,
    );
});
afterAll(() => node.stop());

it.each(['customers', 'persons'])('ends a page of %s before the event that does not fit', async (kind) => {
  const pages: number[][] = [];
  for (let token = ''; token !== undefined && pages.length <= TEXTS.length;) {
    const { json } = await askHttp(url, `GET /v1/${kind}/big/events?aggregate=activity&pageToken=${token}`);
    pages.push(json.events.map(({ data }: { data: { text: string } }) => TEXTS.indexOf(data.text)));
    token = json.nextPageToken;
  }
  expect(pages).toEqual([[0], [1], [2, 3], [4]]);
});

it.each(['GET', 'HEAD'])('gives the length of a large answer to %s', async (method) => {
  const { text } = await askHttp(url, `GET ${PAGE}`);
  expect((await askHttp(url, `${method} ${PAGE}`)).headers).toMatchObject({
    'content-length': String(Buffer.byteLength(text)),
    'content-type': 'application/json; charset=utf-8',
  });
});

it('sends large events whole in a feed', async () => {
  const feed = await openHttp(url, 'GET /v1/feed?from=beginning&aggregate=activity&untilCaughtUp=true');
  const events = (await Array.fromAsync(messagesIn(feed))).filter(({ name }) => name === 'message');
  expect(events.map(({ json }) => TEXTS.indexOf(json.data.text))).toEqual([0, 1, 2, 3, 4]);
});
