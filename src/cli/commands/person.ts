import type { Command } from 'commander';
import type { Person } from '../../client/people-types.js';
import { counted, printable } from '../../lib/printable.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { findPerson } from '../find-person.js';
import { customersTable, linksTable } from '../output/person-text.js';
import { prettyJson } from '../output/pretty-json.js';
import type { ProgramParts } from '../program-parts.js';
import { setAction } from '../session.js';

export function addPersonCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('person')
    .description('Show linked customers, and one state for all of them.')
    .argument('<who>', 'a customer id, or an identifier like email=ana@example.com')
    .option('--aggregate <type>', 'the aggregate whose state is shown', 'customer')
    .addHelpText('after', EXAMPLES);
  setAction<{ aggregate: string }, [string]>(command, parts, showPerson);
}

const EXAMPLES = `
Examples:
  $ ringfold person alice
  $ ringfold person email=alice@example.com --aggregate activity
  $ ringfold person alice --json | jq .state.spend

\`events\`, \`why\`, \`export\` and \`remove\` take --person.
Exit code 3: there is no such person.`;

async function showPerson(
  session: Session,
  { aggregate }: { aggregate: string },
  who: string,
): Promise<ExitCode> {
  const person = await session.withClient((client) => findPerson(session, client, who, aggregate));
  if (session.settings.json)
    await session.out.line(
      JSON.stringify({ status: person === undefined ? 'not_found' : 'found', aggregate, ...person }),
    );
  else if (person !== undefined) await session.out.line(personText(session, person, aggregate));
  return person === undefined ? EXIT.notFound : EXIT.ok;
}

function personText(session: Session, person: Person, aggregate: string): string {
  const { colours } = session;
  const facts = `person · ${counted(person.customers.length, 'customer')} · ${aggregate}`;
  return [
    `${colours.bold(printable(person.id))}  ${colours.dim(facts)}`,
    ...statesOf(session, person, aggregate),
    '',
    customersTable(session, person),
    ...(person.links.length === 0 ? [] : ['', linksTable(session, person)]),
    ...person.conflicts.map((conflict) => colours.red(printable(`In conflict: ${conflict}`))),
  ].join('\n');
}

function statesOf({ colours }: Session, { state, customers }: Person, aggregate: string): string[] {
  if (state !== undefined) return [prettyJson(state, colours)];
  const own = customers.filter((customer) => customer.state !== undefined);
  if (own.length === 0) return [colours.dim('no events')];
  return [
    colours.dim(`The aggregate ${aggregate} is not merged, so each customer has its own state.`),
    ...own.map((customer) => `${printable(customer.customerId)} ${prettyJson(customer.state, colours)}`),
  ];
}
