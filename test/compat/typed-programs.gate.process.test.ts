import { spawn } from 'node:child_process';
import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { connect } from '../../src/client/index.js';
import { collect } from '../support/collect.js';
import { startRealNode } from '../support/real-node.js';
import { finished } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { aggregates, startConsumers } from './programs/fifth-release.js';

const ROOT = join(import.meta.dirname, '../..');
const PROGRAMS = [
  'programs/fifth-release',
  'programs/sixth-release',
  'released-consumers',
  'released-exports',
];

/** Returns a program with the imports that a user of the package writes. */
async function publishedForm(program: string): Promise<string> {
  return (await readFile(join(import.meta.dirname, `${program}.ts`), 'utf8'))
    .replaceAll(/(\.\.\/)+src\/client\/index\.js/g, 'ringfold')
    .replaceAll(/(\.\.\/)+src\/core\/model\/index\.js/g, 'ringfold/model')
    .replaceAll(/(\.\.\/)+src\/embedded\.js/g, 'ringfold/node');
}

it('the programs of earlier releases compile against the published declarations', async () => {
  const cwd = await temporaryDirectory();
  await mkdir(join(cwd, 'node_modules'));
  await symlink(ROOT, join(cwd, 'node_modules/ringfold'));
  const fileOf = (program: string) => `${basename(program)}.mts`;
  for (const program of PROGRAMS) await writeFile(join(cwd, fileOf(program)), await publishedForm(program));
  const options = ['--noEmit', '--strict', '--skipLibCheck', '--module', 'nodenext', '--target', 'esnext'];
  const tsc = join(ROOT, 'node_modules/typescript/bin/tsc');
  const { exitCode, stdout } = await finished(
    spawn(process.execPath, [tsc, ...options, ...PROGRAMS.map(fileOf)], { cwd }),
  );
  expect(exitCode, stdout).toBe(0);
});

it('a typed consumer of the fifth release stores its results where that release did', async () => {
  const node = await startRealNode({ aggregates });
  onTestFinished(() => node.stop());
  const client = connect(node.address);
  onTestFinished(() => client.close());
  await client.append('ana', { type: 'registered', data: {} });
  await client.append('ana', { type: 'opened', data: {} }, { aggregate: 'wallet' });
  await client.append('ana', { type: 'entered', data: {} }, { aggregate: 'prizes' });
  for (const consumer of startConsumers(client)) onTestFinished(() => consumer.close());

  const resultsIn = async (aggregate: string) => {
    const events = await collect(client.read('ana', { aggregate, fromRevision: 1n }));
    return events.map(({ type, data }) => `${type} ${JSON.stringify(data)}`).toSorted();
  };
  await expect.poll(() => resultsIn('customer')).toEqual(['referrer {}', 'tagger {}', 'won {"cents":300}']);
  await expect
    .poll(() => resultsIn('wallet'))
    .toEqual(['credited {"cents":5,"note":"welcome"}', 'frozen {}', 'rated {"stars":0}']);
  await expect.poll(() => resultsIn('prizes')).toEqual(['won {"cents":200}']);
});
