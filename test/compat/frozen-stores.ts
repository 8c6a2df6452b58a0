/** Unpacks the stores that earlier releases have written. fixtures/README.md lists them. */
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { PREVIOUS_LEVEL } from '../../src/core/feature-levels.js';
import { sql } from '../support/postgres-server.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { archiveOf, FILES } from './freezing/archive.js';
import type { CONTENTS } from './freezing/contents.js';

type Name = keyof typeof CONTENTS;
/** What the release was sent, and what it answered. */
export type RecordOf<Named extends Name> = Awaited<ReturnType<(typeof CONTENTS)[Named]['fill']>>;

/** Returns the feature levels from this one to that of the previous release. */
export function levelsFrom(first: number): number[] {
  return Array.from({ length: PREVIOUS_LEVEL - first + 1 }, (_, at) => first + at);
}

/**
 * Returns a copy of a store of the embedded engine, which is deleted after the test. Its nodes were killed.
 * `root` also has the backups, if any.
 */
export async function frozenDirectory<Named extends Name>(name: Named, level: number) {
  const root = await unpacked(name, level);
  const dataDirOf = (number: number) => join(root, FILES.node(number));
  return { root, dataDir: dataDirOf(0), dataDirOf, record: recordIn<Named>(root, FILES.record) };
}

/** Loads the dump of a killed node's schema into a new database of the server, and returns that database's URL. */
export async function frozenDatabase<Named extends Name>(name: Named, level: number, serverUrl: string) {
  const root = await unpacked(name, level);
  const database = `frozen_${randomUUID().replaceAll('-', '')}`;
  await sql(serverUrl, `create database ${database}`);
  const url = Object.assign(new URL(serverUrl), { pathname: database }).href;
  await sql(url, readFileSync(join(root, FILES.dump), 'utf8'));
  return { url, record: recordIn<Named>(root, FILES.recordOfDump) };
}

async function unpacked(name: Name, level: number): Promise<string> {
  const root = await temporaryDirectory();
  const input = brotliDecompressSync(readFileSync(archiveOf(name, level)));
  execFileSync('tar', ['-x', '-C', root], { input });
  return root;
}

function recordIn<Named extends Name>(root: string, file: string): RecordOf<Named> {
  return JSON.parse(readFileSync(join(root, file), 'utf8'));
}
