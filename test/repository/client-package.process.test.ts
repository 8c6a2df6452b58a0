import { execFile, execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { codeBlocks } from '../docs/markdown.js';
import { grpcPairs } from '../support/grpc-pair.js';
import { expectPublishable } from '../support/publishable.js';
import { startRealNode } from '../support/real-node.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { WAIT_MS_MAX } from '../support/wait-until.js';

const ROOT = join(import.meta.dirname, '../..');
const pairs = grpcPairs();
let tarball: string;
let manifest: { name: string; version: string; dependencies: Record<string, string> };

beforeAll(() => {
  execFileSync('node', ['scripts/build-client.mjs'], { cwd: ROOT });
  const packed = execFileSync('npm', ['pack', '--json'], {
    cwd: join(ROOT, 'dist-client'),
    encoding: 'utf8',
  });
  tarball = join(ROOT, 'dist-client', (JSON.parse(packed) as [{ filename: string }])[0].filename);
  manifest = JSON.parse(readFileSync(join(ROOT, 'dist-client', 'package.json'), 'utf8'));
});

/** A project with the package, and of others only what it depends on. */
async function project(installedName = 'ringfold-client'): Promise<string> {
  const directory = await temporaryDirectory();
  const modules = join(directory, 'node_modules');
  mkdirSync(join(modules, installedName), { recursive: true });
  execFileSync('tar', ['-xzf', tarball, '-C', join(modules, installedName), '--strip-components=1']);
  for (const name of [...Object.keys(manifest.dependencies), '@types/node']) {
    mkdirSync(join(modules, name, '..'), { recursive: true });
    symlinkSync(join(ROOT, 'node_modules', name), join(modules, name));
  }
  return directory;
}

describe('ringfold-client', () => {
  it('has the version of ringfold, and depends on nothing native', () => {
    const root = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
    expect(manifest).toMatchObject({ name: 'ringfold-client', version: root.version });
    expect(Object.keys(manifest.dependencies).toSorted()).toEqual([
      '@grpc/grpc-js',
      'fastest-levenshtein',
      'protobufjs',
      'zod',
    ]);
    for (const [name, range] of Object.entries(manifest.dependencies))
      expect(range).toBe(root.dependencies[name]);
    const files = readdirSync(join(ROOT, 'dist-client', 'dist'), { recursive: true }) as string[];
    const layers = new Set(files.map((path) => path.split('/')[0]));
    expect([...layers].toSorted()).toEqual([
      'adapters',
      'api',
      'chunks',
      'client',
      'codec',
      'core',
      'lib',
      'model.d.ts',
      'model.js',
    ]);
    expect(readdirSync(join(ROOT, 'dist-client', 'dist', 'adapters'))).toEqual(['loops']);
  });

  it('is ready to publish', async () => {
    const files = await expectPublishable(join(ROOT, 'dist-client'));
    const others = files.filter((path) => !/^dist\/.*\.(?:js|d\.ts)$/.test(path));
    expect(others.toSorted()).toEqual(['CHANGELOG.md', 'LICENSE', 'README.md', 'package.json']);
  });

  it('runs its README', async () => {
    const server = await startRealNode();
    onTestFinished(() => server.stop());
    const program = codeBlocks('dist-client/README.md')[0]!.text.replace('127.0.0.1:7400', server.address);
    const { stdout } = await run('node', ['--input-type=module', '--eval', program], await project());
    expect(stdout).toContain('vip');
  });

  const calls = `
    await client.append('ada', { type: 'registered', data: {} });
    console.log((await client.get('ada')).status);
    await client.close();`;

  it.each([
    [
      'an ES module',
      'program.mjs',
      (at: string) => `import { connect } from 'ringfold-client';\nconst client = connect('${at}');${calls}`,
    ],
    [
      'require',
      'program.cjs',
      (at: string) =>
        `const { connect } = require('ringfold-client');\nconst client = connect('${at}');\n(async () => {${calls}\n})();`,
    ],
  ])('works by %s', async (_, file, program) => {
    const { server } = await pairs.open();
    const directory = await project();
    writeFileSync(join(directory, file), program(server.address));
    const { stdout } = await run('node', [file], directory);
    expect(stdout.trim()).toBe('found');
  });

  it('loads nothing of OpenTelemetry, which is an optional peer', async () => {
    expect(manifest).toMatchObject({ peerDependenciesMeta: { '@opentelemetry/api': { optional: true } } });
    const { server } = await pairs.open();
    const directory = await project();
    const program = `import { connect } from 'ringfold-client';\nconst client = connect('${server.address}');${calls}`;
    const output = async () =>
      (await run('node', ['--input-type=module', '--eval', program], directory)).stdout;
    expect(await output()).toBe('found\n');
    const api = join(directory, 'node_modules/@opentelemetry/api');
    mkdirSync(api, { recursive: true });
    writeFileSync(join(api, 'index.js'), "console.log('loaded');");
    expect(await output()).toBe('found\n');
  });

  it.each([
    ['with', 'node'],
    ['without', ''],
  ])('has types that stand by themselves, %s those of Node.js', async (_, types) => {
    const directory = await project();
    writeFileSync(
      join(directory, 'program.mts'),
      `import { connect, customer, type Lookup, RingfoldError } from 'ringfold-client';
       import { defineAggregate, type StateOf, z } from 'ringfold-client/model';
       const cart = defineAggregate({
         type: 'cart',
         stateVersion: 1,
         initial: { items: 0 },
         events: {
           'item-added': {
             schema: z.strictObject({ count: z.number() }),
             fold: (state, { data }) => ({ items: state.items + data.count }),
           },
         },
       });
       export const empty: StateOf<typeof cart> = { items: 0 };
       const client = connect({ addresses: ['127.0.0.1:7400'] });
       const found: Lookup<{ name: string }> = await client.get('ada');
       if (found.status === 'found') found.state.name.trim();
       const unset: undefined = undefined;
       await client.get('ada', { atRevision: unset, deadlineMs: unset });
       await client.append('ada', { type: 'closed', data: {}, occurredAt: unset }, { appendId: unset });
       const typed = await client.for(customer).get('ada');
       if (typed.status === 'found') typed.state.tags.includes('vip');
       // @ts-expect-error no such event
       await client.for(customer).append('ada', { type: 'nonsense', data: {} });
       await client.for(customer).update('ada', (state) =>
         state?.tags.includes('vip') ? undefined : { type: 'tagged', data: { tag: 'vip' } });
       export { RingfoldError };\n`,
    );
    const options = [
      ...['--noEmit', '--strict', '--exactOptionalPropertyTypes'],
      ...['--module', 'nodenext', '--target', 'es2022', '--types', types],
    ];
    await run(join(ROOT, 'node_modules', '.bin', 'tsc'), [...options, 'program.mts'], directory);
  });

  it("compiles released consumers, and explains a typed client's mistakes", async () => {
    const directory = await project();
    const source = (path: string) =>
      readFileSync(join(ROOT, 'test', path), 'utf8')
        .replace('../../src/client/index.js', 'ringfold-client')
        .replace('../../src/core/model/index.js', 'ringfold-client/model');
    const compile = (program: string) => {
      writeFileSync(join(directory, 'program.mts'), program);
      const options = [
        '--noEmit',
        '--strict',
        '--exactOptionalPropertyTypes',
        '--skipLibCheck',
        '--module',
        'nodenext',
      ];
      return run(join(ROOT, 'node_modules', '.bin', 'tsc'), [...options, 'program.mts'], directory);
    };
    await compile(source('compat/released-consumers.ts'));
    const mistakes = source('client/typed-mistakes.ts');
    const quotes = /@ts-expect-error (.*)/g;
    const output = await compile(mistakes.replace(quotes, '')).then(() => '', String);
    expect(output.match(/error TS.*/g)).toEqual(
      [...mistakes.matchAll(quotes)].map(([, quote]) => expect.stringContaining(quote!)),
    );
  });
});

describe("the manual's bundles run without node_modules", () => {
  const blocks = ['docs/guides/write-a-model.md', 'docs/guides/connect-from-node.md'].flatMap(codeBlocks);
  const commands = blocks.find(({ text }) => text.startsWith('npx esbuild'))!.text;

  async function fullProject(): Promise<string> {
    const directory = await temporaryDirectory();
    mkdirSync(join(directory, 'node_modules'));
    symlinkSync(ROOT, join(directory, 'node_modules/ringfold'));
    return directory;
  }

  it.each([
    ['ringfold', 'ringfold', fullProject, commands],
    ['ringfold, not minified', 'ringfold', fullProject, commands.replaceAll(' --minify', '')],
    ['ringfold-client', 'ringfold-client', () => project(), commands],
    ['ringfold-client under the name ringfold', 'ringfold', () => project('ringfold'), commands],
  ])('with %s', async (_, imported, install, script) => {
    const [directory, deployed] = [await install(), await temporaryDirectory()];
    mkdirSync(join(directory, 'node_modules/.bin'));
    symlinkSync(join(ROOT, 'node_modules/.bin/esbuild'), join(directory, 'node_modules/.bin/esbuild'));
    const sourceOf = (file: string) =>
      blocks
        .find(({ attributes }) => attributes.file === file)!
        .text.replace("from 'ringfold", `from '${imported}`);
    for (const file of ['wishlist.ts', 'wishes.ts']) writeFileSync(join(directory, file), sourceOf(file));
    await run('bash', ['-ec', script], directory);
    cpSync(join(directory, 'dist'), deployed, { recursive: true });
    writeFileSync(join(deployed, 'wishlist.ts'), sourceOf('wishlist.ts'));

    for (const bundle of ['wishes.cjs', 'wishes.mjs']) {
      const node = await startRealNode({ partitions: 1, model: [join(deployed, 'wishlist.ts')] });
      onTestFinished(() => node.stop());
      const { stdout } = await run('env', [`STORE_URL=ringfold://${node.address}`, 'node', bundle], deployed);
      expect(stdout).toBe("[ 'TEA-250' ]\n");
    }
  });
});

/** Without blocking, for the server in this process. */
async function run(command: string, args: string[], cwd: string): Promise<{ stdout: string }> {
  return await new Promise((resolve, reject) => {
    execFile(command, args, { cwd, timeout: WAIT_MS_MAX }, (error, stdout, stderr) => {
      if (error === null) resolve({ stdout });
      else reject(new Error(`${error.message}\n${stdout}${stderr}`));
    });
  });
}
