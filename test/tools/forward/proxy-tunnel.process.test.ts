import { execFile } from 'node:child_process';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { CERTIFICATES } from '../../support/certificates.js';
import { TestProxy } from '../../support/web-proxy.js';
import { SECRET, TestReceiver } from './test-receiver.js';

const ROOT = join(import.meta.dirname, '../../..');

it("reaches an HTTPS receiver through HTTPS_PROXY, and checks the receiver's certificate", async () => {
  const receiver = await new TestReceiver('https').listen();
  receiver.answer = (_, response) => (response.req.headers['x-key'] === 'hidden' ? 204 : 401);
  const proxy = await TestProxy.start(receiver.url);
  const words = [join(ROOT, 'bin/ringfold.js'), 'forward', 'crm', '--url', receiver.url, '--test'];
  const sendTrusting = (authority: string) =>
    promisify(execFile)(process.execPath, words, {
      env: {
        RINGFOLD_WEBHOOK_SECRET: SECRET,
        RINGFOLD_WEBHOOK_HEADERS: 'X-Key: hidden',
        HTTPS_PROXY: `http://${proxy.host}`,
        NODE_EXTRA_CA_CERTS: join(ROOT, `test/support/certificates/${authority}.pem`),
      },
    });
  expect((await sendTrusting('authority')).stdout).toContain('answered 204');
  expect(proxy.requests).toMatchObject([{ method: 'CONNECT', url: new URL(receiver.url).host }]);
  expect(proxy.requests[0]!.headers).not.toHaveProperty('x-key');
  await expect(sendTrusting('other-authority')).rejects.toMatchObject({
    stderr: expect.stringContaining('certificate'),
  });
  expect(receiver.requests).toHaveLength(1);
});

it.each(['http', 'https'] as const)('DEBUG=* shows no credentials of a request over %s', async (scheme) => {
  const receiver = await new TestReceiver(scheme).listen();
  const proxy = await TestProxy.start(receiver.url);
  const words = [join(ROOT, 'bin/ringfold.js'), 'forward', 'crm', '--url', receiver.url, '--test'];
  const env = {
    DEBUG: '*',
    RINGFOLD_WEBHOOK_SECRET: SECRET,
    RINGFOLD_WEBHOOK_HEADERS: 'X-Key: hidden',
    [`${scheme}_proxy`]: `ana:hidden@${proxy.host}`,
    NODE_EXTRA_CA_CERTS: join(ROOT, 'test/support/certificates/authority.pem'),
  };
  const { stdout, stderr } = await promisify(execFile)(process.execPath, words, { env });
  expect(stdout).toContain('answered 204');
  expect(proxy.requests).toMatchObject([
    { headers: { 'proxy-authorization': `Basic ${btoa('ana:hidden')}` } },
  ]);
  expect(stderr).not.toContain('hidden');
  expect(stderr).not.toContain(btoa('ana:hidden'));
});

it.each([
  ['https', 'localhost', 'localhost'],
  ['http', 'localhost', 'localhost'],
  ['https', '127.0.0.1', false],
] as const)(
  'posts to an %s receiver through https://%s, which gets the name %s',
  async (scheme, host, name) => {
    const receiver = await new TestReceiver(scheme).listen();
    const { certificate: cert, privateKey: key } = CERTIFICATES.node;
    const proxy = await TestProxy.start(receiver.url, { cert, key });
    const words = [join(ROOT, 'bin/ringfold.js'), 'forward', 'crm', '--url', receiver.url, '--test'];
    const env = {
      RINGFOLD_WEBHOOK_SECRET: SECRET,
      [`${scheme}_proxy`]: `https://${proxy.host.replace('127.0.0.1', host)}`,
      NODE_EXTRA_CA_CERTS: join(ROOT, 'test/support/certificates/authority.pem'),
    };
    expect((await promisify(execFile)(process.execPath, words, { env })).stdout).toContain('answered 204');
    expect(proxy.requests.map(({ socket }) => (socket as TLSSocket).servername)).toEqual([name]);
  },
);
