import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { parseConfig } from '../../src/config.js';
import { RingfoldError } from '../../src/core/errors.js';
import { run } from '../support/command-line.js';
import { FakeClient } from '../support/fake-client.js';
import { thrownBy } from '../support/thrown-by.js';

const ROOT = join(import.meta.dirname, '../..');

afterEach(() => void vi.restoreAllMocks());

async function printed(words: string[], stdin?: string): Promise<string> {
  const client = new FakeClient();
  client.refuse = () => new RingfoldError('INVALID_EVENT', 'not valid');
  const { stdout, stderr } = await run(words, { client, stdin });
  return stdout + stderr;
}

const FOREIGN_LINE = '{"colour":"red","size":1}\n';

describe.each([
  ['another project', '/another/project'],
  ['a directory above the package', dirname(ROOT)],
])('in %s, a page of the manual can be opened', (_, directory) => {
  it.each<[string, () => Promise<string> | string]>([
    ['a hint', () => printed(['append', 'ada', 'tagged'])],
    ['a hint in JSON', () => printed(['append', 'ada', 'tagged', '--json'])],
    ['the help of a command', () => printed(['help', 'drain'])],
    ['the help of a group', () => printed(['write-key', '--help'])],
    ["an import's report", () => printed(['import', '-', '--keep-going'], FOREIGN_LINE)],
    ["an import's report in JSON", () => printed(['import', '-', '--keep-going', '--json'], FOREIGN_LINE)],
    ['an error of startNode', () => thrownBy(() => parseConfig({ flags: { oidcClientId: 'a' } })).message],
  ])('from %s', async (_, textOf) => {
    vi.spyOn(process, 'cwd').mockReturnValue(directory);
    const pages = (await textOf()).match(/[^\s"]*docs\/\S+\.md/g) ?? [];
    expect(pages).not.toEqual([]);
    expect(pages.filter((page) => !existsSync(resolve(directory, page)))).toEqual([]);
  });
});

it("leaves the name of a user's own file as it is", async () => {
  vi.spyOn(process, 'cwd').mockReturnValue('/another/project');
  const file = join('docs', 'orders.csv');
  expect(await printed(['import', file])).toContain(` ${file}`);
});
