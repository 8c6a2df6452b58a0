import { type Command, Option } from 'commander';
import type { Client, CustomerHistory } from '../../client/types.js';
import { isReserved } from '../../core/reserved-names.js';
import type { DoubtfulCustomers } from '../../core/shop/possibly-related-customers.js';
import { counted, printable } from '../../lib/text/printable.js';
import { AtomicFile } from '../../tools/atomic-file.js';
import { linesOf } from '../../tools/histories/history-lines.js';
import { collect } from '../../tools/input/arguments.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import { LineWriter } from '../../tools/terminal/line-writer.js';
import { hinted } from '../../tools/terminal/other-aggregates.js';
import { startProgress } from '../../tools/terminal/progress.js';
import type { Session } from '../../tools/terminal/session.js';
import { exportReport } from '../export-access-report.js';
import { findPerson } from '../find-person.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';
import { warnOfRelatedCustomers } from '../warn-of-related-customers.js';

/** Lines are written together, because each write to a pipe or file is a system call. */
const WRITE_LENGTH_MIN = 32 * 1024;

interface ExportCommandOptions {
  output?: string;
  format: 'jsonl' | 'html';
  customer?: string;
  person?: string;
  aggregate?: string[];
}

export function addExportCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('export')
    .description('Write all stored events as JSON lines.')
    .option('-o, --output <file>', 'write to this file')
    .option('--customer <customerId>', 'only this customer')
    .addOption(
      new Option('--person <who>', 'only this customer and all that are linked to it').conflicts('customer'),
    )
    .option('--aggregate <type>', 'only this aggregate; may be repeated', collect)
    .addOption(
      new Option('--format <format>', 'html is a report for --person to read')
        .choices(['jsonl', 'html'])
        .default('jsonl'),
    )
    .addHelpText('after', EXAMPLES);
  setAction<ExportCommandOptions>(command, parts, (session, options) =>
    options.format === 'html'
      ? exportReport(session, options)
      : exportEvents(session, options).catch((thrown) =>
          thrown instanceof NoSuchPerson ? EXIT.notFound : Promise.reject(thrown),
        ),
  );
}

const EXAMPLES = `
Examples:
  $ ringfold export --output backup.jsonl
  $ ringfold export | gzip > backup.jsonl.gz
  $ ringfold export --customer alice     # all events and values of a customer
  $ ringfold export --person email=alice@example.com
  $ ringfold export --person alice --format html --output alice.html

\`ringfold import\` restores JSON lines exactly, with all revisions, times and
versions of values.
Removed customers stay removed: the file contains only a digest of their ids.
A formerly linked customer still names them, except after remove --person.
An export has no consumer states, totals or accounts; a backup has them.
The file of --output appears once it is complete. Only its owner can read it.
To answer an access request, see docs/guides/privacy-requests.md.`;

/** Ends an export without leaving a file. */
class NoSuchPerson extends Error {}

async function exportEvents(session: Session, options: ExportCommandOptions): Promise<ExitCode> {
  if (options.output === undefined) {
    await writeAll(session, options, session.out);
    return EXIT.ok;
  }
  const file = await AtomicFile.create(options.output);
  try {
    const { events, values, identityEvents, doubtful } = await writeAll(
      session,
      options,
      new LineWriter(file.stream, session.stopped),
    );
    await file.commit();
    const written = counted(events, 'event') + (values === 0 ? '' : ` and ${counted(values, 'value')}`);
    const also =
      identityEvents === 0
        ? ''
        : `, with ${counted(identityEvents, 'event')} of identifiers, links and segments`;
    await session.out.line(
      session.settings.json
        ? JSON.stringify({
            file: options.output,
            events,
            values,
            identityEvents: identityEvents || undefined,
            ...doubtful,
          })
        : `${written} written to ${options.output}${also}`,
    );
    return EXIT.ok;
  } finally {
    await file.discard();
  }
}

async function writeAll(
  session: Session,
  options: ExportCommandOptions,
  out: LineWriter,
): Promise<{ events: number; values: number; identityEvents: number; doubtful: DoubtfulCustomers }> {
  const { customer: customerId, aggregate: aggregates } = options;
  const isShown = out === session.out && session.terminal.stdout.isTTY === true;
  const progress = isShown ? undefined : startProgress(session, 'export');
  let events = 0;
  let values = 0;
  let identityEvents = 0;
  let doubtful: DoubtfulCustomers = {};
  let absence: string | undefined = printable(emptyText(options));
  try {
    await session.withClient(async (client) => {
      const chosen = await chooseCustomers(session, client, options);
      doubtful = chosen.doubtful;
      let pending = '';
      for await (const history of historiesOf(session, client, chosen.customerIds)) {
        const wanted = aggregates === undefined ? history : ofAggregates(history, new Set(aggregates));
        for (const line of linesOf(wanted)) {
          absence = undefined;
          if (isShown) await out.line(line);
          else pending = pending === '' ? line : `${pending}\n${line}`;
          if (pending.length < WRITE_LENGTH_MIN) continue;
          await out.exactLine(pending);
          pending = '';
          progress?.update(events, counted(events, 'event'));
        }
        const reserved = wanted.events.filter(({ aggregateType }) => isReserved(aggregateType)).length;
        events += wanted.events.length - reserved;
        identityEvents += reserved;
        values += wanted.values?.length ?? 0;
      }
      if (pending !== '') await out.exactLine(pending);
      if (
        absence !== undefined &&
        chosen.who !== undefined &&
        aggregates !== undefined &&
        !session.settings.json
      )
        absence = await hinted(client, absence, chosen.who, aggregates[0]!);
    });
  } finally {
    progress?.stop();
  }
  // A misspelt id or aggregate must not look like an empty result.
  if (absence !== undefined && (customerId ?? aggregates) !== undefined && !session.settings.json)
    await session.notes.prose(absence);
  return { events, values, identityEvents, doubtful };
}

/** Returns the ids of the customers to export. An id of undefined stands for all customers. */
async function chooseCustomers(
  session: Session,
  client: Client,
  { customer, person: who }: ExportCommandOptions,
) {
  if (who === undefined) return { who: customer, customerIds: [customer], doubtful: {} };
  const person = await findPerson(session, client, who);
  const doubtful = await warnOfRelatedCustomers(session, client, { who, person }, 'export');
  if (person === undefined) throw new NoSuchPerson();
  return { who: person, customerIds: person.customers.map(({ customerId }) => customerId), doubtful };
}

async function* historiesOf(session: Session, client: Client, customerIds: readonly (string | undefined)[]) {
  for (const customerId of customerIds) yield* client.histories({ ...session.callOptions, customerId });
}

function emptyText({ customer, aggregate }: ExportCommandOptions): string {
  const where = aggregate === undefined ? '' : ` of aggregate ${aggregate.join(' or ')}`;
  return customer === undefined
    ? `There are no events${where}.`
    : `${customer} has no events${where}. Ids are case-sensitive.`;
}

/**
 * Narrows a history to the wanted aggregates. The ids of removed appends do not name their aggregate, so all are kept
 * if any removal is. That is harmless: they block only appends that were removed.
 */
function ofAggregates(history: CustomerHistory, wanted: ReadonlySet<string>): CustomerHistory {
  const isWanted = ({ aggregateType }: { aggregateType: string }) => wanted.has(aggregateType);
  const removals = history.removals.filter(isWanted);
  const removedAppends = removals.length === 0 ? [] : history.removedAppends;
  return {
    ...history,
    removals,
    removedAppends,
    events: history.events.filter(isWanted),
    values: [],
    knownAppends: [],
  };
}
