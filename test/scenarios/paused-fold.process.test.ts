import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../src/client/index.js';
import { startRingfold } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { waitUntil } from '../support/wait-until.js';

/** Longer than a call may wait. */
const LONG_PAUSE_MS = 12_000;
/** Longer than the first attempt of a call in an embedded node. */
const SHORT_PAUSE_MS = 1000;
const ANY_PORT = '--inspect-port=127.0.0.1:0';

const MODEL = `
import { defineAggregate, enrich, z } from 'ringfold/model';
export const task = defineAggregate({
  type: 'task', stateVersion: 1, initial: { count: 0 },
  events: {
    run: { schema: z.string(), fold: ({ count }, { data }) => {
      if (data === 'fold') debugger;
      return { count: count + 1 };
    } },
  },
});
export const intake = [enrich({ name: 'slowly', of: task, events: ['run'], timeoutMs: 5000, add: async ({ data }) => {
  await null;
  if (data === 'stage') debugger;
} })];
`;

async function modelFile(): Promise<string> {
  const path = join(await temporaryDirectory(), 'model.ts');
  writeFileSync(path, MODEL);
  return path;
}

/** Attaches to the inspector that the log names. It holds only the first pause, and counts all. */
async function attachDebugger(log: () => string, pauseMs: number): Promise<{ pauseCount: number }> {
  await waitUntil(() => log().includes('For help'), 'the inspector');
  const socket = new WebSocket(/ws:\S+/.exec(log())![0]);
  onTestFinished(() => socket.close());
  await once(socket, 'open');
  const attached = { pauseCount: 0 };
  const enabled = Promise.withResolvers<void>();
  socket.addEventListener('message', async ({ data }) => {
    const { id, method } = JSON.parse(data);
    if (id === 1) enabled.resolve();
    if (method !== 'Debugger.paused') return;
    if (++attached.pauseCount === 1) await pause(pauseMs);
    socket.send(JSON.stringify({ id: 2, method: 'Debugger.resume' }));
  });
  socket.send(JSON.stringify({ id: 1, method: 'Debugger.enable' }));
  await enabled.promise;
  return attached;
}

async function runTask(address: string, customerId: string, pausesIn: string): Promise<void> {
  await using client = connect({ address, deadlineMs: 60_000 });
  await client.append(customerId, { type: 'run', data: pausesIn }, { aggregate: 'task' });
  expect(await client.get(customerId, { aggregate: 'task' })).toMatchObject({ state: { count: 1 } });
}

async function startEmbedded(flags: readonly string[]) {
  const program = `
    import { startNode } from 'ringfold/node';
    const model = [${JSON.stringify(await modelFile())}];
    console.log((await startNode({ ephemeral: true, listen: '127.0.0.1:0', logLevel: 'silent', model })).address);
  `;
  const child = spawn(process.execPath, [...flags, '--input-type=module', '--eval', program]);
  onTestFinished(() => void child.kill('SIGKILL'));
  let log = '';
  child.stderr.on('data', (text) => (log += text));
  const [address] = await once(child.stdout, 'data');
  return { address: String(address).trim(), child, log: () => log };
}

describe("a debugger's pause is no loop", () => {
  it('under `ringfold start`, whose inspector opens later', async () => {
    const node = await startRingfold(await temporaryDirectory(), {
      args: ['--model', await modelFile()],
      wrapper: ['env', `NODE_OPTIONS=${ANY_PORT}`],
    });
    await runTask(node.address, 'bob', 'nothing');
    process.kill(node.pid, 'SIGUSR1');
    const attached = await attachDebugger(node.log, LONG_PAUSE_MS);
    await runTask(node.address, 'ada', 'fold');
    expect(attached.pauseCount).toBeGreaterThan(0);
    expect(node.log().match(/the inspector is open/g)).toHaveLength(1);
  });

  it.each([
    ['from the start', ['--inspect=127.0.0.1:0']],
    ['later', [ANY_PORT]],
  ])('in an embedded node whose inspector is open %s', async (when, flags) => {
    const { address, child, log } = await startEmbedded(flags);
    await runTask(address, 'bob', 'nothing');
    if (when === 'later') child.kill('SIGUSR1');
    const attached = await attachDebugger(log, SHORT_PAUSE_MS);
    await runTask(address, 'ada', 'fold');
    // The first pause must not add any to those of a fold that resumes at once.
    const { pauseCount } = attached;
    await runTask(address, 'cy', 'fold');
    expect([pauseCount > 0, attached.pauseCount]).toEqual([true, 2 * pauseCount]);
  });

  it('after an `await` in a stage', async () => {
    const { address, log } = await startEmbedded(['--inspect=127.0.0.1:0']);
    const attached = await attachDebugger(log, 3 * SHORT_PAUSE_MS);
    await runTask(address, 'ada', 'stage');
    expect(attached.pauseCount).toBe(1);
  });
});
