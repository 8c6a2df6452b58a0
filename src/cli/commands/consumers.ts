import type { Command } from 'commander';
import type { ConsumerInventory, ConsumerStatus } from '../../client/consume-types.js';
import { RingfoldError } from '../../core/errors.js';
import { counted, printable } from '../../lib/text/printable.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { type Column, renderTable } from '../output/table.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';
import { unservedText } from '../status/consumer-findings.js';

interface EventsOptions {
  customer?: string;
}

/** Adds `consumers` and its subcommands. */
export function addConsumersCommand(program: Command, parts: ProgramParts): void {
  const list = program
    .command('consumers')
    .description('List consumers with their lag and their failed events.')
    .addHelpText('after', EXAMPLES);
  setAction(list, parts, listConsumers);

  const retry = list.command('retry').description('Retry failed events now.');
  addEventsArguments(retry).addHelpText('after', RETRY_EXAMPLES);
  setAction<EventsOptions, [string]>(retry, parts, (session, { customer }, name) =>
    change(session, 'attempted again', (consumers) =>
      consumers.retry(name, { ...session.callOptions, customerId: customer }),
    ),
  );

  const skip = list.command('skip').description('Give up on failed events.');
  addEventsArguments(skip).addHelpText('after', SKIP_EXAMPLES);
  setAction<EventsOptions, [string]>(skip, parts, (session, { customer }, name) =>
    change(session, 'given up', (consumers) =>
      consumers.skip(name, { ...session.callOptions, customerId: customer }),
    ),
  );

  const narrow = list
    .command('narrow')
    .description('Skip the events that no running process asks for.')
    .argument('<consumer>', "the consumer's name")
    .addHelpText('after', NARROW_EXAMPLES);
  setAction<object, [string]>(narrow, parts, (session, _, name) => narrowConsumer(session, name));

  const forget = list
    .command('forget')
    .description('Delete consumers. Stop their processes first.')
    .argument('<consumer...>', "the consumers' names")
    .option('-y, --yes', 'also drop their states, timers and unhandled events')
    .addHelpText('after', FORGET_EXAMPLES);
  setAction<{ yes?: boolean }, [string[]]>(forget, parts, (session, { yes }, names) =>
    forgetConsumers(session, new Set(names), yes === true),
  );
}

function addEventsArguments(command: Command): Command {
  return command
    .argument('<consumer>', "the consumer's name")
    .option('--customer <id>', "only this customer's events (default: all failed events)");
}

const EXAMPLES = `
Examples:
  $ ringfold consumers
  $ ringfold consumers --json | jq 'select(.parked > 0)'
  $ ringfold consumers retry mail --customer ana
  $ ringfold consumers skip mail --customer ana

Start a consumer with \`client.consume\` or \`ringfold tail --consumer\`.
Exit code 3: there are no consumers.`;

const RETRY_EXAMPLES = `
Examples:
  $ ringfold consumers retry mail
  $ ringfold consumers retry mail --customer ana

Exit code 3: there is no such event.`;

const SKIP_EXAMPLES = `
Examples:
  $ ringfold consumers skip mail --customer ana

The consumer continues with the customer's next event.
Exit code 3: there is no such event.`;

const NARROW_EXAMPLES = `
Examples:
  $ ringfold consumers narrow mail

Run it after a deployment that drops event types or aggregates, when the old
processes have stopped and all others run. Until then, those events wait.
Exit code 3: the running processes ask for all of the consumer's events.`;

const FORGET_EXAMPLES = `
Examples:
  $ ringfold consumers forget mail
  $ ringfold consumers forget worker-1 worker-2 --yes

If a consumer has states, timers or unhandled events, the command needs --yes.
To change which events it gets, keep it and start it with the new filter.`;

async function narrowConsumer(session: Session, name: string): Promise<ExitCode> {
  const { callOptions, settings, out, notes } = session;
  const skipped = await session.withClient(async ({ consumers }) => {
    const before = (await consumers.list(callOptions)).find((one) => one.name === name);
    await consumers.narrow(name, callOptions);
    return before?.unserved ?? [];
  });
  if (settings.json) await out.line(JSON.stringify({ skipped }));
  else if (skipped.length > 0) await notes.prose(`the consumer '${name}' now skips ${skipped.join(', ')}`);
  else await notes.prose(`the processes of '${name}' ask for all its events. Does an old one still run?`);
  return skipped.length === 0 ? EXIT.notFound : EXIT.ok;
}

async function forgetConsumers(
  session: Session,
  names: Set<string>,
  isConfirmed: boolean,
): Promise<ExitCode> {
  await session.withClient(async ({ consumers }) => {
    // Check all names first, so that a typing mistake or a missing --yes deletes nothing.
    const unknown: [name: string, work: string][] = [];
    const known: typeof unknown = [];
    for (const name of names) {
      const inventory = await consumers.inventory(name, session.callOptions);
      const work = inventory === undefined ? '' : workText(inventory);
      if (work !== '' && !isConfirmed) {
        const message = `forgetting the consumer '${name}' drops ${work} for good: add --yes to do that`;
        throw new RingfoldError('INVALID_ARGUMENT', message, { details: { consumer: name } });
      }
      (inventory === undefined ? unknown : known).push([name, work]);
    }
    // For an unknown consumer, `forget` reports the error.
    for (const [name, work] of [...unknown, ...known]) {
      await consumers.forget(name, session.callOptions);
      await session.notes.prose(`the consumer '${printable(name)}' is forgotten${work && `, with ${work}`}`);
    }
  });
  return EXIT.ok;
}

/** Describes what would be dropped. Empty if the consumer has only a position. */
function workText({ kept, isBehind }: ConsumerInventory): string {
  const counts = {
    state: kept.states,
    timer: kept.timers,
    'failed event': kept.failures,
    'pending write': kept.writes,
  };
  const parts = Object.entries(counts).flatMap(([noun, count]) => (count > 0 ? [counted(count, noun)] : []));
  if (isBehind) parts.push('its unhandled events');
  return new Intl.ListFormat('en-GB').format(parts);
}

async function listConsumers(session: Session): Promise<ExitCode> {
  const consumers = await session.withClient((client) => client.consumers.list(session.callOptions));
  if (session.settings.json) {
    for (const { events, ...consumer } of consumers) {
      const failed = events.map((event) => ({ ...event, revision: Number(event.revision) }));
      await session.out.line(JSON.stringify({ ...consumer, events: failed }));
    }
  } else if (consumers.length > 0) {
    await session.out.line(renderTable(COLUMNS, consumers.map(cellsOf), session));
    const failed = consumers.flatMap(failedCells);
    if (failed.length > 0) await session.out.line(`\n${renderTable(FAILED_COLUMNS, failed, session)}`);
    for (const { name, unserved } of consumers)
      if (unserved !== undefined) await session.notes.prose(unservedText(name, unserved));
  } else await session.notes.prose('there are no consumers');
  return consumers.length === 0 ? EXIT.notFound : EXIT.ok;
}

const COLUMNS: readonly Column[] = [
  { head: 'consumer' },
  { head: 'processes', align: 'right' },
  { head: 'appends behind', align: 'right' },
  { head: 'oldest event', align: 'right' },
  { head: 'waiting', align: 'right' },
  { head: 'parked', align: 'right' },
];

function cellsOf(consumer: ConsumerStatus): string[] {
  const { name, processes, appendsBehind, behindMs, waiting, parked } = consumer;
  const oldest = behindMs === 0 ? '-' : `${(behindMs / 1000).toFixed(1)} s ago`;
  return [name, String(processes), String(appendsBehind), oldest, String(waiting), String(parked)];
}

const FAILED_COLUMNS: readonly Column[] = [
  { head: 'consumer' },
  { head: 'customer' },
  { head: 'event' },
  { head: 'attempts', align: 'right' },
  { head: 'next attempt' },
  { head: 'failed with' },
];

function failedCells({ name, events }: ConsumerStatus): string[][] {
  return events.map(({ customerId, aggregate, revision, timer, attempts, retryAt, isParked, message }) => [
    name,
    printable(customerId),
    timer === undefined ? `${aggregate}@${revision}` : `timer ${printable(timer)}`,
    String(attempts),
    retryAt?.toISOString() ?? (isParked ? 'parked' : 'only by retry'),
    printable(message),
  ]);
}

async function change(
  session: Session,
  what: string,
  ask: (consumers: Parameters<Parameters<Session['withClient']>[0]>[0]['consumers']) => Promise<number>,
): Promise<ExitCode> {
  const count = await session.withClient((client) => ask(client.consumers));
  if (session.settings.json) await session.out.line(JSON.stringify({ events: count }));
  else await session.notes.prose(`${count} ${count === 1 ? 'event' : 'events'} ${what}`);
  return count === 0 ? EXIT.notFound : EXIT.ok;
}
