import { mkdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { READ_LOG_WAITING_BYTES_MAX, ReadLogFile } from '../../../src/adapters/read-log-file.js';
import { sha256Digest } from '../../../src/adapters/sha256-digest.js';
import { systemClock } from '../../../src/adapters/system-clock.js';
import type { AccessChange } from '../../../src/core/access/access-admin.js';
import { ACCESS_LIMITS, type Account, NO_RIGHTS, type Rights } from '../../../src/core/access/account.js';
import type { Credentials } from '../../../src/core/access/authentication-gate.js';
import { changedAccounts } from '../../../src/core/access/change-accounts.js';
import type { ClusterRecord } from '../../../src/core/cluster/cluster-record.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { customerModel, defineAggregate } from '../../../src/core/model/index.js';
import { type MaskPath, masked, pathsWithin } from '../../../src/core/model/mask.js';
import { hexText, NO_BYTES, utf8Bytes } from '../../../src/lib/binary/bytes.js';
import { AccountGate } from '../../../src/service/access/account-gate.js';
import { dispatcherOf } from '../../support/fake-dispatcher.js';
import { anyCall, silentLogger } from '../../support/open-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const rightsOf = (given: Partial<Rights>): Rights => ({
  ...NO_RIGHTS,
  ...given,
});
const tokenOf = (text: string) => ({ hash: hexText(sha256Digest(utf8Bytes(text))), validMs: 0 });
const grant = (name: string, rights: Partial<Rights> = {}, commonName = ''): AccessChange => ({
  kind: 'grant',
  name,
  commonName,
  unmasks: false,
  rights: rightsOf(rights),
  token: tokenOf(name),
});
const revoke = (name: string, rights?: Partial<Rights>): AccessChange => ({
  kind: 'revoke',
  name,
  rights: rights && rightsOf(rights),
});
const rotate = (token: string, graceMs = 50): AccessChange => ({
  kind: 'rotate',
  name: 'ops',
  token: tokenOf(token),
  graceMs,
});
const accountsAfter = (...changes: AccessChange[]) =>
  changes.reduce<readonly Account[]>(
    (accounts, change) => changedAccounts(accounts, { change, by: 'ops', atMs: 1000 }),
    [],
  );
const OPS = grant('ops', { operate: true });
const several = (length: number, make: (name: string) => AccessChange) =>
  Array.from({ length }, (_, at) => make(`a${at}`));

describe('accounts', () => {
  it('gain and lose rights, and stay masked', () => {
    const [account] = accountsAfter(
      OPS,
      grant('a', { read: ['x', 'y'], masked: true }),
      grant('a', { read: ['z'] }),
      revoke('a', { read: ['y'] }),
    );
    expect(account!.rights).toEqual(rightsOf({ read: ['x', 'z'], masked: true }));
  });

  it('keep event types until their whole aggregate is granted or revoked', () => {
    const appendAfter = (change: AccessChange) =>
      accountsAfter(OPS, grant('a', { append: ['x:a', 'x:b', 'xy:a'] }), change)[0]!.rights.append;
    expect(appendAfter(revoke('a', { append: ['x:a'] }))).toEqual(['x:b', 'xy:a']);
    expect(appendAfter(revoke('a', { append: ['x'] }))).toEqual(['xy:a']);
    expect(appendAfter(grant('a', { append: ['x'] }))).toEqual(['x', 'xy:a']);
  });

  it('keep old tokens for the grace period, which neither a repeat nor a later rotation extends', () => {
    const expiries = (...changes: AccessChange[]) =>
      accountsAfter(OPS, ...changes)[0]!.tokens.map((one) => one.expiresAtMs);
    expect(expiries(rotate('b'), rotate('b'))).toEqual([1050, 0]);
    expect(expiries(rotate('b'), rotate('c', 900))).toEqual([1050, 1900, 0]);
    expect(expiries(rotate('b'), rotate('c', 0))).toEqual([0]);
  });

  it('are changed only by operators, whatever the node that was asked believed', () => {
    const command = { change: grant('eve', { operate: true }), by: 'anonymous', atMs: 0 };
    expect(() => changedAccounts(accountsAfter(OPS), command)).toThrow('only an account with --operate');
  });

  it.each<[string, AccessChange[]]>([
    ['the first account needs --operate', [grant('a')]],
    ['the last account with --operate', [OPS, revoke('ops')]],
    ['the last account with --operate', [OPS, revoke('ops', { operate: true })]],
    ['cannot be --masked', [OPS, grant('ops', { masked: true })]],
    ["no account 'a'", [OPS, revoke('a')]],
    ['does not have --read x', [OPS, revoke('ops', { read: ['x'] })]],
    ["has --read '*'", [OPS, grant('a', { read: ['*'] }), revoke('a', { read: ['x'] })]],
    ['has --append x, which', [OPS, grant('a', { append: ['x'] }), revoke('a', { append: ['x:a'] })]],
    [
      "has --append '*', which",
      [OPS, grant('a', { append: ['*'], links: true }), revoke('a', { links: true })],
    ],
    [
      'does not have --append x:a',
      [OPS, grant('a', { append: ['x:a:b'] }), revoke('a', { append: ['x:a'] })],
    ],
    ['choose another', [OPS, grant('anonymous')]],
    ['1 to 64', [OPS, grant('a'.repeat(64)), grant('a'.repeat(65))]],
    ['1 to 64', [OPS, grant('a\n')]],
    ['already has this certificate', [OPS, grant('a', {}, 'cn'), grant('b', {}, 'cn')]],
    ['at most 256 bytes', [OPS, grant('a', {}, 'c'.repeat(256)), grant('b', {}, 'c'.repeat(257))]],
    ['at most 2048 bytes', [OPS, grant('a', { values: ['v'.repeat(2048)] }), grant('a', { read: ['x'] })]],
    ['at most 256 accounts', [OPS, ...several(ACCESS_LIMITS.accountsMax, grant)]],
    ['at most 4 valid tokens', [OPS, ...several(ACCESS_LIMITS.tokensMax, rotate)]],
    ['within 100 years', [OPS, rotate('b', 2 ** 53 - 1)]],
  ])('refuse the last change: %s', (message, changes) => {
    expect(() => accountsAfter(...changes.slice(0, -1))).not.toThrow();
    expect(() => accountsAfter(...changes)).toThrow(message);
  });
});

it('keeps the gate shut while a copy of the record passes through older states', () => {
  const gate = new AccountGate({ ownNodeId: 'new', clock: systemClock, digest: sha256Digest });
  const learn = (index: number, nodeId: string, accounts: readonly Account[]) =>
    gate.learn({ index, members: [{ nodeId }], accounts } as unknown as ClusterRecord);
  learn(1, 'founder', []);
  const principal = gate.admit({ isLocal: true });
  expect(() => gate.callerOf(principal)).toThrow('it is joining');
  expect(() => gate.admit({ authorization: 'Bearer ops' })).toThrow('it is joining');
  learn(5, 'new', accountsAfter(OPS));
  learn(3, 'new', []);
  expect(() => gate.admit({})).toThrow('no token was sent');
  expect(() => gate.admit({ authorization: 'ops' })).toThrow('must be `Bearer TOKEN`');
  expect(gate.admit({ authorization: 'bearer ops' })).toBe('ops');
});

it('keeps the limits of a call that is under way when access control is turned off', async () => {
  const gate = new AccountGate({ ownNodeId: 'a', clock: systemClock, digest: sha256Digest });
  const learn = (index: number, accounts: readonly Account[]) =>
    gate.learn({ index, members: [{ nodeId: 'a' }], accounts } as unknown as ClusterRecord);
  learn(1, accountsAfter(OPS, grant('analyst', { read: ['*'], masked: true })));
  const identifiers = [{ kind: 'email', value: 'ana@example.com' }];
  const getPerson = async () => {
    learn(2, []);
    learn(3, []);
    return { customers: [{ customerId: 'ana', identifiers, state: NO_BYTES }], links: [], state: NO_BYTES };
  };
  const { calls } = dispatcherOf(
    { getPerson },
    { access: { gate, model: customerModel, readLog: undefined } },
  );
  const identifiersFor = async (credentials: Credentials) => {
    const context = { ...anyCall, principal: gate.admit(credentials) };
    const request = { who: 'ana', aggregateType: 'customer' };
    return (await calls.getPerson(request, context)).customers[0]!.identifiers;
  };
  expect(await identifiersFor({ authorization: 'Bearer analyst' })).toEqual([{ kind: 'email', value: '' }]);
  expect(await identifiersFor({ authorization: 'Bearer analyst', isLocal: true })).toEqual(identifiers);
});

it('keeps tokens out of the details of errors, and leaves similar ids alone', () => {
  const token = `rf_${'x'.repeat(43)}`;
  const kept = { customerId: 'perf_c2641b47-9f5b-402c-97f6-562fb266c57a', revision: 3 };
  const details = { ...kept, header: `Bearer%20${token}`, cut: token.slice(0, 40) };
  expect(new RingfoldError('INVALID_ARGUMENT', '', { details }).details).toEqual({
    ...kept,
    header: 'Bearer%20rf_…',
    cut: 'rf_…',
  });
});

describe('masks', () => {
  it('do not multiply along a path of many indexes', () => {
    const indexes = Array.from({ length: 100 }, () => '0');
    expect(indexes.reduce<MaskPath[]>(pathsWithin, [['*', '*', 'a']]).length).toBe(3);
  });

  it.each([
    ['a.b', { a: { b: 1, c: 2 }, b: 3 }, { a: { c: 2 }, b: 3 }],
    ['a.b', { a: [{ b: 1 }, [{ b: 2, c: 3 }], null] }, { a: [{}, [{ c: 3 }], null] }],
    ['a.*.b', { a: { x: { b: 1, c: 2 } } }, { a: { x: { c: 2 } } }],
    ['a.*', { a: ['x'] }, { a: [] }],
  ])('%s of %j', (path, value, shown) => {
    expect(masked(value, [path.split('.')])).toEqual(shown);
  });

  it.each([
    [['cards[0].number'], undefined, 'without indexes'],
    [['cards.0'], undefined, 'without indexes'],
    [[], ['emial'], 'the schema has no such field'],
    [undefined, ['email'], 'the state needs one too'],
  ])('are refused where they would hide nothing: %j, %j', (mask, eventMask, message) => {
    const set = { schema: z.strictObject({ email: z.string() }), mask: eventMask, fold: () => 0 };
    expect(() => defineAggregate({ type: 'a', stateVersion: 1, initial: 0, mask, events: { set } })).toThrow(
      message,
    );
  });
});

it('refuses reads while the read log cannot be written, and loses no line', async () => {
  const path = join(await temporaryDirectory(), 'reads');
  let failures = 0;
  const log = await ReadLogFile.open(path, systemClock, { ...silentLogger, error: () => void failures++ });
  await rename(path, `${path}.1`);
  await mkdir(path);
  log.add('a', 'get', { customerId: 'x'.repeat(READ_LOG_WAITING_BYTES_MAX) });
  await waitUntil(() => failures > 0);
  expect(() => log.add('a', 'get', {})).toThrow('refuses reads');
  await rm(path, { recursive: true });
  await log.close();
  expect(JSON.parse(await readFile(path, 'utf8')).customerId.length).toBe(READ_LOG_WAITING_BYTES_MAX);
});
