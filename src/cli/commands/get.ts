import { type Command, Option } from 'commander';
import type { Client, GetOptions, Lookup } from '../../client/types.js';
import { authorStateVersion, hasAuthorCode } from '../../core/model/built-in-versions.js';
import { UNDATED_AT_MS } from '../../core/undated-time.js';
import { printable } from '../../lib/text/printable.js';
import { dateOf } from '../../lib/time/temporal.js';
import { parseLastTime, parseRevision, parseTime } from '../../tools/input/arguments.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import { hinted } from '../../tools/terminal/other-aggregates.js';
import type { Session } from '../../tools/terminal/session.js';
import { looksLikeIdentifier } from '../find-person.js';
import { prettyJson } from '../output/pretty-json.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

interface GetCommandOptions extends Pick<GetOptions, 'atRevision' | 'atTime' | 'occurredBy'> {
  aggregate: string;
  stateOnly?: boolean;
}

export function addGetCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('get')
    .description("Show a customer's state, now or at an earlier time.")
    .argument('<customerId>', "the customer's id")
    .option('--aggregate <type>', "the customer's aggregate", 'customer')
    .option('--at-revision <revision>', 'show the state after this revision', parseRevision)
    .addOption(
      new Option('--at-time <time>', 'show the state as recorded at this time')
        .argParser(parseTime)
        .conflicts('atRevision'),
    )
    .addOption(
      new Option('--occurred-by <time>', 'use only the events that occurred by this time or day')
        .argParser(parseLastTime)
        .conflicts('atRevision'),
    )
    .option('--state-only', 'print only the state')
    .addHelpText('after', EXAMPLES);
  setAction<GetCommandOptions, [string]>(command, parts, get);
}

const EXAMPLES = `
Examples:
  $ ringfold get alice
  $ ringfold get alice --at-revision 3
  $ ringfold get alice --at-time 2026-01-31T10:15:00Z --json
  $ ringfold get alice --aggregate subscription --occurred-by 2026-03-31
  $ ringfold get alice --state-only | jq .profile.email

Exit code 3: the customer has no events or was removed.`;

async function get(
  session: Session,
  options: GetCommandOptions,
  customerId: string,
): Promise<ExitCode | undefined> {
  const { aggregate, atRevision, atTime, occurredBy, stateOnly } = options;
  const lookup = await session.withClient(async (client) => {
    const asked = { ...session.callOptions, aggregate, atRevision, atTime, occurredBy };
    const lookup = await client.get(customerId, asked);
    if (lookup.status !== 'found' && !session.settings.json)
      await session.notes.prose(await absence(client, customerId, aggregate, lookup, options));
    return lookup;
  });
  const found = lookup.status === 'found';
  if (session.settings.json) {
    const value = stateOnly && found ? lookup.state : lookupJson(customerId, aggregate, lookup);
    await session.out.line(JSON.stringify(value));
  } else if (found) {
    if (!stateOnly) await session.out.line(heading(session, customerId, aggregate, lookup));
    await session.out.line(prettyJson(lookup.state, session.colours));
    if (!stateOnly && hasUndated(lookup.state)) await session.notes.prose(UNDATED_NOTE);
  }
  return found ? EXIT.ok : EXIT.notFound;
}

const UNDATED_NOTE = `A time of ${UNDATED_AT_MS} means that the date is unknown: the imported file had none.`;

function hasUndated(state: unknown): boolean {
  return new RegExp(`[aA]tMs":${UNDATED_AT_MS}[,}]`).test(JSON.stringify(state));
}

function heading(
  { colours }: Session,
  customerId: string,
  aggregate: string,
  lookup: Lookup<unknown> & { status: 'found' },
): string {
  const { revision, recordedAt } = lookup;
  const name = colours.bold(printable(customerId));
  const details = [
    aggregate,
    `revision ${revision}`,
    `recorded ${recordedAt.toISOString()}`,
    // The state version of a built-in aggregate means nothing to users.
    ...(hasAuthorCode(lookup) ? [`state version ${authorStateVersion(lookup)}`] : []),
  ].join(' · ');
  return `${name}  ${colours.dim(details)}`;
}

/** Explains why a lookup found no state. */
export async function absence(
  client: Client,
  customerId: string,
  aggregate: string,
  lookup: Lookup<unknown>,
  options: GetOptions = {},
): Promise<string> {
  const name = printable(customerId);
  if (lookup.status === 'removed')
    return `${name} was removed (aggregate ${aggregate}, last revision ${lookup.revision})`;
  return await hinted(client, noEventsText(name, aggregate, options), customerId, aggregate);
}

function noEventsText(name: string, aggregate: string, { atTime, occurredBy }: GetOptions): string {
  if (occurredBy !== undefined) {
    const known = atTime === undefined ? '' : `, and were recorded by ${dateOf(atTime).toISOString()}`;
    return `${name} has no events that occurred by ${dateOf(occurredBy).toISOString()}${known} (aggregate ${aggregate})`;
  }
  if (atTime === undefined) {
    const advice = looksLikeIdentifier(name) ? '. For an identifier, use `ringfold person`' : '';
    return `${name} has no events (aggregate ${aggregate})${advice}`;
  }
  const time = dateOf(atTime).toISOString();
  return `${name} had no recorded events at ${time} (aggregate ${aggregate})`;
}

export function lookupJson(customerId: string, aggregate: string, lookup: Lookup<unknown>): object {
  const { status, sessionToken } = lookup;
  return {
    status,
    customerId,
    aggregate,
    ...('revision' in lookup && { revision: Number(lookup.revision) }),
    ...('stateVersion' in lookup && {
      stateVersion: lookup.stateVersion,
      recordedAt: lookup.recordedAt.toISOString(),
    }),
    ...('state' in lookup && { state: lookup.state }),
    sessionToken,
  };
}
