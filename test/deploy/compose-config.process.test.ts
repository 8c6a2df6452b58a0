import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { hasProgram } from '../support/not-tested.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { composeFileOf, readComposeFiles } from './compose-file.js';

const BASE = 'docker-compose.yml';
const FORWARD = 'deploy/docker-compose.forward.yml';
const WEBHOOKS = 'deploy/docker-compose.webhooks.yml';
const POSTGRES = 'deploy/docker-compose.postgres.yml';
const COMBINATIONS = [
  [BASE],
  [BASE, FORWARD],
  [BASE, WEBHOOKS],
  [BASE, FORWARD, WEBHOOKS],
  [POSTGRES],
  [POSTGRES, FORWARD],
];
const SCRIPT = 'scripts/compose-forward.mjs';
const EXPORTED = {
  RINGFOLD_GOSSIP_KEY: 'a+b/c=',
  POSTGRES_PASSWORD: 'a: "b" #$c',
  FORWARD_ARGUMENTS: `crm --url https://example.com/in?a=1&b=$HOME;c|* --type "a b" --type 'c'`,
  RINGFOLD_WEBHOOK_SECRET: 'whsec_a',
  WEBHOOK_SECRETS: 'secrets',
  MODEL_DIRECTORY: '/srv/my models',
  MODEL_FILES: '2/account.ts,2/views.ts',
  PREVIOUS_MODEL_FILES: 'built-in',
  ACCEPT_CHANGE: 'account',
};
const hasCompose = hasProgram('docker-compose', 'version');

describe.runIf(hasCompose)("Compose's own `config`", () => {
  // `ps`, `logs`, `exec` and `down` load the files in the same way.
  it.each(COMBINATIONS.map((paths) => [paths]))(
    'reads %j as the tests do, also without variables',
    (paths) => {
      for (const variables of [{}, EXPORTED, { MODEL_DIRECTORY: '/srv/models' }])
        expect(composeFileOf(config(paths, variables), '.')).toEqual(readComposeFiles(paths, variables));
    },
  );

  it.each([BASE, POSTGRES])('loads model.ts in %s if only its directory is set', (path) => {
    const modelWith = (variables: object) =>
      config([path], variables).services['ringfold-2'].environment.RINGFOLD_MODEL;
    expect([{}, { MODEL_DIRECTORY: '/srv/models' }].map(modelWith)).toEqual(['', 'model.ts']);
  });

  it.each([BASE, POSTGRES])('builds the image of %s once, and never pulls it', (path) => {
    const { setup, postgres: _, ...nodes } = config([path]).services;
    expect(setup).toMatchObject({
      image: 'ringfold',
      pull_policy: 'build',
      build: { context: resolve('.') },
    });
    for (const node of Object.values(nodes)) {
      expect(node).toMatchObject({ image: 'ringfold', pull_policy: 'never' });
      expect(node).not.toHaveProperty('build');
    }
  });

  it.each(['secrets', './a b', '../secrets', '/etc/a:b'])('mounts the directory %s', (WEBHOOK_SECRETS) => {
    const { volumes } = config([BASE, WEBHOOKS], { WEBHOOK_SECRETS }).services['ringfold-3'];
    expect(volumes.at(-1)).toMatchObject({ type: 'bind', source: resolve(WEBHOOK_SECRETS), read_only: true });
  });
});

describe('FORWARD_ARGUMENTS', () => {
  it('arrive whole, and no shell reads them', async () => {
    const words = [
      'https://example.com/?a=1&b=2',
      'a;b',
      '|',
      '2>c',
      '<d',
      '(e)',
      '*',
      '$HOME',
      '$(id)',
      '`id`',
      '#f',
    ];
    expect(await argumentsOf(words.join(' '))).toEqual(['forward', ...words]);
  });

  it
    .runIf(hasCompose)
    .each([
      String.raw`"a&b c" 'd e' f\ g "h\"i" 'j\k' "l\m" n\to "" --p="it's"'"' q\&r`,
      ' a\n\tb  ~ {c} é `d e` $(f g) ',
    ])('are split as Compose splits a command: %s', async (TEXT) => {
    const path = join(await temporaryDirectory(), BASE);
    writeFileSync(path, 'name: words\nservices: { one: { image: none, command: forward $TEXT } }');
    expect(await argumentsOf(TEXT)).toEqual(config([path], { TEXT }).services.one.command);
  });

  it.each([
    ['', 'FORWARD_ARGUMENTS is not set'],
    ["crm --url http://127.0.0.1/it's --segment lapsed", 'unclosed quote'],
    ['crm \\', 'ends in a backslash'],
    ['crm --url http://127.0.0.1/ & --segment lapsed', 'too many arguments'],
    ['crm --url "http://127.0.0.1/ --segment lapsed"', '--url contains another option'],
  ])('are refused: %s', (FORWARD_ARGUMENTS, message) => {
    const result = spawnSync(process.execPath, [SCRIPT], { env: { FORWARD_ARGUMENTS }, encoding: 'utf8' });
    expect(result).toMatchObject({ status: 2, stderr: expect.stringContaining(message) });
  });
});

function config(paths: readonly string[], variables = {}) {
  const words = ['--env-file=/dev/null', ...paths.map((path) => `--file=${path}`), 'config', '--format=json'];
  const env = { PATH: process.env.PATH, ...variables };
  const { stdout, stderr } = spawnSync('docker-compose', words, { env, encoding: 'utf8' });
  expect(stderr).toBe('');
  // The output is a Compose file itself, so its dollar signs are doubled.
  return JSON.parse(stdout.replaceAll('$$', '$'));
}

/** Runs the entry point beside a command that prints its arguments. */
async function argumentsOf(FORWARD_ARGUMENTS: string): Promise<string[]> {
  const cwd = await temporaryDirectory();
  cpSync(SCRIPT, join(cwd, SCRIPT));
  mkdirSync(join(cwd, 'dist'));
  writeFileSync(join(cwd, 'dist/main.js'), 'console.log(JSON.stringify(process.argv.slice(2)))');
  return JSON.parse(
    spawnSync(process.execPath, [SCRIPT], { cwd, env: { FORWARD_ARGUMENTS }, encoding: 'utf8' }).stdout,
  );
}
