import { fileURLToPath } from 'node:url';

/** The contents of an archive. */
export const FILES = {
  node: (number: number) => `node-${number}`,
  record: 'record.json',
  dump: 'postgres.sql',
  recordOfDump: 'postgres-record.json',
  backups: 'backups',
};

export function fixture(path: string): string {
  return fileURLToPath(new URL(`../fixtures/${path}`, import.meta.url));
}

export function archiveOf(name: string, level: number): string {
  return fixture(`stores/${name}-${level}.tar.br`);
}
