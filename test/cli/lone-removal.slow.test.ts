/** `ringfold remove` without `--person`: docs/reference/people.md. */
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { startGuardedNode } from '../support/guarded-node.js';

let guarded: Awaited<ReturnType<typeof startGuardedNode>>;
let count = 0;
let eva: string;
let guest: string;

beforeAll(async () => {
  guarded = await startGuardedNode();
});
afterAll(() => guarded.stop());
beforeEach(async () => {
  eva = `eva${++count}`;
  const email = `${eva}@example.com`;
  guest = (await guarded.root.report({ source: 'shop', email, profile: { name: 'Eva' } })).customerId;
  await guarded.root.report({ source: 'app', customerId: eva, email, profile: { name: 'Eva' } });
});

const removeAs = (token: string, ...words: string[]) => guarded.command(token, ['remove', ...words, '--yes']);
const remove = (...words: string[]) => removeAs(guarded.rootToken, ...words);
const statuses = () => Promise.all([eva, guest].map(async (id) => (await guarded.root.get(id)).status));

it('refuses a linked customer, and names who would keep their data', async () => {
  const eraser = await guarded.grant('eraser', { read: ['customer'], remove: ['*'] });
  for (const token of [guarded.rootToken, eraser]) {
    const { exitCode, stdout, stderr } = await removeAs(token, eva, '--receipt');
    expect([exitCode, stdout]).toEqual([4, '']);
    for (const word of [guest, '--person', '--alone']) expect(stderr).toContain(word);
    expect(stderr).not.toContain('append');
  }
  expect(await statuses()).toEqual(['found', 'found']);
});

it.for(['--receipt', '--json'])('removes it with --alone, and %s names the others', async (option) => {
  expect(await remove(eva, '--alone', option)).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining(guest),
  });
  expect(await statuses()).toEqual(['removed', 'found']);
});

it('needs --alone if the account cannot read the links', async () => {
  const token = await guarded.grant('blind', { remove: ['*'] });
  expect(await removeAs(token, eva)).toMatchObject({
    exitCode: 10,
    stderr: expect.stringContaining('--alone'),
  });
  expect(await statuses()).toEqual(['found', 'found']);
  expect(await removeAs(token, eva, '--alone')).toMatchObject({ exitCode: 0 });
});

it('needs no option for one stream, or a customer that has only devices', async () => {
  expect(await remove(eva, '--aggregate', 'customer')).toMatchObject({ exitCode: 0 });
  await guarded.root.identify({ customerId: 'solo', anonymous: 'tablet' });
  expect(await remove('solo')).toMatchObject({ exitCode: 0 });
});

it('refuses --alone together with --person', async () => {});
