import { promisify } from 'node:util';
import {
  Client,
  type ClientDuplexStream,
  credentials,
  Metadata,
  Server,
  ServerCredentials,
} from '@grpc/grpc-js';
import { onTestFinished } from 'vitest';
import { PEER_SERVICE } from '../../../src/adapters/grpc-peer/grpc-options.js';
import { ClusterKeys } from '../../../src/adapters/grpc-peer/handshake/cluster-keys.js';
import { nonceFrom, type SealPair, sealPair } from '../../../src/adapters/grpc-peer/handshake/identity.js';
import { proofOf, transcriptOf } from '../../../src/adapters/grpc-peer/handshake/proofs.js';
import { PROTOCOL } from '../../../src/adapters/grpc-peer/handshake/refusal.js';
import {
  decodeLinkMessage,
  encodeHello,
  encodePacketToSeal,
  encodeProof,
  type LinkHello,
  type LinkPart,
  PEER_LINK_PATH,
} from '../../../src/codec/peer-link.js';
import { boundConnecting } from '../../../src/lib/network/grpc-connect-timeout.js';
import { CERTIFICATES } from '../../support/certificates.js';
import { seededRandom } from '../../support/seeds.js';
import { waitUntil } from '../../support/wait-until.js';
import { TEST_KEY } from './grpc-peers.js';

const same = (bytes: Buffer): Buffer => bytes;

const KEY = new ClusterKeys([TEST_KEY]).used!;

/** For a node with `NODE_TLS`, whose links have seals. */
export const WITH_CERTIFICATE = boundConnecting(
  credentials.createSsl(CERTIFICATES.authority, CERTIFICATES.node.privateKey, CERTIFICATES.node.certificate),
);

/** A link by hand: says whatever a test wants, well-behaved or not. */
export class RawLink {
  readonly received: Buffer[] = [];
  isOver = false;
  private readonly client: Client;
  private readonly stream: ClientDuplexStream<Buffer, Buffer>;

  constructor(address: string, given = credentials.createInsecure()) {
    this.client = new Client(address, given, { 'grpc.use_local_subchannel_pool': 1 });
    this.stream = this.client.makeBidiStreamRequest(PEER_LINK_PATH, same, same, new Metadata(), {});
    this.stream.on('data', (bytes: Buffer) => this.received.push(bytes));
    for (const end of ['error', 'end']) {
      this.stream.on(end, () => {
        this.isOver = true;
      });
    }
  }

  write(bytes: Uint8Array): void {
    if (!this.isOver) this.stream.write(Buffer.from(bytes));
  }

  /** Why the other side ended it; undefined when it did not say. */
  get refusal(): { reason: string; message: string } | undefined {
    for (const bytes of this.received) {
      const message = decodeLinkMessage(bytes);
      if (message.kind === 'refusal') return message.refusal;
    }
    return undefined;
  }

  /** Fails when the other side does not go along. */
  async shakeHands(nodeId: string, changes: Partial<LinkHello> = {}): Promise<SealPair> {
    const hello = encodeHello({
      protocolMin: PROTOCOL.min,
      protocolMax: PROTOCOL.max,
      clusterId: 'test-cluster',
      nodeId,
      expectedNodeId: '',
      nonce: nonceFrom(seededRandom),
      keyId: KEY.id,
      carriesFrames: true,
      ...changes,
    });
    this.write(hello);
    await waitUntil(() => this.isOver || this.received.length >= 2, 'the welcome and the proof');
    if (this.isOver) throw new Error(`the other side ended the link: ${this.refusal?.message}`);
    const transcript = transcriptOf(hello, this.received.splice(0)[0]!);
    this.write(encodeProof(proofOf('opener', KEY, transcript)));
    return sealPair('opener', 'certificates', KEY, transcript)!;
  }

  /** Sealed as it should be. */
  send(seals: SealPair, ...parts: Partial<LinkPart>[]): void {
    const whole = { kind: 0, id: 0, body: Buffer.alloc(0), isContinued: false, amount: 0 };
    const packet = encodePacketToSeal(parts.map((part) => ({ ...whole, ...part })));
    seals.sent.seal(packet);
    this.write(packet);
  }

  close(): void {
    this.stream.cancel();
    this.client.close();
  }
}

/** Listens as a node that speaks no TLS. */
export async function plainListener() {
  const seen = { links: 0 };
  const server = new Server();
  onTestFinished(() => server.forceShutdown());
  server.addService(PEER_SERVICE, { link: () => seen.links++ });
  const port = await promisify(server.bindAsync.bind(server))(
    '127.0.0.1:0',
    ServerCredentials.createInsecure(),
  );
  return { address: `127.0.0.1:${port}`, seen };
}
