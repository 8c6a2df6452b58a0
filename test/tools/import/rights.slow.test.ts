import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Rights } from '../../../src/client/index.js';
import { ROLES } from '../../../src/core/access/roles.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';

const REMOVED = 'mia@example.com';
const ORDER = [
  'Name,Email,Financial Status,Currency,Total,Created at,Lineitem quantity,Lineitem name,Lineitem price',
  `#1,${REMOVED},paid,EUR,10.00,2025-01-01T10:00:00Z,1,Tea,10.00`,
].join('\n');
const LIST = `Email,First Name,Last Name,Accepts Email Marketing,Total Spent,Total Orders\n${REMOVED},Mia,,yes,0,0`;
const line = (aggregate: string, type: string, data: object) =>
  JSON.stringify({ customerId: REMOVED, aggregate, type, data, occurredAt: '2025-01-01T10:00:00Z' });
const FILES = {
  order: ORDER,
  list: LIST,
  payment: line('customer', 'payment-received', { amount: { amountMinor: 1, currency: 'EUR' } }),
  visit: line('activity', 'page-viewed', {}),
};
const WRITER = { read: ['customer'], append: ['customer'] };

let guarded: GuardedNode;
let accountCount = 0;
beforeAll(async () => {
  guarded = await startGuardedNode();
  const { root } = guarded;
  await root.identify({ customerId: 'mia', email: REMOVED });
  await root.persons.remove((await root.person('mia'))!);
});
afterAll(() => guarded.stop());

async function importAs(rights: Partial<Rights>, file: string, ...words: string[]) {
  const token = await guarded.grant(`a${++accountCount}`, rights);
  const stored = async () => (await guarded.command(guarded.rootToken, ['export'])).stdout;
  const before = await stored();
  const result = await guarded.command(token, ['import', '-', ...words], file);
  expect(await stored()).toBe(before);
  return { ...result, stderr: result.stderr.replaceAll(/\s+/g, ' ') };
}

it.each<[keyof typeof FILES, string, Partial<Rights>]>([
  ['order', '--unmasked', { ...WRITER, masked: true }],
  ['list', '--unmasked', { ...WRITER, masked: true }],
  ['payment', '--read customer', { append: ['customer'] }],
  ['order', '--link --read customer', { append: ['customer:order-placed'] }],
  ['visit', '--link', { append: ['activity'] }],
  ['visit', '--index email', { append: ['activity'], links: true, masked: true }],
])('refuses the %s of a removed person to an account without %s', async (file, lacking, rights) => {
  for (const words of [[], ['--dry-run'], ['--keep-going']]) {
    const { exitCode, stderr } = await importAs(rights, FILES[file], ...words);
    expect([exitCode, stderr]).toEqual([10, expect.stringContaining(`grant a${accountCount} ${lacking}\``)]);
  }
});

it('refuses an export to an account that may only restore', async () => {
  await guarded.root.append('bo', { type: 'tagged', data: { tag: 'vip' } });
  const { stdout } = await guarded.command(guarded.rootToken, ['export', '--customer', 'bo']);
  await guarded.root.persons.remove((await guarded.root.person('bo'))!);
  expect((await importAs({ operate: true }, stdout)).stderr).toContain('lacks --link');
  expect((await importAs({ operate: true, links: true }, stdout)).stderr).toContain('removed');
});

it.each(Object.entries(FILES))('keeps the %s of a removed person out with the role app', async (_, file) => {
  const { stdout } = await importAs(ROLES.app, file, '--json');
  expect(stdout).toContain('removed-person');
});
