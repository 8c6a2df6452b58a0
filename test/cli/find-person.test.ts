import { afterAll, beforeAll, expect, it } from 'vitest';
import { type GuardedNode, startGuardedNode } from '../support/guarded-node.js';

let guarded: GuardedNode;
const command = (...words: string[]) => guarded.command(guarded.rootToken, words);
const register = (id: string, data: object) =>
  guarded.root.append(id, { type: 'registered', data: { name: 'A', ...data } });
const commandsIn = (text: string) =>
  [...text.matchAll(/`ringfold ([^`]+)`/g)].map(([, words]) => words!.replaceAll("'", '').split(' '));

beforeAll(async () => {
  guarded = await startGuardedNode({ partitions: 1 });
  // The client waits until the indexes are built.
  for (const index of ['email', 'phone']) await guarded.root.find(index, '1').toArray();
});
afterAll(() => guarded.stop());

it.each([
  ['alice', 'email=alice@example.com', 'email', 'alice@example.com'],
  ['bob', 'bob@example.com', 'email', 'bob@example.com'],
  ['cleo', 'phone=+4930123456', 'phone', '+4930123456'],
])('names %s, whose profile has %s, and commands that work', async (id, who, kind, value) => {
  await register(id, { [kind]: value });
  const { exitCode, stderr } = await command('person', who);
  expect(exitCode).toBe(3);
  expect(commandsIn(stderr)).toEqual([
    ['person', id],
    ['identify', `customerId=${id}`, `${kind}=${value}`],
  ]);
  for (const words of commandsIn(stderr)) expect((await command(...words)).exitCode).toBe(0);
  expect((await command('person', `${kind}=${value}`)).stdout).toContain(id);
});

it('advises email= only if that finds somebody', async () => {
  await guarded.root.identify({ customerId: 'dora', email: 'dora@example.com' });
  expect((await command('person', 'dora@example.com')).stderr).toContain('email=dora@example.com');
  expect((await command('person', 'nobody@example.com')).stderr).not.toContain('email=');
});

it('does not choose between customers who share an address', async () => {
  for (const id of ['eve-1', 'eve-2']) await register(id, { email: 'eve@example.com' });
  const { stderr } = await command('person', 'email=eve@example.com');
  expect(stderr).toMatch(/eve-\d, eve-\d/);
  expect(stderr).not.toContain('identify');
});

it('names nobody to an account that may not search', async () => {
  await register('f-1', { email: 'fay@example.com' });
  const token = await guarded.grant('masked', { read: ['customer'], masked: true });
  const { exitCode, stderr } = await guarded.command(token, ['person', 'fay@example.com']);
  expect(exitCode).toBe(3);
  expect(stderr).toBe('There is no customer fay@example.com.\n');
});
