import { createHash } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { AccessChange } from '../../src/core/access/access-admin.js';
import { type Rights, rightLists } from '../../src/core/access/account.js';
import { customerModel } from '../../src/core/model/index.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { anyCall } from '../support/open-node.js';
import { aGet, anAppend, anOrder } from '../support/store-requests.js';
import { type Database, newDatabase, openNode } from './engine.js';

const NO_RIGHTS: Rights = { ...rightLists(() => []), operate: false, masked: false };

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
