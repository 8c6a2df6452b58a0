import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';
import { findingsOf } from '../../../src/cli/status/findings.js';
import { startPostgresOn } from '../../deploy/postgres-host.js';
import { LocalCluster, type LocalNode } from '../../support/local-cluster.js';
import type { NamespaceNetwork, Traffic } from '../../support/network-namespaces.js';
import type { NodeHosts } from '../../support/node-hosts.js';
import { sql } from '../../support/postgres-server.js';
import { NamespaceHosts } from '../raft/faults/namespace-hosts.js';
import { until } from './outage-scene.js';

/** With this many, the bound on a node's load leaves none of three nodes without a partition. */
const PARTITION_COUNT = 7;
const CLIENTS = fileURLToPath(new URL('./client-rounds.mjs', import.meta.url));

/** A line of client-rounds.mjs. */
export interface Round {
  client: number;
  startedAtMs: number;
  endedAtMs: number;
  endsMs: Record<string, number>;
}

/** Nodes and their database on a network that can be cut, with a busy client for each node. It ends with the test. */
export class CutScene {
  readonly cluster: LocalCluster;
  readonly network: NamespaceNetwork;
  readonly #url: string;
  readonly #rounds: Round[] = [];
  #clientErrors = '';
  #haveClientsEnded = false;

  static async start(count: number): Promise<CutScene> {
    const places = await NamespaceHosts.open(count + 1);
    const { network } = places;
    const url = await startPostgresOn(network, places.hostOf(count), { user: 'shop', password: 'secret' });
    const hosts: NodeHosts = {
      reach: (address) => places.reach(address),
      place: async (number) => ({
        args: ['--listen', `${network.addressOf(places.hostOf(number))}:7400`, '--insecure'],
        wrapper: network.wrapper(places.hostOf(number)),
      }),
    };
    const server = network.addressOf(places.hostOf(count));
    const args = ['--postgres', `postgres://shop:secret@${server}/shop?sslmode=disable`];
    const cluster = await LocalCluster.start(count, { hosts, args, partitionCount: PARTITION_COUNT });
    const scene = new CutScene(cluster, network, url);
    await scene.slowestRound(Date.now());
    return scene;
  }

  private constructor(cluster: LocalCluster, network: NamespaceNetwork, url: string) {
    this.cluster = cluster;
    this.network = network;
    this.#url = url;
    const addresses = cluster.nodes.map((node) => node.process.address);
    const clients = network.spawn(undefined, [process.execPath, CLIENTS, ...addresses]);
    onTestFinished(() => void clients.kill('SIGKILL'));
    createInterface(clients.stdout!).on('line', (line) => this.#rounds.push(JSON.parse(line)));
    clients.stderr!.on('data', (text) => {
      this.#clientErrors += text;
    });
    clients.on('close', () => {
      this.#haveClientsEnded = true;
    });
  }

  /** The nodes, the one with the highest id first. That one steps aside if a single link breaks. */
  get nodes(): LocalNode[] {
    return this.cluster.nodes.toSorted((one, other) => (one.nodeId < other.nodeId ? 1 : -1));
  }

  cut(from: LocalNode, to: LocalNode | 'database', more: Partial<Traffic> = {}): void {
    const { hosts } = this.network;
    this.network.cut({
      from: hosts[from.number]!,
      to: hosts.at(to === 'database' ? -1 : to.number)!,
      ...more,
    });
  }

  /** Drops all packets between the node and the others. */
  separate(node: LocalNode, others = this.nodes.filter((other) => other !== node)): void {
    for (const other of others) {
      this.cut(node, other);
      this.cut(other, node);
    }
  }

  /** Waits until each client has done two more rounds, and returns the slowest round since the given time. */
  async slowestRound(sinceMs: number): Promise<Round> {
    const nowMs = Date.now();
    const hasAdvanced = ({ number }: LocalNode) =>
      this.#rounds.filter(({ client, startedAtMs }) => client === number && startedAtMs >= nowMs).length >= 2;
    await until(
      () => this.#haveClientsEnded || this.nodes.every(hasAdvanced),
      () => `progress of the clients ${this.nodes.flatMap((node) => (hasAdvanced(node) ? [] : node.number))}`,
    );
    if (this.#haveClientsEnded) throw new Error(this.#clientErrors);
    const durationOf = ({ startedAtMs, endedAtMs }: Round) => endedAtMs - startedAtMs;
    return this.#rounds
      .filter(({ endedAtMs }) => endedAtMs >= sinceMs)
      .reduce((one, other) => (durationOf(other) > durationOf(one) ? other : one));
  }

  owners(): Promise<{ owner: string | null; term: string }[]> {
    return sql(this.#url, 'select owner, term from ringfold.partitions order by partition');
  }

  async owns({ nodeId }: LocalNode): Promise<boolean> {
    return (await this.owners()).some(({ owner }) => owner === nodeId);
  }

  /** Returns what `status` reports at the node, as `KIND: MESSAGE`. */
  async findingsAt(node: LocalNode, severity = 'problem'): Promise<string[]> {
    return findingsOf(await this.cluster.status(node))
      .filter((finding) => finding.severity === severity)
      .map(({ kind, message }) => `${kind}: ${message}`);
  }

  /** Returns the status codes of `/readyz` and `/readyz?partial`. */
  readiness(node: LocalNode): Promise<number[]> {
    const url = `http://${this.cluster.hosts.reach(node.process.metricsAddress)}/readyz`;
    return Promise.all([url, `${url}?partial`].map(async (one) => (await fetch(one)).status));
  }

  /** Repairs the network, and waits until each node has its share and the clients advance. */
  async heal(): Promise<void> {
    this.network.heal();
    await this.cluster.settled({ isLedAsPlaced: true });
    await this.slowestRound(Date.now());
  }
}
