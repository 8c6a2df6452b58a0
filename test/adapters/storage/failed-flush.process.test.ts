import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { filesHolding } from '../../support/leveldb-files.js';
import { hasProgram, reportNotTested } from '../../support/not-tested.js';
import { startRingfold } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const SOURCE = fileURLToPath(new URL('./failing-flush.c', import.meta.url));
const PATIENCE_MS = 180_000;
const SECRETS = ['marked-customer', 'marked-event'] as const;
const PADDING = 'x'.repeat(200_000);
/** Several times what fills the write-ahead log and LevelDB's write buffer. */
const APPENDS_MAX = 1000;

const isLinux = process.platform === 'linux';
if (!isLinux) reportNotTested('a failed flush of LevelDB', 'it needs LD_PRELOAD on Linux');

async function startNode(directory: string, wrapper: string[] = []) {
  const args = ['--partitions', '1', '--erase-within-ms', '1000'];
  const node = await startRingfold(directory, { args, wrapper });
  const client = connect({ address: node.address, deadlineMs: PATIENCE_MS });
  onTestFinished(() => client.close());
  return { node, client };
}

describe.runIf(isLinux && hasProgram('gcc'))('a flush that fails during the compaction of an erasure', () => {
  it.each(['ENOSPC', 'EMFILE', 'EIO'])('with %s loses nothing, and the next start erases', async (error) => {
    const library = join(await temporaryDirectory(), 'failing-flush.so');
    execFileSync('gcc', ['-shared', '-fPIC', `-DFLUSH_ERROR=${error}`, '-o', library, SOURCE, '-ldl']);
    const directory = await temporaryDirectory();
    const holdingSecrets = () => filesHolding(join(directory, 'store'), SECRETS);
    const wrapper = ['prlimit', '--core=0', 'env', `LD_PRELOAD=${library}`];
    const { node, client } = await startNode(directory, wrapper);
    await client.append(SECRETS[0], { type: 'tagged', data: { tag: SECRETS[1] } });
    await client.remove(SECRETS[0]);
    await waitUntil(() => node.log().includes('the compaction is held'), 'the compaction begins');

    const stopped = new AbortController();
    let acknowledged = 0;
    const appending = (async () => {
      const options = { aggregate: 'activity', signal: stopped.signal };
      for (; acknowledged < APPENDS_MAX; acknowledged++)
        await client.append(
          `customer-${acknowledged}`,
          { type: 'seen', data: { padding: PADDING } },
          options,
        );
    })().catch(() => undefined);
    let hasEnded = false;
    void node.ended.then(() => (hasEnded = true));
    // A race between LevelDB's threads decides whether it crashes or reports the error.
    await waitUntil(() => hasEnded || /STORAGE_[A-Z]+/.test(node.log()), 'the node fails');
    stopped.abort();
    await appending;
    const ended = await node.kill('SIGKILL');
    expect(ended.stderr).toContain('the flush fails');
    if (ended.signal === 'SIGSEGV')
      expect(await holdingSecrets(), 'the erasure is unfinished').not.toEqual([]);

    const restarted = await startNode(directory);
    for (let at = 0; at < acknowledged; at++) {
      const lookup = await restarted.client.get(`customer-${at}`, { aggregate: 'activity' });
      expect(lookup, `append ${at}`).toMatchObject({ revision: 0n });
    }
    await waitUntil(async () => (await holdingSecrets()).length === 0, 'the erasure finishes');
    expect((await restarted.client.get(SECRETS[0])).status).not.toBe('found');
    await restarted.client.append('later', { type: 'tagged', data: { tag: 'later' } });
    expect((await restarted.node.kill('SIGTERM')).exitCode).toBe(0);
  });
});
