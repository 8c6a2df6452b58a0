import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { openInput } from '../../../src/tools/input/input-source.js';
import { collect } from '../../support/collect.js';

it('reports a stop that came before the standard input was opened to its reader', async () => {
  const stdin = new PassThrough();
  const closed = new Promise((resolve) => stdin.once('close', resolve));
  const { input } = await openInput('-', stdin, AbortSignal.abort());
  await closed;
  await expect(collect(input)).rejects.toMatchObject({ name: 'AbortError' });
});
