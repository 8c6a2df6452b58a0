/** Reads libpq's password file: https://www.postgresql.org/docs/current/libpq-pgpass.html. */
import { readFile, stat } from 'node:fs/promises';
import type { ConnectionSettings, Server } from './connection-url.js';

/** `host:port:database:user:password`, in which a backslash escapes any character. */
const FIELD = String.raw`((?:\\.|[^\\:])*)`;
const LINE = new RegExp(`^(?!#)${Array(5).fill(FIELD).join(':')}`);
const GROUP_AND_OTHERS = 0o077;

/**
 * Returns the password for a server that asks for one. The file is read each time, so it can change while a node runs.
 * @throws if there is none
 */
export async function passwordFor(settings: ConnectionSettings, { host, port }: Server): Promise<string> {
  const { password, passwordFile, database, user } = settings;
  if (password !== undefined) return password;
  const wanted = [host.startsWith('/') ? [host, 'localhost'] : [host], [String(port)], [database], [user]];
  for (const line of await linesOf(passwordFile)) {
    const fields = LINE.exec(line)?.slice(1);
    if (fields === undefined) continue;
    if (wanted.every((names, at) => fields[at] === '*' || names.includes(unescaped(fields[at]!))))
      return unescaped(fields[4]!);
  }
  throw new Error(`the server asks for a password for user ${user}, and none is given`);
}

async function linesOf(path: string): Promise<string[]> {
  try {
    if (process.platform !== 'win32' && ((await stat(path)).mode & GROUP_AND_OTHERS) !== 0)
      throw new Error(`other users have access. Run chmod 600 ${path}`);
    return (await readFile(path, 'utf8')).split(/\r?\n/);
  } catch (thrown) {
    const { code, message } = thrown as NodeJS.ErrnoException;
    if (code === 'ENOENT') return [];
    throw new Error(`the password file cannot be used: ${message}`);
  }
}

function unescaped(field: string): string {
  return field.replace(/\\(.)/g, '$1');
}
