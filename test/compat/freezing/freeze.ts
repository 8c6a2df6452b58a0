// Freezes the stores of one release: `npx jiti test/compat/freezing/freeze.ts CHECKOUT LEVEL`. See ../fixtures/README.md.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { brotliCompressSync, constants } from 'node:zlib';
import { installedPostgres, PostgresServer } from '../../support/postgres-server.js';
import { archiveOf, FILES } from './archive.js';
import { CONTENTS } from './contents.js';
import { type Content, ReleasedCluster } from './released-cluster.js';
import { SINCE } from './shop.js';

/** A window as large as an archive, because its directory, dump and backups hold much the same. */
const BROTLI = { params: { [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS } };

const checkout = resolve(process.argv[2]!);
const level = Number(process.argv[3]);
// jiti would transform a build that is imported.
const library = createRequire(import.meta.url)(join(checkout, 'dist/client/index.js'));

for (const [name, content] of Object.entries<Content>(CONTENTS))
  if (content.isOfLevel(level) && !existsSync(archiveOf(name, level))) await freeze(name, content);

async function freeze(name: string, content: Content): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), 'ringfold-fixture-'));
  try {
    await fillAndKill(content, root);
    if (content.hasDump && level >= SINCE.postgres) await dump(content, root);
    // LOG is for people, and names paths.
    const packed = execFileSync('tar', ['-c', '--exclude', 'LOG*', '-C', root, '.'], { maxBuffer: 2 ** 28 });
    writeFileSync(archiveOf(name, level), brotliCompressSync(packed, BROTLI));
    console.log(`froze ${name} at level ${level}`);
  } finally {
    rmSync(root, { recursive: true });
  }
}

async function fillAndKill(content: Content, root: string, postgresUrl?: string): Promise<void> {
  const cluster = new ReleasedCluster({ checkout, library, level, root, postgresUrl });
  try {
    const record = await content.fill(cluster);
    const file = postgresUrl === undefined ? FILES.record : FILES.recordOfDump;
    writeFileSync(join(root, file), JSON.stringify(record));
  } finally {
    await cluster.kill();
  }
}

async function dump(content: Content, root: string): Promise<void> {
  const server = await PostgresServer.start(installedPostgres()!);
  try {
    await fillAndKill(content, root, server.url);
    const options = ['--schema', 'ringfold', '--rows-per-insert', '1000', '--no-owner', server.url];
    const script = execFileSync(join(server.programs, 'pg_dump'), options, { maxBuffer: 2 ** 28 });
    // Only psql knows the lines that begin with a backslash.
    writeFileSync(join(root, FILES.dump), script.toString().replace(/^\\(un)?restrict .*\n/gm, ''));
  } finally {
    await server.stop();
  }
}
