import { once } from 'node:events';
import { type Command, Option } from 'commander';
import {
  CONFIG_FILE_ENVIRONMENT,
  CONFIG_OPTIONS,
  type Config,
  type ConfigOption,
  loadConfig,
} from '../../config.js';
import { RingfoldError } from '../../core/errors.js';
import { PREVIOUS_LEVEL } from '../../core/feature-levels.js';
import { percentOfHeap } from '../../lib/system/heap-budget.js';
import { printable } from '../../lib/text/printable.js';
import { collect } from '../../tools/input/arguments.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import type { InputStream } from '../../tools/terminal/terminal.js';
import { DEFAULT_CONTROL } from '../control-session.js';
import { commandPrefix } from '../output/command-prefix.js';
import { printReload } from '../output/model-reload.js';
import { nodeJson, nodeText, placeForAnother } from '../output/node-banner.js';
import type { ProgramParts, RunningNode } from '../program-dependencies.js';
import { setAction } from '../session.js';

const SMALL_HEAP_BYTES_MAX = 400 * 1024 * 1024;

/**
 * How far the heap may outgrow its live data before a full collection. By itself, V8 chooses 10 to 300 %.
 *
 * V8 counts the short-lived buffers of answers as growth. With its own choice, a node that mostly answers lookups can run
 * a full collection after every few thousand of them, which doubles their cost. At 100, appends cost more. But a
 * container of 512 MiB has no room for that much garbage beside the buffers and caches of a large store.
 */
const HEAP_GROWTH_PERCENT = percentOfHeap(100) < SMALL_HEAP_BYTES_MAX ? 50 : 200;

/**
 * V8 allocates in the old generation wherever earlier objects have lived long. But the same code decodes rows for caches
 * and for single lookups. In about half of all starts, uncached lookups then cost 1.5 times as much.
 */
const NO_PRETENURING = '--no-allocation-site-pretenuring';

export function addStartCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('start')
    .description('Start a node. Ctrl-C stops it.')
    .addOption(new Option('--config <file>', `JSON file with options (env: ${CONFIG_FILE_ENVIRONMENT})`))
    .option('--watch', 'restart the node when a model file changes, for development')
    .option('--until-stdin-ends', 'stop when standard input ends, for programs that start nodes')
    .addHelpText('after', EXAMPLES);
  let group = FIRST_GROUP;
  for (const option of CONFIG_OPTIONS) {
    group = GROUPS[option.name] ?? group;
    command.addOption(flagOf(option).helpGroup(group));
  }
  setAction<Record<string, unknown>>(command, parts, (session, flags) => start(session, flags, parts));
}

const FIRST_GROUP = 'Store:';
/** The headings of the help, by the first option under each. */
const GROUPS: Partial<Record<ConfigOption['name'], string>> = {
  listen: 'Addresses:',
  join: 'Cluster:',
  gossipKey: 'Keys and certificates:',
  oidcIssuer: 'Sign-in to the console:',
  heartbeatMs: 'Timing and moves in a cluster:',
  model: 'Model and partitions:',
  foldCacheBytes: 'Memory and concurrency:',
  eraseWithinMs: 'Erasure, indexes and logging:',
};

const EXAMPLES = `
Examples:
  $ ringfold start
  $ ringfold start --data-dir /var/lib/ringfold --listen 127.0.0.1:7500
  $ ringfold start --ephemeral --model ./my-model.ts --watch
  $ ringfold start --data-dir ./b --listen 127.0.0.1:7410 --join 127.0.0.1:7403
  $ ringfold start --postgres postgres://shop@localhost/shop

A flag takes precedence over an environment variable, and a variable over the
file.`;

/**
 * The help shows the allowed range for options with these placeholders. Others, such as `<path>`, explain themselves.
 */
const PLACEHOLDERS_WITH_RANGE = ['number', 'size', 'duration', 'choice'];

/**
 * Builds the flag for a node's option. Values stay text: `loadConfig` reads flags, environment and file alike, and its
 * errors name the right place.
 */
function flagOf(option: ConfigOption): Option {
  const { flag, environment, placeholder, range, default: byDefault, meaning } = option;
  const isSwitch = option.kind === 'switch';
  const details = [
    PLACEHOLDERS_WITH_RANGE.includes(placeholder) && range,
    !isSwitch && byDefault && `default: ${byDefault}`,
  ];
  const description = `${meaning} (${[...details, `env: ${environment}`].filter(Boolean).join('; ')})`;
  const made = new Option(isSwitch ? flag : `${flag} <${placeholder}>`, description);
  return option.kind === 'list' ? made.argParser(collect) : made;
}

async function start(
  session: Session,
  { untilStdinEnds, ...flags }: Readonly<Record<string, unknown>>,
  parts: ProgramParts,
): Promise<ExitCode> {
  const { interrupted, stdin } = session.terminal;
  session.terminal.ignoreReloadSignal?.();
  session.terminal.neverWaitForOutput?.();
  if (untilStdinEnds !== true) return serve(session, flags, parts, interrupted);
  try {
    // Watch stdin from the start: it may end before the node is up.
    return await serve(session, flags, parts, AbortSignal.any([interrupted, inputEnd(stdin)]));
  } finally {
    // A stream that is still being read keeps the process alive.
    stdin.pause();
  }
}

async function serve(
  session: Session,
  { watch, ...flags }: Readonly<Record<string, unknown>>,
  { startNode, startWatchedNode, areFree, setV8Flag }: ProgramParts,
  stopped: AbortSignal,
): Promise<ExitCode> {
  const { settings, terminal, out } = session;
  const config = loadConfig({ flags, environment: terminal.environment });
  refuseFlagOfOtherEngine(config, flags);
  if (watch === true && config.model.length === 0)
    throw new RingfoldError('INVALID_CONFIGURATION', '--watch needs a file to watch: add --model FILE');
  setV8Flag(`--heap-growing-percent=${HEAP_GROWTH_PERCENT}`);
  setV8Flag(NO_PRETENURING);
  const watched = watch === true ? await startWatchedNode(config) : undefined;
  const node = watched?.node ?? (await startNode(config));
  const announce = async () => {
    await out.line(
      settings.json
        ? nodeJson(node)
        : nodeText(session, node, config, await placeForAnother(node, config, areFree)),
    );
    if (settings.json) return;
    // A container or a service has no terminal.
    if (terminal.stdin.isTTY && !(await terminal.isBackgroundJob?.())) await out.line('\nCtrl-C stops it.');
    await warnOfDamage(session, node);
    await reportPendingUpgrade(session, node);
  };
  const unlessOutputFailed = (error: unknown) => {
    // The output may go to a full disk. The node should serve anyway.
    if (!terminal.outputFailed.aborted) throw error;
  };
  try {
    await announce().catch(unlessOutputFailed);
    if (watched === undefined) await Promise.race([node.stopped, stopped.aborted || once(stopped, 'abort')]);
    else {
      for await (const reload of watched.reloads(stopped))
        if (!stopped.aborted) await printReload(session, reload, watched.node).catch(unlessOutputFailed);
    }
    return EXIT.ok;
  } finally {
    await (watched?.node ?? node).stop();
  }
}

/**
 * Returns a signal that is aborted when stdin ends. A pipe ends when the last process that holds its other end exits,
 * even if that process was killed.
 */
function inputEnd(stdin: InputStream): AbortSignal {
  const ended = new AbortController();
  for (const event of ['end', 'close', 'error']) stdin.once(event, () => ended.abort());
  stdin.resume();
  return ended.signal;
}

/**
 * Refuses a flag that belongs to the other engine. Environment variables are tolerated, because images and systemd
 * units set RINGFOLD_DATA_DIR for both engines.
 */
function refuseFlagOfOtherEngine(
  { postgres }: Config,
  { dataDir, postgresSchema }: Readonly<Record<string, unknown>>,
): void {
  if (postgres !== '' && dataDir !== undefined) {
    throw new RingfoldError(
      'INVALID_CONFIGURATION',
      '--data-dir does not go with --postgres or RINGFOLD_POSTGRES: the node would join the cluster in the ' +
        'database. Leave one of them out',
    );
  }
  if (postgres === '' && postgresSchema !== undefined)
    throw new RingfoldError(
      'INVALID_CONFIGURATION',
      '--postgres-schema needs --postgres or RINGFOLD_POSTGRES',
    );
}

async function warnOfDamage({ notes, colours }: Session, node: RunningNode): Promise<void> {
  if (node.quarantined.length === 0) return;
  const partitions = node.quarantined.map(
    ({ partition, reason }) => `  ${partition}: ${printable(reason)}\n`,
  );
  await notes.prose(
    `${colours.red('warning:')} these partitions are damaged and not served:\n${partitions.join('')}` +
      (node.database === undefined
        ? `Stop the node and run: ringfold recover --data-dir ${node.dataDirectory}`
        : 'Restore the database, or a backup into a new schema.'),
  );
}

/** Suggests `ringfold upgrade` if a single node's data can be upgraded. In a cluster, `ringfold status` does that. */
async function reportPendingUpgrade({ notes, terminal }: Session, node: RunningNode): Promise<void> {
  if (!node.isUpgradeWaiting) return;
  const control = node.controlAddress === DEFAULT_CONTROL ? '' : ` --control ${node.controlAddress}`;
  await notes.prose(
    `This data is at feature level ${PREVIOUS_LEVEL}, so the previous release can open it, but no earlier one.\n` +
      `If you do not want to go back, run \`${commandPrefix(terminal)} upgrade${control}\` to use all that this release can do.`,
  );
}
