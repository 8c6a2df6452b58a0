import { promisify } from 'node:util';
import {
  Client,
  type ClientDuplexStream,
  credentials,
  Metadata,
  Server,
  ServerCredentials,
  type ServerDuplexStream,
} from '@grpc/grpc-js';
import { onTestFinished } from 'vitest';
import { PEER_SERVICE } from '../../../src/adapters/grpc-peer/grpc-options.js';
import { ClusterKeys } from '../../../src/adapters/grpc-peer/handshake/cluster-keys.js';
import { nonceFrom, type SealPair, sealPair } from '../../../src/adapters/grpc-peer/handshake/identity.js';
import { proofOf, transcriptOf } from '../../../src/adapters/grpc-peer/handshake/proofs.js';
import {
  decodeLinkMessage,
  encodeHello,
  encodePacketToSeal,
  encodeProof,
  encodeWelcome,
  type LinkHello,
  type LinkPart,
  PEER_LINK_PATH,
} from '../../../src/codec/peer-link.js';
import { seededRandom } from '../../support/seeds.js';
import { waitUntil } from '../../support/wait-until.js';
import { TEST_KEY } from './grpc-peers.js';

const same = (bytes: Buffer): Buffer => bytes;

const KEY = new ClusterKeys([TEST_KEY]).used!;
const PREVIOUS_PROTOCOL = 1;

/** A plain link by hand: says whatever a test wants, well-behaved or not. */
export class RawLink {
  readonly received: Buffer[] = [];
  isOver = false;
  private readonly client: Client;
  private readonly stream: ClientDuplexStream<Buffer, Buffer>;

  constructor(address: string) {
    this.client = new Client(address, credentials.createInsecure(), { 'grpc.use_local_subchannel_pool': 1 });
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

  /** Shakes hands as the previous release does. Fails when the other side does not go along. */
  async shakeHands(nodeId: string, changes: Partial<LinkHello> = {}): Promise<SealPair> {
    const hello = encodeHello({
      protocolMin: PREVIOUS_PROTOCOL,
      protocolMax: PREVIOUS_PROTOCOL,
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
    return sealPair('opener', 'plain', KEY, transcript)!;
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

/** Listens as node n2 of the previous release: it has the key, speaks no TLS, and answers no call. */
export async function plainListener(protocol = PREVIOUS_PROTOCOL) {
  const seen = { hellos: 0, packets: 0, openLinks: 0 };
  const server = new Server();
  onTestFinished(() => server.forceShutdown());
  server.addService(PEER_SERVICE, {
    link: (stream: ServerDuplexStream<Buffer, Buffer>) => {
      seen.openLinks++;
      stream.once('cancelled', () => seen.openLinks--);
      stream.on('data', (bytes: Buffer) => {
        const { kind } = decodeLinkMessage(bytes);
        if (kind === 'packet') seen.packets++;
        if (kind !== 'hello') return;
        seen.hellos++;
        const nonce = nonceFrom(seededRandom);
        const welcome = encodeWelcome({ protocol, clusterId: 'test-cluster', nodeId: 'n2', nonce });
        stream.write(welcome);
        stream.write(encodeProof(proofOf('acceptor', KEY, transcriptOf(bytes, welcome))));
      });
    },
  });
  const port = await promisify(server.bindAsync.bind(server))(
    '127.0.0.1:0',
    ServerCredentials.createInsecure(),
  );
  return { address: `127.0.0.1:${port}`, seen };
}
