/** The programs of the previous release, with this version's package and nodes. */
import { spawn } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../src/client/index.js';
import { PREVIOUS_LEVEL } from '../../src/core/feature-levels.js';
import { ROOT } from '../docs/markdown.js';
import { moduleOf } from '../docs/run-page.js';
import { typeErrors } from '../docs/type-check.js';
import { Release } from '../support/releases.js';
import { finished, startRingfold, succeed } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { ReleasedCluster } from './freezing/released-cluster.js';
import { answersOf, fillShop, order } from './freezing/shop.js';
import { pagesWithPrograms } from './released-pages.js';

const PROGRAMS = ['programs/typed-client', 'released-consumers', 'released-exports'];

const release = await Release.build();

/** Returns a project that has this version installed, and the packages that the manual's programs import. */
async function newProject(): Promise<string> {
  const directory = await temporaryDirectory();
  const project = join(directory, 'upgraded', 'project');
  mkdirSync(join(project, 'node_modules'), { recursive: true });
  // A program keeps the packages that it had, also those that this version no longer uses.
  symlinkSync(join(release!.root, 'node_modules'), join(directory, 'node_modules'));
  symlinkSync(join(ROOT, 'node_modules'), join(directory, 'upgraded', 'node_modules'));
  symlinkSync(ROOT, join(project, 'node_modules/ringfold'));
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  return project;
}

/** Returns a program with the imports that a user of the package writes. */
function publishedForm(program: string): string {
  return readFileSync(join(import.meta.dirname, `${program}.ts`), 'utf8')
    .replaceAll(/(\.\.\/)+src\/client\/index\.js/g, 'ringfold')
    .replaceAll(/(\.\.\/)+src\/core\/model\/index\.js/g, 'ringfold/model')
    .replaceAll(/(\.\.\/)+src\/embedded\.js/g, 'ringfold/node');
}

describe.runIf(release)('the previous release:', () => {
  it('its programs compile against the published declarations', async () => {
    const project = await newProject();
    const files = new Map<string, number>();
    const add = (name: string, text: string) => {
      const path = join(project, name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
      files.set(path, 1);
    };
    for (const program of PROGRAMS) add(`${basename(program)}.ts`, publishedForm(program));
    for (const { page, blocks } of pagesWithPrograms(release!))
      for (const { language, attributes, text, line } of blocks) {
        const isProgram = /^[jt]s$/.test(language);
        if (attributes['tested-by']) continue;
        if (attributes.file === undefined && isProgram)
          add(`${page}/line-${line}.m${language}`, moduleOf(text));
        else if (isProgram) add(`${page}/${attributes.file}`, text);
      }
    // The reader of this guide has the tutorial's model.
    const stampCard = readFileSync(join(release!.root, 'examples/shop/stamp-card.js'), 'utf8');
    add('docs/guides/test-a-model.md/stamp-card.js', stampCard);
    expect(files.size).toBeGreaterThan(30);
    expect(await typeErrors('the previous release', files)).toEqual([]);
  });

  it('its examples run', async () => {
    const project = await newProject();
    for (const name of ['shop', 'billing'])
      cpSync(join(release!.root, 'examples', name), join(project, name), { recursive: true });
    const tests = await finished(spawn(process.execPath, ['--test'], { cwd: join(project, 'shop') }));
    expect(tests.exitCode, tests.stdout).toBe(0);

    const models = ['shop/stamp-card.js', 'shop/my-customer.ts', 'billing/model.ts'];
    const args = models.flatMap((file) => ['--model', join(project, file)]);
    const { address } = await startRingfold(await temporaryDirectory(), { args });
    await succeed(['import', join(project, 'shop/orders.csv'), '--address', address]);

    const file = join(project, 'shop/stamp-orders.js');
    writeFileSync(file, readFileSync(file, 'utf8').replace('127.0.0.1:7400', address));
    const consumer = spawn(process.execPath, [file], { stdio: 'ignore' });
    onTestFinished(() => void consumer.kill('SIGKILL'));
    await using client = connect(address);
    await client.append('ana', order('A-1', 100));
    await expect
      .poll(() => client.get('ana', { aggregate: 'stamp-card' }))
      .toMatchObject({ status: 'found' });
  });

  it('its client and its command work with a new node', async () => {
    const place = { checkout: release!.root, library: await release!.client(), nodeCheckout: ROOT };
    const cluster = new ReleasedCluster({
      ...place,
      level: PREVIOUS_LEVEL,
      root: await temporaryDirectory(),
    });
    onTestFinished(() => cluster.kill());
    const { answers, customerIds } = await fillShop(cluster, { hasAccounts: false });
    await using client = connect(cluster.address);
    expect(await answersOf(client, PREVIOUS_LEVEL, customerIds)).toEqual(answers);
    for (const words of [
      ['get', 'ana'],
      ['person', 'ana'],
      ['events', 'ben'],
      ['export', '--customer', 'ben'],
    ]) {
      const command = [...words, '--json', '--address', cluster.address];
      const printedBy = async (wrapper?: readonly string[]) =>
        // A token names the partition's position, which background work moves.
        (await succeed(command, wrapper)).replaceAll(/"sessionToken":"[^"]*"/g, '');
      expect(await printedBy(release!.wrapper)).toBe(await printedBy());
    }
  });
});
