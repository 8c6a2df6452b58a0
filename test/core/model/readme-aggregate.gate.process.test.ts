import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { codeBlocks, ROOT } from '../../docs/markdown.js';
import { typeErrors } from '../../docs/type-check.js';
import { startRingfold } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

it("the README's aggregate compiles, and a node folds its events", async () => {
  const { text, line } = codeBlocks('README.md').find((block) => block.text.includes('defineAggregate'))!;
  const project = await temporaryDirectory();
  const model = join(project, 'wallet.ts');
  writeFileSync(model, text);
  mkdirSync(join(project, 'node_modules'));
  symlinkSync(ROOT, join(project, 'node_modules/ringfold'));
  expect(await typeErrors('README.md', new Map([[model, line]]))).toEqual([]);

  const node = await startRingfold(join(project, 'store'), { args: ['--model', model] });
  await using client = connect(node.address);
  await client.append('bob', { type: 'deposited', data: { cents: 500 } }, { aggregate: 'wallet' });
  await client.append('bob', { type: 'spent', data: { cents: 120 } }, { aggregate: 'wallet' });
  expect(await client.get('bob', { aggregate: 'wallet' })).toMatchObject({ state: { cents: 380 } });
});
