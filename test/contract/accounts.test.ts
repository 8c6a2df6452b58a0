import { createHash } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { AccessChange } from '../../src/core/access/access-admin.js';
import { NO_RIGHTS, type PeopleEntry, type Rights } from '../../src/core/access/account.js';
import { PEOPLE_BYTES_MAX } from '../../src/core/access/sign-in-lists.js';
import { customerModel } from '../../src/core/model/index.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { anyCall } from '../support/open-node.js';
import { aGet, anAppend, anOrder } from '../support/store-requests.js';
import { waitUntil } from '../support/wait-until.js';
import { type Database, newDatabase, openNode } from './engine.js';

let node: RingfoldNode;
let database: Database;
beforeEach(async () => {
  database = newDatabase();
  node = await openNode({ database });
  await grant('root', { operate: true });
  await grant('shop', { append: ['customer'] });
});
afterEach(() => node.close());

const tokenOf = (secret: string) => ({
  hash: createHash('sha256').update(secret).digest('hex').slice(0, 32),
  validMs: 0,
});
const change = (what: AccessChange) => node.accounts.changeAccess(what, { ...anyCall, principal: 'root' });
const admit = (secret: string) =>
  node.gate.admit({ authorization: `Bearer ${secret}`, commonName: undefined });

/** The token of a new account is its name with `-secret`. */
function grant(name: string, rights: Partial<Rights>) {
  const token = tokenOf(`${name}-secret`);
  return change({
    kind: 'grant',
    name,
    rights: { ...NO_RIGHTS, ...rights },
    unmasks: false,
    token,
    commonName: '',
  });
}

describe('an account', () => {
  it('may do what it was granted, from the answer to the grant on', async () => {
    const { calls } = node.dispatcher({
      access: { gate: node.gate, model: customerModel, readLog: undefined },
      meters: undefined,
    });
    const context = { ...anyCall, principal: admit('shop-secret') };
    const get = async () => await calls.get(aGet('ada'), context);
    await calls.append(anAppend('ada', [anOrder('1')]), context);
    await expect(get()).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    await grant('shop', { read: ['customer'] });
    expect(await get()).toMatchObject({ status: 'found' });
  });

  it('outlives a restart with its rights and its token', async () => {
    const accounts = await node.accounts.listAccounts(anyCall);
    expect(accounts.map(({ name }) => name)).toEqual(['root', 'shop']);
    await node.close();
    node = await openNode({ database });
    expect(await node.accounts.listAccounts(anyCall)).toEqual(accounts);
    expect(admit('shop-secret')).toBe('shop');
    expect(() => admit('wrong')).toThrow('the token is wrong');
  });

  it('loses its token by a rotation without grace, and when it is revoked', async () => {
    await change({ kind: 'rotate', name: 'shop', token: tokenOf('next'), graceMs: 0 });
    expect(() => admit('shop-secret')).toThrow(expect.objectContaining({ code: 'UNAUTHENTICATED' }));
    expect(admit('next')).toBe('shop');
    await change({ kind: 'revoke', name: 'shop', rights: undefined });
    expect(() => admit('next')).toThrow('the token is wrong');
  });
});

const ANA = { kind: 'email', name: 'ana@example.com' } as const;
const list = (name: string, people: PeopleEntry[], rights = NO_RIGHTS) =>
  change({ kind: 'grant', name, rights, unmasks: false, token: undefined, commonName: '', people });
const signIn = (email: string = ANA.name) => node.sessions.startAs({ email, groups: [] });

describe('a session', () => {
  it('outlives a restart and further grants, unless it was signed out', async () => {
    await list('shop', [ANA]);
    const [session, ended] = await Promise.all([signIn(), signIn()]);
    await node.sessions.end(ended);
    await node.close();
    node = await openNode({ database });
    await list('shop', [ANA]);
    await grant('shop', { read: ['customer'] });
    await change({ kind: 'rotate', name: 'shop', token: tokenOf('next'), graceMs: 0 });
    expect(node.gate.admit({ session })).toBe('ana@example.com as shop');
    expect(() => node.gate.admit({ session: ended })).toThrow('signed out');
  });

  it("ends when an operator's token is replaced at once", async () => {
    await list('shop', [ANA]);
    const session = await signIn();
    await change({ kind: 'rotate', name: 'root', token: tokenOf('next'), graceMs: 0 });
    expect(node.gate.admit({ session: await signIn() })).toBe('ana@example.com as shop');
    expect(() => node.gate.admit({ session })).toThrow(expect.objectContaining({ code: 'UNAUTHENTICATED' }));
  });

  it('ends with its token', async () => {
    const session = await node.sessions.startWithToken('Bearer shop-secret');
    expect(node.gate.admit({ session })).toBe('shop');
    await change({ kind: 'rotate', name: 'shop', token: tokenOf('next'), graceMs: 0 });
    expect(() => node.gate.admit({ session })).toThrow('its token');
  });

  it.each([
    ['entry', [ANA]],
    ['account', undefined],
  ])('ends with its %s, and a new grant does not revive it', async (_, people) => {
    const [desk] = await list('desk', [ANA]);
    const session = await signIn();
    await change({ kind: 'revoke', name: 'desk', rights: undefined, people });
    expect(() => node.gate.admit({ session })).toThrow('was revoked');
    await waitUntil(() => Date.now() > desk!.people![0]!.grantedAtMs);
    await list('desk', [ANA]);
    expect(() => node.gate.admit({ session })).toThrow('was revoked');
    expect(node.gate.admit({ session: await signIn() })).toBe('ana@example.com as desk');
  });
});

it('refuses a list of people that is malformed, too long or taken, or that locks operators out', async () => {
  await list('desk', [ANA], { ...NO_RIGHTS, operate: true });
  await expect(list('shop', [ANA])).rejects.toThrow("'desk' already lists --email ana@example.com");
  for (const kind of ['email', 'domain', 'group'] as const)
    for (const name of ['', '*', 'a\n'])
      await expect(list('shop', [{ kind, name }])).rejects.toThrow(`not a valid ${kind}`);
  const group = (name: string) => ({ kind: 'group', name }) as const;
  await list(
    'shop',
    Array.from({ length: PEOPLE_BYTES_MAX / 128 }, (_, at) => group(`${at}`.padEnd(128, 'x'))),
  );
  await expect(list('shop', [group('x')])).rejects.toThrow('at most 2048 bytes');
  await expect(change({ kind: 'revoke', name: 'root', rights: undefined })).rejects.toThrow('needs a token');
});
