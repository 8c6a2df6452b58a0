/**
 * Lists the commands. Each has a module in `commands/`, which declares its options, calls the client or a tool, and
 * prints the result. Formatting that is shared or long is in `output/`.
 *
 * Only the module of the requested command is loaded, to keep the start fast. Commands throw their errors, and `run.ts`
 * reports them.
 */

import { Command, Help, type Option } from 'commander';
import { exitCodesHelp } from '../tools/terminal/exit-codes.js';
import { TLS_FLAGS } from './client-tls.js';
import type { ProgramParts } from './program-dependencies.js';
import { addGlobalOptions } from './settings.js';

/** The same as in package.json and the README. */
const DESCRIPTION =
  'An event-sourced customer datastore: one history, one profile and live segments for each person.';

type AddCommands = (program: Command, parts: ProgramParts) => void;

type CommandModule = readonly [names: readonly string[], load: () => Promise<AddCommands>];

/**
 * The groups of the help, by heading. Commands are loaded on demand, because loading all of them takes longer than most
 * of them run.
 */
const GROUPS: Readonly<Record<string, readonly CommandModule[]>> = {
  'Start:': [
    [['demo'], async () => (await import('./commands/demo.js')).addDemoCommand],
    [['start'], async () => (await import('./commands/start.js')).addStartCommand],
    [['cluster'], async () => (await import('./commands/cluster.js')).addClusterCommand],
    [['generate'], async () => (await import('./commands/generate.js')).addGenerateCommand],
  ],
  'Put data in:': [
    [['report'], async () => (await import('./commands/report.js')).addReportCommand],
    [['append'], async () => (await import('./commands/append.js')).addAppendCommand],
    [['import'], async () => (await import('./commands/import.js')).addImportCommand],
    [['identify'], async () => (await import('./commands/identifiers.js')).addIdentifyCommand],
    [['link', 'unlink'], async () => (await import('./commands/link.js')).addLinkCommands],
    [['identifiers'], async () => (await import('./commands/identifiers.js')).addIdentifiersCommand],
    [['values'], async () => (await import('./commands/values.js')).addValuesCommand],
  ],
  'Ask about customers:': [
    [['person'], async () => (await import('./commands/person.js')).addPersonCommand],
    [['get'], async () => (await import('./commands/get.js')).addGetCommand],
    [['events'], async () => (await import('./commands/events.js')).addEventsCommand],
    [['why'], async () => (await import('./commands/why.js')).addWhyCommand],
    [['find'], async () => (await import('./commands/find.js')).addFindCommand],
    [['customers'], async () => (await import('./commands/find.js')).addCustomersCommand],
    [['segments'], async () => (await import('./commands/segments.js')).addSegmentsCommand],
    [['totals'], async () => (await import('./commands/totals.js')).addTotalsCommand],
    [['projection'], async () => (await import('./commands/totals.js')).addProjectionCommand],
    [['sql'], async () => (await import('./commands/sql.js')).addSqlCommand],
    [['mcp'], async () => (await import('./commands/mcp.js')).addMcpCommand],
  ],
  'Send data out:': [
    [['tail'], async () => (await import('./commands/tail.js')).addTailCommand],
    [['forward'], async () => (await import('./commands/forward.js')).addForwardCommand],
    [['consumers'], async () => (await import('./commands/consumers.js')).addConsumersCommand],
    [['export'], async () => (await import('./commands/export.js')).addExportCommand],
  ],
  'Erase and back up:': [
    [['remove'], async () => (await import('./commands/remove.js')).addRemoveCommand],
    [['redact'], async () => (await import('./commands/redact.js')).addRedactCommand],
    [['backup'], async () => (await import('./commands/backup.js')).addBackupCommand],
    [['restore'], async () => (await import('./commands/restore.js')).addRestoreCommand],
    [['removals'], async () => (await import('./commands/removals.js')).addRemovalsCommand],
  ],
  'Operate:': [
    [['status'], async () => (await import('./commands/status.js')).addStatusCommand],
    [['access'], async () => (await import('./commands/access.js')).addAccessCommand],
    [['write-key'], async () => (await import('./commands/write-key.js')).addWriteKeyCommand],
    [['rehearse'], async () => (await import('./commands/rehearse.js')).addRehearseCommand],
    [['schema'], async () => (await import('./commands/schema.js')).addSchemaCommand],
    [['upgrade'], async () => (await import('./commands/upgrade.js')).addUpgradeCommand],
    [['drain', 'undrain'], async () => (await import('./commands/drain.js')).addDrainCommands],
    [
      ['transfer-leader'],
      async () => (await import('./commands/transfer-leader.js')).addTransferLeaderCommand,
    ],
    [['partitions'], async () => (await import('./commands/partitions.js')).addPartitionsCommand],
    [
      ['replication-factor'],
      async () => (await import('./commands/replication-factor.js')).addReplicationFactorCommand,
    ],
    [['recover'], async () => (await import('./commands/recover.js')).addRecoverCommand],
    [['postgres'], async () => (await import('./commands/postgres.js')).addPostgresCommand],
  ],
};

/** These commands connect to no node, so their help omits the client options. */
const LOCAL_COMMANDS = ['demo', 'start', 'recover', 'postgres'];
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
  'replication-factor',
  'upgrade',
  'backup',
  'removals',
];

/**
 * Builds the command line, which `run.ts` runs. It throws errors instead of printing them, and never ends the process.
 * @param firstWord if it names a command, the other commands are left out
 */
export async function createProgram(parts: ProgramParts, firstWord = ''): Promise<Command> {
  const program = new Command('ringfold')
    .description(DESCRIPTION)
    .version(parts.version, '--version', 'print the version')
    .helpOption('-h, --help', 'show this help')
    .commandsGroup('Help:')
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
    .addHelpText(
      'after',
      `\n${exitCodesHelp()}\n\nNew here? Run \`ringfold demo\`. For examples, run \`ringfold help <command>\`.`,
    );
  addGlobalOptions(program);
  for (const { heading, add } of await loadCommands(firstWord)) add(program.commandsGroup(heading), parts);
  return program;
}

function loadCommands(firstWord: string): Promise<{ heading: string; add: AddCommands }[]> {
  const all = Object.entries(GROUPS).flatMap(([heading, modules]) =>
    modules.map(([names, load]) => ({ heading, names, load })),
  );
  const named = all.filter(({ names }) => names.includes(firstWord));
  const wanted = named.length > 0 ? named : all;
  return Promise.all(wanted.map(async ({ heading, load }) => ({ heading, add: await load() })));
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
