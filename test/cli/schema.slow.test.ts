import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Validator } from '@seriousme/openapi-schema-validator';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { COMPONENTS } from '../../src/server/http/schemas.js';
import { collect } from '../support/collect.js';
import { run } from '../support/command-line.js';
import { startGuardedNode } from '../support/guarded-node.js';
import { askHttp } from '../support/http-api.js';
import { startRealNode } from '../support/real-node.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { nodeWith } from '../tools/rehearse/own-model.js';

const accountWith = (state: string) => `export const account = defineAggregate({
  type: 'account', stateVersion: 1, state: ${state}, initial: { name: '', points: 0 }, mask: ['name'],
  events: {
    opened: {
      schema: z.strictObject({ name: z.string() }), mask: ['name'],
      fold: (state, { data }) => ({ ...state, name: data.name }),
    },
    noted: { schema: z.strictObject({ text: z.string() }), fold: (state) => state },
    said: { schema: z.string(), fold: (state) => state },
    paid: {
      schema: z.object({
        to: z.array(z.string()).min(1),
        by: z.discriminatedUnion('kind', [z.object({ kind: z.literal('card') }), z.object({ kind: z.literal('cash') })]),
      }),
      mask: ['to.*', 'by.*'],
      fold: (state) => state,
    },
    filed: { schema: tree, fold: (state) => state },
  },
});`;
const TREE = 'const tree = z.object({ get children() { return z.array(tree); } });\n';
const MODEL = TREE + accountWith('z.object({ name: z.string(), points: z.int() })');
const OPENED = { type: 'opened', data: { name: 'Ana' } };
const ACCOUNT = { aggregate: 'account' };

async function modelFile(): Promise<string> {
  const path = join(await temporaryDirectory(), 'model.ts');
  writeFileSync(path, `import { defineAggregate, z } from 'ringfold/model';\n${MODEL}`);
  return path;
}

async function guardedNode() {
  const file = await modelFile();
  const guarded = await startGuardedNode({ model: [file], partitions: 1 });
  onTestFinished(() => guarded.stop());
  const openApi = async (token?: string) => {
    const headers: Record<string, string> = token === undefined ? {} : { authorization: `Bearer ${token}` };
    return (await askHttp(guarded.node.httpUrl!, 'GET /openapi.json', { headers })).json;
  };
  return { ...guarded, file, openApi };
}

const inOpenApi = (stdout: string) =>
  JSON.parse(stdout.replaceAll('#/$defs/', '#/components/schemas/')).$defs;

it('prints the same text for the files and for the node, also to an account that may only append', async () => {
  const { file, command, rootToken, grant, openApi } = await guardedNode();
  const { stdout, stderr, exitCode } = await run(['schema', file]);
  expect([stderr, exitCode]).toEqual(['', 0]);
  expect(Object.keys(JSON.parse(stdout).$defs)).toEqual(
    expect.arrayContaining(['AccountState', 'AccountOpenedV1', 'CustomerState', 'CustomerRegisteredV1']),
  );
  for (const token of [rootToken, await grant('writer', { append: ['account'] })])
    expect(await command(token, ['schema'])).toMatchObject({ stdout, stderr, exitCode });

  const document = await openApi(rootToken);
  expect(document.components.schemas).toMatchObject(inOpenApi(stdout));
  expect(await new Validator().validate(document)).toEqual({ valid: true });
});

it('has no name that OpenAPI uses for its own schemas', () => {
  const names = Object.keys(z.toJSONSchema(COMPONENTS, { io: 'input' }).schemas);
  expect(names).toContain('Problem');
  expect(names.filter((name) => /(State|V\d+|Stored|OtherEvent)$|_/.test(name))).toEqual([]);
});

it('keeps the model from a request without a valid token or any right, even after one with it', async () => {
  const { openApi, rootToken, grant } = await guardedNode();
  expect((await openApi(rootToken)).components.schemas).toHaveProperty('AccountState');
  const { components, paths } = await openApi();
  expect(paths).toHaveProperty(['/v1/model']);
  expect(components.schemas).not.toHaveProperty('AccountState');
  expect((await openApi(await grant('monitor', {}))).components.schemas).not.toHaveProperty('AccountState');
  expect(await openApi('wrong')).toMatchObject({ status: 401, code: 'UNAUTHENTICATED' });
});

it('keeps the model from a page under a foreign host name', async () => {
  const node = await startRealNode({ model: [await modelFile()], partitions: 1 });
  onTestFinished(() => node.stop());
  const has = async (headers: Record<string, string>) =>
    (await askHttp(node.httpUrl!, 'GET /openapi.json', { headers })).text.includes('AccountState');
  expect([await has({}), await has({ host: 'shop.example' })]).toEqual([true, false]);
});

it('gives a masked account definitions that fit what it reads', async () => {
  const { root, command, grant, clientWith, openApi } = await guardedNode();
  const events = {
    AccountOpenedV1: OPENED,
    AccountNotedV1: { type: 'noted', data: { text: 'Private' } },
    AccountSaidV1: { type: 'said', data: 'Private' },
    AccountPaidV1: { type: 'paid', data: { to: ['Bob'], by: { kind: 'card' } } },
  };
  await root.append('ana', Object.values(events), ACCOUNT);
  const token = await grant('analyst', { read: ['account'], masked: true });
  const { stdout, stderr } = await command(token, ['schema']);
  expect(stderr).toContain('the account is masked');
  const { $defs } = JSON.parse(stdout);
  const fits = (name: string, value: unknown) => z.fromJSONSchema($defs[name]).safeParse(value).success;

  const masked = clientWith(token);
  const { state } = Object(await masked.get('ana', ACCOUNT));
  expect([state, fits('AccountState', state)]).toEqual([{ points: 0 }, true]);
  const read = await collect(masked.read('ana', ACCOUNT));
  for (const [at, name] of Object.keys(events).entries())
    expect([name, fits(name, read[at]!.data), fits(`${name}Stored`, read[at]!.data)]).toEqual([
      name,
      false,
      true,
    ]);
  expect((await openApi(token)).components.schemas).toMatchObject(inOpenApi(stdout));
});

it('`rehearse` fails for a state that differs from its schema, which a lookup still returns', async () => {
  const renamed = TREE + accountWith('z.object({ name: z.string(), score: z.int() })');
  const { client, printed } = await nodeWith(renamed);
  await client.append('ana', OPENED, ACCOUNT);
  expect(await client.get('ana', ACCOUNT)).toMatchObject({ state: { name: 'Ana', points: 0 } });
  const { lines, exitCode } = await printed(renamed);
  expect(lines).toContainEqual(expect.stringContaining('the state differs from its schema: state.score'));
  expect([exitCode, (await printed(MODEL)).exitCode]).toEqual([1, 0]);
});
