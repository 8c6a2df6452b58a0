import { decodePeerFrame, type EncodedPayload, encodePeerFrame } from '../../../src/codec/peer-frame.js';
import { decodePeerRequest, type PeerRequest } from '../../../src/codec/peer-request.js';
import { RingfoldError } from '../../../src/core/errors.js';
import type {
  HealthReport,
  LeaderUpdate,
  PeerFrame,
  ReadConfirmation,
  ReadProbe,
  ReplicaFailure,
} from '../../../src/core/raft/frame.js';
import type { Message } from '../../../src/core/raft/types.js';
import type { Clock } from '../../../src/ports/clock.js';
import type { PeerHandlers, PeerTransport } from '../../../src/ports/peer-transport.js';
import { SimClock, type SimTime } from '../../sim/sim-clock.js';
import { MemoryPeerNetwork } from '../../support/memory-peers.js';
import { type Trap, Traps } from './trap.js';

const LATENCY_MS = 0.25;

/** One part of a frame, or a call, on its way between two nodes. At most one of the optional contents is set. */
export interface Sent {
  from: string;
  to: string;
  /** Undefined for calls and for the rounds of linearizable reads. */
  group?: number;
  message?: Message<EncodedPayload>;
  leaderUpdate?: LeaderUpdate;
  failure?: ReplicaFailure;
  readProbe?: ReadProbe;
  readConfirmation?: ReadConfirmation;
  health?: HealthReport;
  request?: PeerRequest;
  /** Set with `request` for an answer of a stream, which counts from 0. It goes from the server to the caller. */
  answerNumber?: number;
}

type Frame = PeerFrame<EncodedPayload>;

const EMPTY_FRAME: Frame = { messages: [], troubles: [], leaders: [] };

/** The links between nodes. A story can hold or drop each Raft message, leader update, call and streamed answer. */
export class Network {
  private readonly links: MemoryPeerNetwork;
  private readonly held = new Traps<Sent>();
  private readonly dropped = new Traps<Sent>();
  private readonly handlers = new Map<string, PeerHandlers>();

  constructor(time: SimTime) {
    this.links = new MemoryPeerNetwork({ clock: new LinkClock(time) });
  }

  /** What is held arrives when the trap ends, unless its receiver has stopped. */
  hold(matches: (sent: Sent) => boolean): Trap<Sent> {
    return this.held.add(matches);
  }

  /** A dropped call or stream fails with UNAVAILABLE. */
  drop(matches: (sent: Sent) => boolean): Trap<Sent> {
    return this.dropped.add(matches);
  }

  /** Records what arrives, and lets it pass. */
  watch(matches: (sent: Sent) => boolean): Sent[] {
    const seen: Sent[] = [];
    this.held.add((sent) => {
      if (matches(sent)) seen.push(sent);
      return false;
    });
    return seen;
  }

  /** Drops everything to and from a node. Gossip still shows it alive. */
  isolate(nodeId: string): Trap<Sent> {
    return this.drop(({ from, to }) => from === nodeId || to === nodeId);
  }

  /** Lets a running node see its connection from another break, although that one lives on. */
  reset({ from, to }: Pick<Sent, 'from' | 'to'>): void {
    this.handlers.get(to)?.onDisconnected(from);
  }

  /** Returns the transport of one process, whose clock decides whether it still receives. */
  transport(nodeId: string, clock: Clock): PeerTransport {
    const inner = this.links.transport(nodeId, `${nodeId}:7000`);
    return {
      address: inner.address,
      start: (handlers) => inner.start(this.trapped(nodeId, handlers, clock)),
      setPeers: (addresses) => inner.setPeers(addresses),
      send: (to, frame) => inner.send(to, frame),
      call: (...call) => inner.call(...call),
      stream: (...call) => inner.stream(...call),
      close: () => inner.close(),
    };
  }

  private trapped(to: string, handlers: PeerHandlers, clock: Clock): PeerHandlers {
    this.handlers.set(to, handlers);
    const pass = async (sent: Sent) => {
      if (this.dropped.catches(sent)) throw new RingfoldError('UNAVAILABLE', 'the connection broke');
      await this.held.pass(sent);
    };
    return {
      onDisconnected: (nodeId) => handlers.onDisconnected(nodeId),
      onFrame: (from, bytes) => {
        const deliver = (frame: Frame) => handlers.onFrame(from, encodePeerFrame(frame));
        const decoded = decodePeerFrame(bytes, (_, encoded) => ({ encoded }));
        const parts = partsOf(decoded);
        const passed = parts.filter(([content, frame]) => {
          const sent = { from, to, ...content };
          const resume = () => clock.defer(() => deliver(frame));
          return !this.dropped.catches(sent) && !this.held.catches(sent, resume);
        });
        if (passed.length === parts.length) handlers.onFrame(from, bytes);
        else for (const [, frame] of passed) deliver(frame);
      },
      onCall: async (bytes, context) => {
        await pass({ from: context.fromNodeId, to, request: decodePeerRequest(bytes) });
        return await handlers.onCall(bytes, context);
      },
      async *onStream(bytes, context) {
        const request = decodePeerRequest(bytes);
        await pass({ from: context.fromNodeId, to, request });
        let answerNumber = 0;
        for await (const answer of handlers.onStream(bytes, context)) {
          await pass({ from: to, to: context.fromNodeId, request, answerNumber: answerNumber++ });
          yield answer;
        }
      },
    };
  }
}

/** Links deliver by `defer`. Here that takes time, so that an endless exchange cannot stop the clock. */
class LinkClock extends SimClock {
  override defer(task: () => void): void {
    this.schedule(LATENCY_MS, task);
  }
}

type Part = [content: Omit<Sent, 'from' | 'to'>, frame: Frame];

/** Splits a frame into frames of one part each, in the order in which a node handles them. */
function partsOf({ leaders, messages, troubles, readProbe, readConfirmation, health }: Frame): Part[] {
  const part = (content: Part[0], frame: Partial<Frame>): Part => [content, { ...EMPTY_FRAME, ...frame }];
  return [
    ...(health ? [part({ health }, { health })] : []),
    ...leaders.map((one) => part({ group: one.group, leaderUpdate: one }, { leaders: [one] })),
    ...messages.map((one) => part({ group: one.group, message: one.message }, { messages: [one] })),
    ...troubles.map((one) => part({ group: one.group, failure: one }, { troubles: [one] })),
    ...(readProbe ? [part({ readProbe }, { readProbe })] : []),
    ...(readConfirmation ? [part({ readConfirmation }, { readConfirmation })] : []),
  ];
}
