import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { NamespaceNetwork } from '../support/network-namespaces.js';
import { installedPostgres, PostgresServer, serverUser, sql } from '../support/postgres-server.js';
import { finished } from '../support/ringfold-process.js';
import { waitUntil } from '../support/wait-until.js';

/**
 * Runs PostgreSQL on a host of the network, or on its switch, until the test ends. The user has a database of the same
 * name, and needs the password. Returns a URL by which this process reaches that database.
 */
export async function startPostgresOn(
  network: NamespaceNetwork,
  host: string | undefined,
  { user, password }: { user: string; password: string },
): Promise<string> {
  const server = await PostgresServer.create(installedPostgres()!);
  const { directory, dataDirectory, programs } = server;
  await server.run('initdb', [
    '-D',
    dataDirectory,
    '-U',
    'postgres',
    '-E',
    'UTF8',
    '--locale=C',
    '--no-sync',
  ]);
  writeFileSync(join(dataDirectory, 'pg_hba.conf'), 'local all all trust\nhost all all all scram-sha-256\n');
  const { uid, gid } = serverUser();
  const child = network.spawn(host, [
    ...['setpriv', `--reuid=${uid}`, `--regid=${gid}`, '--clear-groups', 'env', `--chdir=${directory}`],
    ...[join(programs, 'postgres'), '-D', dataDirectory, '-h', '0.0.0.0', '-k', directory],
  ]);
  const ended = finished(child);
  onTestFinished(async () => {
    child.kill('SIGQUIT');
    await ended;
    await server.stop();
  });

  const urlOf = (name: string) => `postgres://${name}@${encodeURIComponent(directory)}/${name}`;
  const answers = () => sql(urlOf('postgres'), 'select').then(Boolean, () => false);
  await waitUntil(answers, 'an answer from PostgreSQL');
  await sql(urlOf('postgres'), `create user ${user} password '${password}'`);
  await sql(urlOf('postgres'), `create database ${user} owner ${user}`);
  return urlOf(user);
}
