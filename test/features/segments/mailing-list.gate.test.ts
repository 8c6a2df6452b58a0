import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Condition, NewEvent } from '../../../src/client/index.js';
import { collect } from '../../support/collect.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { askHttp } from '../../support/http-api.js';
import { waitUntil } from '../../support/wait-until.js';
import { sqlAt } from '../../tools/sql.js';

const [EMAIL, SMS] = ['email-marketing', 'sms-marketing'];
const on = (day: number, type: string, data: object): NewEvent => ({
  type,
  data,
  occurredAt: new Date(Date.UTC(2024, 0, day)),
});
const joins = (day: number, name: string, phone?: string) =>
  on(day, 'registered', { name, email: `${name}@example.com`, phone });
const agrees = (day: number, purpose = EMAIL) => on(day, 'consent-given', { purpose });
const moves = (day: number, name: string) => on(day, 'email-changed', { email: `${name}@example.com` });

/** The linked customers of each person. */
const PERSONS: Record<string, NewEvent[]>[] = [
  { al: [joins(1, 'al', '111'), agrees(1)], bo: [joins(2, 'bo', '222'), agrees(2, SMS)] },
  { guest: [joins(1, 'old'), agrees(1)], moved: [joins(2, 'old'), moves(3, 'new')] },
  { cy: [joins(1, 'cy'), agrees(5)], di: [joins(2, 'di'), agrees(2), moves(3, 'di2')] },
  { 'ed@example.com': [agrees(1)], ed: [joins(2, 'Ed')] },
  {
    fay: [joins(1, 'fay'), agrees(1)],
    gil: [joins(2, 'fay'), on(2, 'consent-withdrawn', { purpose: EMAIL })],
    hal: [agrees(3)],
  },
  {
    ida: [joins(3, 'ida'), agrees(1)],
    jo: [joins(1, 'jo'), on(2, 'consent-withdrawn', { purpose: EMAIL }), agrees(3)],
  },
];

let guarded: GuardedNode;
beforeAll(async () => {
  guarded = await startGuardedNode();
  for (const person of PERSONS) {
    for (const [id, events] of Object.entries(person)) await guarded.root.append(id, events);
    const [first, ...others] = Object.keys(person);
    for (const other of others) await guarded.root.link(first!, other);
  }
});
afterAll(() => guarded.stop());

type Row = { name?: string; email?: string; phone?: string };
const linesOf = (rows: Row[]) =>
  rows.map(({ name, email, phone }) => [name, email, phone].filter(Boolean).join(' ')).sort();

async function listOf(name: string, condition: Condition, token = guarded.rootToken): Promise<string[]> {
  await guarded.root.segments.define(name, condition);
  const members = await collect(guarded.clientWith(token).segments.members(name));
  const headers = { authorization: `Bearer ${token}` };
  let persons: Row[] = [];
  await waitUntil(async () => {
    ({ persons } = (
      await askHttp(guarded.node.httpUrl!, `GET /v1/persons?segment=${name}`, { headers })
    ).json);
    return persons !== undefined;
  });
  expect(linesOf(members)).toEqual(linesOf(persons));
  return linesOf(persons);
}

it.each<[string, Condition]>([
  ['consent', { consent: EMAIL }],
  ['state', { state: `consents.${EMAIL}.givenAtMs`, gt: 0 }],
  ['did', { did: 'consent-given', where: { purpose: EMAIL } }],
])(
  'a list by %s has the address of the person, if a customer with it has agreed',
  async (name, condition) => {
    expect(await listOf(name, condition)).toEqual([
      'Ed Ed@example.com',
      'bo',
      'di di2@example.com',
      'fay',
      'ida',
      'old',
    ]);
  },
);

it('each channel follows its own consent', async () => {
  expect(await listOf('both', { all: [{ consent: EMAIL }, { consent: SMS }] })).toEqual(['bo 222']);
  const printed = async (...options: string[]) =>
    (await guarded.command(guarded.rootToken, ['segments', 'members', 'both', ...options])).stdout;
  expect(await printed('--csv')).toMatch(/^person,name,email,customers,phone\n.*,222\n$/);
  expect(await printed()).toMatch(/bo .* 222 /);
  expect(JSON.parse(await printed('--json')).phone).toBe('222');
});

it("a list that rests on no consent has the person's address", async () => {
  expect(await listOf('no-sms', { not: { any: [{ consent: SMS }, { consent: 'post' }] } })).toContain(
    'old new@example.com',
  );
});

it('a member without a profile has the address that is its id', async () => {
  await guarded.root.append('payer@example.com', agrees(1, 'post'));
  await guarded.root.segments.define('post', { consent: 'post' });
  expect(await collect(guarded.root.segments.members('post'))).toMatchObject([
    { email: 'payer@example.com' },
  ]);
});

it('a masked account gets no address', async () => {
  const token = await guarded.grant('support', { read: ['*'], masked: true });
  expect(await listOf('masked', { consent: EMAIL }, token)).toEqual(PERSONS.map(() => ''));
});

it("SQL knows which customers have agreed for their person's address", async () => {
  const { rows } = sqlAt(guarded.node.address, guarded.rootToken);
  const ids = await rows(`select customer_id from customers where '${EMAIL}' in own_consents order by 1`);
  expect(ids.flat()).toEqual(['di', 'ed@example.com', 'hal']);
});

it("a user who has logged in with a guest's address can agree for it", async () => {
  await guarded.root.append('ivy@example.com', joins(1, 'ivy'));
  await guarded.root.identify({ email: 'ivy@example.com' });
  await guarded.root.identify({ customerId: 'u-1', email: 'ivy@example.com' });
  await guarded.root.append('u-1', agrees(2, 'offers'));
  expect(await listOf('offers', { consent: 'offers' })).toEqual(['ivy ivy@example.com']);
});

it('the list of persons has a member on either side of a presumed link', async () => {
  await guarded.root.identify({ customerId: 'u-2', email: 'jo@example.com' });
  await guarded.root.append('u-2', [joins(2, 'jo'), agrees(2, 'news')]);
  await guarded.root.append('jo@example.com', [joins(1, 'jo'), agrees(1, 'tips')]);
  for (const consent of ['news', 'tips'])
    expect(await listOf(consent, { consent })).toEqual(['jo jo@example.com']);
});

it('the consent of a customer without a profile covers only the address that identifies it', async () => {
  await guarded.root.identify({ customerId: 'u-3', email: 'work@example.com' });
  await guarded.root.append('u-3', agrees(1, 'jobs'));
  await guarded.root.append('u-4', joins(2, 'home'));
  await guarded.root.link('u-3', 'u-4');
  expect(await listOf('jobs', { consent: 'jobs' })).toEqual(['home']);
  await guarded.root.append('u-4', moves(3, 'work'));
  expect(await listOf('jobs', { consent: 'jobs' })).toEqual(['home work@example.com']);
});

it.each(['report', 'append'])('a withdrawal by %s crosses a presumed link', async (way) => {
  const { root } = guarded;
  const [customerId, email, consent] = [`u-${way}`, `${way}@example.com`, `by-${way}`];
  await root.identify({ customerId, email });
  await root.append(email, [joins(1, way), agrees(1, consent)]);
  expect(await listOf(consent, { consent })).toEqual([`${way} ${email}`]);
  if (way === 'append') await root.append(customerId, on(2, 'consent-withdrawn', { purpose: consent }));
  else await root.report({ source: 'crm', customerId, profile: { consents: { [consent]: false } } });
  expect(await listOf(consent, { consent })).toEqual([]);
  // The report has stored the link already.
  expect((await root.identify({ customerId, email })).linked).toEqual(way === 'append' ? [email] : []);
});
