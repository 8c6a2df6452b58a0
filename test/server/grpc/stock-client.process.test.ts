import { execFile } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { lacks, NEWEST_PYTHON } from '../../clients/python.js';
import { codeBlocks, ROOT } from '../../docs/markdown.js';
import { collect } from '../../support/collect.js';
import { LocalCluster } from '../../support/local-cluster.js';
import { hasProgram } from '../../support/not-tested.js';
import { TcpProxy } from '../../support/tcp-proxy.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { times } from '../../support/thorough.js';
import { waitUntil } from '../../support/wait-until.js';

const RESUME_SECONDS_MAX = 15;
const run = promisify(execFile);

interface LoadResult {
  texts: string[];
  slowestCallSeconds: number;
  subscribers: { texts: string[]; breaks: string[]; longestGapSeconds: number }[];
}

/** Starts the program beside the published configuration and the guide's `connect.py`. */
async function startClient(scenario: string, addresses: readonly string[]) {
  const cwd = await temporaryDirectory();
  const guide = codeBlocks('docs/guides/use-grpc.md');
  writeFileSync(join(cwd, 'connect.py'), guide.find(({ language }) => language === 'python')!.text);
  cpSync(join(ROOT, 'proto/grpc-service-config.json'), join(cwd, 'grpc-service-config.json'));
  cpSync(join(import.meta.dirname, 'stock-client.py'), join(cwd, 'main.py'));
  await run('protoc', ['-I', join(ROOT, 'proto'), '--python_out=.', 'ringfold/v1/customer_store.proto'], {
    cwd,
  });
  const ended = run(NEWEST_PYTHON, ['main.py', scenario, ...addresses], { cwd });
  onTestFinished(() => void ended.child.kill());
  let log = '';
  ended.child.stderr!.on('data', (text) => (log += text));
  const result = ended.then(({ stdout }) => JSON.parse(stdout));
  const storedCount = () => log.split('stored').length;
  return {
    result,
    stop: () => ended.child.stdin!.end(),
    async stores(count: number) {
      const goal = storedCount() + count;
      await Promise.race([
        result,
        waitUntil(() => storedCount() >= goal, 'the client has stored more notes'),
      ]);
    },
  };
}

describe.runIf(!lacks(NEWEST_PYTHON, 'grpc', 'google.protobuf') && hasProgram('protoc'))(
  'the newest grpcio, with the published configuration,',
  () => {
    const victims = (['SIGKILL', 'SIGSTOP'] as const).flatMap((signal) =>
      [0, 1, 2].slice(0, times(1, 3)).map((at) => [signal, at] as const),
    );

    it.for(victims)(
      'loses and doubles nothing through a %s of node %i',
      async ([signal, at], { annotate }) => {
        const cluster = await LocalCluster.start(3);
        await cluster.settled({ isLedAsPlaced: true });
        const victim = cluster.nodes[at]!;
        const client = await startClient(
          'load',
          cluster.nodes.map(({ process }) => process.address),
        );
        await client.stores(50);
        if (signal === 'SIGKILL') await victim.kill();
        else process.kill(victim.process.pid, signal);
        await client.stores(200);
        if (signal === 'SIGSTOP') {
          // The node now reads the attempts that gRPC has given up.
          process.kill(victim.process.pid, 'SIGCONT');
          await cluster.settled();
        }
        client.stop();

        const { texts, slowestCallSeconds, subscribers }: LoadResult = await client.result;
        const gaps = subscribers.map(({ longestGapSeconds }) => longestGapSeconds);
        await annotate(
          `slowest call ${slowestCallSeconds.toFixed(1)} s; gaps ${gaps.map((gap) => gap.toFixed(1))} s`,
        );
        // Each node has one subscription, and only the victim's breaks.
        expect(subscribers.flatMap(({ breaks }) => breaks)).toEqual(['UNAVAILABLE']);
        for (const subscriber of subscribers) expect(subscriber.texts).toEqual(texts);
        expect(Math.max(...gaps)).toBeLessThan(RESUME_SECONDS_MAX);
      },
    );

    it('gets an error in place of a second copy, if an append without an id loses its answer', async () => {
      const [node] = (await LocalCluster.start(1)).nodes;
      const proxy = await TcpProxy.open(() => node!.process.address);
      onTestFinished(() => proxy.close());
      void proxy.silenceAt('"unanswered"', 0);
      const client = await startClient('without-id', [proxy.address]);
      expect(await client.result).toMatch(/^INVALID_ARGUMENT gRPC has retried this write/);
      expect(await collect(node!.client.read('ada'))).toHaveLength(1);
    });
  },
);
