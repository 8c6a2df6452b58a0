import { expect, it } from 'vitest';
import { EXIT } from '../../../src/tools/terminal/exit-codes.js';
import { nodeWith } from './own-model.js';

const USER = `
import { defineIndex } from 'ringfold/model';
export const user = defineAggregate({
  type: 'user', stateVersion: 1, initial: { login: '' },
  events: {
    named: { schema: z.string(), fold: (_, { data }) => ({ login: data }) },
    visited: { schema: z.null(), fold: (state) => state },
  },
});`;

const KEYS = 'keys: ({ login }) => [login]';
const withIndex = (options: string, version = 1) =>
  `${USER} export const login = defineIndex({ name: 'login', version: ${version}, of: user, events: ['named'], ${options} });`;

/** Each customer takes its logins in turn. Two more customers have none. */
async function nodeWithLogins(model: string, logins: Record<string, string[]>) {
  const node = await nodeWith(model);
  for (const id of ['guest-1', 'guest-2'])
    await node.client.append(id, { type: 'visited', data: null }, { aggregate: 'user' });
  for (const [id, names] of Object.entries(logins))
    for (const data of names) await node.client.append(id, { type: 'named', data }, { aggregate: 'user' });
  return node;
}

it('counts each key that customers would share in a new unique index, and asks for two steps', async () => {
  const logins = { a: ['old', 'ana'], b: ['ana'], c: ['ana'], d: ['old'], e: ['eve', 'eve'] };
  const { printed, totals } = await nodeWithLogins(USER, logins);
  const found = await totals(withIndex(`unique: true, ${KEYS}`));
  expect(found).toMatchObject({
    duplicateKeys: [{ index: 'login', count: 1, example: { key: 'ana' } }],
    deployment: 'two-steps',
    exitCode: EXIT.differs,
  });
  const text = (await printed(withIndex(`unique: true, ${KEYS}`))).lines.join(' ');
  expect(text).toMatch(/index 'login': customers share 1 key, such as "ana" \(([abc]) and (?!\1)[abc]\)/);
  expect(text).toContain("Two steps are needed, because index 'login' becomes unique.");

  const countWith = async (keys: string) =>
    (await totals(withIndex(`unique: true, ${keys}`))).duplicateKeys[0].count;
  expect(await countWith('eventKeys: ({ data }) => [data]')).toBe(2);
  expect(await countWith("amounts: ({ login }) => [['all', login.charCodeAt(0)], [login.length, 1]]")).toBe(
    2,
  );
  expect(
    await countWith("amounts: ({ login }) => [[login === 'ana' ? undefined : 'rest', login.charCodeAt(0)]]"),
  ).toBe(1);
  expect(await totals(withIndex(KEYS))).toMatchObject({
    duplicateKeys: [],
    deployment: 'one-step',
    exitCode: EXIT.ok,
  });
});

it('counts the duplicates of an index that becomes unique under its version', async () => {
  const { totals } = await nodeWithLogins(withIndex(KEYS), { a: ['ana'], b: ['ana'] });
  expect(await totals(withIndex(`unique: true, ${KEYS}`))).toMatchObject({
    duplicateKeys: [{ count: 1 }],
    changes: [{ kind: 'unique-added' }],
    deployment: 'two-steps',
  });
});

it('counts the duplicates that a new version of a unique index makes', async () => {
  const running = withIndex(`unique: true, ${KEYS}`);
  const { totals } = await nodeWithLogins(running, { a: ['ana'], b: ['ANA'] });
  expect(await totals(running)).toMatchObject({ duplicateKeys: [], changes: [], exitCode: EXIT.ok });
  const lowerCase = withIndex(`unique: true, ${KEYS}, normalize: (text) => text.toLowerCase()`, 2);
  expect((await totals(lowerCase)).duplicateKeys).toMatchObject([{ count: 1, example: { key: 'ana' } }]);
});

it('fails if a unique index would leave out a customer, because that stops every new key', async () => {
  const { printed, totals } = await nodeWithLogins(USER, { a: ['ana'] });
  const throwing = "keys: () => { throw new Error('torn'); }";
  expect(await totals(withIndex(throwing))).toMatchObject({ exitCode: EXIT.differs });
  expect(await totals(withIndex(`unique: true, ${throwing}`))).toMatchObject({ exitCode: EXIT.failed });
  const { lines } = await printed(withIndex(`unique: true, ${throwing}`));
  expect(lines.join(' ')).toMatch(/leave out a customer, and refuse\s+every\s+new\s+key/);
});
