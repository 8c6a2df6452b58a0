import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Client, connect } from '../../src/client/index.js';
import { LIMITS } from '../../src/core/limits.js';
import type { RunningNode } from '../../src/embedded.js';
import { collect } from '../support/collect.js';
import { askHttp } from '../support/http-api.js';
import { runAt, startRealNode } from '../support/real-node.js';

const TAGGED = { type: 'tagged', data: { tag: 'vip' } };
const UUID = '7c0e6a3e-52a1-4f7e-9a39-0f6d5c1e2b11';
let node: RunningNode;
let client: Client;

beforeAll(async () => {
  node = await startRealNode({ partitions: 1 });
  client = connect(node.address);
});
afterAll(async () => {
  await client.close();
  await node.stop();
});

/** Sends the key in UTF-8, as curl does. With a body that is text, Node.js would encode the header again. */
const overHttp = (customerId: string, key: string) =>
  askHttp(node.httpUrl!, `POST /v1/customers/${customerId}/events`, {
    headers: { 'idempotency-key': Buffer.from(key).toString('latin1') },
    body: Buffer.from(JSON.stringify(TAGGED)),
  });

// The Python client's tests have the same ids.
it.each([
  ['evt_123', 'a404468e-8bb9-8ce1-92e1-187db3836205'],
  [' "evt_123" ', 'a404468e-8bb9-8ce1-92e1-187db3836205'],
  ['größe-1', '4e1af40d-9142-80bb-a19a-a7df9df774db'],
  [UUID.toUpperCase(), UUID],
])('the append id %j is the same in every entrance', async (key, appendId) => {
  const id = Buffer.from(key).toString('hex');
  expect((await overHttp(id, key)).json).toMatchObject({ repeated: false });
  expect(await collect(client.read(id))).toMatchObject([{ appendId }]);
  expect(await client.append(id, TAGGED, { appendId: key })).toMatchObject({ repeated: true });
  expect(await client.appendMany([{ customerId: id, events: TAGGED, appendId: key }])).toMatchObject([
    { repeated: true },
  ]);
  const { stdout } = await runAt(node, [
    'append',
    id,
    'tagged',
    '{"tag":"vip"}',
    '--append-id',
    key,
    '--json',
  ]);
  expect(JSON.parse(stdout)).toMatchObject({ repeated: true, appendId });
});

it('every entrance takes the longest key, and refuses a longer or an empty one', async () => {
  const longest = 'k'.repeat(LIMITS.appendKeyBytesMax);
  await client.append('long', TAGGED, { appendId: longest });
  expect((await overHttp('long', longest)).json).toMatchObject({ repeated: true });
  for (const key of [`${longest}k`, 'ö'.repeat(128), '', '""']) {
    expect((await overHttp('long', key)).status).toBe(400);
    await expect(client.append('long', TAGGED, { appendId: key })).rejects.toThrow('1 to 255 bytes');
    expect((await runAt(node, ['append', 'long', 'tagged', '--append-id', key])).stderr).toContain(
      '1 to 255 bytes',
    );
  }
});

it('refuses half a character, which would get the id of another text', async () => {
  await expect(client.append('half', TAGGED, { appendId: 'a\ud83d' })).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
  });
});
