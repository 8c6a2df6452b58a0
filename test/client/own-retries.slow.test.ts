import { randomUUID } from 'node:crypto';
import { expect, it, vi } from 'vitest';
import { RingfoldError } from '../../src/core/errors.js';
import { run } from '../support/command-line.js';
import type { FakeClient } from '../support/fake-client.js';
import { grpcPairs } from '../support/grpc-pair.js';

const pairs = grpcPairs();
const tagged = { type: 'tagged', data: { tag: 'new' } };

/** A node that stores every change, but loses its first answer. */
async function losingFirstAnswers() {
  const { store, client } = await pairs.open();
  const losing =
    <Request, Context, Result extends { repeated: boolean }>(
      call: (request: Request, context: Context) => Promise<Result>,
    ) =>
    async (request: Request, context: Context) => {
      const result = await call(request, context);
      if (!result.repeated) throw new RingfoldError('UNAVAILABLE', 'the answer was lost');
      return result;
    };
  const [append, write] = [losing(store.append.bind(store)), losing(store.write.bind(store))];
  vi.spyOn(store, 'append').mockImplementation(append);
  vi.spyOn(store, 'write').mockImplementation(write);
  return client;
}

it("the client's own retry is no repeat", async () => {
  const client = await losingFirstAnswers();
  const results = [
    await client.append('ana', tagged),
    ...(await client.appendMany([{ customerId: 'ana', events: tagged }])),
    await client.write('ana', { appends: [{ events: tagged }] }),
    await client.values.put('ana', 'cart', 1),
    await client.values.delete('ana', 'cart'),
  ];
  expect(results).toMatchObject(results.map(() => ({ repeated: false })));
});

it("nor is it on the command line, while the caller's repeat is one", async () => {
  const appendWith = async () => {
    const client = (await losingFirstAnswers()) as unknown as FakeClient;
    return (await run(['append', 'ana', 'tagged', '{"tag":"new"}'], { client })).stdout;
  };
  expect(await appendWith()).toMatch(/^appended/);
  const { client } = await pairs.open();
  const appendId = randomUUID();
  await client.append('ana', tagged, { appendId });
  expect(await client.append('ana', tagged, { appendId })).toMatchObject({ repeated: true });
});
