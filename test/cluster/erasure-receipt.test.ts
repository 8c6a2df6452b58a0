import { describe, expect, it } from 'vitest';
import { EXIT } from '../../src/tools/terminal/exit-codes.js';
import { placesWithText } from '../support/left-on-disks.js';
import { LocalCluster } from '../support/local-cluster.js';
import { runRingfold } from '../support/ringfold-process.js';

/** Random letters, so that no compression hides them. */
const MARKER = 'qzjxkvwpfhgmbdty';
const registered = { type: 'registered', data: { name: MARKER, email: `${MARKER}@example.com` } };

describe('remove --receipt on three nodes', () => {
  it('names a node that is down, and confirms only when no file of any node has the data', async () => {
    const cluster = await LocalCluster.start(3, { partitionCount: 4, args: ['--erase-within-ms', '8s'] });
    const [first, , third] = cluster.nodes;
    await first!.client.append('ana', registered);
    await first!.client.find('email', `${MARKER}@example.com`).toArray();
    await cluster.settled({ isQuiet: true });
    for (const node of cluster.nodes) expect(await placesWithText([node], MARKER)).not.toEqual([]);
    await third!.kill();
    await first!.client.get('ana', { deadlineMs: 30_000 });
    const remove = (...words: string[]) =>
      runRingfold('remove', 'ana', '--receipt', '--yes', '--address', first!.process.address, ...words);

    const partial = await remove('--deadline', '2s');
    expect(partial.exitCode, partial.stderr).toBe(EXIT.unavailable);
    expect(partial.stdout).toMatch(/^removed 1 stream of ana\nNOT yet cleared/);
    expect(partial.stdout).toMatch(new RegExp(`${third!.nodeId} .* NOT cleared: it does not answer`));

    await third!.restart();
    const { receipt } = JSON.parse((await remove('--json')).stdout);
    expect(await placesWithText(cluster.nodes, MARKER)).toEqual([]);
    expect(receipt).toMatchObject({ complete: true, nodes: Array(3).fill({ cleared: true, copies: 1 }) });
    expect(receipt.notCovered.join()).toMatch(/backups.*exports.*subscribers/);

    await first!.client.append('ana', registered);
    const answer = await fetch(`${first!.process.httpUrl}/v1/customers/ana?receipt=true`, {
      method: 'DELETE',
    });
    expect(await answer.json()).toMatchObject({ removedStreams: 1, receipt: { complete: true } });
    expect(await placesWithText(cluster.nodes, MARKER)).toEqual([]);
  });
});
