// Makes dist-emmett: the package `ringfold-emmett`. Its source imports the client from this tree, so that types and
// tests need no build; the package imports `ringfold-client` instead.
import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { copyMarkdown } from './copy-markdown.mjs';
import { runTool } from './run-tool.mjs';

const SOURCE = 'clients/emmett';
const TARGET = 'dist-emmett';
const EMMETT = '@event-driven-io/emmett';
const root = JSON.parse(readFileSync('package.json', 'utf8'));
const compiled = join(TARGET, 'compiled');

rmSync(TARGET, { recursive: true, force: true });
mkdirSync(join(TARGET, 'dist'), { recursive: true });
// `npm run check` checks the types.
runTool('tsc', ['--noCheck', '-p', SOURCE]);
for (const file of readdirSync(join(compiled, SOURCE, 'src'))) {
  const text = readFileSync(join(compiled, SOURCE, 'src', file), 'utf8')
    .replaceAll('../../../src/client/index.js', 'ringfold-client')
    .replaceAll('../../../src/core/model/index.js', 'ringfold-client/model');
  if (text.includes('../src/')) throw new Error(`${file} imports what ringfold-client does not export`);
  writeFileSync(join(TARGET, 'dist', file), text);
}
rmSync(compiled, { recursive: true });

const manifest = {
  name: 'ringfold-emmett',
  version: root.version,
  description: 'Ringfold as an event store for Emmett',
  keywords: [...root.keywords, 'emmett'],
  license: root.license,
  repository: root.repository,
  type: 'module',
  engines: root.engines,
  files: ['dist'],
  exports: {
    '.': { types: './dist/index.d.ts', default: './dist/index.js' },
    './model': { types: './dist/model.d.ts', default: './dist/model.js' },
    './package.json': './package.json',
  },
  peerDependencies: { [EMMETT]: root.devDependencies[EMMETT], 'ringfold-client': `^${root.version}` },
};
writeFileSync(join(TARGET, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
copyFileSync('LICENSE', join(TARGET, 'LICENSE'));
copyMarkdown(`${SOURCE}/README.md`, join(TARGET, 'README.md'));
