import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { loadModel } from '../../../src/adapters/model-file.js';
import { RingfoldError } from '../../../src/core/errors.js';
import type { Aggregate } from '../../../src/core/model/aggregate.js';
import type { Model } from '../../../src/core/model/index.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { customer } from '../../../src/core/shop/customer.js';
import { recorded } from '../../support/given.js';

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'ringfold-model-'));
});
afterAll(() => rmSync(directory, { recursive: true }));

let fileCount = 0;
function fileWith(text: string, extension = 'ts'): string {
  const path = join(directory, `model-${++fileCount}.${extension}`);
  writeFileSync(path, text);
  return path;
}

const IMPORTS = "import { defineAggregate, z } from 'ringfold/model';";
const aggregate = (type: string) => `defineAggregate({
  type: '${type}', stateVersion: 1, initial: { count: 0 },
  events: { counted: { schema: z.strictObject({ by: z.int() }), fold: (s, e) => ({ count: s.count + e.data.by }) } },
})`;

async function typesIn(path: string): Promise<string[]> {
  const { aggregates } = await loadModel([path]);
  return aggregates
    .filter((one) => !builtInModel.aggregates.includes(one as never))
    .map(({ type }) => type)
    .sort();
}

async function failureOf(path: string): Promise<RingfoldError> {
  const thrown = await loadModel([path]).catch((error: unknown) => error);
  expect(thrown).toBeInstanceOf(RingfoldError);
  const error = thrown as RingfoldError;
  expect(error.code).toBe('INVALID_MODEL');
  expect(error.details.path).toBe(path);
  expect(error.message).toContain(`the model file ${path} `);
  return error;
}

describe('a model file', () => {
  it.each<[string, string, string]>([
    ['a default export', 'ts', `${IMPORTS} export default ${aggregate('one')}`],
    ['a default array', 'ts', `${IMPORTS} export default [${aggregate('one')}]`],
    ['a named export', 'ts', `${IMPORTS} export const one = ${aggregate('one')}; export const other = 1;`],
    ['the same one twice', 'ts', `${IMPORTS} export const one = ${aggregate('one')}; export default one;`],
    ['JavaScript', 'js', `${IMPORTS} export default ${aggregate('one')}`],
    ['an .mjs file', 'mjs', `${IMPORTS} export default ${aggregate('one')}`],
    ['an .mts file', 'mts', `${IMPORTS} const name: string = 'x'; export default ${aggregate('one')}`],
    [
      'CommonJS',
      'cjs',
      `const { defineAggregate, z } = require('ringfold/model'); module.exports = ${aggregate('one')}`,
    ],
    [
      'CommonJS names',
      'cjs',
      `const { defineAggregate, z } = require('ringfold/model'); exports.one = ${aggregate('one')}`,
    ],
    [
      'what a client imports',
      'ts',
      `import { defineAggregate, z } from 'ringfold-client/model'; export default ${aggregate('one')}`,
    ],
    [
      'what a client requires',
      'cjs',
      `const { defineAggregate, z } = require('ringfold-client/model'); module.exports = ${aggregate('one')}`,
    ],
    ['a default object', 'ts', `${IMPORTS} export default { one: ${aggregate('one')} }`],
    ['top-level await', 'mjs', `${IMPORTS} await null; export default ${aggregate('one')}`],
    [
      'zod itself',
      'ts',
      `import { defineAggregate } from 'ringfold/model'; import { z } from 'zod'; export default ${aggregate('one')}`,
    ],
    [
      'the default of zod',
      'ts',
      `import { defineAggregate } from 'ringfold/model'; import z from 'zod'; export default ${aggregate('one')}`,
    ],
    [
      'zod by version',
      'ts',
      `import { defineAggregate } from 'ringfold/model'; import * as z from 'zod/v4'; export default ${aggregate('one')}`,
    ],
    [
      'types of packages that are not there',
      'ts',
      `${IMPORTS} import { type Client } from 'ringfold'; import type { X } from 'y'; export default ${aggregate('one')}; export type Own = Client | X;`,
    ],
  ])('may be or have %s', async (_name, extension, text) => {
    expect(await typesIn(fileWith(text, extension))).toEqual(['one']);
  });

  it('may have several aggregates and import other files', async () => {
    mkdirSync(join(directory, 'parts'));
    writeFileSync(
      join(directory, 'parts', 'cart.ts'),
      `${IMPORTS} export const cart = ${aggregate('cart')};`,
    );
    const path = fileWith(
      `${IMPORTS} export * from './parts/cart.js'; export const visit = ${aggregate('visit')};`,
    );
    expect(await typesIn(path)).toEqual(['cart', 'visit']);
  });

  it.each([
    ['ESM', 'mjs', `${IMPORTS} export const ours = ${aggregate('ours')};`],
    [
      'CommonJS',
      'cjs',
      `const { defineAggregate, z } = require('ringfold-client/model'); exports.ours = ${aggregate('ours')}`,
    ],
    ['TypeScript', 'ts', `${IMPORTS} const type: string = 'ours'; export const ours = ${aggregate('ours')};`],
  ])('may take them from a package of the team in %s', async (name, extension, text) => {
    const installed = join(directory, 'node_modules', '@team', name.toLowerCase());
    mkdirSync(installed, { recursive: true });
    writeFileSync(join(installed, 'package.json'), JSON.stringify({ main: `index.${extension}` }));
    writeFileSync(join(installed, `index.${extension}`), text);
    const from = `'@team/${name.toLowerCase()}'`;
    expect(await typesIn(fileWith(`export { ours } from ${from};`))).toEqual(['ours']);
    expect(await typesIn(fileWith(`import ours from ${from}; export default ours;`, 'mjs'))).toEqual([
      'ours',
    ]);
    expect(await typesIn(fileWith(`module.exports = require(${from});`, 'cjs'))).toEqual(['ours']);
  });

  it('may be named relative to the working directory', async () => {
    const path = fileWith(`${IMPORTS} export default ${aggregate('near')}`);
    expect(await typesIn(relative(process.cwd(), path))).toEqual(['near']);
  });

  it('has aggregates that work, and whose errors are ours', async () => {
    const model = await loadModel([fileWith(`${IMPORTS} export default ${aggregate('counter')}`)]);
    const counter = model.aggregate('counter');
    expect(counter.fold(counter.initial, recorded({ type: 'counted', data: { by: 2 } }))).toEqual({
      count: 2,
    });
    expect(() => counter.check('counted', undefined, { by: 'x' })).toThrow(RingfoldError);
  });
});

describe('an aggregate of a program that starts a node', () => {
  it('is refused if it comes from a copy of Ringfold that is too old', async () => {
    const cart = { ...customer, type: 'cart', schemaOf: undefined as never };
    await expect(loadModel([], [cart])).rejects.toMatchObject({
      code: 'INVALID_MODEL',
      message: expect.stringContaining("aggregate 'cart': it was defined with an outdated Ringfold package"),
    });
  });

  it('must be one', async () => {
    await expect(loadModel([], [{ type: 'cart' } as Aggregate])).rejects.toMatchObject({
      code: 'INVALID_MODEL',
      message: 'aggregates must be a list of what defineAggregate, defineIndex and defineProjection return',
    });
  });
});

describe('a model file that is wrong says so:', () => {
  it('it is not there', async () => {
    const error = await failureOf(join(directory, 'missing.ts'));
    expect(error.message).toContain('does not exist. A relative path starts at the working directory');
  });

  it('it is a directory', async () => {
    expect((await failureOf(directory)).message).toContain('is not a file');
  });

  it.each<[string, string, string]>([
    ['its syntax is wrong', '\nexport default {', '.ts:2:16'],
    ['it throws', "\nthrow new Error('no database')", 'does not load: no database (line 2)'],
    [
      'it needs what is not installed',
      "import 'not-installed-anywhere'",
      "Cannot find module 'not-installed-anywhere'",
    ],
    ['it is empty', '', 'exports no definition. Export what defineAggregate'],
    ['it exports a definition only', "export default { type: 'x', events: {} }", 'exports no definition'],
    [
      'its definition is wrong',
      `${IMPORTS} export default ${aggregate('Wrong Type')}`,
      "but is 'Wrong Type'",
    ],
  ])('%s', async (_name, text, message) => {
    expect((await failureOf(fileWith(text))).message).toContain(message);
  });
});

describe('indexes and projections of a model file', () => {
  const BOTH = "import { customer, defineIndex, defineProjection } from 'ringfold/model';";
  const index = (name: string, version = 1) =>
    `defineIndex({ name: '${name}', version: ${version}, of: customer, keys: (state) => state.tags })`;
  const projection = (name: string) => `defineProjection({
    name: '${name}', version: 1, from: { aggregate: customer }, initial: 0, add: (total) => total + 1,
  })`;
  const namesIn = ({ indexes, projections }: Model) =>
    [...indexes, ...projections].map(({ name, version }) => `${name} ${version}`);

  it('are part of the model, in several versions too', async () => {
    const path = fileWith(
      `${BOTH} export const events = ${projection('events')}; export const [one, two] = [${index('label')}, ${index('label', 2)}];`,
    );
    const model = await loadModel([path]);
    expect(namesIn(model)).toEqual(expect.arrayContaining(['label 1', 'label 2', 'events 1']));
    const label = model.indexes.find(({ name }) => name === 'label')!;
    expect(label.keysOf({ tags: ['vip'] }, 'ana')).toEqual(['vip']);
  });

  it('are refused when two of them are the same, and so are aggregates: both places are named', async () => {
    const one = fileWith(`${BOTH} export const byTag = ${index('label')};`);
    const other = fileWith(`${BOTH} export default [${index('label')}];`);
    await expect(loadModel([one, other])).rejects.toMatchObject({
      code: 'INVALID_MODEL',
      message: `index 'label' version 1 is defined twice: 'byTag' in ${one} and 'default' in ${other}. Raise the version of the newer one, or rename it`,
    });
    const carts = fileWith(
      `${IMPORTS} export const a = ${aggregate('cart')}; export const b = ${aggregate('cart')};`,
    );
    await expect(loadModel([carts])).rejects.toMatchObject({
      message: `aggregate 'cart' is defined twice: 'a' in ${carts} and 'b' in ${carts}. Rename one of them, or load only one if they are versions of the same aggregate`,
    });
  });
});
