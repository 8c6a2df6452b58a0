/** Reads a URL as libpq does: https://www.postgresql.org/docs/current/libpq-connect.html. No error quotes the URL. */
import { existsSync, readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { homedir, userInfo } from 'node:os';
import { join } from 'node:path';
import { type ConnectionOptions, createSecureContext } from 'node:tls';
import { RingfoldError } from '../../core/errors.js';
import { isLoopback } from '../../lib/network/host-port.js';
import { canBeReadAgain } from '../../lib/network/tls-watcher.js';

export interface Server {
  /** A name, an IP address, or the directory of a Unix socket. */
  readonly host: string;
  readonly port: number;
}

export interface ConnectionSettings {
  /** Tried in turn until one is the primary. */
  readonly servers: readonly Server[];
  readonly user: string;
  readonly password: string | undefined;
  readonly passwordFile: string;
  readonly database: string;
  readonly applicationName: string;
  readonly options: string | undefined;
  readonly connectTimeoutMs: number;
  /** The idle time before TCP keepalives; 0 is the system's default. Undefined: none are sent. */
  readonly keepAliveMs: number | undefined;
  readonly channelBinding: 'disable' | 'prefer' | 'require';
  /** Undefined: no TLS. */
  readonly tls: ConnectionOptions | undefined;
  /** Reads the files of `tls` again. @throws INVALID_CONFIGURATION */
  readonly reloadTls: () => ConnectionOptions | undefined;
  /** Whether a server without TLS is accepted. */
  readonly allowsPlainText: boolean;
}

type Environment = Readonly<Record<string, string | undefined>>;

/** The parameters that Ringfold knows, with their environment variables. */
const PARAMETERS = {
  host: 'PGHOST',
  port: 'PGPORT',
  user: 'PGUSER',
  password: 'PGPASSWORD',
  dbname: 'PGDATABASE',
  application_name: 'PGAPPNAME',
  options: 'PGOPTIONS',
  connect_timeout: 'PGCONNECT_TIMEOUT',
  keepalives: '',
  keepalives_idle: '',
  target_session_attrs: 'PGTARGETSESSIONATTRS',
  channel_binding: 'PGCHANNELBINDING',
  sslmode: 'PGSSLMODE',
  sslrootcert: 'PGSSLROOTCERT',
  sslcert: 'PGSSLCERT',
  sslkey: 'PGSSLKEY',
  sslpassword: '',
} as const;
type Parameter = keyof typeof PARAMETERS;
type Parameters = Partial<Record<Parameter, string>>;

/** Parameters of libpq that Ringfold does not support. An error may quote these names without leaking a password. */
const OTHER_LIBPQ_PARAMETERS =
  /^(?:(?:keepalives|ssl|gss|krb|require|oauth|tcp|load_balance|fallback)[a-z_]+|hostaddr|client_encoding|service|replication)$/;

const SSL_MODES = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'];
const DEFAULT_PORT = 5432;
const CONNECT_TIMEOUT_MS = 3000;
const KEEP_ALIVE_SECONDS = '10';
const URL_PARTS = /^postgres(?:ql)?:\/\/(?:([^:@/]*)(?::([^/]*))?@)?([^@/?]*)(?:\/([^@?]*))?(?:\?(.*))?$/;

/** @throws INVALID_CONFIGURATION */
export function connectionSettings(url: string, environment: Environment): ConnectionSettings {
  const inUrl = parametersOf(url);
  const given: Parameters = {};
  for (const name of Object.keys(PARAMETERS) as Parameter[])
    given[name] = inUrl[name] || environment[PARAMETERS[name]] || undefined;
  if (environment.PGREQUIRESSL?.startsWith('1')) given.sslmode ??= 'require';
  const { target_session_attrs: target = 'any', connect_timeout: timeout } = given;
  if (!['any', 'read-write', 'primary'].includes(target))
    throw invalidUrl('target_session_attrs must be read-write or primary, because nodes write');
  if (timeout !== undefined && !/^\d+$/.test(timeout))
    throw invalidUrl('connect_timeout must be whole seconds');
  const user = given.user ?? userInfo().username;
  const servers = serversOf(given);
  const mode = given.sslmode ?? defaultSslMode(given, servers);
  if (!SSL_MODES.includes(mode)) throw invalidUrl(`sslmode must be one of ${SSL_MODES.join(', ')}`);
  const { channel_binding: channelBinding = 'prefer' } = given;
  if (channelBinding !== 'disable' && channelBinding !== 'prefer' && channelBinding !== 'require')
    throw invalidUrl('channel_binding must be one of disable, prefer, require');
  if (channelBinding === 'require' && mode === 'disable')
    throw invalidUrl(
      `${inUrl.channel_binding ? 'channel_binding' : 'PGCHANNELBINDING'}=require needs TLS, which sslmode=disable turns off. Remove one of them`,
    );
  const readTls = () => tlsOf(mode, given, environment.PGSSLCERTMODE !== 'disable');
  const tls = mode === 'disable' ? undefined : readTls();
  refuseUnsupported(environment, (given.host ?? '').split(','), tls);
  const authorityFile = given.sslrootcert === 'system' ? undefined : given.sslrootcert;
  const hasFiles = tls !== undefined && canBeReadAgain([authorityFile, given.sslcert, given.sslkey]);
  return {
    servers,
    user,
    password: given.password,
    passwordFile:
      environment.PGPASSFILE ||
      (process.platform === 'win32'
        ? join(environment.APPDATA ?? '', 'postgresql', 'pgpass.conf')
        : join(homedir(), '.pgpass')),
    database: given.dbname ?? user,
    applicationName: given.application_name ?? 'ringfold',
    options: given.options,
    connectTimeoutMs: Number(timeout) * 1000 || CONNECT_TIMEOUT_MS,
    keepAliveMs: keepAliveMsOf(given),
    channelBinding,
    tls,
    reloadTls: () => (hasFiles ? readTls() : tls),
    allowsPlainText: SSL_MODES.indexOf(mode) < SSL_MODES.indexOf('require') && channelBinding !== 'require',
  };
}

export function serverText({ host, port }: Server): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

function parametersOf(url: string): Parameters {
  const parts = URL_PARTS.exec(url.trim());
  if (parts === null) throw malformed();
  const [, user = '', password = '', hosts = '', dbname = '', query = ''] = parts;
  const servers = hosts.split(',').map((one) => /^(?:\[([^\]]+)\]|([^:]*))(?::(\d*))?$/.exec(one));
  if (servers.includes(null)) throw malformed();
  const ports = servers.map((server) => server![3] ?? '');
  const parameters: Parameters = {
    user: decoded(user),
    password: decoded(password),
    dbname: decoded(dbname),
    host: servers.map((server) => decoded(server![1] ?? server![2]!)).join(','),
    port: ports.join('') && ports.join(','),
  };
  // A password with an unencoded character can spill into what looks like a parameter's name.
  let mayBePassword = query.includes('@');
  for (const pair of query.split('&').filter(Boolean)) {
    // Like libpq, read JDBC's `ssl=true` as `sslmode=require`.
    const [name = '', ...value] = (pair === 'ssl=true' ? 'sslmode=require' : pair).split('=');
    if (!Object.hasOwn(PARAMETERS, name)) throw unsupported(name, mayBePassword);
    parameters[name as Parameter] = decoded(value.join('='));
    mayBePassword ||= name.endsWith('password');
  }
  return parameters;
}

function unsupported(name: string, mayBePassword: boolean): RingfoldError {
  if (name === 'ssl') return invalidUrl('the parameter ssl can only be true. Use sslmode instead');
  if (name === 'passfile')
    return invalidUrl('the parameter passfile is not supported. Set PGPASSFILE instead');
  const isShown = OTHER_LIBPQ_PARAMETERS.test(name) || (!mayBePassword && /^[\w.-]{1,64}$/.test(name));
  const problem = isShown
    ? `the parameter ${name} is not supported. Remove it from the URL`
    : 'the URL has an unknown parameter, which may be part of a password. In a password, write & as %26';
  return invalidUrl(`${problem}. Supported are: ${Object.keys(PARAMETERS).join(', ')}`);
}

/**
 * Refuses the other variables with which libpq would connect elsewhere, or more safely. The driver follows
 * PGSSLNEGOTIATION. See https://www.postgresql.org/docs/current/libpq-envars.html.
 * @param hosts as given: for an empty one, libpq uses a Unix socket, and a node uses localhost
 */
function refuseUnsupported(
  environment: Environment,
  hosts: string[],
  ofTcp: ConnectionOptions | undefined,
): void {
  const tcpHosts = hosts.filter((host) => !host.startsWith('/'));
  const tls = tcpHosts.length > 0 ? ofTcp : undefined;
  const isNoneOf = (name: string, ...harmless: string[]) =>
    !harmless.includes(`${environment[name]}`.toLowerCase());
  const matters = {
    PGSERVICE: true,
    PGHOSTADDR: true,
    PGREQUIREAUTH: true,
    PGREQUIREPEER: hosts.some((host) => host === '' || host.startsWith('/')),
    PGGSSENCMODE: isNoneOf('PGGSSENCMODE', 'disable', 'prefer'),
    PGMINPROTOCOLVERSION: isNoneOf('PGMINPROTOCOLVERSION', '3.0'),
    PGSSLCERTMODE: !['disable', 'allow', 'require'].includes(`${environment.PGSSLCERTMODE}`),
    PGSSLCRL: tls?.rejectUnauthorized,
    PGSSLCRLDIR: tls?.rejectUnauthorized,
    PGSSLSNI: tls && isNoneOf('PGSSLSNI', '1') && tcpHosts.some((host) => isIP(host) === 0),
    PGSSLMINPROTOCOLVERSION: tls && isNoneOf('PGSSLMINPROTOCOLVERSION', 'tlsv1', 'tlsv1.1', 'tlsv1.2'),
  };
  for (const [name, doesMatter] of Object.entries(matters))
    if (environment[name] && doesMatter)
      throw invalidUrl(
        `psql follows the variable ${name}, but a node does not support this use of it. Unset it for the node`,
      );
  // libpq reads this file only together with an authority's file.
  const revocations = defaultFile('root.crl');
  if (tls?.ca !== undefined && existsSync(revocations))
    throw invalidUrl(
      `psql refuses the certificates that ${revocations} revokes, but a node cannot. To connect without that check, run the node as a user without this file`,
    );
}

function keepAliveMsOf(given: Parameters): number | undefined {
  const { keepalives = '1', keepalives_idle: seconds = KEEP_ALIVE_SECONDS } = given;
  if (!/^\d+$/.test(keepalives)) throw invalidUrl('keepalives must be 1 or 0');
  if (!/^\d+$/.test(seconds)) throw invalidUrl('keepalives_idle must be whole seconds');
  return Number(keepalives) === 0 ? undefined : Number(seconds) * 1000;
}

function serversOf({ host = '', port = '' }: Parameters): Server[] {
  const [hosts, ports] = [host.split(','), port.split(',')];
  if (ports.length > 1 && ports.length !== hosts.length)
    throw invalidUrl('give one port, or one for each host');
  return hosts.map((name, at) => {
    const number = Number((ports.length === 1 ? ports[0] : ports[at]) || DEFAULT_PORT);
    if (!Number.isInteger(number) || number < 1 || number > 65_535)
      throw invalidUrl('a port must be 1 to 65535');
    return { host: name || 'localhost', port: number };
  });
}

/** Unlike libpq, it lets no plain text leave this machine, because the connection carries all customers' data. */
function defaultSslMode({ sslrootcert }: Parameters, servers: readonly Server[]): string {
  if (sslrootcert === 'system') return 'verify-full';
  return servers.every(({ host }) => host.startsWith('/') || isLoopback(host)) ? 'prefer' : 'require';
}

function tlsOf(mode: string, given: Parameters, sendsCertificate: boolean): ConnectionOptions {
  const { sslrootcert } = given;
  const usesSystem = sslrootcert === 'system';
  if (usesSystem && mode !== 'verify-full') throw invalidUrl('sslrootcert=system needs sslmode=verify-full');
  const ca = usesSystem ? undefined : fileOf('sslrootcert', sslrootcert, 'root.crt');
  if (mode === 'verify-ca' && ca === undefined) throw invalidUrl('sslmode=verify-ca needs sslrootcert');
  return {
    ...(ca && { ca }),
    ...(sendsCertificate && identityOf(given)),
    rejectUnauthorized: mode === 'verify-full' || ca !== undefined,
    ...(mode !== 'verify-full' && { checkServerIdentity: () => undefined }),
  };
}

/** The node's own certificate, if it has one. */
function identityOf({ sslcert, sslkey, sslpassword }: Parameters): ConnectionOptions | undefined {
  const cert = fileOf('sslcert', sslcert, 'postgresql.crt');
  if (cert === undefined) return undefined;
  const identity = { cert, key: fileOf('sslkey', sslkey, 'postgresql.key'), passphrase: sslpassword };
  if (identity.key === undefined) throw invalidUrl('sslcert needs sslkey');
  try {
    createSecureContext(identity);
  } catch (thrown) {
    throw invalidUrl(`sslcert, sslkey and sslpassword do not fit together: ${(thrown as Error).message}`);
  }
  return identity;
}

/** Without a path, the file in `~/.postgresql` is used if there is one. */
function fileOf(parameter: Parameter, path: string | undefined, defaultName: string): Buffer | undefined {
  const found = path ?? defaultFile(defaultName);
  if (path === undefined && !existsSync(found)) return undefined;
  try {
    return readFileSync(found);
  } catch (thrown) {
    throw invalidUrl(`${parameter} cannot be read: ${(thrown as Error).message}`);
  }
}

function defaultFile(name: string): string {
  return join(homedir(), '.postgresql', name);
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw malformed();
  }
}

function malformed(): RingfoldError {
  return invalidUrl(
    'the URL must look like postgres://user:password@host:5432/database. ' +
      'In a password, write / as %2F, % as %25 and & as %26',
  );
}

function invalidUrl(message: string): RingfoldError {
  return new RingfoldError('INVALID_CONFIGURATION', `--postgres: ${message}`, {
    details: { option: 'postgres' },
  });
}
