import { mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../src/client/index.js';
import { run } from '../support/command-line.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const aggregate = 'counter';
const COUNTED = { type: 'counted', data: {} };

/** Each event adds `step`, which `head` defines. */
const modelText = (head: string, options = '') => `
import { defineAggregate, z } from 'ringfold/model';
${head}
export default defineAggregate({
  type: 'counter', stateVersion: step, initial: { sum: 0 }, ${options}
  events: { counted: { schema: z.object({}), fold: ({ sum }) => ({ sum: sum + step }) } },
});`;

async function watching(files: Record<string, string>, isOnDisk = false) {
  const directory = await temporaryDirectory();
  const path = (name: string) => join(directory, name);
  for (const [name, text] of Object.entries(files)) writeFileSync(path(name), text);
  const interrupt = new AbortController();
  const lines: Record<string, string>[] = [];
  const store = isOnDisk ? ['--data-dir', path('data')] : ['--ephemeral'];
  const words = 'start --watch --json --listen 127.0.0.1:0 --partitions 1 --log-level silent'.split(' ');
  const ended = run([...words, ...store, '--model', path('model.ts')], {
    interrupted: interrupt.signal,
    onOutput: (text) => lines.push(...text.split('\n').flatMap((line) => (line ? JSON.parse(line) : []))),
  });
  const stop = () => {
    interrupt.abort();
    return ended;
  };
  onTestFinished(async () => void (await stop()));
  const nextLine = async () => {
    await expect.poll(() => lines.length).toBeGreaterThan(0);
    return lines.shift()!;
  };
  const first = await nextLine();
  const client = connect({ address: first.address! });
  onTestFinished(() => client.close());
  await client.append('ada', COUNTED, { aggregate });
  /** Saves by rename, as many editors do, and returns what the command prints. */
  const save = (name: string, text: string) => {
    writeFileSync(path('saving'), text);
    renameSync(path('saving'), path(name));
    return nextLine();
  };
  const sum = async () => Object(await client.get('ada', { aggregate })).state.sum;
  return { path, first, client, nextLine, save, sum, stop };
}

describe('ringfold start --watch', () => {
  it('follows imported files, and keeps its ports and its data', async () => {
    const { path, first, nextLine, save, sum, stop } = await watching({
      'model.ts': modelText("import { step } from './step.js';"),
      'step.ts': 'export const step = 1;',
      'step.json': '{ "step": 3 }',
    });
    expect(await save('step.ts', 'export const step = 2;')).toEqual(first);
    expect(await sum()).toBe(2);
    await save('step.ts', "export const { step } = require(__dirname + '/step.json');");
    writeFileSync(path('step.json'), '{ "step": 4 }');
    expect(await nextLine()).toEqual(first);
    expect(await sum()).toBe(4);
    expect((await stop()).exitCode).toBe(0);
    await expect(fetch(first.httpUrl!)).rejects.toThrow();
  });

  it('builds a changed view again and lets a rule go', async () => {
    const text = (factor: number, allow = '') => `
      import { defineAggregate, defineProjection, z } from 'ringfold/model';
      export const counter = defineAggregate({
        type: 'counter', stateVersion: 1, initial: { sum: 0 }, retain: { maxCount: 1 },
        events: { counted: { schema: z.object({}), ${allow} fold: ({ sum }) => ({ sum: sum + ${factor} }) } },
      });
      export const all = defineProjection({
        name: 'all', version: 1, from: { aggregate: counter }, initial: 0, add: (total) => total + ${factor},
      });`;
    const { first, client, save, sum } = await watching({ 'model.ts': text(1, 'allow: () => true,') }, true);
    const total = async () => await client.for('all').get('ada');
    expect(await total()).toBe(1);
    expect(await save('model.ts', text(5))).toEqual(first);
    expect([await sum(), await total()]).toEqual([5, 5]);
  });

  it('keeps the old model until the new one loads', async () => {
    const { path, first, save, sum } = await watching({ 'model.ts': modelText('const step = 1;') });
    const kept = { warning: expect.stringMatching(/keeps its old model: .* does not load/) };
    expect(await save('model.ts', modelText("import { step } from './later';"))).toEqual(kept);
    mkdirSync(path('later'));
    expect(await save('later/index.ts', 'export const step = ;')).toEqual(kept);
    expect(await sum()).toBe(1);
    expect(await save('later/index.ts', 'export const step = 2;')).toEqual(first);
    expect(await sum()).toBe(2);
  });

  it('returns to the old model if the node does not start with the new one', async () => {
    const retain = 'retain: { maxCount: 1 },';
    const { first, client, save, sum } = await watching(
      { 'model.ts': modelText('const step = 1;', retain) },
      true,
    );
    await client.append('ada', Array(99).fill(COUNTED), { aggregate });
    const firstRevision = async () => {
      for await (const { revision } of client.read('ada', { aggregate })) return Number(revision);
      return 0;
    };
    await expect.poll(firstRevision).toBeGreaterThan(0);
    const { warning } = await save('model.ts', modelText('const step = 2;', retain));
    expect(warning).toMatch(/keeps its old model: .*Add upgradeState/);
    expect(await sum()).toBe(100);
    const upgrading = modelText('const step = 2;', `${retain} upgradeState: (state) => state,`);
    expect(await save('model.ts', upgrading)).toEqual(first);
    const upgraded = await sum();
    await client.append('ada', COUNTED, { aggregate });
    expect(await sum()).toBe(upgraded + 2);
  });

  it('follows a link to another file', async () => {
    const { path, nextLine, sum } = await watching({
      'model.ts': modelText('const step = 1;'),
      '2.ts': modelText('const step = 2;'),
      '3.ts': modelText('const step = 3;'),
    });
    for (const step of [2, 3]) {
      rmSync(path('model.ts'));
      symlinkSync(path(`${step}.ts`), path('model.ts'));
      await nextLine();
      expect(await sum()).toBe(step);
    }
  });

  it('names a file that Node.js does not load twice', async () => {
    const { save, nextLine } = await watching({
      'model.ts': modelText("import { step } from './step.mjs'; await null;"),
      'step.mjs': 'export const step = 1;',
    });
    await save('step.mjs', 'export const step = 2;');
    expect((await nextLine()).warning).toContain('step.mjs was not loaded again');
  });

  it.each([
    [[], '--watch needs a file to watch'],
    [['--model', 'missing.ts'], 'does not exist'],
  ])('does not start with %j', async (words, message) => {
    const result = await run(['start', '--watch', '--ephemeral', ...words]);
    expect(result).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(message) });
  });
});
