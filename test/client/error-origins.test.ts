import { inspect } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { type Client, connect, connectAdmin, type RingfoldError } from '../../src/client/index.js';
import { collect } from '../support/collect.js';
import { waitUntil } from '../support/wait-until.js';
import { scriptedNode } from './scripted-node.js';
import { silentNode } from './silent-node.js';

const SOON = { deadlineMs: 100 };
const REQUEST_ID = expect.stringMatching(/^[\da-f-]{36}(\.\d+)?$/);

function clientOf(node: string): Client {
  const client = connect(node);
  onTestFinished(() => client.close());
  return client;
}

async function failureInMyCode(call: Promise<unknown>): Promise<RingfoldError> {
  try {
    await call;
  } catch (thrown) {
    return thrown as RingfoldError;
  }
  throw new Error('the call has succeeded');
}

it.each<[string, (client: Client) => Promise<unknown>]>([
  ['Get', (client) => client.get('ada', SOON)],
  ['Get', (client) => client.get('ada', { ...SOON, consistency: 'eventual', hedgeAfterMs: 1 })],
  ['Append', (client) => client.append('ada', { type: 'registered', data: {} }, SOON)],
  ['GetPerson', (client) => client.person('ada', SOON)],
  ['Link', (client) => client.link('ada', 'bob', SOON)],
  ['Find', (client) => client.find('email', 'ada', SOON).toArray()],
  ['Read', (client) => collect(client.read('ada', SOON))],
])('a timeout of %s names the call, the node, the request and the caller', async (call, make) => {
  const node = await silentNode('read');
  const error = await failureInMyCode(make(clientOf(node)));
  const fields = { code: 'DEADLINE_EXCEEDED', call, node, requestId: REQUEST_ID };
  expect(error.toJSON()).toMatchObject(fields);
  expect(inspect(error)).toContain(`in ${call} at ${node}, request id ${error.requestId}`);
  expect(error.stack).toContain('failureInMyCode');
});

it("names an operator's call, and a removal that was never sent", async () => {
  const node = await silentNode('read');
  await using admin = connectAdmin(node);
  await expect(admin.listMembers(SOON)).rejects.toMatchObject({
    call: 'ListMembers',
    node,
    requestId: REQUEST_ID,
  });
  const { call, requestId } = await failureInMyCode(clientOf(node).remove('ada', SOON));
  expect([call, requestId]).toEqual(['Remove', undefined]);
});

it('gives each call its own id when one failure ends them all', async () => {
  const ids: number[] = [];
  const client = clientOf(await scriptedNode(({ calls }) => ids.push(...calls.map(({ id }) => id))));
  const failures = [client.get('ada'), client.person('bob')].map(failureInMyCode);
  await waitUntil(() => ids.length === 2, 'both calls are sent');
  await client.close();
  const errors = await Promise.all(failures);
  expect(errors.map(({ call, requestId }) => [call, Number(requestId?.split('.')[1])])).toEqual([
    ['Get', ids[0]],
    ['GetPerson', ids[1]],
  ]);
  expect(errors[0]!.message).toBe('the client was closed; connect again');
  expect(errors[0]!.details).toEqual({});

  const signal = AbortSignal.abort(errors[0]);
  const cancelled = await failureInMyCode(clientOf(errors[0]!.node!).getMany(['ada'], { signal }));
  expect([cancelled.code, cancelled.requestId]).toEqual(['CANCELLED', undefined]);
});
