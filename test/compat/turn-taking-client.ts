import type { Client } from '../../src/client/index.js';

/** One client that has each call made by the next of several, which may be of different versions. */
export function turnTakingClient(clients: readonly Client[]): Client {
  let turn = 0;
  return new Proxy({} as Client, {
    get(_, name: keyof Client) {
      return (...args: unknown[]) => {
        const client = clients[turn++ % clients.length]!;
        return (client[name] as (...args: unknown[]) => unknown)(...args);
      };
    },
  });
}
