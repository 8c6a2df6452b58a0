/** S3 and the services that give credentials for it are scripted servers on loopback. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { S3Connection } from '../../../src/tools/backup/files/s3/s3-connection.js';
import { S3Store } from '../../../src/tools/backup/files/s3/s3-store.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { TestProxy } from '../../support/web-proxy.js';
import { MINIO_REGION, s3Environment } from './minio.js';

type Variables = Record<string, string | undefined>;

const EXPIRY = '2999-01-01T00:00:00Z';
const NO_KEYS = { AWS_ACCESS_KEY_ID: undefined, AWS_SECRET_ACCESS_KEY: undefined };

async function serve(body: string, status = 200) {
  const requests: IncomingMessage[] = [];
  const server = createServer((request, response) => {
    requests.push(request.resume().on('end', () => response.writeHead(status).end(body)));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  return { requests, port, url: `http://127.0.0.1:${port}` };
}

async function start() {
  const s3 = await serve('<Result><IsTruncated>false</IsTruncated></Result>');
  onTestFinished(() => void vi.unstubAllEnvs());
  const list = async (variables: Variables, silenceMsMax?: number) => {
    const all = { ...s3Environment(s3.port), AWS_MAX_ATTEMPTS: '1', no_proxy: 'none', ...variables };
    for (const [name, value] of Object.entries(all)) vi.stubEnv(name, value);
    const store = new S3Store(await S3Connection.open(new AbortController().signal, silenceMsMax));
    return await store.list('s3://bucket/shop');
  };
  const signature = () => s3.requests[0]?.headers.authorization;
  return { s3, list, signature, proxy: await TestProxy.start(s3.url) };
}

it('reaches S3 through the proxy, unless NO_PROXY covers it', async () => {
  const { s3, proxy, list } = await start();
  await list({ http_proxy: `ana:hidden@${proxy.host}` });
  await list({ http_proxy: proxy.host, no_proxy: 'localhost' });
  expect(s3.requests).toHaveLength(2);
  expect(proxy.requests).toMatchObject([
    {
      url: expect.stringContaining(`http://localhost:${s3.port}/bucket`),
      headers: { 'proxy-authorization': `Basic ${btoa('ana:hidden')}` },
    },
  ]);
});

it.each([
  [
    'HTTP/1.1 403 No\r\n\r\n',
    'cannot be reached (the proxy refused the connection with status 403). Check the proxy',
  ],
  ['', 'does not answer'],
  ['HTTP/1.1 200 OK\r\n\r\n', 'does not answer'],
])('names a proxy that answers only %j, and closes the connection', async (answer, problem) => {
  const { s3, proxy, list } = await start();
  proxy.onConnect = (socket) => socket.write(answer);
  const endpoint = `https://localhost:${s3.port}`;
  const listed = list({ https_proxy: `ana:hidden@${proxy.host}`, AWS_ENDPOINT_URL: endpoint }, 1000);
  await expect(listed).rejects.toThrow(`${endpoint} (through the proxy ${proxy.host})`);
  await expect(listed).rejects.toThrow(problem);
  expect(proxy.requests).toMatchObject([{ method: 'CONNECT', url: `localhost:${s3.port}` }]);
  await expect.poll(() => proxy.connections.size).toBe(0);
});

it.each(['', '<html><body>Sign in<hr></body></html>', 'Sign in'])(
  "asks for the proxy's password after a 407 over plain HTTP with the body %j",
  async (body) => {
    const { list } = await start();
    const proxy = await serve(body, 407);
    await expect(list({ http_proxy: proxy.url })).rejects.toThrow(
      /through the proxy .* status 407.* user and password in HTTP_PROXY/,
    );
  },
);

it('refuses a proxy that is no web proxy', async () => {
  const { proxy, list } = await start();
  await expect(list({ http_proxy: `socks5://${proxy.host}` })).rejects.toMatchObject({
    code: 'INVALID_CONFIGURATION',
    message: expect.stringContaining('http_proxy must be a URL'),
  });
});

it('reaches STS through the proxy, although NO_PROXY covers S3', async () => {
  const { list, signature } = await start();
  const sts = await serve(`<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
    <AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>s</SecretAccessKey><Expiration>${EXPIRY}</Expiration>
    </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`);
  const proxy = await TestProxy.start(sts.url);
  const token = join(await temporaryDirectory(), 'token');
  writeFileSync(token, 'token');
  await list({
    ...NO_KEYS,
    AWS_WEB_IDENTITY_TOKEN_FILE: token,
    AWS_ROLE_ARN: 'arn:aws:iam::1:role/backup',
    AWS_ENDPOINT_URL_STS: sts.url,
    http_proxy: proxy.host,
    no_proxy: 'localhost',
  });
  expect(proxy.requests).toMatchObject([{ url: `${sts.url}/` }]);
  expect(signature()).toContain('Credential=ROLE/');
});

it('reaches SSO through the proxy', async () => {
  const { list, signature } = await start();
  const roleCredentials = {
    accessKeyId: 'SSO',
    secretAccessKey: 's',
    sessionToken: 't',
    expiration: Date.parse(EXPIRY),
  };
  const sso = await serve(JSON.stringify({ roleCredentials }));
  const proxy = await TestProxy.start(sso.url);
  const home = await temporaryDirectory();
  const cache = join(home, '.aws/sso/cache');
  mkdirSync(cache, { recursive: true });
  const token = JSON.stringify({ accessToken: 'token', expiresAt: EXPIRY });
  writeFileSync(join(cache, `${createHash('sha1').update(sso.url).digest('hex')}.json`), token);
  const profile = `sso_start_url=${sso.url}\nsso_region=${MINIO_REGION}\nsso_account_id=1\nsso_role_name=backup`;
  writeFileSync(join(home, 'config'), `[default]\n${profile}`);
  await list({
    ...NO_KEYS,
    HOME: home,
    AWS_CONFIG_FILE: join(home, 'config'),
    AWS_ENDPOINT_URL_SSO: sso.url,
    http_proxy: proxy.host,
    no_proxy: 'localhost',
  });
  expect(proxy.requests).toMatchObject([{ url: expect.stringContaining(sso.url) }]);
  expect(signature()).toContain('Credential=SSO/');
});

it.each(['AWS_CONTAINER_CREDENTIALS_FULL_URI', 'AWS_EC2_METADATA_SERVICE_ENDPOINT'])(
  'asks the service in %s directly',
  async (name) => {
    const { s3, proxy, list, signature } = await start();
    const credentials = { AccessKeyId: 'LOCAL', SecretAccessKey: 's', Token: 't', Expiration: EXPIRY };
    const service = await serve(JSON.stringify(credentials));
    await list({
      ...NO_KEYS,
      AWS_EC2_METADATA_DISABLED: name.includes('EC2') ? undefined : 'true',
      [name]: service.url,
      http_proxy: proxy.host,
    });
    expect(proxy.requests).toMatchObject([{ headers: { host: `localhost:${s3.port}` } }]);
    expect(signature()).toContain('Credential=LOCAL/');
  },
);
