import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { startRingfold } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

it('a node knows its free space on Node.js 26.0, whose statfs has no frsize', async () => {
  const preload = join(await temporaryDirectory(), 'without-frsize.cjs');
  await writeFile(
    preload,
    `require('node:fs').statfsSync = () => ({ bavail: 2 ** 20, bsize: 4096 });
    require('node:module').syncBuiltinESMExports();`,
  );
  const node = await startRingfold(await temporaryDirectory(), {
    wrapper: ['env', `NODE_OPTIONS=${process.env.NODE_OPTIONS} --require=${preload}`],
  });
  const metrics = await fetch(`http://${node.metricsAddress}/metrics`);
  expect(await metrics.text()).toContain(`ringfold_store_free_bytes ${2 ** 32}\n`);
});
