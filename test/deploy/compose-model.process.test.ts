import { execFileSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { codeBlocks } from '../docs/markdown.js';
import { hasNamespaces } from '../support/network-namespaces.js';
import { installedPostgres } from '../support/postgres-server.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { startClient } from './compose-client.js';
import { readComposeFiles } from './compose-file.js';
import { ComposeProject } from './compose-project.js';
import { writeModelVersions } from './model-versions.js';

const FORWARD = 'deploy/docker-compose.forward.yml';
const GUIDE = codeBlocks('docs/guides/run-a-cluster.md')
  .filter(({ attributes }) => attributes['tested-by']?.includes('compose-model'))
  .map(({ text }) => text);
const FORWARDER = {
  FORWARD_ARGUMENTS: 'cards --url http://127.0.0.1:8080/in --type registered',
  RINGFOLD_WEBHOOK_SECRET: `whsec_${Buffer.alloc(32, 7).toString('base64')}`,
};

describe.runIf(hasNamespaces())('Compose with a model of several files', { timeout: 1_200_000 }, () => {
  it('loses nothing through a kill and a rollout', () =>
    followGuide(['docker-compose.yml', FORWARD, 'deploy/docker-compose.webhooks.yml']));

  it.runIf(installedPostgres())('does the same on PostgreSQL', () =>
    followGuide(['deploy/docker-compose.postgres.yml', FORWARD]),
  );
});

async function followGuide(paths: readonly string[]): Promise<void> {
  const [home, secrets] = [await temporaryDirectory(), await temporaryDirectory()];
  chmodSync(secrets, 0o755);
  writeModelVersions(join(home, 'shop/models'));
  const [up, ...rollout] = callsOfGuide(paths, { HOME: home, WEBHOOK_SECRETS: secrets, ...FORWARDER });
  expect(up!.words).toEqual(['up', '--wait']);
  const project = await ComposeProject.create(up!.file);
  await project.up(up!.file, async () => {
    if (up!.file.others.length > 0) await project.startPostgres(up!.file);
  });
  const onCard = (...words: string[]) =>
    project.container('ringfold-2').exec('ringfold', ...words, '--aggregate', 'card', '--json');
  const stamps = async () => JSON.parse((await onCard('get', 'ada')).stdout).state.stamps;
  const stamp = async () =>
    expect(await onCard('append', 'ada', 'stamped', '{}')).toMatchObject({ exitCode: 0 });
  const status = await project.container('ringfold-1').exec('ringfold', 'status', '--json');
  expect(JSON.parse(status.stdout).findings).toEqual([]);
  const client = startClient(project);
  await client.tagAll('before');
  await stamp();

  await project.container('ringfold-1').stop('SIGKILL');
  await client.tagAll('meanwhile');
  await stamp();
  project.container('ringfold-1').start();
  await project.untilHealthy();
  expect(await stamps()).toBe(2);

  // Each node has two calls in each of the two steps.
  expect(rollout).toHaveLength(4 * project.nodes.length);
  for (const [at, { file, words }] of rollout.entries()) {
    if (at === rollout.length / 2)
      expect((await onCard('append', 'ada', 'redeemed', '{}')).stderr).toContain('previous');
    if (words[0] === 'up') await project.recreate(file, words.at(-1)!);
    else expect(await project.container(words[1]!).exec(...words.slice(2))).toMatchObject({ exitCode: 0 });
  }
  expect(await stamps()).toBe(2);
  expect(await onCard('append', 'ada', 'redeemed', '{}')).toMatchObject({ exitCode: 0 });
  expect(await stamps()).toBe(0);
  expect(await client.tags()).toEqual(['before,meanwhile']);
  expect(project.container('forward').ended).toEqual([]);
}

/** Runs the guide's commands, and returns each call of `docker compose` with the services as that call sees them. */
function callsOfGuide(paths: readonly string[], variables: Record<string, string>) {
  const names = readComposeFiles(paths).services.map(({ name }) => name);
  const docker = `docker() {
    if [ "$2" = config ]; then printf '%s\\n' ${names.join(' ')}; return; fi
    node --print 'JSON.stringify([process.env, process.argv.slice(2)])' -- "$@"
  }`;
  const env = { PATH: process.env.PATH, ...variables };
  const lines = execFileSync('bash', ['--norc', '-euc', [docker, ...GUIDE].join('\n')], {
    env,
    encoding: 'utf8',
  });
  return lines
    .trim()
    .split('\n')
    .map((line): [Record<string, string>, string[]] => JSON.parse(line))
    .map(([environment, words]) => ({ file: readComposeFiles(paths, environment), words }));
}
