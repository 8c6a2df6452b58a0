import { setTimeout as sleep } from 'node:timers/promises';
import { type Command, InvalidArgumentError } from 'commander';
import type { Client, Condition, Segment, SegmentReason } from '../../client/index.js';
import { SAMPLED_CUSTOMERS_MAX } from '../../core/shop/segments.js';
import { TRAIT_COLUMNS_MAX, TraitColumns } from '../../core/shop/trait-columns.js';
import { csvLine } from '../../lib/text/csv-line.js';
import { counted, printable } from '../../lib/text/printable.js';
import { ageText } from '../../lib/time/duration.js';
import { readJsonArgument } from '../../tools/input/json-argument.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { RowList } from '../output/row-list.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';
import { stalenessNotes } from '../stale-segments.js';

const CONDITION = 'a JSON file with the condition, - for stdin, or the JSON itself';
const BUILD_POLL_MS = 250;
/** How often the command prints the progress while it waits for a segment to be built. */
const BUILD_NOTE_MS = 5000;

interface MembersOptions {
  csv?: boolean;
  traits?: readonly string[];
}

export function addSegmentsCommand(program: Command, parts: ProgramParts): void {
  const segments = program
    .command('segments')
    .description('Define groups of persons by a condition, and list their members.')
    .addHelpText('after', EXAMPLES);
  const add = (name: string, description: string) => segments.command(name).description(description);
  const named = (name: string, description: string) =>
    add(name, description).argument('<name>', "the segment's name");

  setAction<object, [string, string]>(
    named('define', 'Create a segment, or change its condition.').argument('<file>', CONDITION),
    parts,
    define,
  );
  setAction(add('list', 'List the segments, with their counts.'), parts, list);
  setAction<MembersOptions, [string]>(
    named('members', 'List the persons in a segment.')
      .option('--csv', 'print CSV')
      .option(
        '--traits <names>',
        "add a column for each of these traits, such as plan,tier, or '*' for all",
        parseTraitNames,
      ),
    parts,
    members,
  );
  setAction<object, [string]>(
    add('of', "List the segments that a customer's person is in.").argument('<id>', 'a customer id'),
    parts,
    segmentsOf,
  );
  setAction<object, [string, string]>(
    named('why', 'Show each condition with its value and events.').argument('<id>', 'a customer id'),
    parts,
    why,
  );
  setAction<object, [string]>(
    add('preview', 'Count a condition on a sample, without saving it.').argument('<file>', CONDITION),
    parts,
    preview,
  );
  setAction<object, [string]>(named('delete', 'Delete a segment.'), parts, remove);
}

const EXAMPLES = `
Examples:
  $ ringfold segments define subscribers '{"consent":"newsletter"}'
  $ ringfold segments members subscribers --csv --traits plan,tier
  $ ringfold segments of alice
  $ ringfold segments why subscribers alice

Exit code 3: there is no such segment to delete, or no such customer.`;

async function readCondition(session: Session, file: string): Promise<Condition> {
  const argument = /^(\s*\{|@|-$)/.test(file) ? file : `@${file}`;
  return (await readJsonArgument(argument, 'the condition', session.terminal.stdin)) as Condition;
}

async function define(session: Session, _: object, name: string, file: string): Promise<ExitCode> {
  const condition = await readCondition(session, file);
  const segment = await session.withClient((client) =>
    client.segments.define(name, condition, session.callOptions),
  );
  const outcome = segment.status === 'live' ? personsText(segment.count) : 'its list is being built';
  await session.out.line(
    session.settings.json
      ? JSON.stringify(segment)
      : `defined ${name}, version ${segment.version}: ${outcome}`,
  );
  await reportProblem(session, segment);
  await reportWarnings(session, segment);
  return EXIT.ok;
}

async function list(session: Session): Promise<ExitCode> {
  const segments = await session.withClient((client) => client.segments.list(session.callOptions));
  const rows = new RowList(session, ['segment', 'persons', 'status', 'as of', 'condition'], false);
  for (const segment of segments) {
    const { name, count, status, builtPercent, condition } = segment;
    const progress = status === 'building' ? `building, ${builtPercent} %` : status;
    await rows.add({
      cells: [name, count, progress, freshness(segment), JSON.stringify(condition)],
      json: segment,
    });
  }
  await rows.end();
  for (const segment of segments) await reportProblem(session, segment);
  if (segments.length === 0 && !session.settings.json) await session.notes.prose('there are no segments');
  return EXIT.ok;
}

function parseTraitNames(text: string, earlier: readonly string[] = []): string[] {
  const names = [...earlier, ...text.split(',').map((name) => name.trim())];
  if (!names.includes('') && names.length <= TRAIT_COLUMNS_MAX) return names;
  throw new InvalidArgumentError(`Give 1 to ${TRAIT_COLUMNS_MAX} names, separated by commas, or '*'.`);
}

async function members(
  session: Session,
  { csv = false, traits: wanted = [] }: MembersOptions,
  segmentName: string,
): Promise<ExitCode> {
  const { callOptions, settings, out, notes } = session;
  const unseen = new Set(wanted.filter((name) => name !== '*'));
  const columns = new TraitColumns();
  columns.add([...unseen]);
  await session.withClient(async (client) => {
    const segment = await whenBuilt(session, client, segmentName);
    // Collect the trait names in a first pass: the header needs them all, and the members may not fit into memory.
    if (wanted.includes('*') && !settings.json)
      for await (const { traits = {} } of client.segments.members(segmentName, callOptions)) {
        columns.add(Object.keys(traits));
        if (columns.isFull) break;
      }
    // A table has room for a long list only at its end. In CSV, programs may count on the places of the other columns.
    const withPhone = <Cell>(cells: readonly (Cell | string)[], phone: string) =>
      cells.toSpliced(csv ? cells.length : 3, 0, phone);
    const heads = withPhone(
      ['person', 'name', 'email', 'customers', ...columns.heads.map(printable)],
      'phone',
    );
    const rows = new RowList(session, heads, csv);
    for await (const member of client.segments.members(segmentName, callOptions)) {
      const { personId, name = '', email = '', phone = '', customerIds, traits } = member;
      for (const trait of Object.keys(traits ?? {})) unseen.delete(trait);
      const cells = [personId, name, email, customerIds.join(' '), ...columns.cellsOf(traits)];
      await rows.add({ cells: withPhone(cells, phone), json: member });
    }
    await rows.end();
    if (csv && rows.count === 0 && !settings.json) await out.line(csvLine(heads));
    await notes.prose(`${personsText(rows.count)}, as of ${segment.asOf.toISOString()}`);
    await reportProblem(session, segment);
  });
  if (unseen.size > 0)
    await notes.prose(
      printable(`No member has these traits, or your account is masked: ${[...unseen].join(', ')}`),
    );
  if (columns.isFull)
    await notes.prose(
      `The traits have more than ${TRAIT_COLUMNS_MAX} names, so one column has them all as JSON. ` +
        'For a column each, name them with --traits.',
    );
  return EXIT.ok;
}

async function whenBuilt(session: Session, client: Client, name: string): Promise<Segment> {
  for (let notedAtMs = performance.now(); ; await sleep(BUILD_POLL_MS)) {
    const segment = await client.segments.get(name, session.callOptions);
    if (segment.status !== 'building') return segment;
    if (performance.now() - notedAtMs < BUILD_NOTE_MS) continue;
    notedAtMs = performance.now();
    await session.notes.prose(`waiting for the segment to be built: ${segment.builtPercent} %`);
  }
}

async function segmentsOf(session: Session, _: object, customerId: string): Promise<ExitCode> {
  const { callOptions, settings, out, notes } = session;
  const segments = await session.withClient(async (client) => {
    const names = await client.segmentsOf(customerId, callOptions);
    return names.length > 0 || names.staleSegments || (await client.person(customerId, callOptions))
      ? names
      : undefined;
  });
  if (segments === undefined) return await nobody(session, customerId);
  const { staleSegments, hasStaleDefinitions } = segments;
  for (const note of stalenessNotes(segments)) await notes.prose(note);
  if (settings.json)
    await out.line(JSON.stringify({ customerId, segments, staleSegments, hasStaleDefinitions }));
  else if (segments.length > 0) await out.line(segments.join('\n'));
  else await notes.prose(printable(`${customerId} is in no ${staleSegments ? 'other ' : ''}segment`));
  return EXIT.ok;
}

async function why(session: Session, _: object, name: string, customerId: string): Promise<ExitCode> {
  const found = await session.withClient((client) =>
    client.segments.why(name, customerId, session.callOptions),
  );
  if (found === undefined) return await nobody(session, customerId);
  const lines = [
    `${customerId} is ${found.isMember ? 'in' : 'not in'} ${name}`,
    '',
    ...reasonLines(found.reason, ''),
  ];
  await session.out.line(session.settings.json ? JSON.stringify(found) : lines.map(printable).join('\n'));
  return EXIT.ok;
}

function reasonLines({ kind, text, holds, value, events, parts }: SegmentReason, indent: string): string[] {
  const found =
    parts.length > 0 || kind === 'consent' || kind === 'known'
      ? ''
      : ` (found: ${JSON.stringify(value) ?? 'nothing'})`;
  return [
    `${holds ? 'yes' : 'no '}  ${indent}${text}${found}`,
    ...events.map(
      ({ occurredAt, type, customerId, aggregate, revision }) =>
        `       ${indent}${occurredAt.toISOString()}  ${type}  ${customerId} ${aggregate}@${revision}`,
    ),
    ...parts.flatMap((part) => reasonLines(part, `${indent}  `)),
  ];
}

async function preview(session: Session, _: object, file: string): Promise<ExitCode> {
  const condition = await readCondition(session, file);
  const found = await session.withClient((client) => client.segments.preview(condition, session.callOptions));
  const { isExact, estimate, matching, sampled, failed } = found;
  const text = isExact
    ? personsText(matching)
    : `about ${personsText(estimate)}: ${matching} in a sample of ${sampled} customers`;
  await session.out.line(session.settings.json ? JSON.stringify(found) : text);
  if (!isExact && found.customers <= SAMPLED_CUSTOMERS_MAX)
    await session.notes.prose('The time ran out. For an exact count, allow more, such as --deadline 60s.');
  if (failed > 0)
    await session.notes.prose(
      `Left out: ${counted(failed, 'customer')} that could not be evaluated, ` +
        'for example because the condition reads too many events. Try a shorter window.',
    );
  await reportWarnings(session, found);
  return EXIT.ok;
}

async function remove(session: Session, _: object, name: string): Promise<ExitCode> {
  const deleted = await session.withClient((client) => client.segments.delete(name, session.callOptions));
  const text = deleted ? `deleted ${name}` : `there is no segment ${name}`;
  await session.out.line(session.settings.json ? JSON.stringify({ name, deleted }) : text);
  return deleted ? EXIT.ok : EXIT.notFound;
}

async function nobody({ settings, notes }: Session, customerId: string): Promise<ExitCode> {
  if (!settings.json) await notes.prose(printable(`the customer ${customerId} has no events`));
  return EXIT.notFound;
}

async function reportProblem({ notes }: Session, { name, problem }: Segment): Promise<void> {
  if (problem !== undefined) await notes.prose(printable(`${name}: ${problem}`));
}

async function reportWarnings(
  { notes }: Session,
  { warnings = [] }: Pick<Segment, 'warnings'>,
): Promise<void> {
  for (const warning of warnings) await notes.prose(printable(`warning: ${warning}`));
}

function freshness({ asOf }: Segment): string {
  return `${ageText(Math.max(0, Date.now() - asOf.getTime()))} ago`;
}

function personsText(count: number): string {
  return count === 1 ? '1 person' : `${count} persons`;
}
