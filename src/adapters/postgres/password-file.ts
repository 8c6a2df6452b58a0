/**
 * Reads libpq's password file: https://www.postgresql.org/docs/current/libpq-pgpass.html. The package pgpass does not
 * serve here, because it reads backslashes, colons and sockets differently.
 */
import { readFile, stat } from 'node:fs/promises';
import type { ConnectionSettings, Server } from './connection-url.js';

/** In the file, `localhost` stands for libpq's default socket directory, which is one of these, depending on its build. */
const DEFAULT_SOCKETS = ['/var/run/postgresql', '/run/postgresql', '/tmp'];
const GROUP_AND_OTHERS = 0o077;

/**
 * Returns the password for a server that asks for one. The file is read each time, so it can change while a node runs.
 * @throws if there is none
 */
export async function passwordFor(settings: ConnectionSettings, { host, port }: Server): Promise<string> {
  const { password, passwordFile, database, user } = settings;
  if (password !== undefined) return password;
  const hosts = DEFAULT_SOCKETS.includes(host) ? [host, 'localhost'] : [host];
  const fields = [hosts, [String(port)], [database], [user]].map((names) => names.map(patternOf).join('|'));
  const line = new RegExp(
    `^${fields.map((field) => `(?:\\*|${field}):`).join('')}((?:\\\\.|[^:\\r\\n])*)`,
    'm',
  );
  const found = line.exec(await textOf(passwordFile))?.[1]?.replace(/\\(.)/g, '$1');
  if (found) return found;
  throw new Error(`the server asks for a password for user ${user}, and none is given`);
}

/** A backslash may precede any character, and must precede a backslash. */
function patternOf(name: string): string {
  return name.replace(/./gsu, (one) => `\\\\${one === '\\' ? '' : '?'}${RegExp.escape(one)}`);
}

async function textOf(path: string): Promise<string> {
  try {
    const file = await stat(path);
    if (!file.isFile()) throw new Error(`"${path}" is not a plain file`);
    if (process.platform !== 'win32' && (file.mode & GROUP_AND_OTHERS) !== 0)
      throw new Error(`"${path}" has group or world access. Give it the mode 0600`);
    return await readFile(path, 'utf8');
  } catch (thrown) {
    const { code, message } = thrown as NodeJS.ErrnoException;
    if (code === 'ENOENT') return '';
    throw new Error(`the password file cannot be used: ${message}`);
  }
}
