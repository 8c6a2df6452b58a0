import { onTestFinished } from 'vitest';
import { systemClock } from '../../../../src/adapters/system-clock.js';
import { connect } from '../../../../src/client/index.js';
import type { CallContext } from '../../../../src/core/customer-store.js';
import { RingfoldError } from '../../../../src/core/errors.js';
import { builtInModel } from '../../../../src/core/shop/built-in-model.js';
import { startGrpcServer } from '../../../../src/server/grpc/grpc-server.js';
import { run } from '../../../support/command-line.js';
import type { FakeClient } from '../../../support/fake-client.js';
import { anyCall, openTestNode, silentLogger } from '../../../support/open-node.js';

export type FailingNode = Awaited<ReturnType<typeof openFailingNode>>;

export interface Writer {
  readonly context: CallContext;
  /** The writes that the features have tried for this caller. */
  triedCount: number;
  hasFailed: boolean;
}

/** Opens a node until the test ends. The writes of its features can fail for chosen callers. */
export async function openFailingNode() {
  const node = await openTestNode({ model: builtInModel, settings: { partitions: 2, deriveIntervalMs: 10 } });
  const server = await startGrpcServer({
    listen: '127.0.0.1:0',
    logger: silentLogger,
    clock: systemClock,
    dispatcher: node.dispatcher({ access: undefined, meters: undefined }),
    catalog: node.engine.catalog,
  });
  onTestFinished(async () => {
    await server.close(0);
    await node.close();
  });
  await node.start({ client: server.address, control: '127.0.0.1:2' });
  const refusals = new Map<string, () => boolean>();
  for (const name of ['append', 'write', 'remove', 'redact'] as const) {
    const call = node.ownCalls[name] as (request: unknown, context: CallContext) => unknown;
    Object.assign(node.ownCalls, {
      [name]: (request: unknown, context: CallContext) =>
        refusals.get(context.principal)?.()
          ? Promise.reject(new RingfoldError('UNAVAILABLE', 'the writer has failed'))
          : call(request, context),
    });
  }
  return {
    node,
    /** Returns a caller whose write after `writeCount` others fails. If it is killed, all later ones fail too. */
    writer(writeCount = Number.POSITIVE_INFINITY, isKilled = true): Writer {
      const principal = `writer-${refusals.size}`;
      const writer = { context: { ...anyCall, principal }, triedCount: 0, hasFailed: false };
      refusals.set(principal, () => {
        const fails = writer.triedCount++ === writeCount || (isKilled && writer.hasFailed);
        writer.hasFailed ||= fails;
        return fails;
      });
      return writer;
    },
    async sql<Row>(query: string): Promise<Row[]> {
      const client = connect({ address: server.address }) as unknown as FakeClient;
      const { stdout, stderr, exitCode } = await run(['sql', query, '--json'], { client });
      if (exitCode !== 0) throw new Error(stderr);
      return stdout.split('\n').flatMap((line) => (line === '' ? [] : JSON.parse(line)));
    },
  };
}
