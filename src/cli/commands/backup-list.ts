import type { Command } from 'commander';
import { sizeText } from '../../lib/numbers/byte-size.js';
import { printable } from '../../lib/text/printable.js';
import { nameOf } from '../../tools/backup/files/locations.js';
import type { ListedBackup } from '../../tools/backup/repository/list-backups.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { type Column, renderTable } from '../output/table.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

export function addListCommand(backup: Command, parts: ProgramParts): void {
  const command = backup
    .command('list')
    .description('List the backups in a directory, and whether each is whole.')
    .argument('<directory>', 'directory or s3://bucket/prefix that holds backups')
    .addHelpText('after', EXAMPLES);
  setAction<object, [string]>(command, parts, (session, _, directory) => list(session, directory));
}

const EXAMPLES = `
Examples:
  $ ringfold backup list /backups
  $ ringfold backup list s3://backups/shop --json

A backup is whole if its files, and those of the backups that it continues, are
present and have the right sizes. \`ringfold backup verify\` also reads them.

The other states are these. The first three give the exit code 6:
  broken      a backup that it continues is missing or damaged
  damaged     its manifest is damaged, or a file is missing or has a wrong size
  unreadable  its manifest has an unsupported format, or you may not read it
  unfinished  it is still running, or was interrupted`;

const COLUMNS: readonly Column[] = [
  { head: 'backup' },
  { head: 'started' },
  { head: 'cluster' },
  { head: 'continues' },
  { head: 'events', align: 'right' },
  { head: 'size', align: 'right' },
  { head: 'state' },
];

/** This many characters of an id are enough to distinguish clusters. */
const CLUSTER_ID_LENGTH = 8;

async function list(
  { settings, out, notes, colours, stopped }: Session,
  directory: string,
): Promise<ExitCode> {
  const { listBackups } = await import('../../tools/backup/repository/list-backups.js');
  const backups = await listBackups(directory, stopped);
  if (settings.json) for (const backup of backups) await out.line(JSON.stringify(backup));
  else if (backups.length === 0) await notes.line(`${printable(directory)} has no backups`);
  else {
    await out.line(renderTable(COLUMNS, backups.map(rowOf), { colours }));
    // Print each problem once, because the backups of a broken chain often have the same problem.
    for (const problem of new Set(backups.map(({ problem }) => problem)))
      if (problem !== undefined) await notes.line(printable(problem));
  }
  // An unfinished backup is no fault, because it may still be running.
  const isSound = backups.every(({ state }) => state === 'whole' || state === 'unfinished');
  return isSound ? EXIT.ok : EXIT.storage;
}

function rowOf(backup: ListedBackup): string[] {
  const { directory, startedAt, clusterId, incremental, continues, events, sizeBytes, state } = backup;
  const cells = [
    nameOf(directory),
    startedAt?.replace(/\.\d+Z$/, 'Z'),
    clusterId?.slice(0, CLUSTER_ID_LENGTH),
    incremental === false ? '(full)' : continues,
    events?.toLocaleString('en-US'),
    sizeBytes === undefined ? undefined : sizeText(sizeBytes),
    state,
  ];
  return cells.map((cell) => printable(cell ?? '-'));
}
