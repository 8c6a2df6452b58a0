import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { type handleUnaryCall, Server, ServerCredentials, status } from '@grpc/grpc-js';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { sampleWithH2load } from '../../bench/h2load/h2load.js';
import { grpcRequest, httpRequest, type RepeatedRequest } from '../../bench/h2load/repeated-request.js';
import { SMALL } from '../../bench/harness.js';
import { etcd } from '../../bench/peers/etcd.js';
import { h2loadScenario } from '../../bench/scenarios/h2load.js';
import { hasProgram } from '../support/not-tested.js';

const LOAD = { calls: 50, callers: 4, pids: [] };
const RUN = { scale: SMALL, peers: [], note: () => undefined };

describe.runIf(hasProgram('h2load'))('lookups from h2load', () => {
  it('fail on a single gRPC error, although its HTTP status is 200', async () => {
    const request = await grpcServerFailingAt(70);
    expect((await sampleWithH2load(request, LOAD)).perSecond).toBeGreaterThan(0);
    await expect(sampleWithH2load(request, LOAD)).rejects.toThrow('have 490 bytes, not 500');
  });

  it('fail on a single HTTP error, although its body has the right size', async () => {
    const request = await httpServerFailingAt(70);
    expect((await sampleWithH2load(request, LOAD)).perSecond).toBeGreaterThan(0);
    await expect(sampleWithH2load(request, LOAD)).rejects.toThrow('49 of 50 calls');
  });

  it.runIf(hasProgram('etcd'))('compare Ringfold with etcd over both protocols', async () => {
    const { figures } = (await h2loadScenario.run({ ...RUN, peers: [etcd] })).comparison!;
    expect(figures.map(({ scenario, system }) => `${system.split(' ')[0]}: ${scenario}`)).toEqual([
      'Ringfold: lookups over unary gRPC from h2load, one node',
      'etcd: lookups over unary gRPC from h2load, one node',
      'Ringfold: lookups over HTTP/1.1 from h2load, one node',
      'etcd: lookups over HTTP/1.1 from h2load, one node',
    ]);
    for (const { perSecond } of figures) expect(perSecond.median).toBeGreaterThan(0);
  });
});

it('a missing h2load is reported like a missing peer', async () => {
  vi.stubEnv('PATH', '');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect((await h2loadScenario.run(RUN)).comparison).toEqual({
    figures: [],
    skipped: ['h2load is skipped: h2load not found; apt-get install nghttp2-client'],
  });
});

async function grpcServerFailingAt(failingCall: number): Promise<RepeatedRequest> {
  let calls = 0;
  const echo: handleUnaryCall<Buffer, Buffer> = ({ request }, answer) =>
    answer(++calls === failingCall ? { code: status.UNAVAILABLE } : null, request);
  const unchanged = (bytes: Buffer) => bytes;
  const server = new Server();
  server.register('/test/Echo', echo, unchanged, unchanged, 'unary');
  onTestFinished(() => server.forceShutdown());
  const port = await promisify(server.bindAsync.bind(server))(
    '127.0.0.1:0',
    ServerCredentials.createInsecure(),
  );
  return grpcRequest(`127.0.0.1:${port}`, '/test/Echo', Buffer.from('state'), (answer) =>
    expect(String(answer)).toBe('state'),
  );
}

async function httpServerFailingAt(failingCall: number): Promise<RepeatedRequest> {
  let calls = 0;
  const server = createServer((_, response) =>
    response.writeHead(++calls === failingCall ? 503 : 200).end('state'),
  );
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return httpRequest(`http://127.0.0.1:${port}/`, undefined, (answer) => expect(answer).toBe('state'));
}
