// Updates the generated regions of docs/reference, and the gRPC service configuration. With --check it writes nothing,
// and fails if a file is stale.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'rolldown';

// The pages import most of src, and bundling it is much faster than compiling it file by file.
// The bundle lies inside the project so that it finds the packages.
mkdirSync('node_modules/.cache', { recursive: true });
const directory = mkdtempSync(resolve('node_modules/.cache/docs-'));
try {
  const file = join(directory, 'pages.mjs');
  await build({
    input: 'scripts/docs/pages.ts',
    platform: 'node',
    external: (id) => !id.startsWith('.') && !isAbsolute(id) && id !== 'scripts/docs/pages.ts',
    resolve: { extensionAlias: { '.js': ['.ts', '.js'] } },
    output: { file, codeSplitting: false },
  });
  const { updatePages } = await import(pathToFileURL(file));
  if (!updatePages({ isCheck: process.argv.includes('--check') })) process.exitCode = 1;
} finally {
  rmSync(directory, { recursive: true });
}
