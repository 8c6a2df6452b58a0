import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildMutated } from '../../../mutants/mutated-build.js';
import { ORDERED_NODE } from '../../../mutants/ordered-node.js';
import type { LocalNode } from '../../../support/local-cluster.js';
import type { NodeHosts, NodePlace } from '../../../support/node-hosts.js';
import { temporaryDirectory } from '../../../support/temporary-directory.js';
import { waitUntil } from '../../../support/wait-until.js';

const PRELOAD = fileURLToPath(new URL('./node-preload.mjs', import.meta.url));
const START_BUILD = fileURLToPath(new URL('../../../support/start-build.mjs', import.meta.url));

/** node-preload.mjs describes the orders. */
export type NodeOrder =
  | { readonly crashAt: string; readonly count: number }
  | { readonly clockMs: number }
  | { readonly bug: string };

/** Nodes whose processes take orders from a test, such as to crash at a certain place. Other hosts run them. */
export class OrderedHosts implements NodeHosts {
  private readonly hosts: NodeHosts;
  private readonly directory: string;
  private readonly main: string;

  static async open(hosts: NodeHosts): Promise<OrderedHosts> {
    const build = await buildMutated(['src/main.ts'], [ORDERED_NODE]);
    return new OrderedHosts(hosts, await temporaryDirectory(), join(build, 'main.js'));
  }

  private constructor(hosts: NodeHosts, directory: string, main: string) {
    this.hosts = hosts;
    this.directory = directory;
    this.main = main;
  }

  async place(number: number, directory: string): Promise<NodePlace> {
    const { args, wrapper } = await this.hosts.place(number, directory);
    const variables = [
      `NODE_OPTIONS=${process.env.NODE_OPTIONS} --import=${PRELOAD}`,
      `RINGFOLD_TEST_ORDERS=${this.fileOf(number)}`,
    ];
    return { args, wrapper: [...wrapper, 'env', ...variables, process.execPath, START_BUILD, this.main] };
  }

  reach(address: string): string {
    return this.hosts.reach(address);
  }

  /** Gives an order to the running process, and waits until it has taken it. */
  async order(node: LocalNode, order: NodeOrder): Promise<void> {
    this.orderNext(node, order);
    process.kill(node.process.pid, 'SIGUSR2');
    await waitUntil(() => this.saidBy(node).includes('ordered'), 'the node has taken its order');
    this.withdraw(node);
  }

  /** Gives an order to the node's next processes, until it is withdrawn. */
  orderNext(node: LocalNode, order: NodeOrder): void {
    rmSync(this.saidFileOf(node), { force: true });
    writeFileSync(this.fileOf(node.number), JSON.stringify(order));
  }

  /** Processes that start from now on get no order. */
  withdraw(node: LocalNode): void {
    rmSync(this.fileOf(node.number), { force: true });
  }

  /** Returns what the node has reported since its last order. */
  saidBy(node: LocalNode): string {
    const file = this.saidFileOf(node);
    return existsSync(file) ? readFileSync(file, 'utf8') : '';
  }

  /** Resolves when its process has reached the place where it was ordered to crash. */
  async hasCrashed(node: LocalNode): Promise<void> {
    await waitUntil(() => this.saidBy(node).includes('crash at'), 'the node crashes where it was ordered to');
  }

  private fileOf(number: number): string {
    return join(this.directory, `orders-${number}`);
  }

  private saidFileOf({ number }: LocalNode): string {
    return `${this.fileOf(number)}.said`;
  }
}
