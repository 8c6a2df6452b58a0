import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { inspect, promisify } from 'node:util';
import {
  credentials,
  Client as GrpcClient,
  type handleUnaryCall,
  Metadata,
  Server,
  ServerCredentials,
  status,
} from '@grpc/grpc-js';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';
import { CONTROL_CALLS } from '../../../src/api/control-calls.js';
import { type Client, connect, connectAdmin, defineAggregate } from '../../../src/client/index.js';
import type { StartNodeOptions } from '../../../src/embedded.js';
import { CERTIFICATES } from '../../support/certificates.js';
import { collect } from '../../support/collect.js';
import { startGuardedNode } from '../../support/guarded-node.js';
import { anyCall, silentLogger } from '../../support/open-node.js';
import { startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const TAGGED = { type: 'tagged', data: { tag: 'vip' } };
const REFUSED = { code: 'UNAUTHENTICATED' };
const DENIED = { code: 'PERMISSION_DENIED' };
const printed = (value: unknown) => inspect(value, { depth: 30 });
const outcomeOf = (call: Promise<unknown>) =>
  call.then(
    () => 'done',
    ({ code }) => code,
  );

async function start(options?: StartNodeOptions) {
  const guarded = await startGuardedNode(options);
  onTestFinished(guarded.stop);
  return guarded;
}

async function feedOf(client: Client, asStored = false) {
  const events = [];
  for await (const item of client.subscribe({ from: 'beginning', asStored })) {
    if (item.kind === 'caughtUp') break;
    events.push(item.event);
  }
  return events;
}

/** Resolves with the subscription once it waits for news. */
async function following(client: Client) {
  const items = client.subscribe({ from: 'now' })[Symbol.asyncIterator]();
  await items.next();
  return items;
}

describe('a masked account', () => {
  const diary = defineAggregate({
    type: 'diary',
    stateVersion: 1,
    initial: { text: undefined as string | undefined },
    mask: ['text'],
    events: {
      written: { schema: z.string(), fold: (_, { data }) => ({ text: data }) },
      signed: { schema: z.string(), mask: ['*'], fold: (state) => state },
      torn: {
        schema: z.null(),
        fold: (state) => {
          throw new Error(JSON.stringify(state));
        },
      },
    },
  });

  it('finds a masked field in no answer, feed or error that shows it to others', async () => {
    const path = join(await temporaryDirectory(), 'wallet.ts');
    await writeFile(path, /```ts\n(.*?)```/s.exec(await readFile('docs/reference/access.md', 'utf8'))![1]!);
    const { root, clientWith, grant } = await start({ aggregates: [diary], model: [path] });
    const client = clientWith(await grant('support', { read: ['*'], consumers: ['*'], masked: true }));
    await root.append('ana', [
      { type: 'registered', data: { name: 'secret', email: 'secret@example.com', channel: 'web' } },
      { type: 'note-added', data: { text: 'secret' } },
      { ...TAGGED, metadata: { line: 'secret' } },
    ]);
    await root.append(
      'ana',
      { type: 'card-added', data: { number: 'secret', brand: 'visa' } },
      { aggregate: 'wallet' },
    );
    await root.append(
      'ana',
      [
        { type: 'written', data: 'secret' },
        { type: 'signed', data: 'secret' },
        { type: 'torn', data: null },
      ],
      { aggregate: 'diary' },
    );
    await root.values.put('ana', 'cart', 'secret');
    const ways: ((asker: Client) => Promise<unknown>)[] = [
      (asker) => asker.get('ana'),
      (asker) => asker.get('ana', { atRevision: 0 }),
      (asker) => asker.getMany(['ana']),
      (asker) => asker.get('ana', { aggregate: 'wallet' }),
      (asker) => asker.get('ana', { aggregate: 'diary' }),
      (asker) => collect(asker.read('ana')),
      (asker) => collect(asker.read('ana', { aggregate: 'diary' })),
      (asker) => feedOf(asker),
      (asker) => feedOf(asker, true),
      ...['profile', 'profile.email', 'notes', 'tags'].map(
        (at) => (asker: Client) => asker.explain('ana', at),
      ),
      ...['cards', 'cards.0', 'cards.0.number'].map(
        (at) => (asker: Client) => asker.explain('ana', at, { aggregate: 'wallet' }),
      ),
      (asker) => asker.explain('ana', 'other', { aggregate: 'diary' }),
      (asker) => asker.find('email', { prefix: 's' }).toArray(),
      (asker) => asker.values.get('ana', 'cart'),
      (asker) =>
        new Promise((resolve) => {
          const consumer = asker.consume(asker === root ? 'a' : 'b', { from: 'beginning' }, (event) => {
            resolve(consumer.close().then(() => event));
          });
        }),
    ];
    for (const way of ways) {
      expect(printed(await way(root).catch((error) => error)), String(way)).toContain('secret');
      expect(printed(await way(client).catch((error) => error)), String(way)).not.toContain('secret');
    }
    expect(await client.get('ana', { aggregate: 'wallet' })).toMatchObject({
      state: { cards: [{ brand: 'visa' }] },
    });
    expect((await collect(client.read('ana'))).map(({ data }) => data)).toEqual([
      { channel: 'web' },
      {},
      TAGGED.data,
    ]);
  });
});

describe('a change of rights', () => {
  it('reaches an open subscription and a near cache', async () => {
    const { root, clientWith, grant, access } = await start();
    const token = await grant('shop', { read: ['customer'] });
    const cached = clientWith(token, '?nearCacheMaxStalenessMs=60000');
    await root.append('bo', TAGGED);
    await cached.get('bo');
    const items = await following(clientWith(token));
    await access.grant('shop', { masked: true });
    await root.append('ana', TAGGED, { aggregate: 'activity' });
    await root.append('ana', { type: 'registered', data: { name: 'Ana', channel: 'web' } });
    let item = await items.next();
    while (item.value.kind !== 'event') item = await items.next();
    expect(item.value.event.data).toEqual({ channel: 'web' });
    await access.revoke('shop');
    await expect(collect({ [Symbol.asyncIterator]: () => items })).rejects.toMatchObject(REFUSED);
    await waitUntil(async () => (await outcomeOf(cached.get('bo'))) === REFUSED.code);
  });

  it('reaches every node, whichever is asked, and a node that joins later', async () => {
    const { node, rootToken, grant } = await start();
    const token = await grant('shop', { read: ['customer'] });
    await using second = await startRealNode({ join: [node.gossipAddress] });
    await using third = await startRealNode({ join: [node.gossipAddress] });
    await using stranger = connect({ address: third.address });
    await expect(stranger.get('ana')).rejects.toMatchObject(REFUSED);
    const clients = [node, second, third].map(({ address }) => connect({ address, token, discover: false }));
    onTestFinished(async () => void (await Promise.all(clients.map((client) => client.close()))));
    const feeds = await Promise.all(clients.map(following));
    await using admin = connectAdmin({ address: third.controlAddress, token: rootToken });
    expect((await admin.access.grant('new', {})).token).toMatch(/^rf_[\w-]{43}$/);
    const beganMs = performance.now();
    await admin.access.revoke('shop');
    for (const feed of feeds)
      await expect(collect({ [Symbol.asyncIterator]: () => feed })).rejects.toMatchObject(REFUSED);
    console.log(`revoked on three nodes after ${Math.round(performance.now() - beganMs)} ms`);
    for (const client of clients) await expect(client.get('ana')).rejects.toMatchObject(REFUSED);
  });
});

describe('a change whose answer is lost', () => {
  /** A node whose operators reach it through a proxy, which can report a broken connection in place of an answer. */
  async function startBehindProxy() {
    const guarded = await start();
    const node = new GrpcClient(guarded.node.controlAddress, credentials.createInsecure());
    const proxy = new Server();
    const asIs = (bytes: Buffer) => bytes;
    const { changeAccess, listAccounts, listMembers } = CONTROL_CALLS;
    let losesNext = false;
    for (const { path } of [changeAccess, listAccounts, listMembers]) {
      const forward: handleUnaryCall<Buffer, Buffer> = ({ request, metadata }, respond) => {
        const headers = new Metadata();
        for (const value of metadata.get('authorization')) headers.add('authorization', value);
        node.makeUnaryRequest(path, asIs, asIs, request, headers, (error, answer) => {
          if (!losesNext || path !== changeAccess.path) return respond(error, answer);
          losesNext = false;
          respond({ code: status.UNAVAILABLE, details: 'the connection broke' });
        });
      };
      proxy.register(path, forward, asIs, asIs, 'unary');
    }
    const port = await promisify(proxy.bindAsync).call(
      proxy,
      '127.0.0.1:0',
      ServerCredentials.createInsecure(),
    );
    onTestFinished(() => {
      proxy.forceShutdown();
      node.close();
      expect(losesNext, 'an answer that was to be lost never came').toBe(false);
    });
    const adminWith = (token: string) => {
      const admin = connectAdmin({ address: `127.0.0.1:${port}`, token });
      onTestFinished(() => admin.close());
      return admin;
    };
    const loseNextAnswer = () => {
      losesNext = true;
    };
    return { ...guarded, access: adminWith(guarded.rootToken).access, adminWith, loseNextAnswer };
  }

  it('revokes, and still refuses what is wrong', async () => {
    const { access, grant, loseNextAnswer } = await startBehindProxy();
    await grant('shop', { read: ['customer'], append: ['*'] });
    for (const [name, rights, outcome] of [
      ['shpo', undefined, 'INVALID_ARGUMENT'],
      ['root', undefined, 'INVALID_ARGUMENT'],
      ['root', { operate: true }, 'INVALID_ARGUMENT'],
      ['shop', { read: ['custmer'] }, 'INVALID_ARGUMENT'],
      ['shop', { append: ['customer'] }, 'INVALID_ARGUMENT'],
      ['shop', { read: ['customer'], remove: ['*'] }, 'done'],
      ['shop', undefined, 'done'],
    ] as const) {
      loseNextAnswer();
      expect(await outcomeOf(access.revoke(name, rights)), printed([name, rights])).toBe(outcome);
    }
  });

  it('returns the token that has locked its caller out', async () => {
    const { access, adminWith, loseNextAnswer } = await startBehindProxy();
    loseNextAnswer();
    const { token } = await access.rotate('root', { graceMs: 0 });
    await expect(access.rotate('root')).rejects.toMatchObject(REFUSED);
    await adminWith(token).access.turnOff();
    loseNextAnswer();
    const first = await adminWith('').access.grant('ops', { operate: true });
    expect(await adminWith(first.token!).access.list()).toEqual([first.account]);
  });
});

describe('a token', () => {
  it('gets no events through a call that was waiting when it was replaced', async () => {
    const { root, clientWith, grant, access } = await start();
    const old = clientWith(await grant('mail', { read: ['*'], consumers: ['*'] }));
    const handle = vi.fn();
    const consumer = old.consume('mail', { from: 'beginning' }, handle);
    const outcome = outcomeOf(consumer.closed);
    // A process counts from its first call, which waits because there are no events yet.
    await waitUntil(async () => (await root.consumers.list())[0]?.processes === 1);
    await access.rotate('mail', { graceMs: 0 });
    await root.append('ana', TAGGED);
    expect(await outcome).toBe(REFUSED.code);
    expect(handle).not.toHaveBeenCalled();
  });

  it('works beside its successor, and ends its streams when it expires', async () => {
    const { clientWith, grant, access } = await start();
    const old = clientWith(await grant('shop', { read: ['*'] }));
    await access.rotate('shop');
    const items = await following(old);
    const { token } = await access.rotate('shop', { graceMs: 200 });
    await expect(items.next()).rejects.toThrow('the token expired at');
    await expect(old.get('ana')).rejects.toMatchObject(REFUSED);
    expect(await clientWith(token).get('ana')).toMatchObject({ status: 'not_found' });
  });

  it('is in no log, file or error, and --unlock replaces a lost one', async () => {
    const texts: string[] = [];
    const note = (...line: unknown[]) => void texts.push(printed(line));
    const options = { ephemeral: false, dataDir: await temporaryDirectory() };
    const logger = { ...silentLogger, debug: note, info: note, warn: note, error: note };
    const { node, root, rootToken: token, command, clientWith, stop } = await start({ ...options, logger });
    await root.get('ana');
    note(
      inspect(root, { depth: 4 }),
      await clientWith(`${token}x`)
        .get('ana')
        .catch((error) => error),
    );
    for (const target of [
      `${token}@nowhere`,
      `me:${token}@a:1`,
      `http://${token}@a:1`,
      `a:1?token=${token}`,
      token,
      { address: `${token}@a:1` },
    ])
      await Promise.resolve(target)
        .then(connect)
        .then(() => expect.unreachable(), note);
    for (const words of [['get', 'ana', `--token=${token}`], ['access', 'revoke', token], [token]]) {
      const { exitCode, stderr } = await command(token, words);
      expect(exitCode).toBe(2);
      note(stderr);
    }
    await stop();
    for (const file of await readdir(node.dataDirectory!, { recursive: true, withFileTypes: true }))
      if (file.isFile()) texts.push(await readFile(join(file.parentPath, file.name), 'latin1'));
    expect(texts.filter((text) => text.includes(token.slice(3, 15)))).toEqual([]);

    await expect(startRealNode({ unlock: true, controlListen: '0.0.0.0:0' })).rejects.toThrow(
      '--unlock lets anybody',
    );
    await using unlocked = await startRealNode({ ...options, unlock: true });
    await using admin = connectAdmin(unlocked.controlAddress);
    const fresh = await admin.access.rotate('root', { graceMs: 0 });
    for (const [given, outcome] of [
      ['', REFUSED.code],
      [token, REFUSED.code],
      [fresh.token, 'done'],
    ]) {
      await using client = connect({ address: unlocked.address, token: given });
      expect(await outcomeOf(client.get('ana'))).toBe(outcome);
    }
  });
});

it('knows a caller by its certificate', async () => {
  const file = (name: string) => `test/support/certificates/${name}.pem`;
  await using node = await startRealNode({
    tlsCert: file('node'),
    tlsKey: file('node-key'),
    tlsCa: file('authority'),
  });
  const tls = { certificateAuthorities: CERTIFICATES.authority, ...CERTIFICATES.client };
  await using admin = connectAdmin({ address: node.controlAddress, tls });
  await admin.access.grant('ops', { operate: true, read: ['*'] }, { commonName: 'Ringfold test client' });
  await using client = connect({ address: node.address, tls });
  expect(await client.get('ana')).toMatchObject({ status: 'not_found' });
  await expect(client.append('ana', TAGGED)).rejects.toMatchObject(DENIED);
  await using other = connect({ address: node.address, tls: { ...tls, ...CERTIFICATES.node } });
  await expect(other.get('ana')).rejects.toThrow('no account has the certificate');
});

it("checks what a consumer's handler appends", async () => {
  const { root, clientWith, grant } = await start();
  const client = clientWith(
    await grant('points', { read: ['customer'], append: ['activity'], consumers: ['copy'] }),
  );
  await root.append('ana', TAGGED);
  const errors: string[] = [];
  const onError = ({ message }: Error) => void errors.push(message);
  await using _ = client.consume('copy', { from: 'beginning', onError }, (_event, { attempt }) => ({
    append: [{ customerId: 'bo', aggregate: attempt === 1 ? 'customer' : 'activity', events: TAGGED }],
  }));
  await waitUntil(
    async () => errors.length > 0 && (await client.consumers.retry('copy')) > 0,
    'the refused event is retried',
  );
  await waitUntil(async () => (await root.get('bo', { aggregate: 'activity' })).status === 'found');
  expect(errors).toEqual([expect.stringContaining('lacks the right --append customer')]);
  expect((await feedOf(root)).filter(({ customerId }) => customerId === 'bo')).toMatchObject([
    { actor: 'consumer:copy' },
  ]);
});

it('audits appends and removals through an export and a backup, and reads in a file', async () => {
  const directory = await temporaryDirectory();
  const readLog = join(directory, 'reads.jsonl');
  const { clientWith, grant, command, rootToken, stop } = await start({ readLog });
  const shop = clientWith(await grant('shop', { read: ['*'], append: ['*'], remove: ['*'] }));
  for (const id of ['ana', 'bo']) await shop.append(id, TAGGED);
  await shop.remove('bo');
  await shop.get('a\n\u009b2J');
  await shop.checkAppends([{ customerId: 'cy', events: TAGGED }]);
  const { stdout } = await command(rootToken, ['export']);
  expect(stdout).toMatch(/"customerId":"ana".*"actor":"shop"/);
  expect(stdout).toMatch(/"removed".*"audit":\{"actor":"shop","at":"2/);
  const backup = join(directory, 'backup');
  await command(rootToken, ['backup', backup]);
  for (const words of [
    ['import', '-'],
    ['restore', backup],
  ]) {
    const copy = await start();
    const operator = await copy.grant('ops', { operate: true, links: true });
    expect(await copy.command(operator, words, stdout)).toMatchObject({ exitCode: 0 });
    expect((await copy.command(operator, ['export'])).stdout.match(/"actor":.*?\}/g)).toEqual(
      stdout.match(/"actor":.*?\}/g),
    );
  }
  await stop();
  const logged = await readFile(readLog, 'utf8');
  expect(logged).toContain('"account":"shop","call":"checkAppends","customerId":"cy"');
  expect(logged).toContain('"account":"shop","call":"get","customerId":"a\\n\\u009b2J"');
});

it('manages accounts from the command line', async () => {
  const { command, rootToken } = await start();
  const access = (line: string) => command(rootToken, ['access', ...line.split(' ')]);
  const token = (await access('grant billing --read customer,activity --masked --expires 90d')).stdout.trim();
  const denied = await command(token, ['append', 'ana', 'tagged', '{"tag":"a"}']);
  expect(denied).toMatchObject({
    exitCode: 10,
    stderr: expect.stringContaining('access grant billing --append customer'),
  });
  expect(await access('grant billing --append customer --unmasked')).toMatchObject({
    exitCode: 0,
    stdout: '',
  });
  await access('revoke billing --read activity');
  expect((await access('list')).stdout).toMatch(
    /billing +read customer +token, until 2.*\n +append customer\nroot/,
  );
  expect((await access('grant billing --read custmer')).stderr).toMatch(/mean\s+'customer'/);
  expect((await access('off')).exitCode).toBe(2);
  await access('off --yes');
  expect((await command('', ['append', 'ana', 'tagged', '{"tag":"a"}'])).exitCode).toBe(0);
});

it('warns of data ports that other machines can reach', async () => {
  const { node, command, rootToken, access } = await start({
    listen: '0.0.0.0:0',
    advertise: '127.0.0.1',
    insecure: true,
  });
  expect((await node.admin.describeNode(anyCall)).portsLack).toEqual(['TLS']);
  await access.turnOff();
  expect((await command(rootToken, ['status'])).stdout).toMatch(/without access control.*without TLS/s);
});
