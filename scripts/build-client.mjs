// Makes dist-client: the package `ringfold-client`, which is the client of src/client and what that needs, nothing native.
import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundle } from './bundle.mjs';
import { copyMarkdown } from './copy-markdown.mjs';

const target = 'dist-client';
const TRACING_API = '@opentelemetry/api';
const root = JSON.parse(readFileSync('package.json', 'utf8'));

rmSync(target, { recursive: true, force: true });
mkdirSync(target);
await bundle(join(target, 'dist'), 'tsconfig.client.json', ['client/index', 'model']);

/** Packages that the compiled files name. */
const packages = new Set(
  readdirSync(join(target, 'dist'), { recursive: true })
    .filter((path) => path.endsWith('.js'))
    .flatMap((path) => [
      ...readFileSync(join(target, 'dist', path), 'utf8').matchAll(/ from ["']([^."'][^"']*)["']/g),
    ])
    .map(([, name]) =>
      name
        .split('/')
        .slice(0, name.startsWith('@') ? 2 : 1)
        .join('/'),
    )
    .filter((name) => !name.startsWith('node:')),
);

writeFileSync(
  join(target, 'package.json'),
  `${JSON.stringify(
    {
      name: 'ringfold-client',
      version: root.version,
      description: 'The client of Ringfold, an event-sourced customer datastore',
      keywords: root.keywords,
      license: root.license,
      repository: root.repository,
      type: 'module',
      engines: root.engines,
      files: ['dist', 'CHANGELOG.md'],
      exports: {
        '.': { types: './dist/client/index.d.ts', default: './dist/client/index.js' },
        './model': { types: './dist/model.d.ts', default: './dist/model.js' },
        './package.json': './package.json',
      },
      dependencies: Object.fromEntries([...packages].sort().map((name) => [name, root.dependencies[name]])),
      peerDependencies: { [TRACING_API]: root.peerDependencies[TRACING_API] },
      peerDependenciesMeta: { [TRACING_API]: { optional: true } },
    },
    null,
    2,
  )}\n`,
);
copyFileSync('LICENSE', join(target, 'LICENSE'));
copyMarkdown('CHANGELOG.md', join(target, 'CHANGELOG.md'));
copyMarkdown('clients/node/README.md', join(target, 'README.md'));
