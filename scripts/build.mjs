// Makes dist, the package's code. With --sim and --bench also what those programs run on, one file for each source file.
import { execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync, cpSync } from 'node:fs';
import { buildConsole } from './build-console.mjs';
import { bundle } from './bundle.mjs';

await bundle('dist', 'tsconfig.build.json', ['main', 'client/index', 'embedded', 'core/model/index']);
await buildConsole('dist/console');
chmodSync('dist/main.js', 0o755);
for (const program of ['sim', 'bench']) {
  if (process.argv.includes(`--${program}`)) compile(`tsconfig.${program}.json`, `dist-${program}`);
}

function compile(project, target) {
  execFileSync('node_modules/.bin/tsc', ['-p', project], { stdio: 'inherit' });
  // The generated codec is JavaScript already.
  cpSync('src/codec/generated', `${target}/src/codec/generated`, { recursive: true });
  // The version is read from it.
  copyFileSync('package.json', `${target}/package.json`);
}
