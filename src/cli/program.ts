import { Command, Help, type Option } from 'commander';
import { exitCodesHelp } from '../tools/terminal/exit-codes.js';
import { TLS_FLAGS } from './client-tls.js';
import { addAccessCommand } from './commands/access.js';
import { addAppendCommand } from './commands/append.js';
import { addBackupCommand } from './commands/backup.js';
import { addClusterCommand } from './commands/cluster.js';
import { addConsumersCommand } from './commands/consumers.js';
import { addDrainCommands } from './commands/drain.js';
import { addEventsCommand } from './commands/events.js';
import { addExportCommand } from './commands/export.js';
import { addCustomersCommand, addFindCommand } from './commands/find.js';
import { addGenerateCommand } from './commands/generate.js';
import { addGetCommand } from './commands/get.js';
import { addIdentifiersCommand, addIdentifyCommand } from './commands/identifiers.js';
import { addImportCommand } from './commands/import.js';
import { addLinkCommands } from './commands/link.js';
import { addPartitionsCommand } from './commands/partitions.js';
import { addPersonCommand } from './commands/person.js';
import { addPostgresCommand } from './commands/postgres.js';
import { addProjectionCommand } from './commands/projection.js';
import { addRecoverCommand } from './commands/recover.js';
import { addRedactCommand } from './commands/redact.js';
import { addRehearseCommand } from './commands/rehearse.js';
import { addRemovalsCommand } from './commands/removals.js';
import { addRemoveCommand } from './commands/remove.js';
import { addReportCommand } from './commands/report.js';
import { addRestoreCommand } from './commands/restore.js';
import { addSegmentsCommand } from './commands/segments.js';
import { addSqlCommand } from './commands/sql.js';
import { addStartCommand } from './commands/start.js';
import { addStatusCommand } from './commands/status.js';
import { addTailCommand } from './commands/tail.js';
import { addTransferLeaderCommand } from './commands/transfer-leader.js';
import { addUpgradeCommand } from './commands/upgrade.js';
import { addValuesCommand } from './commands/values.js';
import { addWhyCommand } from './commands/why.js';
import { addWriteKeyCommand } from './commands/write-key.js';
import type { ProgramParts } from './program-parts.js';
import { addGlobalOptions } from './settings.js';

/** These commands connect to no node, so their help omits the client options. */
const LOCAL_COMMANDS = ['start', 'recover', 'postgres'];
const CLIENT_OPTIONS = ['--address', '--deadline', ...TLS_FLAGS];
/** These commands connect to a control port, so their help omits `--address`. */
const CONTROL_COMMANDS = [
  'status',
  'access',
  'write-key',
  'drain',
  'undrain',
  'transfer-leader',
  'partitions',
  'upgrade',
  'backup',
  'removals',
];

/**
 * Builds the command line, which `run.ts` runs. It throws errors instead of printing them, and never ends the process.
 */
export function createProgram(parts: ProgramParts): Command {
  const program = new Command('ringfold')
    .description('An event-sourced customer datastore: append events, look up customers, follow changes.')
    .version(parts.version, '--version', 'print the version')
    .helpOption('-h, --help', 'show this help')
    .helpCommand('help [command]', 'Show the help of a command.')
    .exitOverride()
    .configureOutput({
      writeOut: (text) => parts.terminal.stdout.write(text),
      writeErr: (text) => parts.terminal.stderr.write(text),
      outputError: () => undefined,
    })
    .configureHelp({
      showGlobalOptions: true,
      formatItem,
      visibleGlobalOptions,
      subcommandTerm: (command) => command.name(),
    })
    .addHelpText('after', `\n${exitCodesHelp()}\n\nFor examples, run \`ringfold help <command>\`.`);
  addGlobalOptions(program);
  addStartCommand(program, parts);
  addClusterCommand(program, parts);
  addAppendCommand(program, parts);
  addReportCommand(program, parts);
  addGetCommand(program, parts);
  addEventsCommand(program, parts);
  addFindCommand(program, parts);
  addCustomersCommand(program, parts);
  addProjectionCommand(program, parts);
  addSqlCommand(program, parts);
  addWhyCommand(program, parts);
  addPersonCommand(program, parts);
  addIdentifyCommand(program, parts);
  addLinkCommands(program, parts);
  addIdentifiersCommand(program, parts);
  addSegmentsCommand(program, parts);
  addTailCommand(program, parts);
  addConsumersCommand(program, parts);
  addValuesCommand(program, parts);
  addRemoveCommand(program, parts);
  addRedactCommand(program, parts);
  addImportCommand(program, parts);
  addExportCommand(program, parts);
  addBackupCommand(program, parts);
  addRestoreCommand(program, parts);
  addRemovalsCommand(program, parts);
  addGenerateCommand(program, parts);
  addRehearseCommand(program, parts);
  addStatusCommand(program, parts);
  addAccessCommand(program, parts);
  addWriteKeyCommand(program, parts);
  addDrainCommands(program, parts);
  addTransferLeaderCommand(program, parts);
  addPartitionsCommand(program, parts);
  addUpgradeCommand(program, parts);
  addRecoverCommand(program, parts);
  addPostgresCommand(program, parts);
  return program;
}

/** If an option is wider, as in `start`, descriptions go below the options instead of into a narrow column. */
const TERM_COLUMNS_MAX = 30;
const BELOW = ' '.repeat(6);

function formatItem(this: Help, term: string, termWidth: number, description: string, helper: Help): string {
  if (termWidth <= TERM_COLUMNS_MAX)
    return Help.prototype.formatItem.call(this, term, termWidth, description, helper);
  const lines = helper.boxWrap(description, (this.helpWidth ?? 80) - BELOW.length).split('\n');
  return [`  ${term}`, ...lines.map((line) => `${BELOW}${line}`)].join('\n');
}

function visibleGlobalOptions(command: Command): Option[] {
  // A subcommand shows the same global options as its top-level command.
  const [program, top = command] = lineOf(command);
  const options = (command === program ? [] : program.options).filter(
    (option) => option.long !== '--version',
  );
  const hidden = hiddenGlobalOptions(top.name());
  return options.filter((option) => !hidden.includes(option.long ?? ''));
}

/** Returns the path from the program down to the command. */
function lineOf(command: Command): [Command, ...Command[]] {
  return command.parent === null ? [command] : [...lineOf(command.parent), command];
}

function hiddenGlobalOptions(command: string): readonly string[] {
  if (command === 'cluster') return ['--address', '--deadline'];
  if (LOCAL_COMMANDS.includes(command)) return CLIENT_OPTIONS;
  return CONTROL_COMMANDS.includes(command) ? ['--address'] : [];
}
