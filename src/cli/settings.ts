import { type Command, Option } from 'commander';
import { parseDeadline } from '../tools/input/arguments.js';
import type { Settings, TlsFiles } from '../tools/terminal/session.js';
import type { Terminal } from '../tools/terminal/terminal.js';
import { tlsFilesOf, tlsOptions } from './client-tls.js';

export const DEFAULT_ADDRESS = '127.0.0.1:7400';
const ADDRESS_VARIABLE = 'RINGFOLD_ADDRESS';

export function addGlobalOptions(program: Command): void {
  program
    .option(
      '--address <host:port>',
      `client port of a node, or several with commas (default: ${DEFAULT_ADDRESS}; env: ${ADDRESS_VARIABLE})`,
    )
    .addOption(
      new Option('--deadline <duration>', 'time limit for a request, like 500ms, 10s or 2m').argParser(
        parseDeadline,
      ),
    )
    .option('--json', 'print JSON for scripts, one value per line')
    .option('--no-color', 'print without colours (env: NO_COLOR)')
    .option('--verbose', 'show stack traces of errors (env: DEBUG)');
  for (const option of tlsOptions()) program.addOption(option);
}

interface GlobalOptions extends Partial<TlsFiles> {
  address?: string;
  deadline?: number;
  json?: boolean;
  color: boolean;
  verbose?: boolean;
}

export function settingsOf(command: Command, terminal: Terminal): Settings {
  const options = command.optsWithGlobals<GlobalOptions>();
  const { environment, stdout } = terminal;
  return {
    address: options.address ?? (environment[ADDRESS_VARIABLE] || DEFAULT_ADDRESS),
    tlsFiles: tlsFilesOf(options, environment),
    json: options.json === true,
    verbose: options.verbose === true || Boolean(environment.DEBUG),
    deadlineMs: options.deadline,
    colours: options.color && !environment.NO_COLOR && stdout.isTTY === true,
  };
}
