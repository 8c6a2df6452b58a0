/** How `KEY_TAKEN` arrives at each interface. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type GuardedNode, startGuardedNode } from '../support/guarded-node.js';
import { askHttp } from '../support/http-api.js';
import { emailChanged, login } from '../support/unique-index.js';

const TAKEN = emailChanged('ana@example.com');
const details = { index: 'login', key: '"ana@example.com"', holder: 'ana' };

let guarded: GuardedNode;
let writerToken: string;
beforeAll(async () => {
  guarded = await startGuardedNode({ aggregates: [login] });
  writerToken = await guarded.grant('writer', { append: ['customer'] });
  await guarded.root.append('ana', TAKEN);
});
afterAll(() => guarded.stop());

it('the client throws it, and a batch stores its other items', async () => {
  const error = { code: 'KEY_TAKEN', retryable: false, details };
  await expect(guarded.root.append('bob', TAKEN)).rejects.toMatchObject(error);
  const items = [TAKEN, emailChanged('bea@example.com')].map((events) => ({ customerId: 'bea', events }));
  expect(await guarded.root.appendMany(items)).toMatchObject([{ ok: false, error }, { ok: true }]);
});

it('HTTP answers with 409, and only a caller who may search learns the key and its holder', async () => {
  const post = (token: string) =>
    askHttp(guarded.node.httpUrl!, 'POST /v1/customers/bob/events', {
      json: TAKEN,
      headers: { authorization: `Bearer ${token}` },
    });
  expect(await post(guarded.rootToken)).toMatchObject({ status: 409, json: { code: 'KEY_TAKEN', details } });
  const hidden = await post(writerToken);
  expect(hidden).toMatchObject({ status: 409, json: { code: 'KEY_TAKEN', details: { index: 'login' } } });
  expect(hidden.text).not.toContain('ana');
});

it('a masked account learns the key and its holder only with a grant for the index', async () => {
  const rights = { append: ['customer'], read: ['customer'], masked: true };
  const errorOf = async (name: string, indexes: string[]) => {
    const client = guarded.clientWith(await guarded.grant(name, { ...rights, indexes }));
    return await client.append('bob', TAKEN).catch((thrown) => thrown);
  };
  const hidden = await errorOf('masked', []);
  expect(hidden).toMatchObject({ code: 'KEY_TAKEN', details: { index: 'login' } });
  expect(JSON.stringify(hidden)).not.toContain('ana');
  expect(await errorOf('searcher', ['login'])).toMatchObject({ code: 'KEY_TAKEN', details });
});

it('a check names its new keys only to a caller who may search', async () => {
  const items = [{ customerId: 'cy', events: emailChanged('cy@example.com') }];
  const newKeys = [{ index: 'login', key: '"cy@example.com"' }];
  expect(await guarded.root.checkAppends(items)).toMatchObject([{ rules: { newKeys } }]);
  const checks = await guarded.clientWith(writerToken).checkAppends(items);
  expect(checks).toMatchObject([{ rules: { error: undefined } }]);
  expect(JSON.stringify(checks)).not.toContain('cy@');
});

it('the command exits as for a conflict', async () => {
  const words = ['append', 'bob', TAKEN.type, JSON.stringify(TAKEN.data)];
  expect(await guarded.command(guarded.rootToken, words)).toMatchObject({
    exitCode: 4,
    stderr: expect.stringContaining("customer 'ana' already has the key"),
  });
});
