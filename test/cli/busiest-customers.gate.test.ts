import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { startGuardedNode } from '../support/guarded-node.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

it('only an operator who asks sees the busiest customers, and the read log records it', async () => {
  const readLog = join(await temporaryDirectory(), 'reads.jsonl');
  const { root, rootToken, adminWith, command, grant, stop } = await startGuardedNode({
    readLog,
    partitions: 1,
  });
  try {
    const list = async (...flags: string[]) =>
      (await command(rootToken, ['partitions', '--busiest', ...flags])).stdout;
    expect(await list()).toContain('No customer');
    await Promise.all(
      Array.from({ length: 120 }, () =>
        root.append('backend', [{ type: 'name-changed', data: { name: 'B' } }]),
      ),
    );
    expect(await list()).toMatch(/backend\W+0\W+120/);
    expect(JSON.parse(await list('--json'))).toEqual({ customerId: 'backend', partition: 0, appends: 120 });

    expect(JSON.stringify(await adminWith(rootToken).describeNode())).not.toContain('backend');
    const reader = adminWith(await grant('reader', { read: ['*'] }));
    await expect(reader.describeNode({ withBusiest: true })).rejects.toThrow('--operate');
  } finally {
    await stop();
  }
  expect((await readFile(readLog, 'utf8')).match(/busiest/g)).toHaveLength(3);
});
