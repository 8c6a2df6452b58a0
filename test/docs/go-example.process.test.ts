import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../src/adapters/system-clock.js';
import { RingfoldError } from '../../src/core/errors.js';
import { startGrpcServer } from '../../src/server/grpc/grpc-server.js';
import { dispatcherOf } from '../support/fake-dispatcher.js';
import { LocalCluster } from '../support/local-cluster.js';
import { hasProgram } from '../support/not-tested.js';
import { silentLogger } from '../support/open-node.js';
import { TcpProxy } from '../support/tcp-proxy.js';
import { waitUntil } from '../support/wait-until.js';
import { codeBlocks, ROOT } from './markdown.js';

const DEBIAN_GO_PACKAGES = '/usr/share/gocode';
/** The first build compiles gRPC. */
const BUILD_MS_MAX = 600_000;
const RESUME_MS_MAX = 15_000;

const run = promisify(execFile);
const shown = (wanted: string) =>
  codeBlocks('examples/go/README.md')
    .filter(({ language }) => language === wanted)
    .map(({ text }) => text);

describe.runIf(hasProgram('go', 'version') && hasProgram('protoc-gen-go-grpc'))('the Go example', () => {
  let root: string;
  let cwd: string;

  // Debian's packages stand in for the README's `go install` and `go mod`, which need the network.
  beforeAll(async () => {
    root = mkdtempSync(join(tmpdir(), 'ringfold-go-'));
    cwd = join(root, 'src/points');
    cpSync(join(ROOT, 'test/docs/go-example_test.go'), join(cwd, 'example_test.go'));
    symlinkSync(ROOT, join(root, 'src/ringfold'));
    const env = {
      ...process.env,
      GO111MODULE: 'off',
      CGO_ENABLED: '0',
      GOPATH: `${root}:${DEBIAN_GO_PACKAGES}`,
    };
    const script = `
      ringfold() { node ../ringfold/dist/main.js "$@"; }
      npx() { PATH="../ringfold/node_modules/.bin:$PATH" "$@"; }
      ${shown('sh')[1]}
      protoc -I ../ringfold/proto --go_out=. --go-grpc_out=. ringfold/v1/cluster_admin.proto
      go build
      go test -c -vet=off`;
    await run('sh', ['-ec', script], { cwd, env });
  }, BUILD_MS_MAX);
  afterAll(() => rmSync(root, { recursive: true }));

  const startCluster = (count: number) =>
    LocalCluster.start(count, { args: ['--model', join(cwd, 'points.ts')] });

  function startProgram(addresses: readonly string[]) {
    const ended = run('./points', addresses, { cwd, env: { GRPC_GO_RETRY: 'on' } });
    onTestFinished(() => void ended.child.kill());
    let output = '';
    ended.child.stdout!.on('data', (text) => (output += text));
    return {
      prints: (text: string) =>
        Promise.race([ended, waitUntil(() => output.includes(text), `it prints ${text}`)]),
      /** Checks that each event was stored and printed once. Returns the log. */
      async succeeds(): Promise<string> {
        const { stdout, stderr } = await ended;
        expect(stdout.endsWith(shown('text')[0]!), stdout).toBe(true);
        for (const id of ['ada', 'ben', 'cleo'])
          expect(stdout.match(new RegExp(`^${id} \\d+: \\w+`, 'gm'))).toEqual(
            Array.from({ length: 20 }, (_, at) => `${id} ${at}: ${at % 2 === 0 ? 'earned' : 'spent'}`),
          );
        return stderr;
      },
    };
  }

  async function runExample(name: string, address: string): Promise<string> {
    const ended = run('./points.test', ['-test.v', '-test.run', name], { cwd, env: { ADDRESS: address } });
    return (await ended.catch((failure) => failure)).stdout;
  }

  it.for(['SIGKILL', 'SIGSTOP'] as const)(
    "goes on after a %s of its subscription's node",
    async (signal, { annotate }) => {
      const { nodes } = await startCluster(3);
      const program = startProgram(nodes.map(({ process }) => process.address));
      await program.prints('cleo 1: spent');
      const counts = await Promise.all(nodes.map((node) => node.metric('ringfold_subscriptions_open')));
      const victim = nodes[counts.indexOf(1)]!;

      const startedAtMs = performance.now();
      if (signal === 'SIGKILL') await victim.kill();
      else process.kill(victim.process.pid, signal);
      const { client } = nodes.find((node) => node !== victim)!;
      await client.append('dan', { type: 'earned', data: { amount: 1 } }, { aggregate: 'points' });
      await program.prints('dan 0: earned');
      const resumedMs = performance.now() - startedAtMs;
      await annotate(`resumed after ${(resumedMs / 1000).toFixed(1)} s`);
      expect(resumedMs).toBeLessThan(RESUME_MS_MAX);
      expect(await program.succeeds()).toContain('resuming the subscription');
    },
  );

  it('stores an event once if its answer is lost, and resumes a silent subscription', async () => {
    const [node] = (await startCluster(1)).nodes;
    const proxy = await TcpProxy.open(() => node!.process.address);
    onTestFinished(() => proxy.close());
    // The node receives all of this append, and the connection then stays silent.
    void proxy.silenceAt('{"amount":3}', 0);
    const program = startProgram([proxy.address]);
    await waitUntil(() => proxy.silencedCount === 1, 'the connection is silent');
    expect(await program.succeeds()).toContain('resuming the subscription after: rpc error: code = Canceled');
  });

  it('never spends a point twice', async () => {
    const [node] = (await startCluster(1)).nodes;
    expect(await runExample('Spend', node!.process.address)).toContain('--- PASS: ExamplePoints_Spend');
  });

  it('reads the standard error details', async () => {
    const get = async ({ customerId }: { customerId: string }) => {
      if (customerId === 'busy')
        throw new RingfoldError('RESOURCE_EXHAUSTED', '100 % busy', {
          retryAfterMs: 1250,
          details: { limit: 5 },
        });
      throw new RingfoldError('FOLD_FAILED', 'я'.repeat(9000), { details: { cause: 'я'.repeat(9000) } });
    };
    const dispatcher = dispatcherOf({ get });
    const server = await startGrpcServer({
      dispatcher,
      listen: '127.0.0.1:0',
      clock: systemClock,
      logger: silentLogger,
    });
    onTestFinished(() => server.close(0));
    expect(await runExample('standardDetails', server.address)).toContain(
      '--- PASS: Example_standardDetails',
    );
  });
});
