import { connect } from '../../src/client/index.js';
import { type RunningNode, type StartNodeOptions, startNode } from '../../src/embedded.js';
import { type CommandLineResult, run } from './command-line.js';
import type { FakeClient } from './fake-client.js';
import { silentLogger } from './open-node.js';

const ANY_PORT = '127.0.0.1:0';

/** A whole node in this process, at free ports. Its data is in memory, unless `postgres` is given. */
export function startRealNode(options: StartNodeOptions = {}): Promise<RunningNode> {
  return startNode({
    ephemeral: options.postgres === undefined,
    listen: ANY_PORT,
    controlListen: ANY_PORT,
    peerListen: ANY_PORT,
    gossipListen: ANY_PORT,
    metricsListen: ANY_PORT,
    logger: silentLogger,
    // The log must not depend on the speed of the machine.
    slowMs: 86_400_000,
    ...options,
  });
}

/** Runs a command line against a node, in this process: `runAt(node, ['get', 'alice'])`. */
export function runAt(
  node: Pick<RunningNode, 'address'>,
  words: readonly string[],
  options: Parameters<typeof run>[1] = {},
): Promise<CommandLineResult> {
  return run(words, { ...options, client: connect({ address: node.address }) as unknown as FakeClient });
}
