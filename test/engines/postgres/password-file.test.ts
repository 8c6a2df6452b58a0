import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { connectionSettings } from '../../../src/adapters/postgres/connection-url.js';
import { passwordFor } from '../../../src/adapters/postgres/password-file.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

async function passwordIn(text: string, host: string): Promise<string> {
  const PGPASSFILE = join(await temporaryDirectory(), 'passwords');
  writeFileSync(PGPASSFILE, text, { mode: 0o600 });
  const settings = connectionSettings('postgres:///orders?user=shop&sslmode=disable', {
    PGHOST: host,
    PGPASSFILE,
  });
  return await passwordFor(settings, settings.servers[0]!);
}

it.each([
  ['localhost:5432:orders:shop:pa$s\n*:*:*:*:other', '/var/run/postgresql', 'pa$s'],
  ['localhost:*:*:*:other\n/srv/sockets:*:*:*:pa$s', '/srv/sockets', 'pa$s'],
  ['localhost:*:*:*:other\n*:*:*:*:pa$s', '/srv/sockets', 'pa$s'],
  ['*:*:*:*:pa\\$s', 'db', 'pa$s'],
  ['*:*:*:*:pa$s:old note', 'db', 'pa$s'],
  ['*:*:*:*:a\\:b\\\\:c', 'db', 'a:b\\'],
  ['*:*:*:*: a \\\r\n', 'db', ' a \\'],
  ['#db:*:*:*:other\n db:*:*:*:other\n\\*:*:*:*:other\ndb:05432:*:*:other\nd\\b:*:*:*:pa$s', 'db', 'pa$s'],
  ['dbx1:*:*:*:other\ndb.1:*:order:*:other\ndb.1:*:*:shop\ndb.1:*:*:shop:pa$s', 'db.1', 'pa$s'],
  ['::1:*:*:*:pa$s', '::1', 'pa$s'],
  ['\\:\\:1:*:*:*:pa$s', '::1', 'pa$s'],
])('like libpq, reads %j for %s as %j', async (text, host, password) => {
  expect(await passwordIn(text, host)).toBe(password);
});

it('takes the first line that matches, even if its password is empty', async () => {
  await expect(passwordIn('db:*:*:*:\n*:*:*:*:other', 'db')).rejects.toThrow('none is given');
});
