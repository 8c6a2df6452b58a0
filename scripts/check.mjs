// What a change must pass besides the tests: types, lint and format, and generated files that are up to date.
import { spawnSync } from 'node:child_process';
import { toolScript } from './run-tool.mjs';

const steps = [
  ['types', [toolScript('tsc'), '-p', 'tsconfig.json']],
  ['types of the console', [toolScript('tsc'), '-p', 'console']],
  ['lint and format', [toolScript('biome'), 'check', '--error-on-warnings', '.']],
  ['generated Python', ['scripts/generate-python.mjs', '--check']],
  ['generated docs', ['scripts/generate-docs.mjs', '--check']],
];

const failed = steps.filter(([name, args]) => {
  console.log(`check: ${name}`);
  return spawnSync(process.execPath, args, { stdio: 'inherit' }).status !== 0;
});
if (failed.length > 0) {
  console.error(`check failed: ${failed.map(([name]) => name).join(', ')}`);
  process.exit(1);
}
