/** People through the client, the command line and HTTP, on one real node with accounts. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { CustomerState } from '../../../src/client/index.js';
import { IDENTITY_LIMITS } from '../../../src/features/identity/limits.js';
import { EXIT } from '../../../src/tools/terminal/exit-codes.js';
import { collect } from '../../support/collect.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { askHttp } from '../../support/http-api.js';

const email = 'ana@example.com';
const order = (orderId: string, occurredAt: string) => ({
  type: 'order-placed',
  data: { orderId, itemCount: 1, total: { amountMinor: 100, currency: 'EUR' } },
  occurredAt,
});

let guarded: GuardedNode;
beforeEach(async () => {
  guarded = await startGuardedNode({ httpListen: '127.0.0.1:0' });
  const { root } = guarded;
  await root.append('ana', { type: 'registered', data: { name: 'Ana', email }, occurredAt: '2020-01-01' });
  await root.append('ana', order('A-1', '2020-01-03'));
  await root.append('shop-7', [order('A-0', '2020-01-02'), order('A-1', '2020-01-03')]);
  await root.identify({ customerId: 'ana', email });
});
afterEach(() => guarded.stop());

describe('the command line', () => {
  const ringfold = (line: string) => guarded.command(guarded.rootToken, line.split(' '));

  it('covers an imported guest by address, and names the customers that it leaves out', async () => {
    await guarded.root.append(email, order('G-1', '2020-01-04'));
    await guarded.root.append('shop-7', { type: 'email-changed', data: { email: 'Ana@Example.com' } });
    const exported = await ringfold(`export --person email=${email}`);
    expect(exported.stdout.match(/[AG]-\d(?=")/g)).toEqual(['A-1', 'G-1']);
    expect(exported.stderr).toMatch(/NOT\sexported:\sshop-7\s\(Ana@Example\.com\)\./);
    const refused = await ringfold(`remove --person email=${email} --yes --receipt`);
    expect(refused).toMatchObject({ exitCode: 4, stdout: '' });
    expect(refused.stderr).toMatch(/"shop-7".*--alone/s);
    for (const customerIds of [['ana', email], []]) {
      const { stdout } = await ringfold(`remove --person email=${email} --alone --yes --json`);
      expect(JSON.parse(stdout)).toMatchObject({ customerIds, leftOut: ['shop-7'] });
    }
  });

  it('links, shows and unlinks', async () => {
    expect((await ringfold('link shop-7 ana --evidence ticket-7')).stdout).toBe(
      'linked shop-7 and ana; their person is ana\nboth have 1 order, counted once: A-1\n',
    );
    const { stdout } = await ringfold(`person email=${email}`);
    expect(stdout).toMatch(/^ana {2}person · 2 customers · customer\n.*"placed": 2,/s);
    expect(stdout).toMatch(
      /ana +account +email=ana@example.com\nshop-7 +account\n.*ana \+ shop-7 .* ticket-7 \(root\)/s,
    );
    expect((await ringfold('events shop-7 --person')).stdout).toMatch(
      /ana +0 .*\nshop-7 +0 .*\nana +1 .*\nshop-7 +1 /,
    );
    expect((await ringfold('why shop-7 profile.name --person')).stdout).toMatch(
      /"Ana".*ana +0 .* registered/s,
    );
    expect(await ringfold('unlink ana shop-7')).toMatchObject({
      exitCode: EXIT.ok,
      stdout: 'unlinked ana and shop-7\n',
    });
    expect(await ringfold(`person ${email}`)).toMatchObject({
      exitCode: EXIT.notFound,
      stderr: expect.stringContaining(`email=${email}`),
    });
  });

  it('identifies, reviews and blocks', async () => {
    expect((await ringfold(`identify customerId=bob email=${email}`)).stdout).toBe(
      `created bob\nignored email=${email}: another user has it\n`,
    );
    expect((await ringfold('identifiers review')).stdout).toMatch(
      /bob +email=ana@example.com +ana +another user/,
    );
    expect((await ringfold(`identifiers block email=${email}`)).stdout).toBe(
      `blocked email=${email}, which ana had\n`,
    );
    expect((await ringfold(`identifiers release email=${email}`)).exitCode).toBe(EXIT.notFound);
    expect((await ringfold('identify userId=7')).stderr).toContain('customerId');
  });

  it('exports and removes a person', async () => {
    await ringfold('link ana shop-7');
    const exported = (await ringfold('export --person shop-7')).stdout;
    for (const part of ['"customerId":"ana"', '"customerId":"shop-7"', 'identifier-added'])
      expect(exported).toContain(part);
    expect(exported).not.toContain('$ringfold/');
    expect((await ringfold('remove --person shop-7')).exitCode).toBe(EXIT.invalid);
    expect(await ringfold(`remove email=${email} --yes --receipt`)).toMatchObject({
      stdout: expect.not.stringContaining('cleared'),
      stderr: expect.stringContaining('--person'),
    });
    await guarded.root.append('twin', { type: 'registered', data: { email } });
    const removed = await ringfold('remove --person shop-7 --alone --yes');
    expect(removed.stderr).toContain(`email=${email}`);
    expect(removed.stdout).toBe(
      'removed 2 streams of ana, shop-7\nreleased 1 identifier; older data stays out from now on\n' +
        "left out, although they may have the person's data: twin\n",
    );
    for (const line of ['remove --person ana --yes', 'export --person ana'])
      expect((await ringfold(line)).exitCode).toBe(EXIT.notFound);
  });
});

describe('HTTP', () => {
  const ask = (line: string, json?: unknown) =>
    askHttp(guarded.node.httpUrl!, line, { json, headers: { authorization: `Bearer ${guarded.rootToken}` } });

  it('identifies, links, pages through events, and explains', async () => {
    const identified = await ask('POST /v1/persons', {
      customerId: 'ana',
      identifiers: { anonymous: 'd', phone: '0' },
    });
    expect(identified.json).toMatchObject({
      status: 'found',
      linked: [expect.any(String)],
      refusals: [{ reason: 'junk' }],
    });
    expect((await ask('GET /v1/refusals')).json).toMatchObject({
      refusals: [{ customerId: 'ana' }],
      hasMore: false,
    });
    expect((await ask('PUT /v1/customers/ana/links/shop-7')).json).toMatchObject({ sharedOrders: ['A-1'] });
    expect((await ask('GET /v1/persons/d?by=anonymous')).json).toMatchObject({
      id: 'ana',
      state: { orders: { placed: 2 } },
    });
    const first = (await ask('GET /v1/persons/ana/events?limit=3')).json;
    const second = (await ask(`GET /v1/persons/ana/events?pageToken=${first.nextPageToken}`)).json;
    expect([first.events.length, second]).toMatchObject([
      3,
      { events: [{ customerId: 'shop-7', revision: 1 }] },
    ]);
    expect((await ask('GET /v1/persons/shop-7/why?path=profile.name')).json.value).toBe('Ana');
    expect((await ask('DELETE /v1/identifiers/anonymous/d')).json.releasedFrom).toMatch(/^anon_/);
  });

  it('removes a person only as it was seen', async () => {
    const remove = (version: string) => ask(`DELETE /v1/persons/ana?version=${version}`);
    const seen = (await ask('GET /v1/persons/ana')).json.version;
    await ask('PUT /v1/customers/ana/links/shop-7');
    expect((await remove(seen)).json.code).toBe('REVISION_CONFLICT');
    await guarded.root.append('till-3', { type: 'email-changed', data: { email } });
    const { version } = (await ask('GET /v1/persons/ana')).json;
    expect(await remove(version)).toMatchObject({
      status: 412,
      json: { details: { reason: 'related-customers', leftOut: '["till-3"]' } },
    });
    expect((await remove(`${version}&alone`)).json).toMatchObject({
      customerIds: ['ana', 'shop-7'],
      leftOut: ['till-3'],
    });
    expect((await ask('GET /v1/persons/shop-7')).status).toBe(404);
  });
});

describe('a masked account', () => {
  it('sees no personal data of a person, and cannot search by it', async () => {
    await guarded.root.link('ana', 'shop-7', { evidence: `she wrote from ${email}` });
    const masked = guarded.clientWith(
      await guarded.grant('support', { read: ['*'], append: ['customer'], masked: true }),
    );
    const person = await masked.person<CustomerState>('shop-7');
    expect(person).toMatchObject({ id: 'ana', state: { orders: { placed: 2 } } });
    const seen = [person, await collect(masked.persons.read('ana')), await masked.persons.explain('ana', '')];
    expect(JSON.stringify(seen)).not.toMatch(/Ana|@example/);
    for (const refused of [
      () => masked.person({ email }),
      () => masked.identify({ email }),
      () => masked.identifiers.release({ email }),
      () => collect(masked.identifiers.review()),
      () => masked.persons.explain('ana', 'profile.email'),
      () => masked.persons.remove(person!),
    ])
      await expect(refused()).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    const reserved = await collect(masked.read('ana', { aggregate: '$identity' }));
    expect(JSON.stringify(reserved)).not.toContain('@example');
    await expect(masked.get('ana', { aggregate: '$identity' })).rejects.toMatchObject({
      code: 'UNKNOWN_AGGREGATE',
    });
  });
});

it("refuses a bot's devices past the limit, lists that once, and can still remove the person", async () => {
  const { root } = guarded;
  const { anonymousCustomersMax } = IDENTITY_LIMITS;
  const reasons: (string | undefined)[] = [];
  for (let start = 0; start < anonymousCustomersMax + 200; start += 100) {
    const calls = Array.from({ length: 100 }, (_, at) =>
      root.identify({ customerId: 'ana', anonymous: `bot-${start + at}` }),
    );
    reasons.push(...(await Promise.all(calls)).map(({ refusals }) => refusals[0]?.reason));
  }
  expect(reasons.filter((reason) => reason === 'too-many-devices')).toHaveLength(200);
  expect(await collect(root.identifiers.review())).toHaveLength(1);
  expect((await root.link('ana', 'shop-7')).changed).toBe(true);
  const person = (await root.person('ana'))!;
  expect([person.customers.length, person.conflicts]).toEqual([anonymousCustomersMax + 2, []]);
  expect((await root.persons.remove(person, { deadlineMs: 60_000 })).customerIds).toHaveLength(
    anonymousCustomersMax + 2,
  );
});
