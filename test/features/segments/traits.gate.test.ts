/** Traits as segments, `why`, exports and SQL read them. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Condition } from '../../../src/client/index.js';
import { collect } from '../../support/collect.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { askHttp } from '../../support/http-api.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';
import { filesWith, sqlAt, startSqlNode } from '../../tools/sql.js';

const changed = (traits: object) => ({ type: 'traits-changed', data: { traits } });
const PRO = { state: 'profile.traits.plan', eq: 'pro' };
const ODD = {
  $source: 'ad',
  'Company size': -5,
  Plan: '=1+1',
  'a;=b': true,
  constructor: 'x',
  topics: ['tea', 7],
};
const LATER = { a: [], b: [{ plan: 'free' }], c: [ODD], d: [{ plan: null }], e: [{ 'Company size': '-5' }] };

let guarded: GuardedNode;
const command = (...words: string[]) => guarded.command(guarded.rootToken, words);
beforeAll(async () => {
  guarded = await startGuardedNode();
  for (const [id, later] of Object.entries(LATER))
    await guarded.root.append(id, [{ plan: 'pro' }, ...later].map(changed));
  await guarded.root.append('c', { type: 'tagged', data: { tag: 'odd' } });
  await guarded.root.segments.define('odd', { state: 'tags', contains: 'odd' });
  await guarded.root.segments.define('pro', PRO);
});
afterAll(() => guarded.stop());

async function personsOf(token: string) {
  const headers = { authorization: `Bearer ${token}` };
  const ask = () => askHttp(guarded.node.httpUrl!, 'GET /v1/persons?segment=odd', { headers });
  await waitUntil(async () => (await ask()).status === 200);
  return (await ask()).json.persons;
}

it('a segment has the persons whose current trait matches', async () => {
  const members = await collect(guarded.root.segments.members('pro'));
  expect(members.map(({ personId }) => personId).sort()).toEqual(['a', 'c', 'e']);
  expect(await personsOf(guarded.rootToken)).toMatchObject([{ traits: ODD }]);
});

it.each<[Condition, number]>([
  [{ state: 'profile.traits.Company size', lt: 0 }, 2],
  [{ state: 'profile.traits.Company size', in: [-5, '-5'] }, 2],
  [{ state: 'profile.traits.constructor', exists: true }, 1],
  [{ state: 'profile.traits.topics', contains: 'TEA' }, 1],
  [{ state: 'profile.traits.topics', ne: 7 }, 4],
  [{ state: 'profile.traits.a;=b', eq: true }, 1],
  [{ did: 'traits-changed', where: { 'traits.plan': 'pro' } }, 5],
])('%j matches %i', async (condition, matching) => {
  expect(await guarded.root.segments.preview(condition)).toMatchObject({ matching });
});

it('a path below a trait is refused', async () => {
  await expect(guarded.root.segments.preview({ state: 'profile.traits.a.b', eq: 1 })).rejects.toThrow(
    "has no 'profile.traits.a.b'",
  );
});

it('why names the event that has set a trait', async () => {
  expect((await command('segments', 'why', 'pro', 'c')).stdout).toMatch(
    /"pro"\)\n.*traits-changed {2}c customer@0\n$/,
  );
  const { stdout } = await command('why', 'c', 'profile.traits.Company size', '--person', '--json');
  expect(JSON.parse(stdout)).toMatchObject({ value: -5, events: [{ revision: 1 }] });
  expect((await command('why', 'a', 'profile.traits.constructor')).exitCode).toBe(3);
});

it('CSV has the chosen traits, and formulas stay text', async () => {
  const csv = (...words: string[]) => command('segments', 'members', 'odd', '--csv', ...words);
  expect((await csv()).stdout).toBe('person,name,email,customers,phone\nc,,,c,\n');
  const { stdout, stderr } = await csv('--traits', 'plan,toString,*');
  expect(stdout.split('\n')).toEqual([
    'person,name,email,customers,traits.plan,traits.toString,traits.$source,traits.Company size,traits.Plan,' +
      `"traits.a;'=b",traits.constructor,traits.topics,phone`,
    `c,,,c,pro,,ad,-5,"'=1+1",true,x,"[""tea"",7]",`,
    '',
  ]);
  expect(stderr).toMatch(/No member has .*: toString\n/);
});

it('SQL reads every kind of trait', async () => {
  const query = `select traits->>'plan' as a, traits->>'Plan' as b, traits->>'$."$source"' as c,
    try_cast(traits->>'Company size' as double) as d from customers where json_contains(traits->'topics', '"tea"')`;
  expect(await sqlAt(guarded.node.address, guarded.rootToken).rows(query)).toEqual([
    ['pro', '=1+1', 'ad', -5],
  ]);
});

it('a masked account learns neither names nor values', async () => {
  const token = await guarded.grant('support', { read: ['*'], masked: true });
  const { segments } = guarded.clientWith(token);
  for (const probe of [
    PRO,
    { state: 'changedAtMs.traits.plan', exists: true },
    { state: 'changedAtMs', exists: true },
    { did: 'traits-changed', where: { 'traits.plan': 'pro' } },
  ])
    await expect(segments.preview(probe)).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  const answers = [
    await segments.list(),
    await collect(segments.members('odd')),
    await personsOf(token),
    await guarded.command(token, ['why', 'c']),
    await sqlAt(guarded.node.address, token).rows('from customers; from states; from events'),
  ];
  expect(JSON.stringify(answers)).not.toMatch(/\bplan\b|\btea\b/);
  for (const path of ['profile.traits.topics', 'changedAtMs.traits.topics']) {
    const why = async (id: string) => (await guarded.command(token, ['why', id, path])).exitCode;
    expect(await why('c')).toBe(await why('a'));
  }
});

it("a mirror follows a person's traits through a link, a redaction and a removal", async () => {
  const { client, rows } = await startSqlNode();
  const directory = await temporaryDirectory();
  const plans = async () =>
    (await rows("select traits->>'plan' from customers", '--mirror', join(directory, 'shop.duckdb'))).flat();
  await client.append('ana', { ...changed({ plan: 'free' }), occurredAt: '2024-01-01T00:00:00Z' });
  await client.append('guest', changed({ plan: 'top-secret' }));
  await client.link('ana', 'guest');
  expect(await plans()).toEqual(['top-secret', 'top-secret']);
  await client.redact('guest', 0, 'traits.plan');
  expect(await plans()).toEqual(['[redacted]', '[redacted]']);
  expect(await filesWith(directory, 'top-secret')).toEqual([]);
  await client.remove('guest');
  expect(await plans()).toEqual(['free']);
});

it('thousands of names and full profiles fit pages and tables', async () => {
  const { node, client, rows } = await startSqlNode();
  const ids = Array.from({ length: 280 }, (_, at) => `c${at}`);
  const traitsOf = (id: string) =>
    Object.fromEntries(Array.from({ length: 40 }, (_, at) => [`${id}-${at}`, 'x'.repeat(188)]));
  await Promise.all(ids.map((id) => client.append(id, changed(traitsOf(id)))));
  await client.segments.define('all', { state: 'profile.traits', exists: true });
  await waitUntil(async () => (await client.segments.get('all')).status === 'live');
  const page = async (query: string) =>
    (await askHttp(node.httpUrl!, `GET /v1/segments/all/members?limit=1000${query}`)).json;
  const first = await page('');
  const second = await page(`&pageToken=${encodeURIComponent(first.nextPageToken)}`);
  expect([...first.members, ...second.members].map(({ personId }) => personId).sort()).toEqual(
    ids.toSorted(),
  );
  expect(
    await rows('select count(distinct name) from (select unnest(json_keys(traits)) as name from customers)'),
  ).toEqual([[11_200]]);
});
