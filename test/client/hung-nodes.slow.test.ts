import { describe, expect, it, onTestFinished } from 'vitest';
import { type Client, connect } from '../../src/client/index.js';
import { collect } from '../support/collect.js';
import { startRealNode } from '../support/real-node.js';
import { TcpProxy } from '../support/tcp-proxy.js';

const noted = { type: 'note-added', data: { text: 'x' } };

const CALLS: Record<string, (client: Client) => Promise<unknown>> = {
  'a lookup': (client) => client.get('ada'),
  'an append': (client) => client.append('ada', noted),
  'reading events': (client) => collect(client.read('ada')),
  'a search for one key': (client) => client.find('email', 'ada@example.com').toArray(),
  'a search for a prefix': (client) => client.find('email', { prefix: 'a' }).toArray(),
  'a removal': (client) => client.remove('nobody'),
};

/** Three ways to one node. A way that stalls looks like a stopped process: it connects, and nothing comes back. */
async function threeAddresses(): Promise<TcpProxy[]> {
  const node = await startRealNode({ partitions: 1 });
  const proxies = await Promise.all([1, 2, 3].map(() => TcpProxy.open(() => node.address)));
  onTestFinished(async () => {
    await Promise.all(proxies.map((proxy) => proxy.close()));
    await node.stop();
  });
  return proxies;
}

describe('a client that does not discover, and whose node hangs', () => {
  it('makes every kind of call at another address', async () => {
    const proxies = await threeAddresses();
    const addresses = proxies.map(({ address }) => address);
    const clients = Object.values(CALLS).map(() => connect({ addresses, discover: false }));
    onTestFinished(async () => void (await Promise.all(clients.map((client) => client.close()))));
    for (const client of clients) await client.append('ada', noted);
    const used = proxies.filter(({ connectionCount }) => connectionCount > 0);
    proxies[0]!.stall();
    expect(used).toContain(proxies[0]);
    await Promise.all(Object.values(CALLS).map((call, at) => call(clients[at]!)));
    // The append may have been sent twice.
    expect(await clients[0]!.get('ada')).toMatchObject({ revision: BigInt(clients.length) });
  });

  it('goes on when the second node hangs too', async () => {
    const proxies = await threeAddresses();
    await using client = connect({ addresses: proxies.map(({ address }) => address), discover: false });
    await client.append('ada', noted);
    for (const proxy of proxies.slice(0, 2)) {
      proxy.stall();
      await client.append('ada', noted);
    }
    expect(await client.get('ada')).toMatchObject({ revision: 2n });
  });
});
