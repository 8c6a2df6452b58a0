import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { CERTIFICATES } from '../../support/certificates.js';
import { askHttp } from '../../support/http-api.js';
import { ringfoldJson, startRingfold } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { TestProxy } from '../../support/web-proxy.js';

const CONSOLE = 'https://ringfold.example.com/';

/** Starts a provider that serves its metadata over HTTPS, a proxy, and a node that has both. */
async function start(authority: string, ...variables: string[]) {
  const { certificate: cert, privateKey: key } = CERTIFICATES.node;
  const provider = createServer({ cert, key }, (_, response) =>
    response.end(JSON.stringify({ issuer, authorization_endpoint: `${issuer}/authorize` })),
  );
  await once(provider.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => provider.close().closeAllConnections());
  const issuer: string = `https://127.0.0.1:${(provider.address() as AddressInfo).port}`;
  const proxy = await TestProxy.start(issuer);
  const node = await startRingfold(await temporaryDirectory(), {
    args: ['--oidc-issuer', issuer, '--oidc-client-id', 'ringfold', '--console-url', CONSOLE],
    wrapper: [
      'env',
      '-i',
      `HTTPS_PROXY=http://ana:hidden@${proxy.host}`,
      `NODE_EXTRA_CA_CERTS=test/support/certificates/${authority}.pem`,
      ...variables,
    ],
  });
  await ringfoldJson('access', 'grant', 'ops', '--operate', '--control', node.controlAddress);
  const request = { json: { page: CONSOLE }, headers: { 'x-ringfold-console': '1' } };
  const begin = async () => (await askHttp(node.httpUrl, 'POST /v1/sign-in/begin', request)).json;
  return { issuer, proxy, begin };
}

it('reaches the provider through HTTPS_PROXY, and names a proxy that refuses or hangs', async () => {
  const { issuer, proxy, begin } = await start('authority');
  expect(await begin()).toMatchObject({ url: expect.stringContaining(`${issuer}/authorize`) });
  expect(proxy.requests).toMatchObject([{ method: 'CONNECT', url: new URL(issuer).host }]);

  const unavailable = (reason: string) => ({
    status: 503,
    detail: expect.stringContaining(`${reason} (through the proxy ${proxy.host})`),
  });
  proxy.onConnect = (socket) => socket.end('HTTP/1.1 407 No\r\n\r\n');
  expect(await begin()).toMatchObject(unavailable('with status 407'));
  proxy.onConnect = () => {};
  expect(await begin()).toMatchObject(unavailable('timeout after 5 s'));
  proxy.onConnect = (socket) => socket.write('HTTP/1.1 200 OK\r\n\r\n');
  expect(await begin()).toMatchObject(unavailable('timeout after 5 s'));
  await expect.poll(() => proxy.connections.size).toBe(0);
});

it("checks the provider's certificate behind the proxy", async () => {
  const { begin } = await start('other-authority');
  expect(await begin()).toMatchObject({ status: 503, detail: expect.stringContaining('certificate') });
});

it('reaches a provider in NO_PROXY directly', async () => {
  const { proxy, begin } = await start('authority', 'NO_PROXY=127.0.0.1');
  expect(await begin()).toHaveProperty('url');
  expect(proxy.requests).toEqual([]);
});
