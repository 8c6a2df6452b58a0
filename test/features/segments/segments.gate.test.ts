import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Condition, segmentEvents } from '../../../src/client/index.js';
import { SEGMENT_LIMITS } from '../../../src/features/segments/limits.js';
import { collect } from '../../support/collect.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { askHttp } from '../../support/http-api.js';
import { waitUntil } from '../../support/wait-until.js';

let guarded: GuardedNode;
const VIP: Condition = { state: 'tags', contains: 'vip' };
const TAGGED = { type: 'tagged', data: { tag: 'vip' } };
const command = (...words: string[]) => guarded.command(guarded.rootToken, ['segments', ...words]);

beforeAll(async () => {
  guarded = await startGuardedNode();
  const registered = { type: 'registered', data: { name: '=Ana, "A"', email: 'ana@example.com' } };
  await guarded.root.append('ana', [registered, TAGGED]);
  await guarded.root.segments.define('vip', VIP);
  await guarded.root.segments.define('at-example', { state: 'profile.email', contains: '@example.com' });
});
afterAll(() => guarded.stop());

it('the command exports CSV that is safe for a spreadsheet, and explains a member', async () => {
  const { stdout, stderr } = await command('members', 'vip', '--csv');
  expect(stdout).toBe(`person,name,email,customers,phone\nana,"'=Ana, ""A""",ana@example.com,ana,\n`);
  expect(stderr).toMatch(/1 person, as of \d{4}-/);
  expect((await command('of', 'ana')).stdout).toBe('at-example\nvip\n');
  expect((await command('why', 'vip', 'ana')).stdout).toMatch(
    /^ana is in vip\n\nyes {2}tags contains "vip" \(found: \["vip"\]\)\n.*tagged {2}ana customer@1\n$/,
  );
  expect((await command('list')).stdout).toMatch(/\nvip +1 +live +\d s ago/);
  expect((await command('members', 'vipp')).stderr).toContain("Did you mean 'vip'?");
  for (const words of [
    ['of', 'nobody'],
    ['why', 'vip', 'nobody'],
    ['delete', 'nothing'],
  ])
    expect((await command(...words)).exitCode, words.join(' ')).toBe(3);
});

it('HTTP defines, lists, explains and deletes a segment', async () => {
  const headers = { authorization: `Bearer ${guarded.rootToken}` };
  const ask = (line: string, json?: unknown) => askHttp(guarded.node.httpUrl!, line, { headers, json });
  expect((await ask('PUT /v1/segments/web', { condition: VIP })).json).toMatchObject({
    version: 1,
    condition: VIP,
  });
  await waitUntil(async () => (await ask('GET /v1/segments/web')).json.status === 'live');
  expect((await ask('GET /v1/segments/web/members')).json).toMatchObject({ members: [{ personId: 'ana' }] });
  expect((await ask('GET /v1/segments/web/why/ana')).json).toMatchObject({
    isMember: true,
    reason: { value: ['vip'] },
  });
  expect((await ask('PUT /v1/segments/web', VIP)).json.detail).toBe('the body lacks "condition"');
  expect((await ask('POST /v1/segment-previews', { condition: { not: VIP } })).json).toMatchObject({
    estimate: 0,
    isExact: true,
  });
  expect([(await ask('DELETE /v1/segments/web')).status, (await ask('GET /v1/segments/web')).status]).toEqual(
    [204, 404],
  );
});

it('define and preview warn of an event that nobody has, and name the closest one', async () => {
  const { root, rootToken, node } = guarded;
  await root.append('ana', { type: 'Feature Used', data: {} }, { aggregate: 'activity' });
  const never = (did: string): Condition => ({ not: { did, aggregate: 'activity' } });
  const condition = never('Feature used');
  const warning =
    "condition.not: no sampled customer has the event 'Feature used'. Did you mean 'Feature Used'?";
  const headers = { authorization: `Bearer ${rootToken}` };
  const ask = async (line: string) =>
    (await askHttp(node.httpUrl!, line, { headers, json: { condition } })).json;
  for (const answer of [
    await root.segments.preview(condition),
    await root.segments.define('idle', condition),
    await ask('POST /v1/segment-previews'),
    await ask('PUT /v1/segments/idle'),
  ])
    expect(answer.warnings).toEqual([warning]);
  for (const words of [['preview'], ['define', 'idle']])
    expect(await command(...words, JSON.stringify(condition))).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining("Did you mean 'Feature Used'?"),
    });

  const counted = { state: 'types.Signed Up.events', aggregate: 'activity', eq: 0 };
  expect((await root.segments.preview({ all: [never('Feature Used'), counted] })).warnings).toEqual([
    "condition.all[1]: no sampled customer has the event 'Signed Up'. Check its name",
  ]);
  expect(await root.segments.define('idle', never('Feature Used'))).not.toHaveProperty('warnings');
  await root.segments.delete('idle');
});

it('a masked account cannot probe a masked field by any call', async () => {
  const masked = guarded.clientWith(
    await guarded.grant('support', { read: ['*'], append: ['customer'], masked: true }),
  );
  const { segments } = masked;
  const probe = { state: 'profile.email', contains: 'ana' };
  for (const call of [
    () => segments.preview(probe),
    () => segments.define('probe', probe),
    () => segments.define('at-example', VIP),
    () => segments.delete('at-example'),
    () => segments.get('at-example'),
    () => segments.why('at-example', 'ana'),
    () => collect(segments.members('at-example')),
  ])
    await expect(call(), String(call)).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  expect([await masked.segmentsOf('ana'), (await segments.list()).map(({ name }) => name)]).toEqual([
    ['vip'],
    ['vip'],
  ]);
  expect(await collect(segments.members('vip'))).toEqual([{ personId: 'ana', customerIds: ['ana'] }]);
  await expect(masked.find('$members', 'in/at-example').toArray()).rejects.toThrow('reserved');
  await collect(guarded.root.segments.members('at-example'));
  // The types and times of its changes would tell, too.
  await expect(collect(masked.read('ana', { aggregate: '$segments' }))).rejects.toMatchObject({
    code: 'PERMISSION_DENIED',
  });
  const feed = masked.subscribe({ from: 'beginning', aggregates: ['$segments'] })[Symbol.asyncIterator]();
  await expect(feed.next()).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
});

it('a consumer gets backfills only if it asks for them', async () => {
  const { root } = guarded;
  const got = { mail: [] as string[], mirror: [] as string[] };
  const consume = (name: keyof typeof got, ...eventTypes: ('entered' | 'backfill-entered')[]) =>
    root.for(segmentEvents).consume(name, { from: 'beginning', eventTypes }, ({ customerId, type, data }) => {
      if (data.segment === 'vip') got[name].push(`${customerId} ${type}`);
    });
  const consumers = [consume('mail', 'entered'), consume('mirror', 'entered', 'backfill-entered')];
  await root.append('ben', TAGGED);
  await waitUntil(() => got.mail.length > 0 && got.mirror.length > 1, 'the events');
  expect([got.mail, got.mirror.sort()]).toEqual([['ben entered'], ['ana backfill-entered', 'ben entered']]);
  await Promise.all(consumers.map((consumer) => consumer.close()));
  await expect(root.consume('all', { aggregates: ['$segments'] }, () => undefined).closed).rejects.toThrow(
    'must name its eventTypes',
  );
});

it('a customer with too many events is reported, and the others go on', async () => {
  const { root } = guarded;
  const views = (count: number) => Array.from({ length: count }, () => ({ type: 'page-viewed', data: {} }));
  const { readEventsMax } = SEGMENT_LIMITS;
  Object.assign(SEGMENT_LIMITS, { readEventsMax: 300 });
  try {
    await root.append('bot', views(400), { aggregate: 'activity' });
    await root.append('cem', views(2), { aggregate: 'activity' });
    const twice: Condition = { did: 'page-viewed', aggregate: 'activity', eq: 2 };
    expect(await root.segments.preview(twice)).toMatchObject({ matching: 1, failed: 1 });
    const { stdout, stderr } = await command('preview', JSON.stringify(twice));
    expect([stdout, stderr]).toEqual(['1 person\n', expect.stringMatching(/^Left out: 1 customer /)]);
    await root.segments.define('twice', twice);
    expect(await collect(root.segments.members('twice'))).toMatchObject([{ personId: 'cem' }]);
    expect((await root.segments.get('twice')).problem).toMatch(
      /^1 person could not be evaluated.*why twice "bot"$/,
    );
    expect((await root.segmentsOf('bot')).staleSegments).toContain('twice');
    await expect(root.segments.why('twice', 'bot')).rejects.toThrow(
      'would read more than 300 events of this person',
    );
    await root.segments.define('twice', { did: 'page-viewed', aggregate: 'activity', gte: 2 });
    expect(await collect(root.segments.members('twice'))).toHaveLength(2);
    expect((await root.segments.get('twice')).problem).toBeUndefined();
  } finally {
    Object.assign(SEGMENT_LIMITS, { readEventsMax });
  }
});
