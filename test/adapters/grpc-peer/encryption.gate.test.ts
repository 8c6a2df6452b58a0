import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import tls from 'node:tls';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { PROTOCOL } from '../../../src/adapters/grpc-peer/handshake/refusal.js';
import { connect, connectAdmin } from '../../../src/client/index.js';
import { PART } from '../../../src/codec/peer-link.js';
import { FEATURE_LEVEL, PREVIOUS_LEVEL } from '../../../src/core/feature-levels.js';
import type { RunningNode, StartNodeOptions } from '../../../src/embedded.js';
import { CERTIFICATES } from '../../support/certificates.js';
import { startRealNode } from '../../support/real-node.js';
import { RecordingLogger } from '../../support/recording-logger.js';
import { TcpProxy } from '../../support/tcp-proxy.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { patiently, waitUntil } from '../../support/wait-until.js';
import { grpcPeer, NODE_TLS, TEST_KEY } from './grpc-peers.js';
import { NEVER, numbered, numberOf, type PeerNode, peerNodes } from './peer-nodes.js';
import { plainListener, RawLink } from './raw-link.js';

type Options = Partial<Parameters<typeof grpcPeer>[0]>;

const NEW_KEY = new Uint8Array(32).fill(8);
const WITH_KEY = { gossipKey: [Buffer.from(TEST_KEY).toString('base64')] };
const UPGRADED = /older release.*start it with the new release/;

let optionsOf: Record<string, Options> = {};
const nodes = peerNodes(() => ({ transport: (nodeId) => grpcPeer({ nodeId, ...optionsOf[nodeId] }) }));

function start(nodeId: string, options: Options = {}): Promise<PeerNode> {
  optionsOf = { [nodeId]: options };
  return nodes.start(nodeId);
}

function call({ transport }: PeerNode, address: string, request = numbered(1)): Promise<Uint8Array> {
  return transport.call({ address }, request, { deadlineMs: NEVER });
}

function rawLink(address: string): RawLink {
  const link = new RawLink(address);
  onTestFinished(() => link.close());
  return link;
}

const warningsOf = ({ lines }: RecordingLogger) => lines.filter((line) => line.startsWith('warn'));

describe("a capture of three nodes' links", () => {
  const TEXTS = { snapshot: 'before-the-join', append: 'after-the-join', forwarded: 'only-looked-up' };

  /** Starts a node that listens for peers on one loopback address, and advertises a relay's at the same port. */
  async function relayedNode(options: StartNodeOptions, captured: Buffer[]): Promise<RunningNode> {
    const advertise = '127.0.0.72';
    const relay: TcpProxy = await TcpProxy.open(() => peerListen, advertise);
    const peerListen = relay.address.replace(advertise, '127.0.0.73');
    relay.onBytes = (bytes) => captured.push(bytes);
    const any = `${advertise}:0`;
    const node = await startRealNode({ ...options, advertise, listen: any, gossipListen: any, peerListen });
    onTestFinished(async () => {
      await node.stop();
      await relay.close();
    });
    return node;
  }

  /** Returns the texts that could be read. Each of them crosses the links in one way only. */
  async function readableTexts(options: StartNodeOptions): Promise<string[]> {
    const captured: Buffer[] = [];
    const first = await relayedNode({ ...options, partitions: 1 }, captured);
    await using client = connect({ address: first.address, discover: false });
    const tag = (text: string) =>
      patiently(() => client.append(text, [{ type: 'tagged', data: { tag: text } }]));
    await tag(TEXTS.snapshot);
    const joining = { ...options, join: [first.gossipAddress] };
    const all = [first, ...(await Promise.all([1, 2].map(() => relayedNode(joining, captured))))];
    await using admin = connectAdmin(first.controlAddress);
    await waitUntil(async () => {
      const { partitions } = await admin.listPartitions();
      return partitions[0]?.replicas.filter(({ role }) => role === 'voter').length === 3;
    }, 'three replicas');
    const metrics = await (await fetch(`http://${first.metricsAddress}/metrics`)).text();
    expect(Number(/^ringfold_snapshot_sent_bytes_total (\d+)/m.exec(metrics)?.[1])).toBeGreaterThan(0);
    expect(await client.featureLevel()).toBe(FEATURE_LEVEL);
    await tag(TEXTS.append);
    for (const { address } of all) {
      await using through = connect({ address, discover: false });
      expect(await patiently(() => through.get(TEXTS.forwarded))).toMatchObject({ status: 'not_found' });
    }
    const bytes = Buffer.concat(captured);
    return Object.values(TEXTS).filter((text) => bytes.includes(text));
  }

  it("shows no customer's text from a snapshot, an append or a forwarded call, unless there is no key", async () => {
    const [withKey, without] = await Promise.all([readableTexts(WITH_KEY), readableTexts({})]);
    expect(without).toEqual(Object.values(TEXTS));
    expect(withKey).toEqual([]);
  });
});

describe('after the upgrade, a node', () => {
  it('refuses a plain opener, even if it restarts without its record', async () => {
    const options = { ...WITH_KEY, ephemeral: false, dataDir: await temporaryDirectory(), partitions: 1 };
    await (await startRealNode(options)).stop();
    await rm(join(options.dataDir, 'store'), { recursive: true });
    const logger = new RecordingLogger();
    await using node = await startRealNode({ ...options, join: ['127.0.0.72:7403'], logger });
    await expect(rawLink(node.peerAddress).shakeHands('n1', { clusterId: '' })).rejects.toThrow(UPGRADED);
    expect(warningsOf(logger)).toContainEqual(expect.stringMatching(UPGRADED));
  });

  it('says nothing to a plain listener', async () => {
    const { address, seen } = await plainListener();
    await expect(call(await start('n1'), address)).rejects.toThrow('If it runs the previous release');
    expect(seen).toEqual({ hellos: 0, packets: 0, openLinks: 0 });
  });
});

describe('before the upgrade, a node', () => {
  const beforeUpgrade = { featureLevel: () => PREVIOUS_LEVEL };

  it('encrypts its links to this release', async () => {
    const [one, other] = [await start('n1', beforeUpgrade), await start('n2', beforeUpgrade)];
    const relay = await TcpProxy.open(() => other.transport.address);
    onTestFinished(() => relay.close());
    const captured: Buffer[] = [];
    relay.onBytes = (bytes) => captured.push(bytes);
    const secret = Buffer.from('a secret');
    expect(Buffer.from(await call(one, relay.address, secret))).toEqual(secret);
    expect(Buffer.concat(captured).includes(secret)).toBe(false);
  });

  it('has no plain link with this release, in either direction', async () => {
    const node = await start('n1', beforeUpgrade);
    const shaking = rawLink(node.transport.address).shakeHands('n2', { protocolMax: PROTOCOL.max });
    await expect(shaking).rejects.toThrow('can both encrypt');
    const { address, seen } = await plainListener(PROTOCOL.max);
    await expect(call(node, address)).rejects.toThrow('can both encrypt');
    expect(seen.packets).toBe(0);
  });

  it('opens a plain link to the previous release, and sends nothing on it once the level has risen', async () => {
    let level = PREVIOUS_LEVEL;
    const { transport } = await start('n1', { featureLevel: () => level });
    const { address, seen } = await plainListener();
    transport.setPeers(new Map([['n2', address]]));
    transport.send('n2', numbered(1));
    await waitUntil(() => seen.packets === 1, 'the frame');
    level = FEATURE_LEVEL;
    transport.send('n2', numbered(2));
    await waitUntil(() => seen.openLinks === 0, 'the end of the link');
    expect(seen.packets).toBe(1);
  });

  it('accepts plain links from the previous release, and neither reads nor answers once the level has risen', async () => {
    let level = PREVIOUS_LEVEL;
    let answer: ((bytes: Uint8Array) => void) | undefined;
    optionsOf = { n2: { featureLevel: () => level } };
    const node = await nodes.start('n2', { onCall: () => new Promise((resolve) => (answer = resolve)) });
    const [sender, caller] = [rawLink(node.transport.address), rawLink(node.transport.address)];
    const seals = await sender.shakeHands('n1');
    sender.send(seals, { kind: PART.frame, body: numbered(1) });
    caller.send(await caller.shakeHands('n3'), { kind: PART.request, id: 1, body: numbered(1) });
    await waitUntil(() => node.frames.length === 1 && answer !== undefined, 'the frame and the call');
    level = FEATURE_LEVEL;
    sender.send(seals, { kind: PART.frame, body: numbered(2) });
    answer!(numbered(3));
    await waitUntil(() => sender.isOver && caller.isOver, 'the end of both links');
    expect(node.frames).toHaveLength(1);
    expect(caller.received).toHaveLength(1);
    expect(caller.refusal?.message).toMatch(UPGRADED);
  });
});

describe('keys', () => {
  it('can be rotated: each step links with the next, in both directions', async () => {
    const steps = [[TEST_KEY], [TEST_KEY, NEW_KEY], [NEW_KEY, TEST_KEY], [NEW_KEY]];
    let before: PeerNode | undefined;
    for (const [at, keys] of steps.entries()) {
      const node = await start(`n${at}`, { keys });
      if (before !== undefined) {
        expect(numberOf(await call(node, before.transport.address))).toBe(1);
        expect(numberOf(await call(before, node.transport.address))).toBe(1);
      }
      before = node;
    }
  });

  const certificates = { tls: NODE_TLS };
  it.each<[string, Options, Options, RegExp, RegExp]>([
    [
      'another key',
      { keys: [NEW_KEY] },
      {},
      /does not accept this node's cluster key/,
      /key that this node does not accept/,
    ],
    [
      'a listener without a key',
      {},
      { keys: [] },
      /If it has no cluster key/,
      /this node has no cluster key/,
    ],
    [
      'a listener with certificates',
      {},
      certificates,
      /certificate in place of the cluster key/,
      /--tls-ca on all/,
    ],
    ['an opener with certificates', certificates, {}, /--tls-ca on all/, /TLS without the cluster key/],
  ])('%s gets no link, and both logs say why, once', async (_what, opening, accepting, opened, accepted) => {
    const [openerLog, acceptorLog] = [new RecordingLogger(), new RecordingLogger()];
    const one = await start('n1', { ...opening, logger: openerLog });
    const other = await start('n2', { ...accepting, logger: acceptorLog });
    one.transport.setPeers(new Map([['n2', other.transport.address]]));
    const attempts = ({ lines }: RecordingLogger, text: RegExp) =>
      lines.filter((line) => text.test(line)).length;
    await waitUntil(() => {
      one.transport.send('n2', numbered(1));
      return attempts(openerLog, /no connection/) >= 2 && attempts(acceptorLog, /refused/) >= 2;
    }, 'two attempts');
    expect(warningsOf(openerLog)).toEqual([expect.stringMatching(opened)]);
    expect(warningsOf(acceptorLog)).toEqual([expect.stringMatching(/refused a link from 127\.0\.0\.1/)]);
    expect(warningsOf(acceptorLog)[0]).toMatch(accepted);
    expect(other.frames).toEqual([]);
  });

  it('cannot be replaced by a certificate that this process trusts', async () => {
    const { certificate: cert, privateKey: key } = CERTIFICATES.node;
    let receivedBytes = 0;
    const server = tls.createServer({ cert, key, ALPNProtocols: ['h2'] }, (socket) => {
      socket.on('error', () => {});
      socket.on('data', (bytes: Buffer) => {
        receivedBytes += bytes.length;
        socket.destroy();
      });
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    // Node.js reads NODE_EXTRA_CA_CERTS only at its start, so this adds the authority in its place.
    const { createSecureContext } = tls;
    const trust = vi
      .spyOn(tls, 'createSecureContext')
      .mockImplementation((options) => createSecureContext({ ...options, ca: CERTIFICATES.authority }));
    onTestFinished(() => trust.mockRestore());
    const calling = call(await start('n1'), `127.0.0.1:${(server.address() as AddressInfo).port}`);
    await expect(calling).rejects.toThrow('it shows a certificate in place of the cluster key');
    expect(receivedBytes).toBe(0);
  });
});
