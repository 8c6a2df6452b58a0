// Compiles entry points of src into a few files. Packages stay imports: whoever uses ours gets their fixes as well.
// Node.js takes about a quarter longer to start when it has to find and read hundreds of files.
import { mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { rolldown } from 'rolldown';
import { runTool } from './run-tool.mjs';

const TIMERS = ['Timeout', 'Interval', 'Immediate'].flatMap((kind) => [`set${kind}`, `clear${kind}`]);
/** The globals that the built code imports from Node.js instead. */
const IMPORTED_GLOBALS = {
  // Node.js defines the global `Buffer` with a getter, which optimized code calls at every use.
  Buffer: ['node:buffer', 'Buffer'],
  // An application's tests may fake these globals. The client and the node wait for real sockets and disks, so they
  // need real time. `Date` stays the global one, so that a test can choose the date.
  ...Object.fromEntries(TIMERS.map((name) => [name, ['node:timers', name]])),
  performance: ['node:perf_hooks', 'performance'],
};

/**
 * A running node loads some chunks late, such as the HTTP API at its first request. So a chunk's name follows from its
 * content, and `keepsOldChunks` leaves the chunks of earlier builds in place.
 *
 * @param target directory; types are written beside the code
 * @param project tsconfig that emits the types
 * @param entries paths in src without their ending, such as `client/index`; each becomes a file of that name
 */
export async function bundle(target, project, entries, { keepsOldChunks = false } = {}) {
  runTool('tsc', ['--noCheck', '-p', project]);
  const build = await rolldown({
    input: Object.fromEntries(entries.map((entry) => [entry, `src/${entry}.ts`])),
    platform: 'node',
    external: (id) => !id.startsWith('.') && !isAbsolute(id),
    transform: { inject: IMPORTED_GLOBALS },
    resolve: { extensionAlias: { '.js': ['.ts', '.js'] } },
  });
  const { output } = await build.generate({ chunkFileNames: 'chunks/[name]-[hash].js' });
  await build.close();
  // Entry points come last, so a command that starts meanwhile finds all the chunks that it names.
  for (const { fileName, code } of output.toSorted((a, b) => a.isEntry - b.isEntry))
    replaceFile(join(target, fileName), code);
  if (keepsOldChunks) return;
  const written = new Set(output.map(({ fileName }) => fileName));
  for (const file of readdirSync(join(target, 'chunks'))) {
    if (!written.has(`chunks/${file}`)) rmSync(join(target, 'chunks', file));
  }
}

function replaceFile(path, code) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.new`, code, { mode: code.startsWith('#!') ? 0o755 : 0o644 });
  renameSync(`${path}.new`, path);
}
