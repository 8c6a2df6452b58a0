import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import type {
  AppendRequest,
  AppendResult,
  CallContext,
  CustomerHistory,
  CustomerStore,
  ExplainRequest,
  Explanation,
  ExportChunk,
  ExportRequest,
  GetRequest,
  GetResult,
  GetValuesRequest,
  GetValuesResult,
  ReadBatch,
  ReadRequest,
  RemoveRequest,
  RemoveResult,
  RestoreResult,
  SubscribeRequest,
  SubscriptionStep,
  WriteRequest,
  WriteResult,
} from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Clock } from '../../ports/clock.js';
import type { Peers } from '../../ports/engine.js';
import type { PeerCallContext } from '../../ports/peer-transport.js';
import { PeerRoom } from './peer-room.js';

const { append, get, write, getValues, read, remove, subscribe, explain, restore } = CUSTOMER_STORE_SERVICE;
const exporting = CUSTOMER_STORE_SERVICE.export;

/** A call of the customer store between nodes: as between client and node, but over the peer link. */
export interface CustomerCall {
  /** The last part of the gRPC path. */
  method: string;
  request: Uint8Array;
  principal: string;
}

/** Calls of the customer store that are for another node: sent there, and served when they come from there. */
export class CustomerCalls {
  private readonly peers: Peers;
  /** Serves what comes without passing it on again: that is the guard against loops. */
  private readonly local: CustomerStore;
  private readonly room: PeerRoom;

  constructor(peers: Peers, local: CustomerStore, clock: Clock) {
    this.room = new PeerRoom((task) => clock.defer(task));
    this.peers = peers;
    this.local = local;
    for (const method of ['Append', 'Get', 'Write', 'GetValues', 'Remove', 'Explain', 'Restore'])
      peers.handle(method, (request, principal, peer) => this.serve({ method, request, principal }, peer));
    for (const method of ['Read', 'Subscribe', 'Export'])
      peers.handleStream(method, (request, principal, peer) =>
        this.serveStream({ method, request, principal }, peer),
      );
  }

  // ---- to another node

  async append(nodeId: string, request: AppendRequest, context: CallContext): Promise<AppendResult> {
    const answer = await this.call(nodeId, 'Append', append.requestSerialize(request), context);
    return append.responseDeserialize(answer);
  }

  async get(nodeId: string, request: GetRequest, context: CallContext): Promise<GetResult> {
    return get.responseDeserialize(await this.call(nodeId, 'Get', get.requestSerialize(request), context));
  }

  async write(nodeId: string, request: WriteRequest, context: CallContext): Promise<WriteResult> {
    return write.responseDeserialize(
      await this.call(nodeId, 'Write', write.requestSerialize(request), context),
    );
  }

  async getValues(nodeId: string, request: GetValuesRequest, context: CallContext): Promise<GetValuesResult> {
    const answer = await this.call(nodeId, 'GetValues', getValues.requestSerialize(request), context);
    return getValues.responseDeserialize(answer);
  }

  async remove(nodeId: string, request: RemoveRequest, context: CallContext): Promise<RemoveResult> {
    return remove.responseDeserialize(
      await this.call(nodeId, 'Remove', remove.requestSerialize(request), context),
    );
  }

  async *read(nodeId: string, request: ReadRequest, context: CallContext): AsyncIterable<ReadBatch> {
    const items = this.stream(nodeId, 'Read', read.requestSerialize(request), context);
    for await (const item of items) yield read.responseDeserialize(item);
  }

  async *subscribe(
    nodeId: string,
    request: SubscribeRequest,
    context: CallContext,
  ): AsyncIterable<SubscriptionStep> {
    const items = this.stream(nodeId, 'Subscribe', subscribe.requestSerialize(request), context);
    for await (const item of items) yield subscribe.responseDeserialize(item);
  }

  async explain(nodeId: string, request: ExplainRequest, context: CallContext): Promise<Explanation> {
    return explain.responseDeserialize(
      await this.call(nodeId, 'Explain', explain.requestSerialize(request), context),
    );
  }

  async *export(nodeId: string, request: ExportRequest, context: CallContext): AsyncIterable<ExportChunk> {
    const items = this.stream(nodeId, 'Export', exporting.requestSerialize(request), context);
    for await (const item of items) yield exporting.responseDeserialize(item);
  }

  async restore(nodeId: string, history: CustomerHistory, context: CallContext): Promise<RestoreResult> {
    const answer = await this.call(nodeId, 'Restore', restore.requestSerialize([history]), context);
    return orThrow(restore.responseDeserialize(answer)[0]!);
  }

  // ---- from another node

  async serve({ method, request, principal }: CustomerCall, peer: PeerCallContext): Promise<Uint8Array> {
    const context: CallContext = {
      principal,
      deadlineMs: peer.deadlineMs,
      get isCancelled() {
        return peer.isCancelled;
      },
      room: this.room,
    };
    switch (method) {
      case 'Append':
        return append.responseSerialize(
          await this.local.append(orThrow(append.requestDeserialize(request)), context),
        );
      case 'Get':
        return get.responseSerialize(await this.local.get(orThrow(get.requestDeserialize(request)), context));
      case 'Write':
        return write.responseSerialize(
          await this.local.write(orThrow(write.requestDeserialize(request)), context),
        );
      case 'GetValues':
        return getValues.responseSerialize(
          await this.local.getValues(orThrow(getValues.requestDeserialize(request)), context),
        );
      case 'Remove':
        return remove.responseSerialize(
          await this.local.remove(orThrow(remove.requestDeserialize(request)), context),
        );
      case 'Explain':
        return explain.responseSerialize(
          await this.local.explain(orThrow(explain.requestDeserialize(request)), context),
        );
      case 'Restore': {
        const [history] = orThrow(restore.requestDeserialize(request));
        return restore.responseSerialize([await this.local.restore(history!, context)]);
      }
      default:
        throw unknownMethod(method);
    }
  }

  async *serveStream(
    { method, request, principal }: CustomerCall,
    peer: PeerCallContext,
  ): AsyncIterable<Uint8Array> {
    const context: CallContext = { principal, deadlineMs: peer.deadlineMs, signal: peer.signal };
    if (method === 'Read') {
      const batches = this.local.read(orThrow(read.requestDeserialize(request)), context);
      for await (const batch of batches) yield read.responseSerialize(batch);
    } else if (method === 'Subscribe') {
      const steps = this.local.subscribe(orThrow(subscribe.requestDeserialize(request)), context);
      for await (const step of steps) yield subscribe.responseSerialize(step);
    } else if (method === 'Export') {
      const chunks = this.local.export(orThrow(exporting.requestDeserialize(request)), context);
      for await (const histories of chunks) yield exporting.responseSerialize(histories);
    } else {
      throw unknownMethod(method);
    }
  }

  private call(
    nodeId: string,
    method: string,
    request: Uint8Array,
    { principal, deadlineMs, signal }: CallContext,
  ): Promise<Uint8Array> {
    return this.peers.call(nodeId, method, request, { principal, deadlineMs, signal });
  }

  private stream(
    nodeId: string,
    method: string,
    request: Uint8Array,
    { principal, deadlineMs, signal }: CallContext,
  ): AsyncIterable<Uint8Array> {
    return this.peers.stream(nodeId, method, request, { principal, deadlineMs, signal });
  }
}

function orThrow<Request>(request: Request | RingfoldError): Request {
  if (request instanceof RingfoldError) throw request;
  return request;
}

function unknownMethod(method: string): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    `another node asked for '${method}', which is no call of the customer store`,
  );
}
