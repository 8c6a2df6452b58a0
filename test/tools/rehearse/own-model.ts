import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

async function fileOf(model: string): Promise<string> {
  const path = join(await temporaryDirectory(), 'model.ts');
  writeFileSync(path, `import { defineAggregate, z } from 'ringfold/model';\n${model}`);
  return path;
}

/** Starts a node for one test, on which other models can be rehearsed. */
export async function nodeWith(running: string) {
  const node = await startRealNode({ model: [await fileOf(running)], partitions: 1 });
  const client = connect({ address: node.address });
  onTestFinished(async () => {
    await client.close();
    await node.stop();
  });
  const printed = async (model: string, ...options: string[]) => {
    const { stdout, stderr, exitCode } = await runAt(node, ['rehearse', await fileOf(model), ...options]);
    expect(stderr).toBe('');
    return { lines: stdout.trimEnd().split('\n'), exitCode };
  };
  const totals = async (model: string) => {
    const { lines, exitCode } = await printed(model, '--json');
    return { ...JSON.parse(lines.at(-1)!).totals, exitCode };
  };
  return { client, printed, totals };
}
