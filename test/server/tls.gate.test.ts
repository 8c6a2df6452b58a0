import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import nodeTls, { type ConnectionOptions, connect as connectTls } from 'node:tls';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { systemClock } from '../../src/adapters/system-clock.js';
import { connect, connectAdmin } from '../../src/client/connect.js';
import type { TlsOptions } from '../../src/client/types.js';
import type { NodePem } from '../../src/lib/network/tls-watcher.js';
import { startControlServer, startGrpcServer } from '../../src/server/grpc/grpc-server.js';
import type { GrpcServer } from '../../src/server/grpc/plane.js';
import { adminHandlers } from '../../src/service/handlers.js';
import { CERTIFICATES, fixedTls } from '../support/certificates.js';
import { FakeClusterAdmin } from '../support/fake-cluster-admin.js';
import { FakeCustomerStore } from '../support/fake-customer-store.js';
import { dispatcherOf } from '../support/fake-dispatcher.js';
import { startRealNode } from '../support/real-node.js';
import { RecordingLogger } from '../support/recording-logger.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { WAIT_MS_MAX } from '../support/wait-until.js';

const { authority, otherAuthority, node, client, stranger } = CERTIFICATES;
const certificateAuthorities = authority;
const garbage = Buffer.from('-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n');
const otherKind = Buffer.from(
  generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }),
);
const open: GrpcServer[] = [];
afterEach(async () => {
  await Promise.all(open.splice(0).map((server) => server.close(0)));
});

/** Of both planes: how to serve it, and how to ask it something. */
const PLANES = {
  'the data port': {
    start: (tls?: NodePem) =>
      startGrpcServer({ dispatcher: dispatcherOf(new FakeCustomerStore()), ...listening(tls) }),
    async ask(address: string, tls?: TlsOptions, deadlineMs = WAIT_MS_MAX): Promise<void> {
      await using connected = connect({ address, tls, deadlineMs });
      await connected.get('ada');
    },
  },
  'the control port': {
    start: (tls?: NodePem) =>
      startControlServer({
        dispatcher: dispatcherOf(adminHandlers(new FakeClusterAdmin())),
        ...listening(tls),
      }),
    async ask(address: string, tls?: TlsOptions, deadlineMs = WAIT_MS_MAX): Promise<void> {
      await using connected = connectAdmin({ address, tls, deadlineMs });
      await connected.describeNode();
    },
  },
};

function listening(tls?: NodePem) {
  return {
    listen: '127.0.0.1:0',
    logger: new RecordingLogger(),
    clock: systemClock,
    tls: tls && fixedTls(tls),
  };
}

describe.each(Object.entries(PLANES))('%s', (_name, { start, ask }) => {
  const serve = async (tls?: NodePem) => {
    const server = await start(tls);
    open.push(server);
    return server;
  };
  // A client that is cut off retries until its deadline.
  const expectCutOff = (address: string, tls?: TlsOptions) =>
    expect(ask(address, tls, 1_000)).rejects.toMatchObject({ code: 'UNAVAILABLE' });

  it('with a certificate serves those who trust its authority, and nobody else', async () => {
    const { address, port } = await serve(node);
    await ask(address, { certificateAuthorities });
    await ask(`localhost:${port}`, { certificateAuthorities: authority.toString() });
    await Promise.all([
      expectCutOff(address, { certificateAuthorities: otherAuthority }),
      // The authorities that Node.js knows did not sign it.
      expectCutOff(address, {}),
      expectCutOff(address),
    ]);
  });

  it('is reached by its IP address without a warning, if the certificate names it', async () => {
    using warnings = vi.spyOn(process, 'emitWarning');
    using connects = vi.spyOn(nodeTls, 'connect');
    await ask((await serve(node)).address, { certificateAuthorities });
    const { address } = await serve(client);
    await expectCutOff(address, { certificateAuthorities });
    expect(warnings).not.toHaveBeenCalled();
    // Node.js warns of an IP address as the server name only once in a process, perhaps in an earlier test.
    const names = connects.mock.calls.map(([options]) => (options as ConnectionOptions).servername ?? '');
    expect(names).not.toEqual([]);
    expect(names.filter(isIP)).toEqual([]);
  });

  it('with authorities serves those who show a certificate of theirs, and nobody else', async () => {
    const { address } = await serve({ ...node, certificateAuthorities });
    await ask(address, { certificateAuthorities, ...client });
    await Promise.all([
      expectCutOff(address, { certificateAuthorities }),
      expectCutOff(address, { certificateAuthorities, ...stranger }),
    ]);
    await ask(address, { certificateAuthorities, ...client });
  });

  it('speaks no version of TLS that is broken', async () => {
    const { port } = await serve(node);
    const failure = await new Promise<Error>((resolve, reject) => {
      const socket = connectTls({
        port,
        host: '127.0.0.1',
        ca: authority,
        maxVersion: 'TLSv1.1',
        minVersion: 'TLSv1',
      });
      socket.on('error', resolve).on('secureConnect', () => reject(new Error('connected')));
    });
    expect(failure.message).toMatch(/protocol version|no protocols|unsupported protocol|EPROTO/i);
  });

  it('without certificates is not encrypted, and says so to those who are', async () => {
    const { address } = await serve();
    await ask(address);
    await expectCutOff(address, { certificateAuthorities });
  });
});

it.each<[string, NodePem]>([
  ['a key of another certificate', { ...node, privateKey: client.privateKey }],
  ['a key of another algorithm', { ...node, privateKey: otherKind }],
  ['a certificate that is none', { ...node, certificate: Buffer.from('no certificate') }],
  ['a certificate that is cut off', { ...node, certificate: node.certificate.subarray(0, 200) }],
  ['a key that is none', { ...node, privateKey: Buffer.alloc(0) }],
  ['authorities that are none', { ...node, certificateAuthorities: Buffer.from('none') }],
  ['authorities that are garbage', { ...node, certificateAuthorities: garbage }],
])('a node does not start with %s', async (_what, pem) => {
  const directory = await temporaryDirectory();
  const fileOf = (name: keyof NodePem) => {
    writeFileSync(join(directory, name), pem[name] ?? authority);
    return join(directory, name);
  };
  const files = { tlsCert: fileOf('certificate'), tlsKey: fileOf('privateKey') };
  await expect(startRealNode({ ...files, tlsCa: fileOf('certificateAuthorities') })).rejects.toMatchObject({
    name: 'RingfoldError',
    code: 'INVALID_CONFIGURATION',
    message: expect.stringMatching(/^the certificate/),
  });
});

describe.each([
  ['connect', connect],
  ['connectAdmin', connectAdmin],
])('%s', (_name, make) => {
  const address = '127.0.0.1:7400';
  it.each<[string, unknown, string]>([
    ['a certificate without its key', { certificate: client.certificate }, 'go together'],
    ['a key without its certificate', { privateKey: client.privateKey }, 'go together'],
    ['a key of another certificate', { ...client, privateKey: node.privateKey }, 'cannot be used'],
    ['the name of a file', { certificateAuthorities: './authority.pem' }, 'a file has to be read first'],
    ['authorities that are garbage', { certificateAuthorities: garbage }, 'cannot be used'],
    ['a number', { certificateAuthorities: 7 }, 'this is 7'],
    ['a misspelt option', { certificatAuthorities: authority }, 'did you mean certificateAuthorities?'],
    ['a reload that is no function', { reload: true }, 'must be a function'],
    ['a reload that gives a promise', { reload: async () => client }, 'not a promise'],
    [
      'a reload that gives a file name',
      { reload: () => ({ certificateAuthorities: 'ca.crt' }) },
      'read first',
    ],
    ['a yes', true, 'expected an object'],
  ])('refuses %s', (_what, tls, message) => {
    expect(() => make({ address, tls: tls as TlsOptions })).toThrow(
      expect.objectContaining({ code: 'INVALID_ARGUMENT', message: expect.stringContaining(message) }),
    );
  });
});
