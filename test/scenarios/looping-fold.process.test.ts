import { execFile } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../src/client/index.js';
import { runRingfold, startRingfold } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { patiently, waitUntil } from '../support/wait-until.js';
import { LOOPING_MODEL, runTask, stopped, taskOf } from './looping-tasks.js';

/** Longer than a call may take. */
const FROZEN_MS = 6000;

const LOOPING_STAGE = fileURLToPath(new URL('./looping-stage.mjs', import.meta.url));

async function startNode(wrapper: string[] = [], model = LOOPING_MODEL) {
  const node = await startRingfold(await temporaryDirectory(), { args: ['--model', model], wrapper });
  const client = connect({ address: node.address });
  onTestFinished(() => client.close());
  return { node, client };
}

describe('ringfold start', () => {
  it.each([
    ['backtracks', 'did not return'],
    ['fills', 'filled'],
  ])('stops a fold that %s, also with a small heap', async (how, reason) => {
    const { client } = await startNode(['env', 'NODE_OPTIONS=--max-old-space-size=256']);
    await runTask(client, 'bob', how);
    await expect(taskOf(client, 'bob')).rejects.toMatchObject(stopped(reason));
    await runTask(client, 'ada', 'returns');
    expect(await taskOf(client, 'ada')).toMatchObject({ state: { count: 1 } });
  });

  it('waits for a slow fold, also if the process is frozen during it', async () => {
    const { node, client } = await startNode();
    await runTask(client, 'ada', 'slow');
    await waitUntil(() => node.log().includes('the slow fold has begun'));
    process.kill(node.pid, 'SIGSTOP');
    await pause(FROZEN_MS);
    process.kill(node.pid, 'SIGCONT');
    expect(await taskOf(client, 'ada')).toMatchObject({ state: { count: 1 } });
    expect(node.log()).not.toContain('did not return');
  });

  it('an index has a customer whose slow fold came right after a loop', async () => {
    const { client } = await startNode();
    await runTask(client, 'bob', 'loops');
    await expect(taskOf(client, 'bob')).rejects.toMatchObject(stopped('did not return'));
    await runTask(client, 'ada', 'lingers');
    const search = () => patiently(() => client.find('count', 1).toArray());
    await expect(search()).rejects.toMatchObject({ code: 'FOLD_FAILED', details: { customerId: 'bob' } });
    await client.remove('bob');
    expect(await search()).toMatchObject([{ customerId: 'ada' }]);
  });

  it.each(['loops', 'chains', 'spins'])('stops a stage that %s after an await', async (how) => {
    const { node, client } = await startNode([], LOOPING_STAGE);
    const options = { aggregate: 'note', deadlineMs: 60_000 };
    const append = (id: string, how: string) => client.append(id, { type: 'noted', data: { how } }, options);
    const [looping, other] = [append('bob', how), append('ada', 'returns')];
    await expect(looping).rejects.toMatchObject({
      code: 'STAGE_FAILED',
      details: { reason: expect.stringContaining('did not return') },
    });
    await other;
    expect(await client.get('ada', options)).toMatchObject({ state: { seen: true } });
    await waitUntil(() => node.log().includes("stage 'wait' did not return"));
  });

  it.each(['returns', 'slow'])('stops cleanly at a Ctrl-C after an append whose fold %s', async (how) => {
    const { node, client } = await startNode();
    await runTask(client, 'ada', how);
    if (how === 'slow') await waitUntil(() => node.log().includes('the slow fold has begun'));
    expect(await node.kill('SIGINT')).toMatchObject({ exitCode: 0 });
  });

  it('still stops a loop after a library has begun to listen for SIGINT', async () => {
    const { node, client } = await startNode();
    await runTask(client, 'ada', 'listens');
    await taskOf(client, 'ada');
    await runTask(client, 'bob', 'loops');
    await expect(taskOf(client, 'bob')).rejects.toMatchObject(stopped('did not return'));
    expect(node.log()).not.toContain('the library has seen SIGINT');
    const { exitCode, stderr } = await node.kill('SIGINT');
    expect([exitCode, stderr]).toEqual([0, expect.stringContaining('the library has seen SIGINT')]);
  });
});

it('rehearse names the customer whose fold loops', async () => {
  const { node, client } = await startNode();
  await runTask(client, 'bob', 'loops');
  await expect(taskOf(client, 'bob')).rejects.toMatchObject(stopped('did not return'));
  const { exitCode, stdout } = await runRingfold('rehearse', LOOPING_MODEL, '--address', node.address);
  expect(exitCode).toBe(1);
  expect(stdout).toMatch(/bob.*did not return/s);
});

describe('in a program of the user', () => {
  async function outputOf(program: string, flags: readonly string[] = []): Promise<string> {
    const args = [...flags, '--max-old-space-size=512', '--input-type=module', '--eval', program];
    return (await promisify(execFile)(process.execPath, args)).stdout;
  }

  it('an embedded node fails the lookups of loops, and waits for a slow fold', async () => {
    const output = await outputOf(`
      import { startNode } from 'ringfold/node';
      import { connect } from 'ringfold';
      const model = [${JSON.stringify(LOOPING_MODEL)}];
      const node = await startNode({ ephemeral: true, listen: '127.0.0.1:0', logLevel: 'silent', model });
      const client = connect({ address: node.address });
      const options = { aggregate: 'task', deadlineMs: 120_000 };
      for (const how of ['slow', 'loops', 'fills', 'returns']) {
        await client.append(how, { type: 'run', data: { how } }, options);
        console.log(await client.get(how, options).then(({ status }) => status, ({ code }) => code));
      }
      await client.close();
      await node.stop();
    `);
    expect(output).toBe('found\nFOLD_FAILED\nFOLD_FAILED\nfound\n');
  });

  it.each([
    ['with the inspector', []],
    ['where the inspector is denied', ['--permission', '--allow-fs-read=*']],
  ])('given and checkProjection fail %s', async (_, flags) => {
    const program = `
      import { checkProjection, defineProjection, given } from 'ringfold/model';
      import { task } from ${JSON.stringify(LOOPING_MODEL)};
      const sum = defineProjection({
        name: 'sum', version: 1, from: { aggregate: task }, key: () => 'all', initial: 0, add: (total) => total + 1,
        merge: () => { for (;;); },
      });
      const event = (how) => ({ type: 'run', data: { how } });
      const events = ['ada', 'bob'].map((customerId) => ({ ...event('returns'), customerId }));
      for (const test of [() => given(task).when(event('fills')), () => checkProjection(sum, events)]) {
        try { test(); } catch ({ message }) { console.log(message); }
      }
    `;
    expect(await outputOf(program, flags)).toMatch(
      /fold of 'task' failed .* filled .*\n.*'merge' of projection 'sum' .* did not return/,
    );
  });
});
