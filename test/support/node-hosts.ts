import { freeAddress } from '../../bench/free-ports.js';

/** Where the nodes of a cluster run, and how this process reaches them. */
export interface NodeHosts {
  /** Called before each start of a node. @param number of the node, from 0 */
  place(number: number, directory: string): Promise<NodePlace>;
  /** An address that a node says it has, as this process reaches it. */
  reach(address: string): string;
}

export interface NodePlace {
  /** Flags that say where it listens. */
  args: readonly string[];
  /** What its command is started through. */
  wrapper: readonly string[];
}

/** A node's other ports follow the one in `--listen`. */
const PORTS_PER_NODE = 8;

/** All on this machine. */
export const ON_LOOPBACK: NodeHosts = {
  place: async () => ({ args: ['--listen', await freeAddress(PORTS_PER_NODE)], wrapper: [] }),
  reach: (address) => address,
};
