import { connect } from '../../src/client/index.js';
import type { Client } from '../../src/client/types.js';
import type { CustomerState } from '../../src/core/shop/customer-state.js';
import type { RunningNode } from '../../src/embedded.js';
import { byAddress, type ClientByAddress, customerIdOf } from '../support/customer-ids.js';
import { runAt } from '../support/real-node.js';

/** Imports texts into a node through the command line, and looks at the result. */
export class ImportedFiles {
  readonly client: Client;
  readonly byAddress: ClientByAddress;
  readonly #node: RunningNode;

  constructor(node: RunningNode) {
    this.#node = node;
    this.client = connect({ address: node.address });
    this.byAddress = byAddress(this.client);
  }

  /** @returns the JSON summary, with the exit code and everything that was printed */
  async import(lines: readonly string[], ...words: string[]) {
    const stdin = `${lines.join('\n')}\n`;
    const { exitCode, stdout, stderr } = await runAt(this.#node, ['import', '-', '--json', ...words], {
      stdin,
    });
    return { ...JSON.parse(stdout || '{}'), exitCode, printed: stdout + stderr };
  }

  async state(customerId: string): Promise<CustomerState> {
    const lookup = await this.byAddress.get<CustomerState>(customerId);
    if (lookup.status !== 'found') throw new Error(`${customerId} is ${lookup.status}`);
    return lookup.state;
  }

  async customerIds(): Promise<string[]> {
    return (await this.client.list().toArray()).map(({ customerId }) => customerId).sort();
  }

  idOf(who: string): Promise<string> {
    return customerIdOf(this.client, who);
  }

  async close(): Promise<void> {
    await this.client.close();
    await this.#node.stop();
  }
}
