import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build } from 'rolldown';
import { expect, it } from 'vitest';
import { loadModel } from '../../src/adapters/model-file.js';
import { declarationOf } from '../../src/core/model/declare-model.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const FILES = {
  'model.ts': `
    import { defineAggregate, defineIndex, isOutdated, z } from 'ringfold/model';
    import { fee } from './lib/fee.js';
    export const wallet = defineAggregate({
      type: 'wallet', stateVersion: 1, initial: { cents: 0, atMs: 0 }, retain: { maxCount: 1_000 },
      events: { paid: {
        schema: z.object({ cents: z.int() }),
        fold(state, event) { return isOutdated(event, state.atMs) ? state : { ...state, cents: event.data.cents - fee(10_000) }; },
      } },
    });
    export const cents = defineIndex({ name: 'cents', version: 1, of: wallet, keys: ({ cents }) => [cents > 0 ? fee(cents) : undefined] });`,
  'lib/fee.ts': "import rates from '../rates.json'; export const fee = (cents: number) => cents * rates.fee;",
  'rates.json': '{ "fee": 0.1 }',
};

async function modelFile(changes: Partial<Record<keyof typeof FILES, string>> = {}): Promise<string> {
  const directory = await temporaryDirectory();
  for (const [name, text] of Object.entries({ ...FILES, ...changes })) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  return join(directory, 'model.ts');
}

const fingerprintOf = async (path: string) => (await loadModel([path])).aggregate('wallet').codeFingerprint;

it('the fingerprint of states covers the imported files, but not their place or line endings', async () => {
  const first = await fingerprintOf(await modelFile());
  const withCrLf = FILES['model.ts'].replaceAll('\n', '\r\n');
  expect(await fingerprintOf(await modelFile({ 'model.ts': withCrLf }))).toBe(first);
  const withPattern = async (pattern: string) =>
    fingerprintOf(
      await modelFile({ 'lib/fee.ts': `export const fee = (cents: number) => +${pattern}.test('');` }),
    );
  expect(await withPattern('/a b/')).not.toBe(await withPattern('/a  b/'));
  for (const changes of [
    { 'lib/fee.ts': FILES['lib/fee.ts'].replace('*', '/') },
    { 'rates.json': '{ "fee": 0.2 }' },
  ])
    expect(await fingerprintOf(await modelFile(changes))).not.toBe(first);
});

it('a module that the process has loaded already keeps its fingerprint, like its code', async () => {
  const path = await modelFile();
  const first = await fingerprintOf(path);
  writeFileSync(join(dirname(path), 'rates.json'), '{ "fee": 0.2 }');
  expect(await fingerprintOf(path)).toBe(first);
});

it.for(['esm', 'cjs'] as const)('a model that is bundled as %s has the same definitions', async (format) => {
  const input = await modelFile();
  const file = join(dirname(input), format === 'esm' ? 'bundle.mjs' : 'bundle.ts');
  await build({ input, external: ['ringfold/model'], output: { file, format } });
  const partsOf = async (path: string) =>
    declarationOf(await loadModel([path])).definitions.map(({ parts }) => parts);
  expect(await partsOf(file)).toEqual(await partsOf(input));
});
