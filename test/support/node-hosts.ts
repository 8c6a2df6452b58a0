import { createServer } from 'node:net';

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

/** All on this machine. */
export const ON_LOOPBACK: NodeHosts = {
  place: async () => ({ args: ['--listen', `127.0.0.1:${await freePortBlock()}`], wrapper: [] }),
  reach: (address) => address,
};

/** The blocks lie below the ports that the system hands out, so no other test takes them while their node is down. */
const FIRST_PORT = 20_000;
const BLOCK_PORTS = 8;
const BLOCKS_PER_WORKER = 256;
const WORKERS_MAX = 4;
let blockCount = process.pid;

/** Returns the first of the ports in a row that a node takes. */
async function freePortBlock(): Promise<number> {
  const firstBlock = (Number(process.env.VITEST_POOL_ID ?? 0) % WORKERS_MAX) * BLOCKS_PER_WORKER;
  for (let attempt = 0; attempt < BLOCKS_PER_WORKER; attempt++) {
    const first = FIRST_PORT + BLOCK_PORTS * (firstBlock + (blockCount++ % BLOCKS_PER_WORKER));
    const ports = Array.from({ length: BLOCK_PORTS }, (_, at) => first + at);
    if ((await Promise.all(ports.map(isFree))).every(Boolean)) return first;
  }
  throw new Error(`no ${BLOCK_PORTS} ports in a row are free from ${FIRST_PORT} on`);
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
