import { once } from 'node:events';
import type { IncomingHttpHeaders } from 'node:http';
import type { Duplex } from 'node:stream';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { proxyFor } from '../../../src/lib/network/web-route.js';
import { Receiver } from '../../../src/tools/forward/receiver.js';
import { run } from '../../support/command-line.js';
import { TestProxy } from '../../support/web-proxy.js';
import { SECRET, TestReceiver } from './test-receiver.js';

async function start(scheme?: 'https') {
  const receiver = await new TestReceiver(scheme).listen();
  const send = async (variables: Record<string, string>) => {
    const environment = { RINGFOLD_WEBHOOK_SECRET: SECRET, ...variables };
    const ended = await run(['forward', 'crm', '--url', receiver.url, '--test'], { environment });
    return { exitCode: ended.exitCode, output: (ended.stdout + ended.stderr).replace(/\s+/g, ' ') };
  };
  return { receiver, send, proxy: await TestProxy.start(receiver.url) };
}

it.each(['HTTP_PROXY', 'http_proxy'])('posts through %s, and prints no password', async (name) => {
  const { receiver, proxy, send } = await start();
  const { exitCode, output } = await send({ [name]: `http://ana:hid%40den@${proxy.host}` });
  expect([exitCode, receiver.accepted.length]).toEqual([0, 1]);
  expect(proxy.requests).toMatchObject([
    { url: receiver.url, headers: { 'proxy-authorization': `Basic ${btoa('ana:hid@den')}` } },
  ]);
  expect(output).toContain(`through the proxy ${proxy.host}`);
  expect(output).not.toContain('hid');
});

it('sends further messages on its connection to the proxy', async () => {
  const { receiver, proxy } = await start();
  const target = new Receiver(receiver.url, { RINGFOLD_WEBHOOK_SECRET: SECRET, HTTP_PROXY: proxy.host });
  onTestFinished(() => target.close());
  for (const id of ['a', 'b'])
    await target.post({ id, type: 'tagged', timestamp: new Date(0), data: { tag: 'Jos\u00e9' } });
  expect(receiver.accepted).toHaveLength(2);
  expect(proxy.requests.map(({ url }) => url)).toEqual([receiver.url, receiver.url]);
  expect(proxy.requests[1]!.socket).toBe(proxy.requests[0]!.socket);
});

it.each(['NO_PROXY', 'no_proxy'])('posts directly to a host in %s', async (name) => {
  const { proxy, send } = await start();
  expect(await send({ HTTP_PROXY: proxy.host, [name]: 'localhost, 127.0.0.1' })).toMatchObject({
    exitCode: 0,
  });
  expect(proxy.requests).toEqual([]);
});

it.each([407, 410])("does not take a proxy's status %i for the receiver's", async (status) => {
  const { proxy, send } = await start('https');
  proxy.onConnect = (socket) => socket.end(`HTTP/1.1 ${status} No\r\ncontent-length: 0\r\n\r\n`);
  expect(await send({ https_proxy: proxy.host })).toEqual({
    exitCode: 5,
    output: expect.stringContaining(`the proxy refused the connection with status ${status}`),
  });
});

it.each(['SSH-2.0-OpenSSH_9.2\r\n\r\n', 'hidden\r\nhidden\r\n\r\n', 'hidden', ''])(
  'says that a proxy which answers %j opened no tunnel',
  async (answer) => {
    const { proxy, send } = await start('https');
    proxy.onConnect = (socket) => socket.end(answer);
    const { output } = await send({ HTTPS_PROXY: proxy.host });
    expect(output).toContain('did not answer: the proxy opened no tunnel');
    expect(output).not.toContain('hidden');
  },
);

describe.each(['CONNECT', 'the TLS handshake'])('a proxy that is silent after %s', (stage) => {
  /** Resolves when a message waits for the proxy. */
  async function stall() {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const { receiver, proxy } = await start('https');
    const target = new Receiver(receiver.url, { RINGFOLD_WEBHOOK_SECRET: SECRET, HTTPS_PROXY: proxy.host });
    onTestFinished(() => target.close());
    const answer = target.post({ id: 'a', type: 'tagged', timestamp: new Date(0), data: {} });
    const socket = await new Promise<Duplex>((resolve) => (proxy.onConnect = resolve));
    if (stage !== 'CONNECT') {
      socket.write('HTTP/1.1 200 OK\r\n\r\n');
      await once(socket, 'data');
    }
    return { target, answer, closed: once(socket, 'close') };
  }

  it('loses its connection when the attempt is given up', async () => {
    const { answer, closed } = await stall();
    vi.advanceTimersByTime(15_000);
    expect((await answer).text).toContain('timed out after 15 s');
    await closed;
  });

  it('loses its connection when the receiver is closed', async () => {
    const { target, answer, closed } = await stall();
    target.close();
    expect(await answer).toMatchObject({ kind: 'failed' });
    await closed;
  });
});

it.each<[string, string, boolean]>([
  ['*', 'https://example.com', true],
  ['other.example,Example.com', 'https://in.example.com', true],
  ['.example.com', 'https://example.com', true],
  ['*.example.com', 'https://in.example.com', true],
  ['example.com', 'https://bad-example.com', false],
  ['example.com:443', 'https://example.com', true],
  ['example.com:443', 'https://example.com:8443', false],
  ['127.0.0.0/8', 'https://127.1.2.3', true],
  ['127.0.0.0/24,127.0.0.0/99,2.3,::/0', 'https://127.1.2.3', false],
  ['::1', 'https://[::1]', true],
  ['[::1]:8443', 'https://[::1]:8443', true],
  [',', 'https://example.com.', false],
])('NO_PROXY=%s covers %s: %s', (NO_PROXY, url, isCovered) => {
  expect(proxyFor(new URL(url), { HTTPS_PROXY: 'proxy.example', NO_PROXY }) === undefined).toBe(isCovered);
});

it("takes the variable of the URL's scheme, and prefers the one in lower case", () => {
  const environment = { https_proxy: 'lower.example:3128', HTTPS_PROXY: 'upper.example', http_proxy: '' };
  expect(proxyFor(new URL('https://example.com'), environment)?.href).toBe('http://lower.example:3128/');
  expect(proxyFor(new URL('http://example.com'), environment)).toBeUndefined();
});

it('sends the headers of RINGFOLD_WEBHOOK_HEADERS', async () => {
  const { receiver, send } = await start();
  let headers: IncomingHttpHeaders = {};
  receiver.answer = (_, response) => {
    headers = response.req.headers;
    return 204;
  };
  await send({ RINGFOLD_WEBHOOK_HEADERS: 'Authorization: Bearer a:b, c\r\n\nUser-Agent:shop\n' });
  expect(headers).toMatchObject({ authorization: 'Bearer a:b, c', 'user-agent': 'shop' });
});

it.each([
  ['RINGFOLD_WEBHOOK_HEADERS', 'Bearer hidden', 'line 1 of RINGFOLD_WEBHOOK_HEADERS must be like'],
  ['RINGFOLD_WEBHOOK_HEADERS', 'A: b\nX-Key: hidden\u20ac', 'line 2'],
  ['RINGFOLD_WEBHOOK_HEADERS', 'X-Key: ', 'line 1'],
  ['RINGFOLD_WEBHOOK_HEADERS', 'Webhook-Id: hidden', 'only Ringfold can set'],
  ['RINGFOLD_WEBHOOK_HEADERS', 'Host: hidden.example', 'only Ringfold can set'],
  ['RINGFOLD_WEBHOOK_HEADERS', 'X-Key: hidden\nx-key: hidden', 'give each header once'],
  ['HTTP_PROXY', 'socks5://ana:hidden@PROXY', 'HTTP_PROXY must be'],
  ['http_proxy', 'http://ana:hidden%@PROXY', 'http_proxy must be'],
])('refuses %s=%j without printing it', async (name, value, problem) => {
  const { receiver, proxy, send } = await start();
  const { exitCode, output } = await send({ [name]: value.replace('PROXY', proxy.host) });
  expect([exitCode, receiver.requests.length]).toEqual([2, 0]);
  expect(output).toContain(problem);
  expect(output).not.toContain('hidden');
});
