import { Client, type ClientDuplexStream, Metadata, type ServiceError } from '@grpc/grpc-js';
import { PEER_LINK_PATH } from '../../codec/peer-link.js';
import { RingfoldError } from '../../core/errors.js';
import { shortId } from '../../core/short-id.js';
import { peerConnectionFailure } from '../../lib/network/connection-failure.js';
import { grpcTarget } from '../../lib/network/grpc-target.js';
import type { Cancel } from '../../ports/clock.js';
import { OutgoingCalls } from './calls/outgoing-calls.js';
import { asIs, PEER_CHANNEL_OPTIONS } from './grpc-options.js';
import type { Established } from './handshake/identity.js';
import { OpenerHandshake } from './handshake/opener-handshake.js';
import { KeyTlsOpener } from './key-tls.js';
import type { LinkEnvironment } from './link-environment.js';
import { linkFailureOf } from './link-failure.js';
import { LinkReader } from './link-reader.js';
import { LinkWriter } from './link-writer.js';
import { PacketQueue } from './packet-queue.js';

export interface LinkTarget {
  /** `host:port`. */
  readonly address: string;
  /** Empty to accept any node. */
  readonly nodeId: string;
  readonly carriesFrames: boolean;
}

export interface LinkOutcome {
  readonly wasEstablished: boolean;
  /** This side closed the link on purpose. */
  readonly wasClosed: boolean;
}

/**
 * A link that this node opens: one channel, one connection and one gRPC stream, which is never repaired. Messages wait
 * until it is established. When it breaks, frames are lost and calls fail.
 */
export class OutgoingLink {
  readonly target: LinkTarget;
  readonly calls: OutgoingCalls;
  private readonly environment: LinkEnvironment;
  private readonly onOver: (outcome: LinkOutcome, link: OutgoingLink) => void;
  private readonly queue: PacketQueue;
  private readonly writer: LinkWriter;
  private keyTls: KeyTlsOpener | undefined;
  private client: Client | undefined;
  private stream: ClientDuplexStream<Buffer, Buffer> | undefined;
  private handshake: OpenerHandshake | undefined;
  private reader: LinkReader | undefined;
  private established: Established | undefined;
  private cancelTimer: Cancel | undefined;
  private cancelIdleTimer: Cancel | undefined;
  private isOver = false;

  /** @param delayMs when to connect: now, or later after a break */
  constructor(
    target: LinkTarget,
    environment: LinkEnvironment,
    delayMs: number,
    onOver: (outcome: LinkOutcome, link: OutgoingLink) => void,
  ) {
    this.target = target;
    this.environment = environment;
    this.onOver = onOver;
    const { clock, bounds } = environment;
    this.queue = new PacketQueue(bounds);
    this.writer = new LinkWriter(this.queue, clock, (message, onTaken) => {
      this.stream?.write(message, onTaken);
    });
    this.calls = new OutgoingCalls({
      other: describeTarget(target),
      post: (message, onTaken) => {
        this.queue.pushCall(message, onTaken);
        this.writer.wake();
      },
      isFull: () => this.queue.isFullOfCalls,
      clock,
      bounds,
    });
    if (delayMs === 0) this.connect();
    else this.cancelTimer = clock.schedule(delayMs, () => this.connect());
    if (!target.carriesFrames) this.closeWhenIdle('nobody used it');
  }

  /** Whether the link is still waiting for its delay to pass before it connects. */
  get isWaiting(): boolean {
    return this.stream === undefined;
  }

  /** This node has joined or founded a cluster since the handshake, so its introduction no longer holds. */
  get isOutdated(): boolean {
    const said = this.established?.ownClusterId;
    return said !== undefined && said !== this.environment.identity.clusterId();
  }

  /** Queues a frame for sending. Returns false if the queue is full. */
  sendFrame(frame: Uint8Array): boolean {
    const { traffic } = this.environment;
    const isQueued = this.queue.pushFrame(frame, () => {
      traffic.framesSent++;
      traffic.sentBytes += frame.length;
    });
    // Send at once: the frame already batches this turn's messages for the peer.
    this.writer.flush();
    return isQueued;
  }

  /** Closes the link on purpose. Calls under way fail with UNAVAILABLE. Idempotent. */
  close(reason: string): void {
    this.finish(reason, 'closed');
  }

  /** Closes the link once it is unused. It polls, so that takes up to twice `linkIdleMs` after the last call. */
  closeWhenIdle(reason: string): void {
    const { clock, bounds } = this.environment;
    const madeBefore = this.calls.madeCount;
    this.cancelIdleTimer?.();
    this.cancelIdleTimer = clock.schedule(bounds.linkIdleMs, () => {
      if (this.calls.count === 0 && this.calls.madeCount === madeBefore) this.close(reason);
      else this.closeWhenIdle(reason);
    });
  }

  private connect(): void {
    const { clock, bounds } = this.environment;
    this.openStream();
    this.cancelTimer = clock.schedule(bounds.handshakeMs, () =>
      this.finish(`the other side did not complete the handshake within ${bounds.handshakeMs} ms`, 'broken'),
    );
  }

  private openStream(): void {
    const { environment, target } = this;
    const { identity, wire } = environment;
    this.keyTls = wire === 'key' ? new KeyTlsOpener(identity.keys.used!) : undefined;
    const credentials = this.keyTls?.credentials ?? environment.channelCredentials;
    this.client = new Client(grpcTarget(target.address), credentials, PEER_CHANNEL_OPTIONS);
    this.handshake = new OpenerHandshake(identity, wire, target.nodeId, target.carriesFrames);
    const stream = this.client.makeBidiStreamRequest(PEER_LINK_PATH, asIs, asIs, new Metadata(), {});
    this.stream = stream;
    stream.on('data', (bytes: Buffer) => this.receive(bytes));
    stream.on('error', (error: ServiceError) => this.streamEnded(error.details));
    stream.on('end', () => this.streamEnded('the other side ended it'));
    stream.write(this.handshake.hello);
  }

  private streamEnded(message: string): void {
    const failure = this.established === undefined ? this.keyTls?.failure : undefined;
    this.finish(failure?.message ?? message, failure?.reason ?? 'broken');
  }

  private receive(bytes: Buffer): void {
    if (this.isOver) return;
    try {
      if (this.reader === undefined) this.continueHandshake(bytes);
      else this.reader.read(bytes, (message) => this.calls.receive(message));
    } catch (thrown) {
      this.fail(thrown);
    }
  }

  private continueHandshake(bytes: Buffer): void {
    const step = this.handshake?.receive(bytes);
    for (const reply of step?.replies ?? []) this.stream?.write(reply);
    if (step?.established === undefined) return;
    this.cancelTimer?.();
    this.established = step.established;
    const { nodeId, seals } = step.established;
    this.reader = new LinkReader(seals?.received, this.environment.bounds.messageBytesMax);
    this.environment.warnings.forget(this.topic);
    this.environment.logger.debug(
      { nodeId, address: this.target.address },
      `linked to node ${shortId(nodeId)}`,
    );
    this.writer.open(seals?.sent);
  }

  private fail(thrown: unknown): void {
    const { reason, message } = linkFailureOf(thrown);
    this.finish(message, reason);
  }

  private finish(message: string, reason: string): void {
    if (this.isOver) return;
    this.isOver = true;
    this.environment.traffic.framesDropped += this.queue.framesWaiting;
    this.cancelTimer?.();
    this.cancelIdleTimer?.();
    this.writer.close();
    this.stream?.cancel();
    this.client?.close();
    this.keyTls?.close();
    const text = `no connection to ${describeTarget(this.target)}: ${peerConnectionFailure(message, this.environment.tls)}`;
    const { nodeId, address } = this.target;
    // Two endings are expected and need no warning: a deliberate close, and no node answering at a bare address.
    const isAnswer = reason === 'closed' || (nodeId === '' && reason === 'broken');
    if (isAnswer) this.environment.logger.debug({ nodeId, address, reason }, text);
    else this.environment.warnings.warn(this.topic, { nodeId, address, reason }, text);
    const error = new RingfoldError('UNAVAILABLE', text, { details: { reason } });
    this.onOver({ wasEstablished: this.established !== undefined, wasClosed: reason === 'closed' }, this);
    this.calls.failAll(error);
  }

  /** Groups warnings by address, because all links to one address fail together. */
  private get topic(): string {
    return `to ${this.target.address}`;
  }
}

export function describeTarget({ nodeId, address }: LinkTarget): string {
  return nodeId === '' ? `the node at ${address}` : `node ${shortId(nodeId)} at ${address}`;
}
