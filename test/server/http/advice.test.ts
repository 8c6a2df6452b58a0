import { afterAll, beforeAll, expect, it } from 'vitest';
import type { RunningNode } from '../../../src/embedded.js';
import { askHttp } from '../../support/http-api.js';
import { startRealNode } from '../../support/real-node.js';

let node: RunningNode;
const ask = (line: string, json?: unknown) => askHttp(node.controlHttpUrl!, line, { json });

beforeAll(async () => {
  node = await startRealNode({ partitions: 1 });
});
afterAll(() => node.stop());

interface Described {
  parameters?: { name: string; in: string; required?: boolean; description: string }[];
}

it('every route names a required parameter that is missing, and says what it is', async () => {
  const paths: Record<string, Record<string, Described>> = (await ask('GET /openapi.json')).json.paths;
  const required = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).flatMap(([method, { parameters = [] }]) =>
      parameters
        .filter((parameter) => parameter.in === 'query' && parameter.required)
        .map((parameter) => ({
          ...parameter,
          line: `${method.toUpperCase()} ${path.replace(/{\w+}/g, '0')}`,
        })),
    ),
  );
  expect(required.length).toBeGreaterThanOrEqual(3);
  for (const { line, name, description } of required)
    expect((await ask(line)).json).toMatchObject({
      status: 400,
      detail: `the query lacks the parameter "${name}". ${description}`,
    });
});

it('the removal of a person says where its version comes from', async () => {
  expect((await ask('DELETE /v1/persons/u-1')).json.detail).toContain(
    'Read the person first, and pass its `version`',
  );
});

it('a field that a body lacks is called missing, and a wrong one wrong', async () => {
  const detailOf = async (event: object) => (await ask('POST /v1/customers/ada/events', [event])).json.detail;
  expect(await detailOf({ data: {} })).toBe('the body lacks "[0].type"');
  expect(await detailOf({ type: 1 })).toContain('is wrong: expected string, received number');
});

it.each(['alice@example.com', 'alice@example.com?by=email', 'alice@example.com/orders?by=email'])(
  'GET /v1/persons/%s names a request that finds an address in a profile',
  async (path) => {
    const data = { name: 'Alice', email: 'alice@example.com' };
    await ask('POST /v1/customers/alice/events', { type: 'registered', data });
    const { status, json } = await ask(`GET /v1/persons/${path}`);
    expect(status).toBe(404);
    const advised = /GET \S+/.exec(json.detail)![0].replace('VALUE', data.email);
    await expect.poll(async () => (await ask(advised)).text).toContain('"alice"');
  },
);
