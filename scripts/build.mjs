// Generates the codec from proto/, and builds dist, the package's code.
// With --sim and --bench it also builds those programs, one file for each source file.
// It first installs missing dependencies. With --if-needed it skips what is up to date.
// It checks no types, because that takes longer than the rest of a build: `npm run check` does.
// This file must load before anything is installed, so it imports packages only when it builds.
import { createHash } from 'node:crypto';
import {
  copyFileSync,
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { withBuildLock } from './build-lock.mjs';
import { installMissing } from './install.mjs';
import { runTool } from './run-tool.mjs';

const CODEC = 'src/codec/generated';
const TOOLS = ['package.json', 'package-lock.json', 'scripts'];
const SOURCES = ['tsconfig.json', 'src'];
const isOnlyIfNeeded = process.argv.includes('--if-needed');
/** npm runs `prepare` as a part of its own install, which must not start another. */
const isInstalling = process.env.npm_lifecycle_event === 'prepare';

const targets = [
  { directory: CODEC, inputs: ['proto', 'src/codec/standard-protos'], build: buildCodec },
  { directory: 'dist', inputs: [...SOURCES, 'tsconfig.build.json', 'console'], build: buildPackage },
];
if (process.argv.includes('--sim')) targets.push(programTarget('sim', ['test/sim', 'test/support']));
if (process.argv.includes('--bench')) targets.push(programTarget('bench', ['bench']));

await withBuildLock(async () => {
  if (!isInstalling) installMissing();
  for (const { directory, inputs, build } of targets) {
    const stamp = join(directory, '.inputs');
    const digest = digestOf([...TOOLS, ...inputs]);
    const isCurrent = existsSync(stamp) && readFileSync(stamp, 'utf8') === digest;
    // The codec takes seconds and rarely changes, so every build keeps a current one.
    if (isCurrent && (isOnlyIfNeeded || directory === CODEC)) continue;
    if (isOnlyIfNeeded) console.error(`Building ${directory}`);
    rmSync(stamp, { force: true });
    await build();
    writeFileSync(stamp, digest);
  }
}).catch((error) => {
  console.error(`error: the build failed: ${error.message}`);
  process.exit(1);
});

async function buildCodec() {
  const { generateCodec } = await import('./generate-codec.mjs');
  generateCodec(CODEC);
}

async function buildPackage() {
  const { bundle } = await import('./bundle.mjs');
  const { buildConsole } = await import('./build-console.mjs');
  const entries = ['main', 'client/index', 'embedded', 'model'];
  await bundle('dist', 'tsconfig.build.json', entries, { keepsOldChunks: isOnlyIfNeeded });
  await buildConsole('dist/console');
}

function programTarget(name, inputs) {
  const directory = `dist-${name}`;
  const project = `tsconfig.${name}.json`;
  const build = () => {
    runTool('tsc', ['--noCheck', '-p', project]);
    // The generated codec is JavaScript already.
    cpSync(CODEC, join(directory, CODEC), { recursive: true });
    // The version is read from it.
    copyFileSync('package.json', `${directory}/package.json`);
  };
  return { directory, inputs: [...SOURCES, project, ...inputs], build };
}

/** Hashes names and contents. Modification times would miss a file that was moved, or unpacked from an archive. */
function digestOf(paths) {
  const hash = createHash('sha256');
  for (const file of paths.flatMap(filesIn).sort()) hash.update(`${file}\0`).update(readFileSync(file));
  return hash.digest('hex');
}

function filesIn(path) {
  // Editors leave links to nowhere as their locks.
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return [];
  return stats.isDirectory() ? readdirSync(path).flatMap((name) => filesIn(join(path, name))) : [path];
}
