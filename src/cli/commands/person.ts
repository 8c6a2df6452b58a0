import type { Command } from 'commander';
import type { Person, PersonAggregate } from '../../client/people-types.js';
import { counted, printable } from '../../lib/text/printable.js';
import { collect, parseCountOrZero } from '../../tools/input/arguments.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import { hasNoEvents, hinted } from '../../tools/terminal/other-aggregates.js';
import type { Session } from '../../tools/terminal/session.js';
import { findPerson } from '../find-person.js';
import { customersTable, linksTable, ordersText } from '../output/person-text.js';
import { prettyJson } from '../output/pretty-json.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';
import { stalenessNotes } from '../stale-segments.js';

interface PersonCommandOptions {
  aggregate: string;
  include?: string[];
  segments?: boolean;
  orders?: number;
}

export function addPersonCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('person')
    .description('Show linked customers, and one state for all of them.')
    .argument('<who>', 'a customer id, or an identifier like email=ana@example.com')
    .option('--aggregate <type>', 'the aggregate whose state is shown', 'customer')
    .option('--include <type>', 'also show this aggregate; may be repeated', collect)
    .option('--segments', "also show the person's segments")
    .option('--orders <count>', 'also show the latest orders, and net sales', parseCountOrZero)
    .addHelpText('after', EXAMPLES);
  setAction<PersonCommandOptions, [string]>(command, parts, showPerson);
}

const EXAMPLES = `
Examples:
  $ ringfold person alice
  $ ringfold person email=alice@example.com --aggregate activity
  $ ringfold person alice --include activity --segments --orders 5
  $ ringfold person alice --json | jq .state.spend

\`events\`, \`why\`, \`export\` and \`remove\` take --person.
Exit code 3: there is no such person.`;

const NO_EVENTS = 'no events';

async function showPerson(
  session: Session,
  { aggregate, include: aggregates, segments, orders }: PersonCommandOptions,
  who: string,
): Promise<ExitCode> {
  const include =
    (aggregates ?? segments ?? orders) === undefined ? undefined : { aggregates, segments, orders };
  let absence: string | undefined;
  const person = await session.withClient(async (client) => {
    const found = await findPerson(session, client, who, aggregate, include);
    if (found !== undefined && hasNoEvents(found) && !session.settings.json)
      absence = await hinted(client, NO_EVENTS, found, aggregate);
    return found;
  });
  for (const note of stalenessNotes(person ?? {})) await session.notes.prose(note);
  if (session.settings.json)
    await session.out.line(
      JSON.stringify({ status: person === undefined ? 'not_found' : 'found', aggregate, ...person }),
    );
  else if (person !== undefined) await session.out.line(personText(session, person, aggregate, absence));
  return person === undefined ? EXIT.notFound : EXIT.ok;
}

function personText(session: Session, person: Person, aggregate: string, absence?: string): string {
  const { colours } = session;
  const details = `person · ${counted(person.customers.length, 'customer')} · ${aggregate}`;
  return [
    `${colours.bold(printable(person.id))}  ${colours.dim(details)}`,
    ...statesOf(session, person, aggregate, absence),
    ...Object.entries(person.aggregates ?? {}).flatMap(([name, states]) => [
      '',
      colours.bold(printable(name)),
      ...statesOf(session, states, name),
    ]),
    ...(person.segments ? ['', printable(`Segments: ${person.segments.join(', ') || '(none)'}`)] : []),
    ...(person.orders ? ['', ordersText(session, person.orders)] : []),
    '',
    customersTable(session, person),
    ...(person.links.length === 0 ? [] : ['', linksTable(session, person)]),
    ...person.conflicts.map((conflict) => colours.red(printable(`In conflict: ${conflict}`))),
  ].join('\n');
}

function statesOf(
  { colours }: Session,
  { state, customers }: Person | PersonAggregate,
  aggregate: string,
  absence = NO_EVENTS,
): string[] {
  if (state !== undefined) return [prettyJson(state, colours)];
  const own = customers.filter((customer) => customer.state !== undefined);
  if (own.length === 0) return [colours.dim(absence)];
  return [
    colours.dim(`The aggregate ${aggregate} is not merged, so each customer has its own state.`),
    ...own.map((customer) => `${printable(customer.customerId)} ${prettyJson(customer.state, colours)}`),
  ];
}
