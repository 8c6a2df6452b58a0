import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import tls from 'node:tls';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { connect, connectAdmin } from '../../../src/client/index.js';
import { FEATURE_LEVEL } from '../../../src/core/feature-levels.js';
import type { RunningNode, StartNodeOptions } from '../../../src/embedded.js';
import { KnownCluster } from '../../../src/engines/raft/cluster/known-cluster.js';
import { StoreRaise, type StoreRaiseOptions } from '../../../src/engines/raft/cluster/store-raise.js';
import { CERTIFICATES } from '../../support/certificates.js';
import { startRealNode } from '../../support/real-node.js';
import { RecordingLogger } from '../../support/recording-logger.js';
import { TcpProxy } from '../../support/tcp-proxy.js';
import { patiently, waitUntil } from '../../support/wait-until.js';
import { grpcPeer, NODE_TLS, TEST_KEY } from './grpc-peers.js';
import { NEVER, numbered, numberOf, type PeerNode, peerNodes } from './peer-nodes.js';
import { plainListener, RawLink } from './raw-link.js';

type Options = Partial<Parameters<typeof grpcPeer>[0]>;

const NEW_KEY = new Uint8Array(32).fill(8);
const WITH_KEY = { gossipKey: [Buffer.from(TEST_KEY).toString('base64')] };
const UNENCRYPTED = /does not encrypt its link.*older release/;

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

describe('a node with a key', () => {
  it('refuses a plain opener that has the key', async () => {
    const logger = new RecordingLogger();
    const { transport } = await start('n2', { logger });
    await expect(rawLink(transport.address).shakeHands('n1')).rejects.toThrow(UNENCRYPTED);
    expect(warningsOf(logger)).toContainEqual(expect.stringMatching(UNENCRYPTED));
  });

  it('says nothing to a plain listener', async () => {
    const { address, seen } = await plainListener();
    await expect(call(await start('n1'), address)).rejects.toThrow('If it runs an older release');
    expect(seen.links).toBe(0);
  });

  it('raises no store while a member answers without TLS, but does while one only hangs up', async () => {
    const { transport: peers } = await start('n1');
    const cluster = new KnownCluster({ clusterId: 'c', nodeId: 'n1', partitionCount: 1, foundedAtMs: 1 });
    const raise = new StoreRaise({ clock: systemClock, cluster, peers } as StoreRaiseOptions);
    const { address } = await plainListener();
    await expect(raise.checkNodesAt([address])).rejects.toThrow(`${address} runs an older release`);
    const keyless = await start('n2', { keys: [] });
    await raise.checkNodesAt([keyless.transport.address]);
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
