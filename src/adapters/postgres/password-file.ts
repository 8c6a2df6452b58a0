/** Reads libpq's password file: https://www.postgresql.org/docs/current/libpq-pgpass.html. */
import { PassThrough } from 'node:stream';
import pgpass from 'pgpass';
import type { ConnectionSettings, Server } from './connection-url.js';

/** Receives the reason why pgpass ignores a file, which it would otherwise print at every login. */
const warnings = new PassThrough({ encoding: 'utf8' });

/**
 * Returns the password for a server that asks for one. The file is read each time, so it can change while a node runs.
 * @throws if there is none
 */
export async function passwordFor(settings: ConnectionSettings, { host, port }: Server): Promise<string> {
  const { password, database, user } = settings;
  if (password !== undefined) return password;
  // Unlike libpq, pgpass skips the file even if this variable is empty, as it is under Docker Compose.
  if (process.env.PGPASSWORD === '') delete process.env.PGPASSWORD;
  pgpass.warnTo(warnings);
  // In the file, `localhost` also stands for a Unix socket.
  for (const name of host.startsWith('/') ? [host, 'localhost'] : [host]) {
    const found = await new Promise<string | undefined>((resolve) =>
      pgpass({ host: name, port, database, user }, resolve),
    );
    const warning: string | null = warnings.read();
    if (found !== undefined) return found;
    if (warning !== null) throw new Error(`the password file cannot be used: ${warning.trim()}`);
  }
  throw new Error(`the server asks for a password for user ${user}, and none is given`);
}
