import { readFile } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { OpenIdProvider, WAITING_SIGN_INS_MAX } from '../../../src/adapters/openid/openid-provider.js';
import type { RunningNode } from '../../../src/embedded.js';
import { LOGGED_REFUSALS_MAX } from '../../../src/server/http/refusal-log.js';
import { OPEN_SIGN_INS_MAX } from '../../../src/server/http/session-cookies.js';
import { collect } from '../../support/collect.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { askHttp, type HttpOptions, messagesIn, openHttp } from '../../support/http-api.js';
import { silentLogger } from '../../support/open-node.js';
import { CookieJar, newSigningKey, TestProvider } from '../../support/openid-provider.js';
import { startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const CONSOLE = 'https://ringfold.example.com/';
const SHOP = 'https://shop.example.com';
const ANA = 'ana@example.com';
const TAG = { type: 'tagged', data: { tag: 'vip' } };
const bearer = (token: string) => ({ headers: { authorization: `Bearer ${token}` } });

const warnings: string[] = [];
const logger = {
  ...silentLogger,
  warn: (fields: object, text: string) => void warnings.push(text + JSON.stringify(fields)),
};

let provider: TestProvider;
let guarded: GuardedNode;
const access = (words: string, at = guarded) => at.command(at.rootToken, ['access', ...words.split(' ')]);

beforeAll(async () => {
  provider = await TestProvider.start(CONSOLE);
  guarded = await startGuardedNode({ ...provider.nodeOptions, httpCorsOrigin: [SHOP], logger });
  await access(`grant support --read customer --append customer --email ${ANA}`);
  await access('grant staff --read customer --masked --domain staff.example --group Agents');
});
afterEach(() => {
  provider.reset();
  warnings.length = 0;
});
afterAll(() => Promise.all([guarded.stop(), provider.stop()]));

/** Sends what the console sends. */
class Visitor {
  readonly cookies = new CookieJar();
  node: RunningNode;

  constructor(node = guarded.node) {
    this.node = node;
  }

  async ask(line: string, options: HttpOptions = {}) {
    const own = {
      origin: new URL(CONSOLE).origin,
      'sec-fetch-site': 'same-origin',
      'x-ringfold-console': '1',
    };
    const headers = { ...own, cookie: this.cookies.header, ...options.headers };
    const answer = await askHttp(this.node.httpUrl!, line, { ...options, headers });
    this.cookies.take(answer.headers['set-cookie']);
    return answer;
  }

  me = async () => (await this.ask('GET /v1/me')).json;
  begin = (page = CONSOLE) => this.ask('POST /v1/sign-in/begin', { json: { page } });
  finish = (page: string) => this.ask('POST /v1/sign-in/finish', { json: { page } });
  logIn = async (email = ANA) => await provider.visit((await this.begin()).json.url, email);
  signIn = async (email = ANA) => await this.finish(await this.logIn(email));
  follow = () => openHttp(this.node.httpUrl!, 'GET /v1/feed', { headers: { cookie: this.cookies.header } });
}

const problem = (status: number, text: string) => ({
  json: { status, detail: expect.stringContaining(text) },
});

async function startWith(options: Parameters<typeof startGuardedNode>[0], grant: string) {
  const other = await startGuardedNode({ ...provider.nodeOptions, logger, ...options });
  onTestFinished(other.stop);
  await access(`grant staff --read customer ${grant}`, other);
  return other.node;
}

/** What Microsoft Entra ID sends in place of more than 200 groups. */
const OVERAGE = {
  _claim_names: { groups: 'src1' },
  _claim_sources: { src1: { endpoint: 'https://graph.example/getMemberObjects' } },
};

describe('a sign-in at the provider', () => {
  it.each([
    ['Ana@Example.com', {}, 'support'],
    ['bo@staff.example', {}, 'staff'],
    ['cy@example.com', { groups: ['Sales', 'Agents'] }, 'staff'],
  ])('lets %s in', async (email, claims, account) => {
    provider.claims = claims;
    const visitor = new Visitor();
    expect((await visitor.signIn(email)).headers['set-cookie']!.at(-1)).toMatch(
      /^__Host-ringfold-session-.*; Max-Age=28800; Path=\/; HttpOnly; SameSite=Strict; Secure$/,
    );
    expect(await visitor.me()).toMatchObject({ account, user: email.toLowerCase(), hasSession: true });
  });

  it.each<[text: string, status: number, email: string, changes: Partial<TestProvider>]>([
    ['no account lists cy@example.com', 403, 'cy@example.com', {}],
    ['no account lists bo@sub.staff.example', 403, 'bo@sub.staff.example', {}],
    [`'staff' by --group Agents, 'support' by --email ${ANA}`, 403, ANA, { claims: { groups: ['Agents'] } }],
    ['is not a valid email', 400, 'bo@staff.example@example.com', {}],
    ['has not verified', 401, ANA, { claims: { email_verified: false } }],
    ['has not verified', 401, ANA, { claims: { email_verified: undefined } }],
    ['no email address', 401, ANA, { claims: { email: undefined } }],
    [
      'has not verified',
      401,
      ANA,
      { claims: { email_verified: undefined }, fault: { claims: { email: ANA, xms_edov: '0' } } },
    ],
    ['left out the groups of "bo@staff.example"', 403, 'bo@staff.example', { fault: { claims: OVERAGE } }],
    [`left out the groups of "${ANA}"`, 403, ANA, { fault: { claims: { hasgroups: true } } }],
    ['access_denied (not assigned to this application)', 401, '', {}],
    ['"iss" (issuer)', 401, ANA, { fault: { claims: { iss: 'https://other.example' } } }],
    ['"aud" (audience)', 401, ANA, { fault: { claims: { aud: 'other' } } }],
    ['"nonce"', 401, ANA, { fault: { claims: { nonce: 'other' } } }],
    ['"exp"', 401, ANA, { fault: { claims: { exp: 1 } } }],
    ['signature', 401, ANA, { fault: { key: newSigningKey() } }],
  ])('is refused: %s', async (text, status, email, changes) => {
    Object.assign(provider, changes);
    const visitor = new Visitor();
    expect(await visitor.signIn(email)).toMatchObject(problem(status, text));
    expect(await visitor.me()).toMatchObject({ status: 401 });
    expect(warnings).toEqual([expect.stringContaining(text)]);
  });

  it.each([true, 'true', '1'])("takes Microsoft's xms_edov: %j", async (value) => {
    provider.claims = { email_verified: undefined };
    provider.fault = { claims: { email: ANA, xms_edov: value } };
    expect((await new Visitor().signIn()).status).toBe(204);
  });

  it.each<[string, Partial<TestProvider>]>([
    ['https://example.com/groups', { claims: { 'https://example.com/groups': ['Agents'] } }],
    ['cognito:groups', { fault: { claims: { 'cognito:groups': ['Agents'] } } }],
  ])('reads the groups from %s, and from no other claim', async (oidcGroupsClaim, changes) => {
    const node = await startWith({ oidcGroupsClaim }, '--group Agents');
    provider.claims = { groups: ['Agents'] };
    expect(await new Visitor(node).signIn()).toMatchObject(problem(403, 'no account lists'));
    Object.assign(provider, changes);
    expect((await new Visitor(node).signIn()).status).toBe(204);
  });

  it.each([
    ['groups', { profile: ['groups'] }, 'openid email profile'],
    ['groups', { profile: ['name'], groups: ['groups'] }, 'openid email groups'],
    ['roles', { profile: ['roles'], groups: ['groups'] }, 'openid email groups profile'],
    ['cognito:groups', { openid: ['sub', 'cognito:groups'], profile: ['name'] }, 'openid email'],
  ])('gets the claim %s from a provider with the scopes %j', async (oidcGroupsClaim, claims, scope) => {
    const visitor = new Visitor(await startWith({ oidcGroupsClaim }, '--group Agents'));
    provider.reset({ claims: { email: ['email', 'email_verified'], ...claims } });
    provider.claims = { [oidcGroupsClaim]: ['Agents'] };
    expect(new URL((await visitor.begin()).json.url).searchParams.get('scope')).toBe(scope);
    await visitor.signIn();
    expect(await visitor.me()).toMatchObject({ account: 'staff' });
  });

  it('works with a provider that forbids this client the scope `profile`', async () => {
    const claims = { email: ['email', 'email_verified', 'groups'], profile: ['name'] };
    provider.reset({ claims }, { scope: 'openid email' });
    expect((await new Visitor().signIn()).status).toBe(204);
    expect(await new Visitor().signIn('cy@staff.example')).toMatchObject(problem(403, 'the scope `profile`'));
    provider.claims = { groups: ['Agents'] };
    const member = new Visitor();
    await member.signIn('bo@example.com');
    expect(await member.me()).toMatchObject({ account: 'staff' });
  });

  it.each(['groups', 'profile'])('is refused if the scope `%s` was not granted', async (scope) => {
    provider.reset({ claims: { email: ['email', 'email_verified'], [scope]: ['groups'] } });
    provider.claims = { groups: ['Agents'] };
    const visitor = new Visitor();
    const url = new URL((await visitor.begin()).json.url);
    url.searchParams.set('scope', 'openid email');
    expect(await visitor.finish(await provider.visit(url.href, ANA))).toMatchObject(
      problem(403, `the scope \`${scope}\` was not granted`),
    );
  });

  it('takes unverified addresses only of the trusted domains', async () => {
    const domains = 'example.com,sub.example.com,bad-example.com';
    const node = await startWith({ oidcTrustedDomain: ['Example.com'] }, `--domain ${domains}`);
    for (const isVerified of [false, undefined]) {
      provider.claims = { email_verified: isVerified };
      expect((await new Visitor(node).signIn('Ana@EXAMPLE.com')).status).toBe(204);
    }
    for (const email of ['bo@sub.example.com', 'bo@bad-example.com'])
      expect(await new Visitor(node).signIn(email)).toMatchObject(problem(401, 'has not verified'));
  });

  it('ignores withheld groups if no account lists a group', async () => {
    const node = await startWith({}, '--domain example.com');
    provider.fault = { claims: OVERAGE };
    expect((await new Visitor(node).signIn()).status).toBe(204);
  });

  it('works in two tabs at once', async () => {
    const visitor = new Visitor();
    const pages = await Promise.all([visitor.logIn(), visitor.logIn()]);
    for (const page of pages) expect((await visitor.finish(page)).status).toBe(204);
    expect(visitor.cookies.header).not.toContain('sign-in');
  });

  it('forgets the oldest of too many unfinished ones', async () => {
    const visitor = new Visitor();
    const [oldest, next] = [await visitor.logIn(), await visitor.logIn()];
    for (let open = 2; open <= OPEN_SIGN_INS_MAX; open++) await visitor.begin();
    expect(await visitor.finish(oldest)).toMatchObject(problem(401, '"state"'));
    expect((await visitor.finish(next)).status).toBe(204);
  });

  it('finds the method that the client is registered for, and remembers it', async () => {
    for (const method of ['client_secret_basic', 'client_secret_post'] as const) {
      [provider.registeredMethod, provider.tokenRequests] = [method, 0];
      for (const _ of 'ab') expect((await new Visitor().signIn()).status).toBe(204);
      expect(provider.tokenRequests).toBe(3);
    }
  });

  it('tries the other method after a 401 without an OAuth error', async () => {
    provider.plainRefusal = { 'www-authenticate': 'Basic realm="provider"' };
    for (const method of ['client_secret_basic', 'client_secret_post'] as const) {
      provider.registeredMethod = method;
      expect(await new Visitor().signIn()).toMatchObject({ status: 204 });
      provider.plainRefusal = {};
    }
  });

  it("logs the provider's reason without the secrets that it quotes", async () => {
    const oidcClientSecret = 'wrong: se/cret';
    const visitor = new Visitor(await startWith({ oidcClientSecret }, '--domain example.com'));
    const secrets = [oidcClientSecret, 'se%2Fcret'];
    provider.explain = (parameters, authorization) => {
      const { code, code_verifier, client_secret = '' } = parameters as Record<string, string>;
      secrets.push(code!, code_verifier!, ...authorization.split(' ').slice(1));
      return `expired ${authorization} ${new URLSearchParams({ client_secret })} ${client_secret} ${code} ${code_verifier}`;
    };
    const answer = await visitor.signIn();
    expect(warnings).toEqual([
      expect.stringMatching(/invalid_client \(expired.*_post.*expired Basic.*_basic/),
    ]);
    for (const secret of secrets) expect(warnings[0] + answer.text).not.toContain(secret);
  });

  it('logs a limited number of refusals', async () => {
    const visitor = new Visitor(await startWith({}, '--domain example.com'));
    for (let count = 0; count <= LOGGED_REFUSALS_MAX; count++) await visitor.finish(`${CONSOLE}?state=x`);
    expect(warnings).toHaveLength(LOGGED_REFUSALS_MAX);
  });

  it('can be finished once, by the browser that has begun it', async () => {
    const [visitor, other] = [new Visitor(), new Visitor()];
    const page = await visitor.logIn();
    expect(await other.finish(page)).toMatchObject(problem(401, '"state"'));
    expect(await other.finish(page.replace(/state=[^&]*/, 'state='))).toMatchObject(problem(401, '"state"'));
    await other.begin();
    expect(await other.finish(page)).toMatchObject(problem(401, '"state"'));
    const again = { json: { page }, headers: { cookie: visitor.cookies.header } };
    expect((await visitor.finish(page)).status).toBe(204);
    expect(await other.ask('POST /v1/sign-in/finish', again)).toMatchObject(problem(401, 'invalid_grant'));
  });

  it('returns only to the console', async () => {
    const visitor = new Visitor();
    for (const step of [visitor.begin, visitor.finish]) {
      for (const page of [SHOP, `${CONSOLE}other/`, 'https://ringfold.example.com@other.example/'])
        expect(await step(page)).toMatchObject(problem(400, 'not in --console-url'));
      expect((await step('//other.example')).status).toBe(400);
      expect((await step(`${CONSOLE}?${'x'.repeat(16 * 1024)}`)).status).toBe(413);
    }
  });

  it('works at once with new keys, and without a UserInfo endpoint', async () => {
    const before = new Visitor();
    await before.signIn();
    provider.reset({ features: { userinfo: { enabled: false }, devInteractions: { enabled: false } } });
    expect((await new Visitor().signIn()).status).toBe(204);
    expect(await before.me()).toMatchObject({ user: ANA });
  });

  it.each<[string, TestProvider['outage']]>([
    ['closes connections', (request) => request.socket.destroy()],
    ['answers with 502', (_, response) => response.writeHead(502).end()],
  ])('fails while the provider %s, but tokens and sessions work', async (_, outage) => {
    const [early, late] = [new Visitor(), new Visitor()];
    await early.signIn();
    const page = await late.logIn();
    provider.outage = outage;
    for (const answer of [await late.finish(page), await late.begin()])
      expect(answer).toMatchObject(problem(503, 'is not available'));
    expect(warnings).toEqual(Array(2).fill(expect.stringContaining('is not available')));
    await late.ask('POST /v1/session', bearer(guarded.rootToken));
    expect([await early.me(), await late.me()]).toMatchObject([{ user: ANA }, { account: 'root' }]);
  });

  it('is refused while too many others wait', async () => {
    const held: ServerResponse[] = [];
    provider.outage = (_, response) => held.push(response);
    const waiting = Array.from({ length: WAITING_SIGN_INS_MAX }, () => new Visitor().begin());
    await waitUntil(() => held.length === WAITING_SIGN_INS_MAX);
    expect(await new Visitor().begin()).toMatchObject(problem(429, 'too many sign-ins'));
    for (const response of held) response.writeHead(503).end();
    await Promise.all(waiting);
    provider.reset();
    expect((await new Visitor().begin()).status).toBe(200);
  });

  it('authenticates as the provider asks, and names a wrong secret or issuer', async () => {
    const signIn = async (changes: object) => {
      const client = new OpenIdProvider({
        ...provider.nodeOptions,
        oidcGroupsClaim: 'groups',
        oidcTrustedDomain: [],
        ...changes,
      });
      const { url, secret } = await client.begin(new URL(CONSOLE), false);
      return (await client.finish(new URL(await provider.visit(url, ANA)), secret, false)).email;
    };
    await expect(signIn({ oidcClientSecret: 'wrong' })).rejects.toThrow('invalid_client');
    provider.reset({ clientAuthMethods: ['client_secret_basic'] });
    expect(await signIn({})).toBe(ANA);
    await expect(signIn({ oidcClientSecret: 'wrong' })).rejects.toThrow('invalid_client');
    provider.reset({ clientAuthMethods: ['none'] });
    expect(await signIn({ oidcClientSecret: '' })).toBe(ANA);
    provider.outage = (_, response) => response.end('{"issuer":"https://other.example"}');
    await expect(signIn({})).rejects.toThrow('does not match the expected issuer');
  });
});

describe('a session', () => {
  it('has the rights and masks of its account', async () => {
    await guarded.root.append('fay', { type: 'registered', data: { name: 'Hidden' } });
    const visitor = new Visitor();
    await visitor.signIn('bo@staff.example');
    expect(await visitor.ask('GET /v1/customers/fay')).toMatchObject({
      status: 200,
      text: expect.not.stringContaining('Hidden'),
    });
    for (const answer of [
      await visitor.ask('POST /v1/customers/fay/events', { json: TAG }),
      await visitor.ask('GET /v1/customers/fay/why?path=profile.name'),
      await askHttp(guarded.node.controlHttpUrl!, 'GET /v1/me', {
        headers: { cookie: visitor.cookies.header },
      }),
    ])
      expect(answer).toMatchObject(problem(403, "account 'staff'"));
  });

  it('is of no use to other pages, even if they may call the API', async () => {
    const visitor = new Visitor();
    await visitor.signIn();
    const from = (origin: string, line: string) =>
      askHttp(guarded.node.httpUrl!, line, { headers: { origin, cookie: visitor.cookies.header } });
    expect((await from('https://other.example', 'GET /v1/me')).status).toBe(403);
    for (const line of [
      'POST /v1/customers/bo/events',
      'POST /v1/session',
      'DELETE /v1/session',
      'POST /v1/sign-in/begin',
      'POST /v1/sign-in/finish',
    ])
      expect(await from(SHOP, line)).toMatchObject(problem(403, 'x-ringfold-console'));
    for (const line of ['OPTIONS /v1/me', 'GET /v1/me'])
      expect(JSON.stringify((await from(SHOP, line)).headers)).not.toMatch(/x-ringfold|allow-credentials/);
  });

  it('hides its token, and ends with its feeds and copies on signing out', async () => {
    const visitor = new Visitor();
    expect((await visitor.ask('POST /v1/session', bearer('wrong'))).status).toBe(401);
    await visitor.ask('POST /v1/session', bearer(guarded.rootToken));
    const cookie = visitor.cookies.header;
    expect(cookie + Buffer.from(cookie.split('.')[1]!, 'base64url')).not.toContain(guarded.rootToken);
    // A session cannot prolong itself.
    expect((await visitor.ask('POST /v1/session')).status).toBe(401);
    const feed = await visitor.follow();
    await visitor.ask('DELETE /v1/session');
    expect(visitor.cookies.header).toBe('');
    expect((await collect(messagesIn(feed))).at(-1)).toMatchObject(problem(401, 'signed out'));
    expect(await visitor.ask('GET /v1/me', { headers: { cookie } })).toMatchObject(
      problem(401, 'signed out'),
    );
  });

  it('works on every node, names its person, and ends within a second of a revocation', async () => {
    const readLog = join(await temporaryDirectory(), 'reads.jsonl');
    const first = await startGuardedNode({ ...provider.nodeOptions, readLog });
    onTestFinished(first.stop);
    await access(`grant support --read customer --append customer --email ${ANA}`, first);
    await using second = await startRealNode({ ...provider.nodeOptions, join: [first.node.gossipAddress] });
    await expect.poll(() => new Visitor(second).me()).toMatchObject({ status: 401 });
    const visitor = new Visitor(first.node);
    const page = await visitor.logIn();
    visitor.node = second;
    expect((await visitor.finish(page)).status).toBe(204);
    // One of the two is not the customer's owner, and passes the calls on.
    for (const node of [first.node, second]) {
      visitor.node = node;
      await expect
        .poll(() => visitor.ask('POST /v1/customers/bo/events', { json: TAG }))
        .toMatchObject({ status: 201 });
      await expect
        .poll(async () => (await visitor.ask('GET /v1/customers/bo/events')).json.events?.at(-1).actor)
        .toBe(`${ANA} as support`);
    }
    await expect
      .poll(() => readFile(readLog, 'utf8'))
      .toContain(`"account":"support","user":"${ANA}","call":`);
    const feed = await visitor.follow();
    await access('revoke support', first);
    const revokedAtMs = performance.now();
    expect((await collect(messagesIn(feed))).at(-1)).toMatchObject(problem(401, 'revoked'));
    expect(performance.now() - revokedAtMs).toBeLessThan(1000);
    expect(await visitor.me()).toMatchObject({ status: 401 });
  });
});

it('`ringfold access` lists people, and revokes them without their account', async () => {
  const granted = await access(
    'grant desk --read customer --email Di@desk.example,ed@desk.example --group cn=a,dc=b',
  );
  expect(granted).toMatchObject({
    exitCode: 0,
    stdout: '',
    stderr: expect.stringContaining('di@desk.example'),
  });
  expect((await access('revoke desk --email id@desk.example')).stderr).toContain('does not list');
  await access('revoke desk --email DI@desk.example');
  await guarded.access.revoke('desk', undefined, { people: [] });
  const { stdout } = await access('list');
  expect(stdout).toMatch(/desk .*read customer .*email ed@desk.example.*\n.*group cn=a,dc=b/);
  expect(stdout).not.toContain('di@');
});
