import type { AdminClient } from '../../client/admin-types.js';
import { RingfoldError } from '../../core/errors.js';
import type { Session } from '../../tools/terminal/session.js';
import { type DrainConfirmation, drainConfirmation } from '../drain-confirmation.js';
import type { ConnectAdmin } from '../program-dependencies.js';
import { askClusterStatus } from '../status/cluster-status.js';
import { type ClusterReport, reportOf } from './cluster-report.js';
import type { LocalCluster } from './local-cluster.js';

/** The deadline for each node. It is short, because a running node answers at once. */
const READ_DEADLINE_MS = 1_500;
/** A drain may have to wait for an election. */
const DRAIN_DEADLINE_MS = 8_000;

/** Makes an operator's calls to a local cluster, through whichever node answers. */
export class ClusterControl {
  readonly #session: Session;
  readonly #connectAdmin: ConnectAdmin;
  readonly #cluster: LocalCluster;

  constructor(session: Session, connectAdmin: ConnectAdmin, cluster: LocalCluster) {
    this.#session = session;
    this.#connectAdmin = connectAdmin;
    this.#cluster = cluster;
  }

  /** @throws INVALID_ARGUMENT for unusable options, such as TLS files */
  async poll(): Promise<ClusterReport> {
    // Taken before the calls, or a node that answers and then dies would seem to be restarted by hand.
    const { nodes } = this.#cluster;
    try {
      const status = await this.#atAnyNode((admin) =>
        askClusterStatus({
          admin,
          connect: (address) => this.#connect(address),
          callOptions: this.#readOptions,
        }),
      );
      // On PostgreSQL, a node is not removed for good: it returns under a new id.
      if (!this.#isOnDatabase) this.#cluster.recordMembers(status.members.map(({ member }) => member));
      return reportOf(nodes, status);
    } catch (thrown) {
      if (RingfoldError.from(thrown).code === 'INVALID_ARGUMENT') throw thrown;
      return reportOf(nodes, needsToken(thrown) ? 'refused' : undefined);
    }
  }

  /** Returns what to ask before a drain, or undefined on PostgreSQL, which refuses the drain. */
  async confirmationOf(nodeId: string): Promise<DrainConfirmation | undefined> {
    if (this.#isOnDatabase) return undefined;
    const list = await this.#atAnyNode((admin) => admin.listMembers(this.#readOptions));
    const member = list.members.find((one) => one.nodeId === nodeId);
    if (member === undefined)
      throw new RingfoldError('INVALID_ARGUMENT', 'it has not joined the cluster yet');
    return await this.#atAnyNode((admin) => drainConfirmation(member, list, admin, this.#readOptions));
  }

  async drain(nodeId: string): Promise<void> {
    // Only one node gets the call. Without a majority, each would use up the deadline.
    const address = await this.#atAnyNode((admin, at) => admin.listMembers(this.#readOptions).then(() => at));
    await this.#at(address, (admin) =>
      admin.drain(nodeId, { ...this.#readOptions, deadlineMs: DRAIN_DEADLINE_MS }),
    );
  }

  get #isOnDatabase(): boolean {
    return this.#cluster.nodes.some(({ announced }) => announced?.database !== undefined);
  }

  get #readOptions() {
    return { signal: this.#session.stopped, deadlineMs: READ_DEADLINE_MS };
  }

  async #atAnyNode<Result>(call: (admin: AdminClient, address: string) => Promise<Result>): Promise<Result> {
    for (const { controlAddress } of this.#cluster.serving) {
      try {
        return await this.#at(controlAddress, (admin) => call(admin, controlAddress));
      } catch (thrown) {
        const { code } = RingfoldError.from(thrown);
        if (code === 'INVALID_ARGUMENT' || this.#session.stopped.aborted || needsToken(thrown)) throw thrown;
        // The node may be joining, stopping or gone. Ask the next one.
      }
    }
    throw new RingfoldError('UNAVAILABLE', 'no node answers');
  }

  async #at<Result>(address: string, call: (admin: AdminClient) => Promise<Result>): Promise<Result> {
    const admin = await this.#connect(address);
    try {
      return await call(admin);
    } finally {
      await admin.close();
    }
  }

  async #connect(address: string): Promise<AdminClient> {
    return await this.#connectAdmin(await this.#session.connectOptions(address));
  }
}

export function needsToken(thrown: unknown): boolean {
  const { code } = RingfoldError.from(thrown);
  return code === 'UNAUTHENTICATED' || code === 'PERMISSION_DENIED';
}
