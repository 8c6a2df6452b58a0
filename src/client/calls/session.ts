import { decodeSessionToken } from '../../codec/session-token.js';
import { invalid } from '../check-arguments.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import type {
  AppendOptions,
  AppendResult,
  Client,
  Decide,
  GetOptions,
  Lookup,
  NewEvent,
  ReadOptions,
  RecordedEvent,
  Session,
  UpdateOptions,
} from '../types.js';
import { CustomerValues } from './customer-values.js';

interface Position {
  readonly token: string;
  readonly generation: number;
  readonly index: number;
}

/** Remembers the last position written or read in each partition, and requires replicas to have reached it. */
export class ClientSession implements Session {
  private readonly client: Client;
  private readonly nodes: ClusterConnections;
  /**
   * The last position seen, by the partition's number when the cluster was founded. After a split, a token from another
   * part of that partition sends the read to the leader.
   */
  private readonly positions = new Map<number, Position>();
  private clusterId: string | undefined;
  /** A restored cluster has replaced the first one. It has other partitions, so all positions are void. */
  private hasChangedCluster = false;
  readonly values: CustomerValues;

  /** @param deadlineMs the default for calls that set none */
  constructor(client: Client, nodes: ClusterConnections, deadlineMs: number) {
    this.client = client;
    this.nodes = nodes;
    this.values = new CustomerValues(nodes, deadlineMs, this);
  }

  async append(
    customerId: string,
    events: NewEvent | readonly NewEvent[],
    options?: AppendOptions,
  ): Promise<AppendResult> {
    const result = await this.client.append(customerId, events, options);
    this.record(result.sessionToken);
    return result;
  }

  async get<State = unknown>(customerId: string, options: GetOptions = {}): Promise<Lookup<State>> {
    checkNoFreshness(options);
    const found = await this.client.get<State>(customerId, { ...options, ...this.freshness(customerId) });
    this.record(found.sessionToken);
    return found;
  }

  read(customerId: string, options: ReadOptions = {}): AsyncIterable<RecordedEvent> {
    checkNoFreshness(options);
    return this.client.read(customerId, { ...options, ...this.freshness(customerId) });
  }

  async update<State = unknown>(
    customerId: string,
    decide: Decide<State>,
    options?: UpdateOptions,
  ): Promise<AppendResult | undefined> {
    const result = await this.client.update(customerId, decide, options);
    if (result !== undefined) this.record(result.sessionToken);
    return result;
  }

  /** While the customer's partition is unknown, only a linearizable read is certain to be fresh enough. */
  freshness(customerId: string): Pick<GetOptions, 'consistency' | 'sessionToken'> {
    const partition = this.nodes.partitionOf(customerId)?.partition;
    if (partition === undefined || this.hasChangedCluster) return { consistency: 'linearizable' };
    const position = this.positions.get(partition);
    // The session has not seen this partition yet, so any replica is fresh enough.
    if (position === undefined) return { consistency: 'eventual' };
    return { consistency: 'session', sessionToken: position.token };
  }

  record(token: string): void {
    const { clusterId, partition, generation, index } = decodeSessionToken(token);
    this.clusterId ??= clusterId;
    this.hasChangedCluster ||= clusterId !== this.clusterId;
    const known = this.positions.get(partition);
    if (known !== undefined && known.generation === generation && known.index >= index) return;
    this.positions.set(partition, { token, generation, index });
  }
}

/**
 * Refuses `consistency` and `sessionToken`. The types forbid them, but in plain JavaScript they would be silently
 * ignored.
 * @throws INVALID_ARGUMENT
 */
function checkNoFreshness(options: Pick<GetOptions, 'consistency' | 'sessionToken'>): void {
  if (options?.consistency === undefined && options?.sessionToken === undefined) return;
  throw invalid('a session says itself how fresh its reads are: leave out consistency and sessionToken');
}
