import { type Command, InvalidArgumentError, Option } from 'commander';
import type { CustomerValue, ExpectedVersion, PutValueOptions } from '../../client/value-types.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { printable } from '../../lib/text/printable.js';
import { shorten } from '../../lib/text/shorten.js';
import { parseDurationMs } from '../../lib/time/duration.js';
import { parseAppendId, parseExpectedVersion } from '../../tools/input/arguments.js';
import { readJsonArgument } from '../../tools/input/json-argument.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { prettyJson } from '../output/pretty-json.js';
import { renderTable } from '../output/table.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

interface ValuesCommandOptions {
  set?: string;
  ttl?: number;
  delete?: boolean;
  expected?: ExpectedVersion;
  appendId?: string;
}

/** Longer values are truncated in the list. */
const SHOWN_LENGTH_MAX = 60;

export function addValuesCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('values')
    .description("Show or change a customer's values: state that needs no history.")
    .argument('<customerId>', "the customer's id")
    .argument('[name]', "the value's name; omit it to list all values")
    .addOption(
      new Option('--set <json>', 'store this value: JSON, @file, or - for stdin').conflicts('delete'),
    )
    .option('--ttl <duration>', 'with --set: delete the value after this time', parseTtl)
    .option('--delete', 'delete the value')
    .option(
      '--expected <version>',
      'with --set or --delete: only if the value has this version, or is absent',
      parseExpectedVersion,
    )
    .option(
      '--append-id <id>',
      'with --set or --delete: a repeat with the same id changes nothing',
      parseAppendId,
    )
    .addHelpText('after', EXAMPLES);
  setAction<ValuesCommandOptions, [string, string | undefined]>(command, parts, values);
}

const EXAMPLES = `
Examples:
  $ ringfold values alice
  $ ringfold values alice cart --set '["tea"]' --ttl 7d
  $ ringfold values alice cart --json
  $ ringfold values alice cart --delete --expected 17

Exit code 3: there is no such value.`;

function parseTtl(text: string): number {
  // A bare number would be milliseconds, and the value would expire at once.
  const ttlMs = /\d$/.test(text) ? undefined : parseDurationMs(text);
  if (ttlMs !== undefined && ttlMs >= 1 && ttlMs <= LIMITS.valueTtlMsMax) return ttlMs;
  throw new InvalidArgumentError('It must be a duration like 30s, 1h or 7d, at most ten years.');
}

async function values(
  session: Session,
  options: ValuesCommandOptions,
  customerId: string,
  name: string | undefined,
): Promise<ExitCode> {
  const { set, ttl, expected, appendId } = options;
  if (name === undefined && (set !== undefined || options.delete))
    throw new RingfoldError('INVALID_ARGUMENT', `${set === undefined ? '--delete' : '--set'} needs a name`);
  if (ttl !== undefined && set === undefined)
    throw new RingfoldError('INVALID_ARGUMENT', '--ttl needs --set: it is for a value that is put now');
  if (expected !== undefined && set === undefined && !options.delete)
    throw new RingfoldError('INVALID_ARGUMENT', '--expected needs --set or --delete: it is for a change');
  if (name === undefined) return await list(session, customerId);
  if (set !== undefined) return await put(session, customerId, name, set, { ttlMs: ttl, expected, appendId });
  return options.delete
    ? await remove(session, customerId, name, { expected, appendId })
    : await show(session, customerId, name);
}

async function put(
  session: Session,
  customerId: string,
  name: string,
  json: string,
  change: Pick<PutValueOptions, 'ttlMs' | 'expected' | 'appendId'>,
): Promise<ExitCode> {
  const value = await readJsonArgument(json, 'the value', session.terminal.stdin);
  const options = { ...session.callOptions, ...change };
  const result = await session.withClient((client) => client.values.put(customerId, name, value, options));
  const version = Number(result.version);
  await session.out.line(
    session.settings.json
      ? JSON.stringify({ customerId, name, version, sessionToken: result.sessionToken })
      : `put ${printable(name)} of ${printable(customerId)}, version ${version}`,
  );
  return EXIT.ok;
}

async function remove(
  session: Session,
  customerId: string,
  name: string,
  change: Pick<PutValueOptions, 'expected' | 'appendId'>,
): Promise<ExitCode> {
  const { callOptions } = session;
  const { before, sessionToken } = await session.withClient(async (client) => {
    const before = await client.values.get(customerId, name, callOptions);
    return { before, ...(await client.values.delete(customerId, name, { ...callOptions, ...change })) };
  });
  if (session.settings.json)
    await session.out.line(JSON.stringify({ customerId, name, deleted: before !== undefined, sessionToken }));
  else if (before === undefined) await session.notes.prose(absence(customerId, name));
  else await session.out.line(`deleted ${printable(name)} of ${printable(customerId)}`);
  return before === undefined ? EXIT.notFound : EXIT.ok;
}

async function show(session: Session, customerId: string, name: string): Promise<ExitCode> {
  const found = await session.withClient((client) =>
    client.values.get(customerId, name, session.callOptions),
  );
  if (session.settings.json) {
    await session.out.line(JSON.stringify(found === undefined ? null : valueJson(found)));
  } else if (found === undefined) {
    await session.notes.prose(absence(customerId, name));
  } else {
    const { colours } = session;
    const details = [`version ${found.version}`, ...(found.expiresAt ? [`until ${ended(found)}`] : [])];
    await session.out.line(`${colours.bold(printable(name))}  ${colours.dim(details.join(' · '))}`);
    await session.out.line(prettyJson(found.value, colours));
  }
  return found === undefined ? EXIT.notFound : EXIT.ok;
}

async function list(session: Session, customerId: string): Promise<ExitCode> {
  const found = await session.withClient((client) => client.values.list(customerId, session.callOptions));
  if (session.settings.json) {
    await session.out.line(JSON.stringify(found.map(valueJson)));
  } else if (found.length === 0) {
    await session.notes.prose(`${printable(customerId)} has no values`);
  } else {
    const columns = [{ head: 'name' }, { head: 'version' }, { head: 'until' }, { head: 'value' }];
    const rows = found.map((value) => [
      printable(value.name),
      `${value.version}`,
      ended(value),
      shorten(printable(JSON.stringify(value.value)), SHOWN_LENGTH_MAX),
    ]);
    await session.out.line(renderTable(columns, rows, session));
  }
  return found.length === 0 ? EXIT.notFound : EXIT.ok;
}

function ended({ expiresAt }: CustomerValue): string {
  return expiresAt?.toISOString() ?? '';
}

function valueJson({ name, value, version, expiresAt }: CustomerValue): object {
  return { name, value, version: Number(version), ...(expiresAt && { expiresAt }) };
}

function absence(customerId: string, name: string): string {
  return `${printable(customerId)} has no value ${printable(name)}`;
}
