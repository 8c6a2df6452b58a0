import type { CallName } from '../../src/api/calls.js';
import { assert } from '../../src/lib/assert.js';
import { utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import type { PeerCallContext } from '../../src/ports/peer-transport.js';
import { serveExchange } from './incoming-call.js';
import { ProcessEnd } from './process-end.js';
import type { ProcessGate } from './process-gate.js';
import type { SimClock } from './sim-clock.js';
import type { SimExchange } from './sim-exchange.js';
import { type NetworkEndpoint, SimNetwork } from './sim-network.js';
import type { SimAppend, SimNode, SimPut, SimRead, SimTracking, SimValueRead } from './sim-node.js';
import type { SimQuestion } from './sim-questions.js';

/** What a client asks, as it travels. */
export type ClientRequest =
  | { append: SimAppend }
  | { read: SimRead }
  | { remove: string }
  | { put: SimPut }
  | { valueOf: SimValueRead }
  | { endValue: string; isRemoval: boolean }
  | { ask: SimQuestion }
  | { call: CallName; bytes: string; isCancellable?: boolean }
  | { track: SimTracking }
  | { consume: ConsumerMethod; bytes: string };

export type ConsumerMethod = 'takeEvents' | 'finishEvents';

/** Where clients reach a node, apart from where its peers do: a cut between nodes is none for clients. */
export class ClientPort implements NetworkEndpoint {
  readonly nodeId: string;
  private readonly node: SimNode;
  private readonly network: SimNetwork;
  private readonly clock: SimClock;
  private readonly gate: ProcessGate;
  private readonly closing = new ProcessEnd();

  constructor(network: SimNetwork, nodeId: string, node: SimNode, clock: SimClock, gate: ProcessGate) {
    this.gate = gate;
    this.network = network;
    this.nodeId = ClientPort.nameOf(nodeId);
    this.node = node;
    this.clock = clock;
    network.attach(this);
  }

  static nameOf(nodeId: string): string {
    return `${nodeId}-clients`;
  }

  get address(): string {
    return SimNetwork.addressOf(this.nodeId);
  }

  onFrame(): void {}

  onDisconnected(): void {}

  onExchange(fromNodeId: string, exchange: SimExchange, request: Uint8Array): void {
    const { clock, gate, closing } = this;
    const sizeBytesMax = this.network.options.messageSizeBytesMax;
    const handlers = {
      onCall: (bytes: Uint8Array, context: PeerCallContext) => this.answer(bytes, context),
      onStream: (bytes: Uint8Array, context: PeerCallContext) => {
        assert(this.node.subscribe !== undefined, 'nobody subscribes where nobody can');
        const { deadlineMs, signal } = context;
        return this.node.subscribe(bytes, { deadlineMs, signal: signal! });
      },
    };
    serveExchange(handlers, {
      exchange,
      request,
      fromNodeId,
      clock,
      gate,
      sizeBytesMax,
      closing,
    });
  }

  /** The node's process died. */
  kill(): void {
    this.network.detach(this);
    this.closing.end();
  }

  private async answer(bytes: Uint8Array, context: PeerCallContext): Promise<Uint8Array> {
    const request: ClientRequest = JSON.parse(utf8Text(bytes));
    return utf8Bytes(JSON.stringify(await this.answerTo(request, context)));
  }

  private answerTo(request: ClientRequest, context: PeerCallContext): Promise<object> {
    const { deadlineMs } = context;
    if ('append' in request) return this.node.append(request.append, deadlineMs);
    if ('read' in request) return this.node.read(request.read, deadlineMs);
    if ('ask' in request) {
      assert(this.node.ask !== undefined, 'nobody asks where nothing is kept');
      return this.node.ask(request.ask, deadlineMs);
    }
    if ('call' in request) {
      assert(this.node.call !== undefined, 'only whole nodes have the table of calls');
      const signal = request.isCancellable ? context.signal : undefined;
      return this.node.call(request.call, request.bytes, deadlineMs, signal);
    }
    if ('track' in request) {
      assert(this.node.track !== undefined, 'only whole nodes take tracked messages');
      return this.node.track(request.track);
    }
    if ('consume' in request) {
      assert(this.node.consume !== undefined, 'nobody consumes events where nobody can');
      return this.node.consume(request.consume, request.bytes, deadlineMs);
    }
    if ('remove' in request) return this.remove(request.remove, deadlineMs);
    const { values } = this.node;
    assert(values !== undefined, 'nobody puts values where nobody can');
    if ('put' in request) return values.put(request.put, deadlineMs);
    if ('endValue' in request) return values.end(request.endValue, request.isRemoval, deadlineMs);
    return values.get(request.valueOf as unknown as SimValueRead, deadlineMs);
  }

  private remove(key: string, deadlineMs: number): Promise<object> {
    assert(this.node.remove !== undefined, 'nothing is removed where nothing can be');
    return this.node.remove(key, deadlineMs);
  }
}
