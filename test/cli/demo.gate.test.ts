import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { connect, connectAdmin } from '../../src/client/index.js';
import { type RunningNode, startNode } from '../../src/embedded.js';
import { codeBlocks } from '../docs/markdown.js';
import { exchangesOf, matchesShown } from '../docs/transcript.js';
import { run } from '../support/command-line.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { waitUntil } from '../support/wait-until.js';

const REAL = { connect, connectAdmin };
const WEEK_MS = 7 * 86_400_000;

/** Returns the arguments of each command in the text, also of those that take several lines. */
function commandsIn(text: string): string[][] {
  const lines = text.replaceAll('\\\n', '').match(/(?<=^ {2}ringfold ).*/gm) ?? [];
  return lines.map((line) => line.split(/\s+/).map((word) => word.replaceAll("'", '')));
}

describe('ringfold demo', () => {
  it('runs a living shop beside a real node, and suggests commands that work', async () => {
    const dataDirectory = await temporaryDirectory();
    const interrupt = new AbortController();
    let node!: RunningNode;
    let output = '';
    const demo = run(['demo'], {
      ...REAL,
      environment: { RINGFOLD_DATA_DIR: dataDirectory, RINGFOLD_JOIN: 'no address' },
      areFree: async () => false,
      startNode: async (config) => {
        node = await startNode(config);
        return node;
      },
      interrupted: interrupt.signal,
      onOutput: (text) => {
        output += text;
      },
    });
    onTestFinished(async () => {
      interrupt.abort();
      await demo;
    });
    await waitUntil(() => /Ctrl-C|error/.test(output), 'the demo is ready');
    expect(output).toContain(`Open the console: ${node.controlHttpUrl}`);
    expect(node.address).not.toBe('127.0.0.1:7400');

    const [person, why, tail] = await Promise.all(commandsIn(output).map((words) => run(words, REAL)));
    expect(person?.stdout).toMatch(/3 customers[\s\S]*Segments: lapsed, tea-club[\s\S]*net sales EUR 126.60/);
    const [shown] = exchangesOf(codeBlocks('README.md').find(({ text }) => text.includes('why lapsed'))!);
    expect(output).toContain(shown!.command.replace('npx ', ''));
    expect(matchesShown(shown!.shown, why!.stdout), why!.stdout).toBe(true);
    expect(tail?.stdout.match(/entered.*left-a-cart/g)?.length).toBeGreaterThan(0);

    const client = connect({ address: node.address });
    const admin = connectAdmin({ address: node.controlAddress });
    onTestFinished(async () => void (await Promise.all([client.close(), admin.close()])));
    const isLive = async () => (await client.segments.list()).every(({ status }) => status === 'live');
    await waitUntil(isLive, 'the segments are built');
    expect((await client.segments.list()).filter(({ count }) => count < 5)).toEqual([]);
    const lastWeek = { from: new Date(Date.now() - WEEK_MS).toISOString() };
    expect((await client.find('last-order', lastWeek).toArray()).length).toBeGreaterThan(20);
    expect(await admin.writeKeys.warnings('website')).toEqual([]);
    expect(await admin.writeKeys.rejected('website')).toEqual([]);
    expect((await run(['identifiers', 'review', '--address', node.address], REAL)).stdout).toBe('');

    await admin.writeKeys.revoke('website');
    await waitUntil(
      () => output.includes('No more visits will come: tracking answered 401'),
      'the visits end',
    );
    expect((await client.get('ana')).status).toBe('found');

    interrupt.abort();
    expect((await demo).exitCode).toBe(0);
    expect(readdirSync(dataDirectory)).toEqual([]);
    expect(readFileSync('README.md', 'utf8')).toContain(/[\d,]+ persons/.exec(output)![0]);
  });
});
