import { createServer } from 'node:net';

/**
 * The ports lie below the range that the system hands out for port 0 and for outgoing connections. Otherwise another
 * process could get one before its server starts, or while the server restarts. Each test worker has its own share.
 */
const FIRST_PORT = 20_000;
const PORTS_PER_WORKER = 2048;
const WORKERS_MAX = 4;

/** Processes start at different ports, so that two runs on one machine seldom meet. */
let nextOffset = (process.pid * 8) % PORTS_PER_WORKER;

/** Returns consecutive ports of 127.0.0.1, for a server that cannot choose its port or must get the same one again. */
export async function freePorts(count: number): Promise<number[]> {
  const base = FIRST_PORT + (Number(process.env.VITEST_POOL_ID ?? 0) % WORKERS_MAX) * PORTS_PER_WORKER;
  for (let tried = 0; tried < PORTS_PER_WORKER; tried += count) {
    if (nextOffset + count > PORTS_PER_WORKER) nextOffset = 0;
    const ports = Array.from({ length: count }, () => base + nextOffset++);
    if ((await Promise.all(ports.map(isFree))).every(Boolean)) return ports;
  }
  throw new Error(`no ${count} consecutive ports are free between ${base} and ${base + PORTS_PER_WORKER}`);
}

/** Returns `127.0.0.1:PORT`. The next `portCount - 1` ports are free too. */
export async function freeAddress(portCount = 1): Promise<string> {
  return `127.0.0.1:${(await freePorts(portCount))[0]}`;
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
