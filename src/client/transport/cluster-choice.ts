/**
 * Keeps a client with one cluster. Every call names the cluster in a header, and nodes of other clusters refuse it
 * unread. So nothing reaches a wrong cluster, however late the client notices that an address has changed hands.
 *
 * With several addresses, the first calls wait for a survey of all of them. With one, they wait for the routes.
 * Either shows the cluster and its feature level, so no call reaches a cluster that is too old. A refusal causes a new
 * survey, by which the client follows a restored cluster.
 */
import { CallCredentials, Metadata, status } from '@grpc/grpc-js';
import { CLUSTER_HEADER } from '../../api/customer-store-service.js';
import { RingfoldError } from '../../core/errors.js';
import type { RouteUpdate } from '../../core/routes.js';
import { formatHostPort, parseHostPort } from '../../lib/network/host-port.js';
import { oldClusterError, oldNodeError } from '../old-cluster.js';
import { type Survey, surveyClusters } from './cluster-survey.js';
import { type ClusterGuard, Connection } from './connection.js';
import type { RouteTable } from './route-table.js';
import type { Target } from './target.js';

/** No cluster has this id, so every node refuses a call that names it. */
const NO_CLUSTER = 'none';
/** The least time between two surveys that refusals cause. */
const SURVEY_PAUSE_MS = 250;
/** A choice that at most half of the given addresses support is checked again at this interval. */
const RECHECK_MS = 5_000;
/** The most discovered nodes that a survey asks, besides the given addresses. */
const MEMBERS_ASKED_MAX = 8;

type Nodes = Pick<Target, 'seeds' | 'headers' | 'credentials' | 'discover'>;

export interface Choice {
  /** The addresses that have answered for the chosen cluster. There is at least one. */
  readonly own: readonly string[];
  readonly foreign: readonly string[];
  /** The client has used another cluster before. */
  readonly isChange: boolean;
}

export class ClusterChoice implements ClusterGuard {
  readonly #target: Nodes;
  readonly #seeds: ReadonlySet<string>;
  readonly #table: RouteTable;
  readonly #onChoice: (choice: Choice) => void;
  /** Undefined until the first choice. Empty if the nodes are too old to name their cluster. */
  #clusterId: string | undefined;
  /** The last cluster in which a node has reported a level that this client supports. */
  #supportedClusterId: string | undefined;
  #last: Survey | undefined;
  #surveyedAtMs = Number.NEGATIVE_INFINITY;
  #surveying: Promise<void> | undefined;
  #asked: Connection[] = [];
  #isDoubtful = false;
  #isClosed = false;
  #endWait = () => {};
  /** Resolves when the only address has answered the first request for its routes. Undefined afterwards. */
  #firstRoutes: Promise<void> | undefined = new Promise((resolve) => {
    this.#endWait = resolve;
  });
  /** The headers of every call. */
  readonly headers: Metadata;
  tooOld: RingfoldError | undefined;

  constructor(target: Nodes, table: RouteTable, onChoice: (choice: Choice) => void) {
    this.#target = target;
    this.#seeds = new Set(target.seeds.map(formatHostPort));
    this.#table = table;
    this.#onChoice = onChoice;
    this.headers = target.headers();
  }

  get isMade(): boolean {
    return this.#clusterId !== undefined;
  }

  /**
   * Takes the cluster from a complete route update, unless one is chosen.
   * @throws `tooOld`, so that the routes are asked for again until a node reports a supported level
   */
  learn({ clusterId, featureLevel = 0 }: RouteUpdate): void {
    this.#checkLevel(clusterId, featureLevel);
    this.stopWaiting();
    if (this.tooOld !== undefined) throw this.tooOld;
    if (!this.#clusterId) this.#choose(clusterId);
  }

  /** Lets the first calls go, also if the node has refused its routes. The calls then get answers of their own. */
  stopWaiting(): void {
    this.#endWait();
    this.#firstRoutes = undefined;
  }

  hold(isForRoutes: boolean): CallCredentials | undefined {
    const isAlone = this.#seeds.size === 1;
    if (this.isMade || (isAlone && isForRoutes)) return undefined;
    const known = isAlone ? this.#firstRoutes : this.#survey();
    if (known === undefined) return undefined;
    // gRPC sends nothing of a call before its credentials are ready, and still applies its deadline and cancellation.
    return CallCredentials.createFromMetadataGenerator((_, proceed) => {
      void known.then(() => {
        // The retry of the call then fails with the reason.
        if (this.tooOld !== undefined && !isForRoutes)
          return proceed(Object.assign(new Error(this.tooOld.message), { code: status.UNAVAILABLE }));
        const named = new Metadata();
        if (!isAlone && this.#clusterId !== '') named.set(CLUSTER_HEADER, this.#clusterId ?? NO_CLUSTER);
        proceed(null, named);
      });
    });
  }

  recordRefusal(address: string, refusal: RingfoldError): RingfoldError {
    if (!this.#seeds.has(address)) return refusal;
    if (this.isMade) this.#surveyAfter(SURVEY_PAUSE_MS);
    const reason = this.#last?.outcome ?? this.#last?.failures.get(address);
    if (!(reason instanceof RingfoldError)) return refusal;
    // An empty store shows other machines no routes. Its refusal must not end the subscriptions and consumers.
    if (this.isMade && reason.details.hasNoAccounts !== undefined) {
      const message =
        `${address} now belongs to a cluster without accounts, and not to this client's cluster ${this.#clusterId}. ` +
        'Start the node with its former data, or restore a backup into it';
      return new RingfoldError('UNAVAILABLE', message, {
        details: { reason: 'otherCluster', ...refusal.details },
      });
    }
    return new RingfoldError(reason.code, reason.message, {
      details: { ...reason.details, ...refusal.details },
    });
  }

  /** Called periodically while the client is in use. */
  poll(): void {
    if (this.#isDoubtful) this.#surveyAfter(RECHECK_MS);
  }

  close(): void {
    this.#isClosed = true;
    for (const connection of this.#asked) connection.close();
  }

  #surveyAfter(pauseMs: number): void {
    if (performance.now() - this.#surveyedAtMs >= pauseMs) void this.#survey();
  }

  #survey(): Promise<void> {
    if (this.#isClosed) return Promise.resolve();
    this.#surveying ??= surveyClusters(this.#connect(), this.#clusterId ?? '').then((survey) => {
      for (const connection of this.#asked.splice(0)) connection.close();
      this.#surveying = undefined;
      this.#surveyedAtMs = performance.now();
      if (!this.#isClosed) this.#apply(survey);
    });
    return this.#surveying;
  }

  /** A survey has its own connections, because the pool closes slow ones as soon as any node is connected. */
  #connect(): Connection[] {
    const { credentials, headers, discover } = this.#target;
    const members = discover ? this.#table.nodeAddresses.slice(0, MEMBERS_ASKED_MAX) : [];
    this.#asked = [...new Set([...this.#seeds, ...members])].flatMap((address) => {
      const node = parseHostPort(address);
      // A discovered address may lead anywhere from here, so it can vote only for the known cluster.
      const sent = this.#seeds.has(address) ? headers : () => this.headers;
      return node === undefined ? [] : new Connection(node, credentials, undefined, sent);
    });
    return this.#asked;
  }

  #apply(survey: Survey): void {
    const { outcome, answers } = survey;
    const wasRefused = this.#last?.outcome instanceof RingfoldError;
    this.#last = survey;
    if (outcome === undefined) return;
    if (outcome instanceof RingfoldError) {
      // Subscriptions and consumers retry for ever, so only a warning can tell why they wait.
      if (this.isMade && !wasRefused)
        process.emitWarning(outcome.message, { code: 'RINGFOLD_OTHER_CLUSTER' });
      return;
    }
    const isChange = Boolean(this.#clusterId) && outcome !== this.#clusterId;
    this.#choose(outcome);
    const isOwn = (address: string) => [outcome, ''].includes(answers.get(address)!.clusterId);
    const own = [...answers.keys()].filter(isOwn);
    const foreign = [...answers.keys()].filter((address) => !isOwn(address));
    this.#checkLevel(outcome, Math.max(...own.map((address) => answers.get(address)!.featureLevel ?? 0)));
    this.#isDoubtful = 2 * own.length <= this.#seeds.size;
    this.#onChoice({ own, foreign, isChange });
  }

  #checkLevel(clusterId: string, featureLevel: number): void {
    this.tooOld = oldClusterError(featureLevel);
    if (this.tooOld === undefined) this.#supportedClusterId = clusterId;
    // A level is never lowered, so only this node is behind. Calls are retried until the routes come from another one.
    else if (clusterId === this.#supportedClusterId) this.tooOld = oldNodeError(featureLevel);
  }

  #choose(clusterId: string): void {
    this.#clusterId = clusterId;
    if (clusterId === '') this.headers.remove(CLUSTER_HEADER);
    else this.headers.set(CLUSTER_HEADER, clusterId);
  }
}
