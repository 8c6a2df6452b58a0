import { type Command, Option } from 'commander';
import type { Client, Explanation, GetOptions } from '../../client/types.js';
import { isJsonObject, type ValuePath, valueAt } from '../../core/model/json-value.js';
import { parsePath, pathText } from '../../core/model/path-text.js';
import { printable } from '../../lib/text/printable.js';
import { shorten } from '../../lib/text/shorten.js';
import { similarName } from '../../lib/text/similar-name.js';
import { parseRevision } from '../../tools/input/arguments.js';
import { eventJson } from '../../tools/terminal/event-json.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import { hasNoEvents, hinted } from '../../tools/terminal/other-aggregates.js';
import type { Session } from '../../tools/terminal/session.js';
import { findPerson } from '../find-person.js';
import { EventTable } from '../output/event-table.js';
import { prettyJson } from '../output/pretty-json.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';
import { absence, lookupJson } from './get.js';

interface WhyCommandOptions extends Pick<GetOptions, 'atRevision'> {
  aggregate: string;
  person?: boolean;
}

/** A person's state has no revision. */
type Explained = Omit<Explanation, 'revision'> & { revision?: bigint; state: unknown };

export function addWhyCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('why')
    .description('Show which events explain a value.')
    .argument('<customerId>', "the customer's id")
    .argument('[path]', 'the value, like profile.email or items[0].sku (default: the whole state)')
    .option('--aggregate <type>', "the customer's aggregate", 'customer')
    .option('--at-revision <revision>', 'explain the state after this revision', parseRevision)
    .addOption(new Option('--person', 'explain the state of all linked customers').conflicts('atRevision'))
    .addHelpText('after', EXAMPLES);
  setAction<WhyCommandOptions, [string, string | undefined]>(command, parts, why);
}

const EXAMPLES = `
Examples:
  $ ringfold why alice profile.email
  $ ringfold why alice spend.EUR.placedMinor --json | jq '.events[].revision'
  $ ringfold why alice 'consents["e.mail"]' --at-revision 12

Folding only these events gives the same value; each of them is necessary.
Exit code 3: the customer or the value does not exist.`;

/** The default deadline is long, because searching tens of thousands of events takes seconds. */
const DEADLINE_MS = 60_000;

async function why(
  session: Session,
  options: WhyCommandOptions,
  customerId: string,
  text = '',
): Promise<ExitCode> {
  const { aggregate } = options;
  const path = parsePath(text);
  const explain = options.person ? explainPerson : explainCustomer;
  const explained = await session.withClient((client) => explain(session, client, options, customerId, path));
  if (explained === undefined) return EXIT.notFound;
  const isUnknown = explained.value === undefined && explained.events.length === 0;
  if (session.settings.json) {
    const nearest = isUnknown ? nearestFields(explained.state, path) : undefined;
    await session.out.line(
      JSON.stringify({ ...explanationJson(customerId, aggregate, path, explained), ...nearest }),
    );
  } else if (isUnknown) {
    await session.notes.prose(unknownPath(customerId, explained.state, path));
  } else {
    const details = `${aggregate} · ${options.person ? 'person' : `revision ${explained.revision}`}`;
    await print(session, details, customerId, path, explained);
  }
  return isUnknown ? EXIT.notFound : EXIT.ok;
}

/** Explains a value of one customer. If the customer has no state, it prints that and returns undefined. */
async function explainCustomer(
  session: Session,
  client: Client,
  { aggregate, atRevision }: WhyCommandOptions,
  customerId: string,
  path: ValuePath,
): Promise<Explained | undefined> {
  const callOptions = { deadlineMs: DEADLINE_MS, ...session.callOptions, aggregate };
  const lookup = await client.get(customerId, { ...callOptions, atRevision });
  if (lookup.status === 'found') {
    const explanation = await client.explain(customerId, path, {
      ...callOptions,
      atRevision: lookup.revision,
    });
    return { ...explanation, state: lookup.state };
  }
  if (session.settings.json)
    await session.out.line(JSON.stringify(lookupJson(customerId, aggregate, lookup)));
  else await session.notes.prose(await absence(client, customerId, aggregate, lookup));
  return undefined;
}

async function explainPerson(
  session: Session,
  client: Client,
  { aggregate }: WhyCommandOptions,
  who: string,
  path: ValuePath,
): Promise<Explained | undefined> {
  const person = await findPerson(session, client, who, aggregate);
  if (person === undefined) return undefined;
  if (hasNoEvents(person) && !session.settings.json) {
    const message = `${printable(who)} has no events (aggregate ${aggregate})`;
    return void (await session.notes.prose(await hinted(client, message, person, aggregate)));
  }
  const callOptions = { deadlineMs: DEADLINE_MS, ...session.callOptions, aggregate };
  return { ...(await client.persons.explain(person.id, path, callOptions)), state: person.state };
}

async function print(
  { out, colours, columnsMax }: Session,
  details: string,
  customerId: string,
  path: ValuePath,
  { value, events, revision }: Explained,
): Promise<void> {
  const name = printable([customerId, pathText(path)].join(' ').trimEnd());
  await out.line(`${colours.bold(name)}  ${colours.dim(details)}`);
  await out.line(value === undefined ? colours.dim('no value') : prettyJson(value, colours));
  await out.line('');
  if (events.length === 0) {
    await out.line('It has the same value as before the first event that is stored.');
    return;
  }
  const table = new EventTable(out, colours, columnsMax, revision === undefined);
  for (const event of events) await table.add(event);
  await table.end();
}

function explanationJson(
  customerId: string,
  aggregate: string,
  path: ValuePath,
  { value, events, revision }: Explained,
): object {
  return {
    customerId,
    aggregate,
    path,
    revision: revision === undefined ? undefined : Number(revision),
    value,
    events: events.map(eventJson),
  };
}

const FIELDS_LENGTH_MAX = 300;

function unknownPath(customerId: string, state: unknown, path: ValuePath): string {
  const { within, members, meant } = nearestFields(state, path);
  const missing = `${customerId} has no ${pathText(path.slice(0, within.length + 1))}`;
  if (meant !== undefined) return printable(`${missing}. Did you mean ${pathText([...within, meant])}?`);
  if (members.length === 0) return printable(missing);
  const parent = within.length === 0 ? 'the state' : pathText(within);
  return printable(`${missing}; ${parent} has: ${shorten(members.join(', '), FIELDS_LENGTH_MAX)}`);
}

interface NearestFields {
  /** The longest prefix of the path that exists. */
  within: ValuePath;
  members: string[];
  meant?: string;
}

function nearestFields(state: unknown, path: ValuePath): NearestFields {
  const depth = path.findIndex((_, at) => valueAt(state, path.slice(0, at + 1)) === undefined);
  const within = path.slice(0, depth);
  const parent = valueAt(state, within);
  const members = isJsonObject(parent) || Array.isArray(parent) ? Object.keys(parent) : [];
  const meant = similarName(path[depth]!, members);
  return { within, members, ...(meant !== undefined && { meant }) };
}
