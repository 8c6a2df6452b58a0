import { type Command, Option } from 'commander';
import type { RecordedEvent } from '../../client/types.js';
import { printable } from '../../lib/text/printable.js';
import { parseCount, parseRevision } from '../../tools/input/arguments.js';
import { eventJson } from '../../tools/terminal/event-json.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import { hinted } from '../../tools/terminal/other-aggregates.js';
import type { Session } from '../../tools/terminal/session.js';
import { findPerson } from '../find-person.js';
import { EventTable } from '../output/event-table.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

interface EventsCommandOptions {
  aggregate: string;
  backwards?: boolean;
  from?: bigint;
  limit?: number;
  person?: boolean;
}

export function addEventsCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('events')
    .description("List a customer's events.")
    .argument('<customerId>', "the customer's id")
    .option('--aggregate <type>', "the customer's aggregate", 'customer')
    .option('--backwards', 'newest events first')
    .option('--from <revision>', 'first revision', parseRevision)
    .option('--limit <count>', 'maximum number of events', parseCount)
    .addOption(new Option('--person', 'the events of all linked customers, by time').conflicts('from'))
    .addHelpText('after', EXAMPLES);
  setAction<EventsCommandOptions, [string]>(command, parts, listEvents);
}

const EXAMPLES = `
Examples:
  $ ringfold events alice
  $ ringfold events alice --backwards --limit 5
  $ ringfold events alice --from 10 --json | jq -c '[.revision, .type]'

On a terminal, long lines are truncated. Use --json to see all data.
Exit code 3: no events were found.`;

async function listEvents(
  session: Session,
  options: EventsCommandOptions,
  customerId: string,
): Promise<ExitCode | undefined> {
  const { aggregate, backwards, from, limit, person = false } = options;
  const direction = backwards ? 'backwards' : 'forwards';
  const print = eventPrinter(session, person);
  let count = 0;
  let absence = `${printable(customerId)} has no ${from === undefined ? '' : 'such '}events (aggregate ${aggregate})`;
  await session.withClient(async (client) => {
    const readOptions = { ...session.callOptions, aggregate, direction, limit } as const;
    const who = person ? await findPerson(session, client, customerId, aggregate) : customerId;
    if (who === undefined) return;
    const events =
      typeof who === 'string'
        ? client.read(who, { ...readOptions, fromRevision: from })
        : client.persons.read(who.id, readOptions);
    for await (const event of events) {
      await print.event(event);
      count++;
    }
    if (count === 0 && !session.settings.json) absence = await hinted(client, absence, who, aggregate);
  });
  await print.end();
  if (count > 0) return EXIT.ok;
  if (!session.settings.json) await session.notes.prose(absence);
  return EXIT.notFound;
}

interface EventPrinter {
  event(event: RecordedEvent): Promise<void>;
  end(): Promise<void>;
}

function eventPrinter(session: Session, namesCustomers: boolean): EventPrinter {
  if (session.settings.json) {
    return { event: (event) => session.out.line(JSON.stringify(eventJson(event))), end: async () => {} };
  }
  const table = new EventTable(session.out, session.colours, session.columnsMax, namesCustomers);
  return { event: (event) => table.add(event), end: () => table.end() };
}
