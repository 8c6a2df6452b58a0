import { afterAll, beforeAll, expect, it } from 'vitest';
import { NO_RIGHTS } from '../../../src/core/access/account.js';
import { Caller } from '../../../src/core/access/caller.js';
import { ROLES } from '../../../src/core/access/roles.js';
import { customerModel, sanitize } from '../../../src/core/model/index.js';
import { collect } from '../../support/collect.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { anyCall } from '../../support/open-node.js';
import { clusterAtPreviousLevel } from '../../support/previous-level.js';
import { table } from '../../support/shop-exports.js';
import { anAppend, anEvent, aWrite } from '../../support/store-requests.js';
import { uniqueIndex } from '../../support/unique-index.js';
import { account, storedRows } from './account-dumps.js';

let guarded: GuardedNode;
let appToken: string;
beforeAll(async () => {
  guarded = await startGuardedNode({
    aggregates: [account, uniqueIndex('mobile', ({ profile }) => [profile.phone])],
    intake: [sanitize({ name: 'no-pin', of: account, remove: ['data.pin'] })],
  });
  appToken = await guarded.grant('app', ROLES.app);
});
afterAll(() => guarded.stop());

const booking = (customerId: string, points: number) => ({
  customerId,
  aggregate: 'account',
  events: [{ type: 'booked', data: { row: 1, points, pin: '4711' } }],
});
const importing = (token: string, file: string, ...words: string[]) =>
  guarded.command(token, ['import', '-', '--json', ...words], file);

it('stores an overdraft after the stages, and still checks the schema', async () => {
  const { root, rootToken } = guarded;
  const overdraft = JSON.stringify(booking('ada', -5));
  for (const words of [['--dry-run'], []]) {
    expect(await importing(rootToken, overdraft, ...words)).toMatchObject({
      stderr: expect.stringContaining('RULE_REFUSED'),
    });
    expect(await importing(rootToken, overdraft, '--skip-rules', ...words)).toMatchObject({ exitCode: 0 });
  }
  const events = await collect(root.read('ada', { aggregate: 'account' }));
  expect(events.map(({ data, imported }) => [data, imported])).toEqual([[{ row: 1, points: -5 }, true]]);
  const invalid = await importing(rootToken, JSON.stringify(booking('ada', 5000)), '--skip-rules');
  expect(invalid.stderr).toContain('INVALID_EVENT');
  expect(await root.appendMany([booking('ada', -1)])).toMatchObject([{ error: { code: 'RULE_REFUSED' } }]);
});

it.for([
  { words: [], phone: '+49307654321' },
  { words: ['--as-of=2025-03-01'], phone: '+49307654322' },
])('stores the rows of a list with the same key: $words', async ({ words, phone }) => {
  const rows = ['bob', 'cy'].map((name) => ({
    Email: `${name}${words.length}@example.com`,
    'Accepts Email Marketing': 'yes',
    Phone: phone,
  }));
  expect(await importing(guarded.rootToken, table(rows), '--skip-rules', ...words)).toMatchObject({
    exitCode: 0,
  });
  expect(await guarded.root.find('mobile', phone).toArray()).toHaveLength(2);
});

it.for([[], ['--keep-going'], ['--dry-run']].map((words) => ({ words })))(
  'refuses the whole file to an account that may not operate: $words',
  async ({ words }) => {
    const { exitCode, stdout, stderr } = await importing(
      appToken,
      JSON.stringify(booking('dan', 1)),
      '--skip-rules',
      ...words,
    );
    expect([exitCode, stdout, await storedRows(guarded.root, 'dan')]).toEqual([10, '', []]);
    expect(stderr).toContain('lacks the right --operate');
  },
);

it('is refused by the node to such an account, in every call', async () => {
  const app = guarded.clientWith(appToken);
  const items = [{ ...booking('eve', -1), skipRules: true }];
  const denied = { code: 'PERMISSION_DENIED', details: { right: '--operate' } };
  expect(await app.appendMany(items)).toMatchObject([{ error: denied }]);
  expect(await app.checkAppends(items)).toMatchObject([{ error: denied }]);
  const report = {
    source: 'list',
    customerId: 'eve',
    profile: { name: 'Eve' },
    import: { metadata: {}, skipsRules: true },
  };
  await expect(app.report(report)).rejects.toMatchObject(denied);
  const write = aWrite('eve', [{ name: 'note', value: 1 }], { skipsRules: true });
  expect(() => new Caller('app', { ...NO_RIGHTS, ...ROLES.app }).needToWrite(write)).toThrow('--operate');
});

it('is refused until the cluster is upgraded, because an earlier node would run its rules', async () => {
  await using cluster = await clusterAtPreviousLevel(1, {
    nodes: 1,
    model: customerModel.withAggregates([account]),
  });
  const { admin, store } = cluster.running[0]!.node;
  const overdraft = anAppend('ada', [anEvent('booked', { row: 1, points: -5 })], {
    aggregateType: 'account',
    skipsRules: true,
  });
  await expect(store.append(overdraft, anyCall)).rejects.toThrow('cannot skip rules yet');
  await cluster.patiently(() => admin.upgrade({ checkOnly: false }, anyCall));
  expect(await cluster.patiently(() => store.append(overdraft, anyCall))).toMatchObject({ lastRevision: 0 });
});
