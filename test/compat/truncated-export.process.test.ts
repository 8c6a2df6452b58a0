import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { connect } from '../../src/client/index.js';
import { collect } from '../support/collect.js';
import { Release } from '../support/releases.js';
import { runRingfold, startRingfold } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { waitUntil } from '../support/wait-until.js';

const METER = { aggregate: 'meter' };
const MODEL = `import { defineAggregate, z } from 'ringfold/model';
export const meter = defineAggregate({
  type: 'meter',
  stateVersion: 1,
  initial: { count: 0 },
  retain: { maxCount: 3 },
  events: { read: { schema: z.object({}), fold: ({ count }) => ({ count: count + 1 }) } },
});`;

it('restores removed lines of an export into the fourth release, but not truncated ones', async (test) => {
  const release = await Release.build('fourth');
  if (release === undefined) return test.skip();
  const directory = await temporaryDirectory();
  const [model, file] = [join(directory, 'meter.ts'), join(directory, 'early.jsonl')];
  writeFileSync(model, MODEL);
  const { address } = await startRingfold(await temporaryDirectory(), {
    wrapper: release.wrapper,
    args: ['--model', model],
  });
  await using client = connect({ address });
  const read = (id: string) => client.append(id, { type: 'read', data: {} }, METER);
  for (const id of ['ana', 'bo']) await read(id);
  writeFileSync(file, (await runRingfold('export', '--address', address)).stdout);
  await client.remove('bo');
  for (let count = 1; count < 32; count++) await read('ana');
  await waitUntil(async () => (await collect(client.read('ana', METER))).length < 32);

  expect(await runRingfold('import', file, '--on-removed', 'restore', '--address', address)).toMatchObject({
    exitCode: 0,
  });

  expect(await client.getMany(['ana', 'bo'], METER)).toMatchObject([
    { state: { count: 32 } },
    { state: { count: 1 } },
  ]);
});
