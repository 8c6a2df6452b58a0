import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { connectionSettings } from '../../../src/adapters/postgres/connection-url.js';
import { parseConfig } from '../../../src/config.js';
import { CERTIFICATES } from '../../support/certificates.js';
import { TestAuthority } from '../../support/issued-certificates.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { thrownBy } from '../../support/thrown-by.js';

const SHOP = 'postgres://shop:hunter2@db/orders';
const certificate = (name: string) => join(import.meta.dirname, '../../support/certificates', `${name}.pem`);

describe('the URL of --postgres', () => {
  // The developer's own ~/.postgresql must not count.
  beforeEach(() => void vi.stubEnv('HOME', import.meta.dirname));
  afterEach(() => void vi.unstubAllEnvs());

  it.each([
    ['postgres://', ['localhost 5432']],
    ['postgresql://db:6432/orders', ['db 6432']],
    ['postgres://a,b:5433,[::1]:5434', ['a 5432', 'b 5433', '::1 5434']],
    ['postgres://a,b?port=6432', ['a 6432', 'b 6432']],
    ['postgres://%2Frun%2Fpostgresql/orders', ['/run/postgresql 5432']],
    ['postgres:///orders?host=/run/postgresql&port=1', ['/run/postgresql 1']],
  ])('%s names %j', (url, expected) => {
    expect(connectionSettings(url, {}).servers.map(({ host, port }) => `${host} ${port}`)).toEqual(expected);
  });

  it.each([
    ['postgres://shop:a%2Fb%25%26@db', 'a/b%&'],
    ['postgres://shop:a@b:c?d#e+f@db', 'a@b:c?d#e+f'],
    ['postgres://shop@db/orders?password=a=b+c', 'a=b+c'],
    ['postgres://shop:@db', undefined],
  ])('%s has the password %s', (url, password) => {
    expect(connectionSettings(url, {})).toMatchObject({ user: 'shop', password, servers: [{ host: 'db' }] });
  });

  it("takes precedence over libpq's variables, which fill its gaps", () => {
    const environment = {
      PGHOST: 'other',
      PGPORT: '6432',
      PGUSER: 'ops',
      PGPASSWORD: 'theirs',
      PGCONNECT_TIMEOUT: '9',
    };
    expect(connectionSettings(SHOP, environment)).toMatchObject({
      servers: [{ host: 'db', port: 6432 }],
      user: 'shop',
      password: 'hunter2',
      database: 'orders',
      connectTimeoutMs: 9000,
    });
    expect(connectionSettings('postgres://', environment)).toMatchObject({
      servers: [{ host: 'other', port: 6432 }],
      user: 'ops',
      password: 'theirs',
      database: 'ops',
    });
  });

  it.each([
    ['sslmode=disable', true, undefined],
    ['', false, { rejectUnauthorized: false }],
    ['host=localhost,127.0.0.1,/run/postgresql', true, { rejectUnauthorized: false }],
    ['host=localhost,db', false, { rejectUnauthorized: false }],
    ['sslmode=prefer', true, { rejectUnauthorized: false }],
    ['sslmode=prefer&channel_binding=require', false, { rejectUnauthorized: false }],
    ['sslmode=require', false, { rejectUnauthorized: false }],
    ['ssl=true', false, { rejectUnauthorized: false }],
    ['sslrootcert=system', false, { rejectUnauthorized: true }],
    [
      `sslmode=require&sslrootcert=${certificate('authority')}`,
      false,
      { rejectUnauthorized: true, ca: CERTIFICATES.authority },
    ],
  ])('sets up TLS (%#)', (query, allowsPlainText, tls) => {
    expect(connectionSettings(`${SHOP}?${query}`, {})).toMatchObject({ allowsPlainText, tls });
  });

  it.each([
    'PGSERVICE=shop',
    'PGHOSTADDR=127.0.0.2',
    'PGREQUIREAUTH=scram-sha-256',
    'PGGSSENCMODE=require',
    'PGMINPROTOCOLVERSION=3.2',
    'PGSSLSNI=0',
    'PGSSLMINPROTOCOLVERSION=TLSv1.3',
  ])('is refused beside %s', (variable) => {
    const [name, value] = variable.split('=') as [string, string];
    expect(thrownBy(() => connectionSettings(SHOP, { [name]: value }))).toMatchObject({
      code: 'INVALID_CONFIGURATION',
      message: expect.stringContaining(`the variable ${name},`),
    });
  });

  it.each([
    ['PGREQUIREPEER', `${SHOP}?host=/run/postgresql`],
    ['PGREQUIREPEER', `${SHOP}?host=db,/run/postgresql`],
    ['PGREQUIREPEER', 'postgres:///shop'],
    ['PGSSLCERTMODE', SHOP],
    ['PGSSLCRL', `${SHOP}?sslmode=verify-full`],
    ['PGSSLCRL', `${SHOP}?sslmode=require&sslrootcert=${certificate('authority')}`],
    ['PGSSLCRLDIR', `${SHOP}?sslmode=verify-ca&sslrootcert=${certificate('authority')}`],
  ])('is refused beside %s where that protects the connection (%#)', (name, url) => {
    expect(thrownBy(() => connectionSettings(url, { [name]: 'x' })).message).toContain(
      `the variable ${name},`,
    );
  });

  it('sends no certificate with PGSSLCERTMODE=disable', () => {
    const url = `${SHOP}?sslcert=${certificate('node')}&sslkey=missing`;
    const { tls, reloadTls } = connectionSettings(url, { PGSSLCERTMODE: 'disable' });
    expect([tls?.cert, reloadTls()?.cert]).toEqual([undefined, undefined]);
  });

  it('names PGCHANNELBINDING if that is what needs TLS', () => {
    const environment = { PGCHANNELBINDING: 'require' };
    expect(thrownBy(() => connectionSettings(`${SHOP}?sslmode=disable`, environment)).message).toContain(
      'PGCHANNELBINDING=require needs TLS',
    );
  });

  it.each([
    ['', { PGREQUIREPEER: 'postgres', PGSSLCRL: 'revoked.pem', PGSSLCRLDIR: 'revoked' }],
    ['', { PGSSLCERTMODE: 'disable', PGSSLMAXPROTOCOLVERSION: 'TLSv1.2' }],
    ['host=127.0.0.1', { PGSSLCERTMODE: 'require', PGSSLSNI: '0' }],
    ['', { PGSERVICE: '', PGSERVICEFILE: 'services', PGSYSCONFDIR: '/etc', PGDATA: '/data', PGTZ: 'UTC' }],
    ['', { PGGSSENCMODE: 'disable', PGKRBSRVNAME: 'pg', PGCLIENTENCODING: 'UTF8', PGSSLCOMPRESSION: '0' }],
    ['', { PGSSLMINPROTOCOLVERSION: 'TLSv1.2', PGSSLMAXPROTOCOLVERSION: 'TLSv1.3', PGSSLSNI: '1' }],
    ['', { PGSSLCERTMODE: 'allow', PGLOADBALANCEHOSTS: 'random', PGMAXPROTOCOLVERSION: 'latest' }],
    ['sslmode=disable', { PGSSLCRL: 'revoked.pem' }],
    ['host=/run/postgresql', { PGSSLCRL: 'revoked.pem' }],
  ])('is accepted beside harmless variables (%#)', (query, environment) => {
    expect(connectionSettings(`${SHOP}?${query}`, environment)).toMatchObject({ user: 'shop' });
  });

  it.each([
    [{ PGREQUIRESSL: '1' }, false],
    [{ PGREQUIRESSL: '0' }, true],
    [{ PGREQUIRESSL: '1', PGSSLMODE: 'prefer' }, true],
  ])('on loopback, with %j, allows plain text: %s', (environment, allowsPlainText) => {
    expect(connectionSettings('postgres://localhost', environment)).toMatchObject({ allowsPlainText });
  });

  it('is refused beside a default list of revocations, if libpq would read that', async () => {
    const home = await temporaryDirectory();
    vi.stubEnv('HOME', home);
    mkdirSync(join(home, '.postgresql'));
    writeFileSync(join(home, '.postgresql/root.crl'), '');
    expect(connectionSettings(SHOP, {}).tls).toMatchObject({ rejectUnauthorized: false });
    writeFileSync(join(home, '.postgresql/root.crt'), CERTIFICATES.authority);
    expect(thrownBy(() => connectionSettings(SHOP, {})).message).toContain(
      join(home, '.postgresql/root.crl'),
    );
  });

  it('does not look for a file named by sslrootcert=system', async () => {
    const [authority, before] = [await TestAuthority.create(), process.cwd()];
    process.chdir(await temporaryDirectory());
    onTestFinished(() => process.chdir(before));
    mkdirSync('system');
    const renew = () => {
      const { certificate, privateKey } = authority.issue();
      writeFileSync('crt', certificate);
      writeFileSync('key', privateKey);
      return certificate;
    };
    renew();
    const { reloadTls } = connectionSettings(`${SHOP}?sslrootcert=system&sslcert=crt&sslkey=key`, {});
    const renewed = renew();
    expect(reloadTls()?.cert).toEqual(renewed);
  });

  it.each([
    ['keepalives=1', 10_000],
    ['keepalives_idle=30', 30_000],
    ['keepalives=0&keepalives_idle=30', undefined],
  ])('takes %s', (query, keepAliveMs) => {
    expect(connectionSettings(`${SHOP}?${query}`, {})).toMatchObject({ keepAliveMs });
  });

  it.each([
    ['host=db password=hunter2', 'must look like postgres://'],
    ['mysql://shop:hunter2@db', 'must look like postgres://'],
    ['postgres://shop:hunter2/x@db/orders', 'write / as %2F'],
    ['postgres://shop:12/hunter2@db/orders', 'write / as %2F'],
    ['postgres://shop:hunter2%@db', '% as %25'],
    ['postgres://shop:hunter2', 'must look like postgres://'],
    ['postgres://db?password=a&hunter2', 'unknown parameter'],
    ['postgres://db?password=a&hunter2=b', 'unknown parameter'],
    ['postgres://shop:12/a?hunter2=b@db', 'unknown parameter'],
    ['postgres://db?password=hunter2&keepalives_count=3', 'keepalives_count is not supported'],
    [`${SHOP}?pgbouncer=true`, 'pgbouncer is not supported'],
    [`${SHOP}?ssl=false`, 'ssl can only be true'],
    [`${SHOP}?keepalives=yes`, 'keepalives must be 1 or 0'],
    ['postgres://shop:hunter2@db:65536', 'a port must be 1 to 65535'],
    ['postgres://shop:hunter2@a,b,c?port=1,2', 'one for each host'],
    [`${SHOP}?sslmode=yes`, 'sslmode must be one of'],
    [`${SHOP}?sslmode=verify-ca`, 'needs sslrootcert'],
    [`${SHOP}?sslmode=require&sslrootcert=system`, 'needs sslmode=verify-full'],
    [`${SHOP}?sslrootcert=/nowhere.pem`, 'sslrootcert cannot be read'],
    [`${SHOP}?sslcert=${certificate('client')}`, 'sslcert needs sslkey'],
    [`${SHOP}?channel_binding=required`, 'channel_binding must be one of'],
    [`${SHOP}?connect_timeout=3s`, 'whole seconds'],
    [`${SHOP}?target_session_attrs=standby`, 'read-write or primary'],
  ])('is refused without being quoted (%#)', (url, advice) => {
    const { code, message } = thrownBy(() => connectionSettings(url, {}));
    expect([code, message]).toEqual(['INVALID_CONFIGURATION', expect.stringContaining(advice)]);
    expect(message).not.toContain('hunter2');
  });
});

describe('the options beside --postgres', () => {
  it('have 64 partitions by default', () => {
    expect(parseConfig({ environment: { RINGFOLD_POSTGRES: SHOP } })).toMatchObject({ partitions: 64 });
    expect(parseConfig({ flags: { postgres: SHOP, partitions: 8 } })).toMatchObject({ partitions: 8 });
  });

  it.each([
    ['--ephemeral', { ephemeral: true }],
    ['--join', { join: ['10.0.0.7:7403'] }],
    ['--gossip-key', { gossipKey: [Buffer.alloc(32, 1).toString('base64')] }],
  ])('exclude %s', (flag, flags) => {
    const { message } = thrownBy(() => parseConfig({ flags: { postgres: SHOP, ...flags } }));
    expect(message).toContain(`${flag} does not go with --postgres`);
  });

  it.each(['Shop', 'pg_shop', '1shop', 'sh"op', 'x'.repeat(64)])('refuse the schema %s', (postgresSchema) => {
    expect(thrownBy(() => parseConfig({ flags: { postgresSchema } })).message).toContain(
      '--postgres-schema must be',
    );
  });

  it('do not show a URL of the wrong type', () => {
    const error = thrownBy(() => parseConfig({ file: { path: 'node.json', content: { postgres: [SHOP] } } }));
    expect(JSON.stringify([error.message, error.details])).not.toContain('hunter2');
  });
});
