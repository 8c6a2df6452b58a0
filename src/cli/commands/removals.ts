import type { Command } from 'commander';
import type { AdminClient } from '../../client/admin-types.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { addControlOption, type ControlOptions, withAdmin } from '../control-session.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

export function addRemovalsCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('removals')
    .description('List removals, opt-outs, accounts and keys, for a restore.');
  addControlOption(command).addHelpText('after', EXAMPLES);
  setAction<ControlOptions>(command, parts, (session, options) =>
    withAdmin(session, parts, options, (admin) => listRemovals(session, admin)),
  );
}

const EXAMPLES = `
Examples:
  $ ringfold removals > removals.jsonl
  $ ringfold restore monday --removals removals.jsonl

The list names customers by a digest of their ids. Its last line has the
accounts and write keys, and marks the end, so a restore can refuse an empty or
truncated list. A directory of backups already knows all this; the list adds
the changes since the last backup.

Anybody who can read the list can test a guessed email address, so protect it
like a backup.`;

async function listRemovals(session: Session, admin: AdminClient): Promise<ExitCode> {
  const { removalLines } = await import('../../tools/backup/removals/removal-list-file.js');
  for await (const line of removalLines(admin, session.callOptions)) await session.out.line(line);
  return EXIT.ok;
}
