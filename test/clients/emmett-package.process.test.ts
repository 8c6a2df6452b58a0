import { execFile } from 'node:child_process';
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { expectPublishable } from '../support/publishable.js';
import { startRingfold } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { WAIT_MS_MAX } from '../support/wait-until.js';

const ROOT = join(import.meta.dirname, '..', '..');

const MODEL = `
  import { aggregateFromDecider } from 'ringfold-emmett/model';
  const decider = { initialState: () => ({ count: 0 }), evolve: ({ count }) => ({ count: count + 1 }) };
  export const tally = aggregateFromDecider(decider, { type: 'tally', stateVersion: 1 });`;

const CONSUMER = `
  import { getRingfoldEventStore } from 'ringfold-emmett';
  import { tally } from './model.mjs';
  const store = getRingfoldEventStore('127.0.0.1:7400', { aggregates: [tally] });
  await store.appendToStream('tally-1', [{ type: 'Counted', data: {} }]);
  const consumer = store.consumer();
  consumer.reactor({
    processorId: 'terminator',
    canHandle: ['Counted'],
    eachMessage: () => void process.kill(process.pid, 'SIGTERM'),
    hooks: { onClose: () => console.log('closed') },
  });
  await consumer.start();
  console.log((await store.client.for(tally).get('tally-1')).state);
  await store.close();`;

async function node(cwd: string, ...args: string[]): Promise<string> {
  const options = { cwd, timeout: WAIT_MS_MAX, killSignal: 'SIGKILL' } as const;
  return (await promisify(execFile)(process.execPath, args, options)).stdout;
}

it('the package ringfold-emmett is ready to publish, runs its README, serves a model file, and stops at SIGTERM', async () => {
  await node(ROOT, 'scripts/build-emmett.mjs');
  const files = await expectPublishable(join(ROOT, 'dist-emmett'));
  const others = files.filter((path) => !/^dist\/.*\.(?:js|d\.ts)$/.test(path));
  expect(others.toSorted()).toEqual(['LICENSE', 'README.md', 'package.json']);
  const project = await temporaryDirectory();
  const modules = join(project, 'node_modules');
  cpSync(join(ROOT, 'dist-emmett'), join(modules, 'ringfold-emmett'), { recursive: true });
  // `ringfold` exports all that `ringfold-client` does, and is built already.
  symlinkSync(ROOT, join(modules, 'ringfold-client'));
  symlinkSync(join(ROOT, 'node_modules', '@event-driven-io'), join(modules, '@event-driven-io'));
  writeFileSync(join(project, 'model.mjs'), MODEL);
  const args = ['--partitions', '4', '--model', join(project, 'model.mjs')];
  const { address } = await startRingfold(join(project, 'data'), { args });
  const run = (program: string) =>
    node(project, '--input-type=module', '-e', program.replace('127.0.0.1:7400', address));

  const readme = readFileSync(join(modules, 'ringfold-emmett', 'README.md'), 'utf8');
  expect(await run(/```js\n(.*?)```/s.exec(readme)![1]!)).toBe('{ items: 2 }\n');
  expect(await run(CONSUMER)).toBe('closed\n{ count: 1 }\n');
});
