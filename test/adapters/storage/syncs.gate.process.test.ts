/**
 * The kernel keeps the unsynced writes of a killed process, so only a node's system calls show that it syncs.
 *
 * The node runs under strace. An append's record must be synced before the answer is sent. LevelDB must have synced a
 * row before its segment of the write-ahead log is overwritten.
 */
import { basename, dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type Client, connect } from '../../../src/client/index.js';
import { filesHolding } from '../../support/leveldb-files.js';
import { hasProgram } from '../../support/not-tested.js';
import { startRingfold } from '../../support/ringfold-process.js';
import { latestRecords } from '../../support/segment-files.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';
import { durableAt, fileOf, readTrace, type SystemCall, tracedInto } from './system-calls.js';

const APPENDS = 20;
const SEGMENT = /write-ahead-[01]$/;
const LEVELDB_LOG = /\/\d+\.log$/;

/** Starts a node, does the work, and returns the node's system calls. */
async function traceOf(work: (client: Client, store: string) => Promise<void>): Promise<SystemCall[]> {
  const directory = await temporaryDirectory();
  const [trace, store] = [join(directory, 'trace'), join(directory, 'new', 'data', 'store')];
  const node = await startRingfold(dirname(store), {
    args: ['--partitions', '1', '--erase-within-ms', '1000'],
    wrapper: tracedInto(trace),
  });
  // A node would outlive a killed `strace`.
  onTestFinished(async () => void (await node.kill('SIGKILL')));
  await waitUntil(async () => (await latestRecords(store)).length > 0, 'the log begins');
  const client = connect({ address: node.address });
  await work(client, store).finally(() => client.close());
  // After SIGKILL, the trace could lack the result of the last answer's write.
  await node.kill('SIGTERM');
  return await readTrace(trace);
}

function append(client: Client, customerId: string, text: string) {
  return client.append(customerId, { type: 'seen', data: { text } }, { aggregate: 'activity' });
}

function firstWrite(calls: readonly SystemCall[], file: RegExp, text: string): SystemCall {
  const write = calls.find((call) => file.test(fileOf(call)) && call.text.includes(text));
  return write ?? expect.fail(`"${text}" is not written to ${file}`);
}

describe.runIf(hasProgram('strace'))('a node', () => {
  it('syncs the log before it answers an append', async () => {
    const tokens: string[] = [];
    const calls = await traceOf(async (client) => {
      for (let at = 0; at < APPENDS; at++) {
        // Small records are written on the main thread, and large ones on another.
        const text = `traced-${at}-`.padEnd(at % 2 === 0 ? 0 : 4000);
        tokens.push((await append(client, 'ada', text)).sessionToken);
      }
    });
    expect(new Set(tokens).size).toBe(APPENDS);
    for (const [at, token] of tokens.entries()) {
      const record = firstWrite(calls, SEGMENT, `traced-${at}-`);
      const answer = firstWrite(calls, /^socket:/, token);
      expect(durableAt(record, calls), `append ${at} is durable before its answer`).toBeLessThan(
        answer.beganAt,
      );
    }
  });

  it('syncs the parent of each directory that it creates, before it syncs anything else', async () => {
    const calls = await traceOf(async () => undefined);
    const creations = calls.filter(({ name }) => name.startsWith('mkdir'));
    const pathOf = ({ text }: SystemCall) => /"(.*)"/.exec(text)![1]!;
    expect(creations.map((call) => basename(pathOf(call)))).toEqual(['new', 'data', 'lock', 'store']);
    for (const creation of creations) {
      const sync = calls.find(({ name, beganAt }) => name.endsWith('sync') && beganAt > creation.returnedAt);
      expect(fileOf(sync!)).toBe(dirname(pathOf(creation)));
    }
  });

  it("syncs LevelDB before it overwrites the rows' segment of the log", async () => {
    const mark = 'traced-row-';
    const calls = await traceOf(async (client, store) => {
      // The end of one of LevelDB's blocks may divide the mark, but not both copies.
      await append(client, 'ada', mark.repeat(2));
      // An erasure changes segments as a full log does, and needs no megabytes of appends.
      await append(client, 'bob', 'removed');
      await client.remove('bob');
      const isInLog = async () => (await filesHolding(store, [mark])).some((file) => SEGMENT.test(file));
      await waitUntil(async () => !(await isInLog()), 'the segment is overwritten');
    });
    const record = firstWrite(calls, SEGMENT, mark);
    const overwrite = calls.find(
      (call) =>
        call.beganAt > record.beganAt &&
        fileOf(call) === fileOf(record) &&
        /^pwrite64\(.*, 0\) += \d+$/.test(call.text),
    );
    const row = firstWrite(calls, LEVELDB_LOG, mark);
    expect(durableAt(row, calls), 'the row is durable before its record is gone').toBeLessThan(
      overwrite!.beganAt,
    );
  });
});
