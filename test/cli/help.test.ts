import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { run } from '../support/command-line.js';

describe('ringfold --help', () => {
  it('describes Ringfold as package.json and the README do', async () => {
    const { description } = JSON.parse(readFileSync('package.json', 'utf8'));
    const [, inHelp] = (await run(['--help'])).stdout.split('\n\n');
    const [, inReadme] = readFileSync('README.md', 'utf8').split('\n\n');
    expect([inHelp?.replaceAll('\n', ' '), inReadme]).toEqual([description, description]);
  });

  it('lists the commands in groups, the demo first', async () => {
    const { stdout } = await run(['--help']);
    expect(stdout.match(/^\w.*(?=:$)/gm)).toEqual([
      'Options',
      'Start',
      'Put data in',
      'Ask about customers',
      'Send data out',
      'Erase and back up',
      'Operate',
      'Help',
      'Exit codes',
    ]);
    expect(stdout).toMatch(/^Start:\n {2}demo /m);
    expect(stdout).toMatch(/^Operate:(\n .*)*\n {2}undrain /m);
  });
});
