/**
 * Reads a node's configuration. Flags take precedence over the environment, then comes the file, then the defaults.
 * Every source passes the same schemas (`config/options.ts`). The error for an invalid value names the option and where
 * it was set, and hides the value of a secret.
 */

import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { conflictsOf } from './config/conflicts.js';
import { bytesOfShare, type OptionKind } from './config/option-kinds.js';
import {
  CONFIG_OPTIONS,
  type Config,
  type ConfigOption,
  OPTIONS,
  type OptionName,
  POSTGRES_PARTITIONS,
} from './config/options.js';
import { RingfoldError } from './core/errors.js';
import { checkInputDepth } from './lib/json/exact-json.js';
import { withManualPaths } from './lib/system/manual-paths.js';
import { shorten } from './lib/text/shorten.js';
import { similarName } from './lib/text/similar-name.js';

export { CONFIG_OPTIONS, type Config, type ConfigOption, type OptionName } from './config/options.js';
export { publishedAddressOf } from './config/published-address.js';

/** The environment variable that names the config file, unless `--config` is given. */
export const CONFIG_FILE_ENVIRONMENT = 'RINGFOLD_CONFIG';

export interface ConfigSources {
  /** The values from flags or from an embedding program, by option name. An undefined value is not set. */
  flags?: Readonly<Record<string, unknown>>;
  /** The environment variables, such as `process.env`. An empty variable is treated as not set. */
  environment?: Readonly<Record<string, string | undefined>>;
  file?: ConfigFile;
}

export interface ConfigFile {
  readonly path: string;
  /** The file's parsed JSON. */
  readonly content: unknown;
}

/**
 * Flags win over the environment, that over the file, that over the defaults.
 * @throws INVALID_CONFIGURATION naming every option that is wrong, where it was set, and what it may be
 *   (details of the first: `option`, `source`, `value`, `allowed`)
 */
export function parseConfig(sources: ConfigSources): Config {
  const flags = sources.flags ?? {};
  const file = sources.file === undefined ? {} : fileOptions(sources.file);
  refuseUnknownNames('options', flags);
  const problems: RingfoldError[] = [];
  const config: Record<string, unknown> = {};
  for (const option of CONFIG_OPTIONS) {
    const given = givenValue(option, flags, sources, file);
    const parsed = OPTIONS[option.name].schema.safeParse(given.value);
    if (parsed.success) config[option.name] = parsed.data;
    else problems.push(invalidValue(option, given));
    if (option.name === 'partitions' && given.source === 'default' && config.postgres)
      config.partitions = POSTGRES_PARTITIONS;
  }
  if (problems.length > 0) throw allOf(problems);
  return fitting(config as unknown as Config);
}

/** @throws INVALID_CONFIGURATION when options conflict */
function fitting(config: Config): Config {
  const conflicts = conflictsOf(config).map(
    ({ option, message }) =>
      new RingfoldError('INVALID_CONFIGURATION', withManualPaths(message), { details: { option } }),
  );
  if (conflicts.length > 0) throw allOf(conflicts);
  return config;
}

function allOf(problems: readonly RingfoldError[]): RingfoldError {
  const messages = problems.map((problem) => problem.message).join('\n');
  return new RingfoldError('INVALID_CONFIGURATION', messages, { details: problems[0]!.details });
}

/**
 * `parseConfig` with the file that the flag `config` or RINGFOLD_CONFIG names, when there is one.
 * @throws INVALID_CONFIGURATION also for a file that cannot be read
 */
export function loadConfig(sources: Omit<ConfigSources, 'file'>): Config {
  const { config: flaggedPath, ...flags } = sources.flags ?? {};
  const path = flaggedPath ?? (sources.environment?.[CONFIG_FILE_ENVIRONMENT] || undefined);
  return parseConfig({
    ...sources,
    flags,
    file: path === undefined ? undefined : readConfigFile(String(path)),
  });
}

/** Reads and parses a config file. @throws INVALID_CONFIGURATION if the file cannot be read or is not JSON */
function readConfigFile(path: string): ConfigFile {
  try {
    const text = readFileSync(path, 'utf8');
    checkInputDepth(text);
    return { path, content: JSON.parse(text) };
  } catch (thrown) {
    const { code, message } = thrown as NodeJS.ErrnoException;
    // This message of the parser quotes the text around the mistake, which may be a secret.
    if (message.endsWith('is not valid JSON'))
      throw invalidFile(
        path,
        'cannot be read: it is not JSON; look for a text without double quotes, or a comma too many',
      );
    throw invalidFile(path, code === 'ENOENT' ? 'does not exist' : `cannot be read: ${message}`, thrown);
  }
}

/** The options whose invalid values are not shown, because errors end up in logs. */
const SECRETS: readonly OptionName[] = ['gossipKey', 'postgres', 'oidcClientSecret'];

interface GivenValue {
  value: unknown;
  source: 'flag' | 'environment' | 'file' | 'default';
  /** Where the option was set, for messages. */
  place: string;
}

function givenValue(
  option: ConfigOption,
  flags: Readonly<Record<string, unknown>>,
  { environment = {}, file }: ConfigSources,
  fileValues: Readonly<Record<string, unknown>>,
): GivenValue {
  const { name } = option;
  if (flags[name] !== undefined) return { value: flags[name], source: 'flag', place: option.flag };
  const variable = environment[option.environment];
  if (variable) return { value: variable, source: 'environment', place: option.environment };
  if (fileValues[name] !== undefined) {
    return { value: fileValues[name], source: 'file', place: `${name} in ${file?.path}` };
  }
  const { memoryShare } = OPTIONS[name] as OptionKind;
  const value = memoryShare === undefined ? option.default : bytesOfShare(memoryShare, memoryBytes());
  return { value, source: 'default', place: `default of ${name}` };
}

/** The usable memory is taken as at most this multiple of the heap's limit, which a user may have lowered. */
const MEMORY_PER_HEAP = 4;

/** What this process may use: the machine's memory, or less where its container or its heap has a limit. */
function memoryBytes(): number {
  // Where there is no limit, Node.js says 0, undefined or more than any machine has.
  const allowedBytes = process.constrainedMemory() || Number.POSITIVE_INFINITY;
  return Math.min(totalmem(), allowedBytes, MEMORY_PER_HEAP * getHeapStatistics().heap_size_limit);
}

function invalidValue(option: ConfigOption, { value, source, place }: GivenValue): RingfoldError {
  const text = typeof value === 'string' ? value : (JSON.stringify(value) ?? String(value));
  const shown = SECRETS.includes(option.name) ? '(not shown)' : shorten(text, 200);
  const message = `${place} must be ${option.range}, but is '${shown}'`;
  return new RingfoldError('INVALID_CONFIGURATION', message, {
    details: { option: option.name, source, value: shown, allowed: option.range },
  });
}

function fileOptions({ path, content }: ConfigFile): Readonly<Record<string, unknown>> {
  if (typeof content !== 'object' || content === null || Array.isArray(content)) {
    throw invalidFile(path, 'must hold a JSON object with options by name');
  }
  refuseUnknownNames(path, content);
  return content as Record<string, unknown>;
}

function refuseUnknownNames(place: string, values: object): void {
  const known = Object.keys(OPTIONS);
  for (const name of Object.keys(values)) {
    if (known.includes(name)) continue;
    const meant = similarName(name, known);
    const hint = meant === undefined ? `The options are: ${known.join(', ')}` : `Did you mean '${meant}'?`;
    throw new RingfoldError(
      'INVALID_CONFIGURATION',
      `${place}: there is no option '${shorten(name, 200)}'. ${hint}`,
      {
        details: { option: shorten(name, 200), ...(meant !== undefined && { meant }) },
      },
    );
  }
}

function invalidFile(path: string, what: string, cause?: unknown): RingfoldError {
  return new RingfoldError('INVALID_CONFIGURATION', `the config file ${path} ${what}`, {
    details: { path },
    cause,
  });
}
