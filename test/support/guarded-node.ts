import { connect, connectAdmin, type Rights } from '../../src/client/index.js';
import type { StartNodeOptions } from '../../src/embedded.js';
import { run } from './command-line.js';
import type { FakeClient } from './fake-client.js';
import { startRealNode } from './real-node.js';

export type GuardedNode = Awaited<ReturnType<typeof startGuardedNode>>;

/** A real node with the account `root`, which has every right. `stop` also closes the clients that it has made. */
export async function startGuardedNode(options: StartNodeOptions = {}) {
  const node = await startRealNode({ partitions: 2, ...options });
  const opened: { close(): Promise<void> }[] = [];
  const kept = <Opened extends (typeof opened)[number]>(one: Opened) => {
    opened.push(one);
    return one;
  };
  const clientWith = (token: string, query = '') =>
    kept(connect(`ringfold://${token}@${node.address}${query}`));
  const adminWith = (token: string) => kept(connectAdmin({ address: node.controlAddress, token }));
  const all = ['*'];
  const rights = { operate: true, read: all, append: all, remove: all, consumers: all };
  const rootToken = (await adminWith('').access.grant('root', rights)).token!;
  const { access } = adminWith(rootToken);
  return {
    node,
    rootToken,
    access,
    clientWith,
    adminWith,
    root: clientWith(rootToken),
    grant: async (name: string, granted: Partial<Rights>) => (await access.grant(name, granted)).token!,
    command: (token: string, words: readonly string[], stdin?: string) =>
      run(words, {
        stdin,
        client: clientWith(token) as unknown as FakeClient,
        adminAt: () => adminWith(token),
      }),
    async stop() {
      await Promise.all(opened.map((one) => one.close()));
      await node.stop();
    },
  };
}
