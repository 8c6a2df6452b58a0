import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { freePorts } from '../../../bench/free-ports.js';
import { RingfoldError } from '../../../src/core/errors.js';
import type { StartNodeOptions } from '../../../src/embedded.js';
import { CERTIFICATES } from '../../support/certificates.js';
import { collect } from '../../support/collect.js';
import { CertificateFiles } from '../../support/issued-certificates.js';
import { newSchemaName } from '../../support/postgres-node.js';
import { giveToServer, installedPostgres, PostgresServer, sql } from '../../support/postgres-server.js';
import { startRealNode } from '../../support/real-node.js';
import { TestCluster } from '../../support/restoring.js';
import { finished, runRingfold, spawnRingfold, startRingfold } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const programs = installedPostgres();

const SECRET = 'hunter2';
const PASSWORD = `${SECRET}:/@%&\\ é`;
const certificate = (name: string) => join(import.meta.dirname, '../../support/certificates', `${name}.pem`);
const tagged = (tag: string) => ({ type: 'tagged', data: { tag } });

/** Each user stands for one way to sign in. */
const ACCESS_RULES = `
local all all trust
hostssl all certified all trust clientcert=verify-ca
hostssl all encrypted all trust
hostnossl all unencrypted all trust
host all shop all scram-sha-256
host all cleartext all password
host all postgres,restricted all trust`;

describe.runIf(programs)('starting a node on PostgreSQL', () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await PostgresServer.start(programs!, ['listen_addresses=127.0.0.1,127.0.0.2', 'fsync=off']);
    const files = {
      'pg_hba.conf': ACCESS_RULES,
      'server.crt': CERTIFICATES.node.certificate,
      'server.key': CERTIFICATES.node.privateKey,
      'root.crt': CERTIFICATES.authority,
    };
    for (const [name, content] of Object.entries(files)) {
      writeFileSync(join(server.dataDirectory, name), content, { mode: 0o600 });
      giveToServer(join(server.dataDirectory, name));
    }
    for (const user of ['certified', 'encrypted', 'unencrypted', 'shop', 'cleartext'])
      await sql(server.url, `create user ${user} superuser password '${PASSWORD}'`);
    await sql(server.url, 'create user restricted');
    await sql(server.url, "alter system set ssl_ca_file = 'root.crt'");
    await setTls('on');
  });
  afterAll(() => server.stop());
  afterEach(() => void vi.unstubAllEnvs());

  async function setTls(value: 'on' | 'off'): Promise<void> {
    await sql(server.url, `alter system set ssl = ${value}`);
    await sql(server.url, 'select pg_reload_conf()');
    await waitUntil(async () => (await sql(server.url, 'show ssl'))[0]!.ssl === value, 'the new settings');
  }

  const urlOf = (user: string, query = '', host = '127.0.0.1') =>
    `postgres://${user}@${host}:${server.port}/postgres?${query}`;
  const shop = `shop:${encodeURIComponent(PASSWORD)}`;

  /** Returns whether the node's connections are encrypted. */
  async function connects(postgres: string): Promise<'encrypted' | 'plain'> {
    const name = newSchemaName();
    await using _ = await startRealNode({ postgres: `${postgres}&application_name=${name}`, partitions: 1 });
    const query =
      'select distinct ssl from pg_stat_ssl join pg_stat_activity using (pid) where application_name = $1';
    const rows = await sql(server.url, query, [name]);
    expect(rows).toHaveLength(1);
    return rows[0]!.ssl ? 'encrypted' : 'plain';
  }

  /** Returns the error's code and message. */
  async function refusal(postgres: string, options: StartNodeOptions = {}): Promise<string> {
    const error = await startRealNode({ postgres, ...options }).then(
      (node) => node.stop().then(() => expect.unreachable('the node has started')),
      RingfoldError.from,
    );
    expect(JSON.stringify([error.stack, error.details, error.cause])).not.toContain(SECRET);
    return `${error.code}: ${error.message}`;
  }

  it('names a server that does not answer, a missing database and an unknown user', async () => {
    const [port] = await freePorts(1);
    expect(await refusal(`postgres://${shop}@127.0.0.1:${port}/shop`)).toMatch(
      new RegExp(`^UNAVAILABLE: PostgreSQL at 127.0.0.1:${port}/shop: .*Check that the server runs`),
    );
    expect(await refusal(urlOf(shop, 'dbname=nowhere'))).toMatch(
      /^INVALID_CONF.*"nowhere".*Create the database/,
    );
    expect(await refusal(urlOf('stranger'))).toMatch(/^INVALID_CONF.*"stranger".*Check the user/);
  });

  it('connects through a Unix socket', async () => {
    expect(
      await connects(`postgres:///postgres?user=shop&host=${server.directory}&port=${server.port}`),
    ).toBe('plain');
  });

  describe('with a password', () => {
    it('takes it from the URL, and otherwise from PGPASSWORD', async () => {
      vi.stubEnv('PGPASSWORD', 'wrong');
      await connects(urlOf(shop));
      vi.stubEnv('PGPASSWORD', PASSWORD);
      await connects(urlOf('shop'));
    });

    it('takes it from the password file, without a warning', async () => {
      const home = await temporaryDirectory();
      const lines = [
        '# Shop',
        `*:1:*:shop:wrong`,
        `127.0.0.1:*:postgres:shop:${PASSWORD.replace(/[:\\]/g, '\\$&')}`,
      ];
      writeFileSync(join(home, '.pgpass'), lines.join('\n'), { mode: 0o600 });
      const warn = vi.spyOn(process, 'emitWarning');
      onTestFinished(() => warn.mockRestore());
      vi.stubEnv('PGPASSFILE', join(home, '.pgpass'));
      await connects(urlOf('shop'));
      // Docker Compose sets the variable even when it has no value.
      vi.stubEnv('PGPASSWORD', '');
      await connects(urlOf('shop'));
      vi.stubEnv('PGPASSFILE', undefined);
      vi.stubEnv('HOME', home);
      await connects(urlOf('shop'));
      expect(warn).not.toHaveBeenCalled();
    });

    it('names a wrong one, a missing one, and a file that others may read', async () => {
      expect(await refusal(urlOf(`shop:${SECRET}`))).toMatch(/^INVALID_CONF.*failed.*Check the password in/);
      const file = join(await temporaryDirectory(), 'passwords');
      vi.stubEnv('PGPASSFILE', file);
      for (const user of ['shop', 'cleartext'])
        expect(await refusal(urlOf(user))).toMatch(/^INVALID_CONF.*asks for a password.*PGPASSWORD/);
      writeFileSync(file, `*:*:*:*:${SECRET}`, { mode: 0o640 });
      expect(await refusal(urlOf('shop'))).toMatch(
        /^INVALID_CONF.*passwords" has group or world access.*0600/,
      );
    });

    it('ends at once with exit code 2, and prints no password', async () => {
      for (const url of [urlOf(`shop:${SECRET}`), urlOf('shop'), `postgres://shop:${PASSWORD}@localhost`]) {
        const ended = await runRingfold('start', '--listen', '127.0.0.1:0', '--postgres', url);
        expect(ended).toMatchObject({ exitCode: 2, stdout: '', stderr: expect.stringContaining('password') });
        expect(ended.stderr).not.toContain(SECRET);
      }
    });

    it('leaves it out of the banner', async () => {
      const child = spawnRingfold(['start', '--listen', '127.0.0.1:0', '--postgres', urlOf(shop)]);
      const ended = finished(child);
      await Promise.race([once(child.stdout!, 'data'), ended]);
      child.kill('SIGTERM');
      const { stdout, stderr } = await ended;
      expect(stdout).toContain(`PostgreSQL at 127.0.0.1:${server.port}/postgres`);
      expect(stdout + stderr).not.toContain(SECRET);
    });

    it('shows it nowhere, not even when it has become wrong', async () => {
      const args = ['--postgres', urlOf(shop), '--postgres-schema', newSchemaName(), '--log-level', 'debug'];
      const node = await startRingfold('unused', { args });
      const status = async (...flags: string[]) => {
        const { stdout, stderr } = await runRingfold('status', '--control', node.controlAddress, ...flags);
        return (stdout + stderr).replace(/\s+/g, ' ');
      };
      const healthy = await status();
      expect(healthy).toContain(`PostgreSQL at 127.0.0.1:${server.port}/postgres, schema test_`);
      onTestFinished(async () => void (await sql(server.url, `alter user shop password '${PASSWORD}'`)));
      await sql(server.url, "alter user shop password 'changed'");
      await sql(server.url, "select pg_terminate_backend(pid) from pg_stat_activity where usename = 'shop'");
      await waitUntil(() => node.log().includes('Check the password'), 'the error');
      // The log names the first failed login, and the status follows with the node's next check.
      await expect.poll(() => status('--json')).toContain('password authentication failed');
      const failing = await status('--json');
      const pages = ['metrics', 'readyz'].map(async (page) =>
        (await fetch(`http://${node.metricsAddress}/${page}`)).text(),
      );
      const shown = [healthy, failing, ...(await Promise.all(pages))];
      const { stdout, stderr, exitCode } = await node.kill('SIGTERM');
      expect(exitCode).toBe(0);
      expect([...shown, stdout, stderr].join()).not.toContain(SECRET);
    });
  });

  describe('with TLS', () => {
    const trusting = `sslrootcert=${certificate('authority')}`;
    const mistrusting = `sslrootcert=${certificate('other-authority')}`;
    const OF_TLS = /^INVALID_CONF.*Check sslmode, sslrootcert/;
    const LACKS_TLS = /^INVALID_CONF.*Turn on TLS.*sslmode=disable/;

    it('encrypts unless sslmode is disable', async () => {
      expect(await connects(urlOf(shop))).toBe('encrypted');
      expect(await connects(urlOf(shop, 'sslmode=require'))).toBe('encrypted');
      expect(await connects(urlOf('encrypted', 'sslmode=allow'))).toBe('encrypted');
      expect(await connects(urlOf(shop, 'sslmode=disable'))).toBe('plain');
      expect(await refusal(urlOf('encrypted', 'sslmode=disable'))).toMatch(/^INVALID_CONF.*no encryption/);
    });

    it('falls back to plain text only if sslmode allows it', async () => {
      expect(await connects(urlOf('unencrypted'))).toBe('plain');
      expect(await refusal(urlOf('unencrypted', 'sslmode=require'))).toMatch(/^INVALID_CONF.*pg_hba.conf/);
      onTestFinished(() => setTls('on'));
      await setTls('off');
      expect(await connects(urlOf(shop))).toBe('plain');
      expect(await refusal(urlOf(shop, 'sslmode=require'))).toMatch(LACKS_TLS);
      vi.stubEnv('PGSSLMODE', 'require');
      expect(await refusal(urlOf(shop))).toMatch(LACKS_TLS);
      vi.stubEnv('PGCHANNELBINDING', 'require');
      expect(await refusal(urlOf(shop))).toMatch(/^INVALID_CONF.*server with TLS.*PGCHANNELBINDING/);
    });

    it('sends no plain text to another machine unless the URL allows it', async () => {
      // This address reaches the server, but does not count as loopback.
      const remote = (user: string, query = '') => urlOf(user, query, '0.0.0.0');
      expect(await connects(remote(shop))).toBe('encrypted');
      expect(await refusal(remote('unencrypted'))).toMatch(/^INVALID_CONF.*sslmode.*pg_hba.conf/);
      onTestFinished(() => setTls('on'));
      await setTls('off');
      expect(await refusal(remote(shop))).toMatch(LACKS_TLS);
      expect(await connects(remote(shop, 'sslmode=disable'))).toBe('plain');
    });

    it("checks the certificate's authority, and with verify-full its name", async () => {
      for (const host of ['127.0.0.1', 'localhost'])
        await connects(urlOf(shop, `sslmode=verify-full&${trusting}`, host));
      await connects(urlOf(shop, `sslmode=verify-ca&${trusting}`, '127.0.0.2'));
      expect(await refusal(urlOf(shop, `sslmode=verify-full&${trusting}`, '127.0.0.2'))).toMatch(OF_TLS);
      for (const mode of ['require', 'verify-ca', 'verify-full'])
        expect(await refusal(urlOf(shop, `sslmode=${mode}&${mistrusting}`))).toMatch(OF_TLS);
      expect(await refusal(urlOf(shop, 'sslrootcert=system'))).toMatch(OF_TLS);
    });

    it("presents the node's certificate", async () => {
      const as = (name: string, key = name) =>
        urlOf('certified', `sslcert=${certificate(name)}&sslkey=${certificate(`${key}-key`)}`);
      expect(await connects(as('client'))).toBe('encrypted');
      expect(await refusal(urlOf('certified'))).toMatch(/^INVALID_CONF.*client certificate.*sslcert/);
      expect(await refusal(as('client', 'stranger'))).toMatch(/^INVALID_CONF.*sslkey/);
    });

    it('reads the certificate again for each login, and keeps the old one while the files do not fit', async () => {
      const { client, node: renewed, authority: certificateAuthorities } = CERTIFICATES;
      const files = await CertificateFiles.of({ ...client, certificateAuthorities });
      const query = `sslcert=${files.paths.certificate}&sslkey=${files.paths.privateKey}`;
      await using _ = await startRealNode({ postgres: urlOf('certified', query), partitions: 1 });
      const sessions = "from pg_stat_ssl join pg_stat_activity using (pid) where usename = 'certified'";
      const namesAfterReconnecting = async () => {
        await sql(server.url, `select pg_terminate_backend(pid, 10000) ${sessions}`);
        const names = () => sql(server.url, `select distinct client_dn ${sessions}`);
        await expect.poll(names).not.toEqual([]);
        return await names();
      };
      files.rename('certificate', renewed.certificate);
      expect(await namesAfterReconnecting()).toEqual([{ client_dn: '/CN=Ringfold test client' }]);
      files.rename('privateKey', renewed.privateKey);
      expect(await namesAfterReconnecting()).toEqual([{ client_dn: '/CN=Ringfold test node' }]);
    });

    it('signs in only with channel binding if that is required', async () => {
      const required = 'channel_binding=require';
      await connects(urlOf(shop, required));
      const cleartext = `cleartext:${encodeURIComponent(PASSWORD)}`;
      await connects(urlOf(cleartext));
      for (const url of [
        urlOf(cleartext, required),
        urlOf('encrypted', required),
        urlOf(shop, `${required}&sslmode=disable`),
      ])
        expect(await refusal(url)).toMatch(/^INVALID_CONF.*channel_binding/);
    });
  });

  describe('and its schema', () => {
    it('works without the right to create tables after the printed SQL has run', async () => {
      const options = { postgres: urlOf('restricted'), postgresSchema: newSchemaName(), partitions: 2 };
      expect(await refusal(options.postgres, options)).toMatch(
        /^INVALID_CONF.*may not create the tables.*ringfold postgres schema/,
      );
      const { stdout } = await runRingfold('postgres', 'schema', '--postgres-schema', options.postgresSchema);
      await sql(server.url, stdout);
      expect(await refusal(options.postgres, options)).toMatch(
        /^INVALID_CONF.*permission denied.*Grant the rights/,
      );
      const grants = stdout.match(/(?<=^-- +)grant .*/gm)!;
      await sql(server.url, grants.join('').replaceAll('USER', 'restricted'));

      const cluster = await TestCluster.start(options, 2);
      await cluster.client.append('ada', tagged('a'));
      await cluster.client.append('bob', tagged('b'));
      await cluster.client.remove('bob');
      await cluster.backUp();
      const rows = await sql(options.postgres, `select customer_id from ${options.postgresSchema}.events`);
      expect(rows).toEqual([{ customer_id: 'ada' }]);
    });

    it('creates the tables in an empty schema that the user owns', async () => {
      const postgresSchema = newSchemaName();
      await sql(server.url, `create schema ${postgresSchema} authorization restricted`);
      const { client } = await TestCluster.start({
        postgres: urlOf('restricted'),
        postgresSchema,
        partitions: 1,
      });
      expect(await client.append('ada', tagged('a'))).toMatchObject({ lastRevision: 0n });
    });

    it.each(['read committed', 'serializable'])(
      'creates one cluster from nodes that start at once (%s)',
      async (level) => {
        const postgres = urlOf(
          'postgres',
          `options=-c default_transaction_isolation=${level.replace(' ', '\\ ')}`,
        );
        const postgresSchema = newSchemaName();
        const starts = [2, 3, 4, 5, 6].map((partitions) =>
          TestCluster.start({ postgres, postgresSchema, partitions }),
        );
        const clusters = await Promise.all(starts);
        const founded = clusters.map(({ nodes }) => `${nodes[0]!.clusterId} ${nodes[0]!.partitionCount}`);
        expect(new Set(founded).size).toBe(1);
        await Promise.all(clusters.map(({ client }, at) => client.append('ada', tagged(`${at}`))));
        expect(await collect(clusters[0]!.client.read('ada'))).toHaveLength(5);
      },
    );

    it('refuses a newer schema, a schema with tables of others, and another encoding', async () => {
      const [newer, taken] = [newSchemaName(), newSchemaName()];
      await (await startRealNode({ postgres: server.url, postgresSchema: newer, partitions: 1 })).stop();
      await sql(server.url, `insert into ${newer}.migrations values (99)`);
      expect(await refusal(server.url, { postgresSchema: newer })).toMatch(
        /^INVALID_CONF.*has version 99.*Start the newer Ringfold/,
      );
      await sql(server.url, `create schema ${taken}; create table ${taken}.customers ()`);
      expect(await refusal(server.url, { postgresSchema: taken })).toMatch(
        /^INVALID_CONF.*"customers" already exists.*--postgres-schema/,
      );
      expect(await sql(server.url, 'select from pg_tables where schemaname = $1', [taken])).toHaveLength(1);
      await sql(server.url, "create database latin encoding 'LATIN1' template template0");
      expect(await refusal(urlOf('postgres', 'dbname=latin'))).toMatch(/^INVALID_CONF.*LATIN1.*UTF8/);
    });
  });
});
