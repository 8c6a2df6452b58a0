import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../src/adapters/system-clock.js';
import { RingfoldError } from '../../src/core/errors.js';
import { startGrpcServer } from '../../src/server/grpc/grpc-server.js';
import { collect } from '../support/collect.js';
import { dispatcherOf } from '../support/fake-dispatcher.js';
import { LocalCluster } from '../support/local-cluster.js';
import { hasProgram } from '../support/not-tested.js';
import { silentLogger } from '../support/open-node.js';
import { TcpProxy } from '../support/tcp-proxy.js';
import { waitUntil } from '../support/wait-until.js';
import { codeBlocks, ROOT } from './markdown.js';

const EXAMPLE = join(ROOT, 'examples/go');
const DEBIAN_GO_PACKAGES = '/usr/share/gocode';
/** The first build compiles gRPC. */
const BUILD_MS_MAX = 600_000;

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
    cwd = join(root, 'src/notes');
    cpSync(EXAMPLE, cwd, { recursive: true });
    cpSync(join(ROOT, 'test/docs/go-example_test.go'), join(cwd, 'example_test.go'));
    symlinkSync(ROOT, join(root, 'src/ringfold'));
    const [generate] = /^protoc .*/m.exec(shown('sh').join(''))!;
    const env = {
      ...process.env,
      GO111MODULE: 'off',
      CGO_ENABLED: '0',
      GOPATH: `${root}:${DEBIAN_GO_PACKAGES}`,
    };
    const script = `${generate} ringfold/v1/cluster_admin.proto && go build && go test -c -vet=off`;
    await run('sh', ['-c', script], { cwd, env });
  }, BUILD_MS_MAX);
  afterAll(() => rmSync(root, { recursive: true }));

  it('stores each note once, although its node is killed between storing a note and answering', async () => {
    const [victim, ...others] = (await LocalCluster.start(3)).nodes;
    const notesOf = async (id: string) => (await collect(others[0]!.client.read(id))).map(({ data }) => data);
    const proxy = await TcpProxy.open(() => victim!.process.address);
    onTestFinished(() => proxy.close());
    // This is Ada's second note. The node receives all of it.
    void proxy.silenceAt('"note 3"', 0);

    const program = run('./notes', [proxy.address, ...others.map(({ process }) => process.address)], { cwd });
    onTestFinished(() => void program.child.kill());
    await waitUntil(async () => (await notesOf('ada')).length >= 2, 'the unanswered note is stored');
    expect(proxy.silencedCount).toBe(1);
    await victim!.kill('SIGKILL');

    const { stdout, stderr } = await program;
    expect(stderr).toContain(`${proxy.address} failed`);
    expect([stdout]).toEqual(shown('text'));
    for (const [first, id] of ['ada', 'ben', 'cleo'].entries())
      expect(await notesOf(id)).toEqual(
        Array.from({ length: 30 }, (_, at) => ({ text: `note ${first + 3 * at}` })),
      );
  });

  it('reads the standard error details, and the errors in a batch', async () => {
    let flakyLookups = 0;
    const get = async ({ customerId }: { customerId: string }) => {
      if (customerId === 'busy' || (customerId === 'flaky' && flakyLookups++ === 0))
        throw new RingfoldError('RESOURCE_EXHAUSTED', '100 % busy', {
          retryAfterMs: 1250,
          details: { limit: 5 },
        });
      if (customerId === 'broken')
        throw new RingfoldError('FOLD_FAILED', 'я'.repeat(9000), { details: { cause: 'я'.repeat(9000) } });
      if (customerId === 'nobody') return { status: 'not_found', sessionToken: '' };
      const state = Buffer.from('{"notes":{"count":7}}');
      return { status: 'found', state, revision: 6, stateVersion: 1, recordedAtMs: 0, sessionToken: '' };
    };
    const dispatcher = dispatcherOf({ get });
    const server = await startGrpcServer({
      dispatcher,
      listen: '127.0.0.1:0',
      clock: systemClock,
      logger: silentLogger,
    });
    onTestFinished(() => server.close(0));
    const outcome = await run('./notes.test', { cwd, env: { ADDRESS: server.address } }).catch(
      (failure) => failure,
    );
    expect(outcome.stdout).toBe('PASS\n');
  });
});
