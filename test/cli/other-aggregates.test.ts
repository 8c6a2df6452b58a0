import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RingfoldError } from '../../src/core/errors.js';
import { defineAggregate, z } from '../../src/core/model/index.js';
import { withOtherAggregates } from '../../src/core/other-aggregates.js';
import { type GuardedNode, startGuardedNode } from '../support/guarded-node.js';
import { askHttp } from '../support/http-api.js';

/** Its fold fails, because a hint must need no state. */
function anAggregate(type: string, masks = {}) {
  const fold = (): object => {
    throw new Error('the fold is broken');
  };
  return defineAggregate({
    type,
    stateVersion: 1,
    initial: {},
    events: { paid: { schema: z.object({}), fold, ...masks } },
    ...masks,
  });
}

const paid = { type: 'paid', data: {} };
let guarded: GuardedNode;

beforeAll(async () => {
  const aggregates = [anAggregate('account', { mask: [] }), anAggregate('debt')];
  guarded = await startGuardedNode({ aggregates, httpListen: '127.0.0.1:0' });
  const { root } = guarded;
  for (const id of ['ana', 'a/b', 'gone', 'half'])
    for (const { type: aggregate } of aggregates) await root.append(id, paid, { aggregate });
  await root.identify({ customerId: 'ana', email: 'ana@example.com' });
  await root.identify({ customerId: 'linked' });
  await root.link('linked', 'ana');
  await root.remove('gone');
  await root.remove('half', { aggregate: 'account' });
  await root.append('bo', { type: 'tagged', data: { tag: 'vip' } });
  await root.append('bo', paid, { aggregate: 'account' });
});
afterAll(() => guarded.stop());

async function command(line: string, token = guarded.rootToken) {
  const { exitCode, stdout, stderr } = await guarded.command(token, line.split(' '));
  return { exitCode, text: (stdout + stderr).replaceAll(/\s+/g, ' ').trim() };
}

async function request(path: string, token = guarded.rootToken) {
  const headers = { authorization: `Bearer ${token}` };
  return (await askHttp(guarded.node.httpUrl!, `GET ${path}`, { headers })).json;
}

const BOTH = 'Aggregates with events: account, debt. To read one, use';

it.each([
  ['get ana', 3],
  ['get ana --at-revision 0', 3],
  ['get ana --at-time 2020-01-01', 3],
  ['events ana', 3],
  ['events linked --person', 3],
  ['why ana', 3],
  ['why linked --person', 3],
  ['person email=ana@example.com', 0],
  ['export --customer ana --aggregate customer', 0],
  ['export --person linked --aggregate acount', 0],
])('`ringfold %s` names the other aggregates', async (line, exitCode) => {
  expect(await command(line)).toEqual({
    exitCode,
    text: expect.stringContaining(`${BOTH} --aggregate account`),
  });
});

it('a removal that finds nothing advises a read, and not another removal', async () => {
  expect(await command('remove ana --aggregate customer --yes')).toEqual({
    exitCode: 3,
    text: `ana has no events (aggregate customer): nothing to remove. ${BOTH} \`ringfold events\` with --aggregate account`,
  });
});

it.each(['/v1/customers/a%2Fb', '/v1/customers/ana/why', '/v1/persons/ana/why'])(
  'GET %s names them in its answer 404',
  async (path) => {
    const { status, detail } = await request(path);
    expect(status).toBe(404);
    expect(detail).toContain(`has no events. ${BOTH} GET ${path}?aggregate=account`);
  },
);

it('a request with a short deadline gets its 404 without a hint', async () => {
  expect((await request('/v1/customers/ana?deadlineMs=1999')).detail).toMatch(/has no events$/);
});

describe.each([
  ['the command', async (id: string, token?: string) => (await command(`get ${id}`, token)).text],
  ['HTTP', async (id: string, token?: string) => (await request(`/v1/customers/${id}`, token)).detail],
])('%s', (name, messageOf) => {
  const grant = (account: string, rights: object) => guarded.grant(`${account}-${name.length}`, rights);

  it('names only what the account may read', async () => {
    const messageFor = async (account: string, rights: object) =>
      messageOf('ana', await grant(account, rights));
    expect(await messageFor('debts', { read: ['customer', 'debt'] })).toContain('events: debt. To');
    expect(await messageFor('masked', { read: ['*'], masked: true })).toContain('events: account. To');
    expect(await messageFor('plain', { read: ['customer'] })).not.toContain('Aggregates');
  });

  it('names no removed or reserved stream', async () => {
    expect(await messageOf('half')).toContain('events: debt. To');
    for (const id of ['gone', 'linked'])
      expect(await messageOf(id)).toBe((await messageOf('nobody')).replace('nobody', id));
  });
});

it('names nothing if the asked aggregate has other events', async () => {
  expect((await command('events bo --from 5')).text).toBe('bo has no such events (aggregate customer)');
  expect((await request('/v1/customers/bo?atRevision=5')).detail).toMatch(/no revision 5 yet$/);
});

it('a call that fails leaves the message as it is, and a large model is not searched whole', async () => {
  const aggregates = Array.from({ length: 33 }, (_, at) => ({ type: `a${at}`, fingerprint: '' }));
  const fail = () => Promise.reject(new RingfoldError('UNAVAILABLE', 'not now'));
  const hinted = (changes: object) =>
    withOtherAggregates('none', ['ana'], 'customer', {
      readableModel: async () => ({ account: '', aggregates }),
      hasEvents: async (_, type) => type === 'a31' || type === 'a32',
      howToAsk: (type) => type,
      ...changes,
    });
  expect(await hinted({})).toBe('none. Aggregates with events: a31. To read one, use a31');
  expect(await hinted({ readableModel: fail })).toBe('none');
  expect(await hinted({ hasEvents: fail })).toBe('none');
});
