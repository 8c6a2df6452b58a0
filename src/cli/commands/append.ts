import { randomUUID } from 'node:crypto';
import type { Command } from 'commander';
import type { AppendResult, Expected, NewEvent } from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';
import { ACTIVITY, ACTIVITY_ADVICE } from '../../core/model/check-event.js';
import { adviceToRepeat } from '../../core/write-outcome.js';
import { counted, printable } from '../../lib/text/printable.js';
import { parseAppendId, parseCount, parseExpected, parseTime } from '../../tools/input/arguments.js';
import { readEventsFile } from '../../tools/input/events-file.js';
import { checkArgumentText, readJsonArgument } from '../../tools/input/json-argument.js';
import type { Session } from '../../tools/terminal/session.js';
import { appendWarnings } from '../append-warnings.js';
import { looksLikeIdentifier } from '../find-person.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

interface AppendCommandOptions {
  data?: string;
  events?: string;
  aggregate: string;
  appendId?: string;
  expected: Expected;
  metadata?: string;
  occurredAt?: Date;
  eventVersion?: number;
}

export function addAppendCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('append')
    .description('Append events to a customer.')
    .argument('<customerId>', "the customer's id")
    .argument('[eventType]', 'type of the event, like order-placed')
    .argument('[data]', 'data of the event: JSON, or - for stdin (default: {})')
    .option('--data <json>', 'data of the event: JSON, @file, or - for stdin')
    .option('--events <file>', 'append all events in this file atomically; - reads stdin')
    .option('--aggregate <type>', "the customer's aggregate", 'customer')
    .option(
      '--append-id <id>',
      'a UUID or another unique text; a repeat with the same id changes nothing (default: a new id)',
      parseAppendId,
    )
    .option(
      '--expected <revision>',
      'append only if this is the last revision; also: any, no_stream, stream_exists',
      parseExpected,
      'any',
    )
    .option('--metadata <json>', 'JSON object stored with the data: JSON, @file, or - for stdin')
    .option('--occurred-at <time>', 'time of the event (default: now)', parseTime)
    .option('--event-version <number>', 'version of the event type (default: set by the model)', parseCount)
    .addHelpText('after', EXAMPLES);
  setAction<AppendCommandOptions, [string, string?, string?]>(command, parts, append);
}

const EXAMPLES = `
Examples:
  $ ringfold append alice registered '{"name":"Alice"}'
  $ ringfold append alice tagged '{"tag":"vip"}' --expected 0
  $ ringfold append alice note-added --data @note.json --occurred-at 2026-01-31
  $ ringfold append alice --events events.jsonl

The file for --events has one event per line. Only "type" is required:
  {"type":"tagged","data":{"tag":"vip"},"occurredAt":"2026-01-31"}
  {"type":"tagged","data":{"tag":"new"},"version":1,"metadata":{"by":"bob"}}`;

async function append(
  session: Session,
  options: AppendCommandOptions,
  customerId: string,
  eventType?: string,
  data?: string,
): Promise<undefined> {
  checkArgumentText(customerId, 'the customer id');
  const events = await eventsToAppend(session, options, eventType, data);
  const appendId = options.appendId ?? randomUUID();
  const { aggregate, expected } = options;
  const { appended, warnings } = await session.withClient(async (client) => {
    const appended = await client
      .append(customerId, events, { ...session.callOptions, aggregate, expected, appendId })
      .catch((thrown) => Promise.reject(withAdvice(thrown, appendId)));
    const lookUp = () => client.get(customerId, session.callOptions);
    const warnings = aggregate === 'customer' ? await appendWarnings(events, appended, lookUp) : [];
    return { appended, warnings };
  });
  // If the id was generated here, only the client's own retry can have repeated it.
  const result = { ...appended, repeated: appended.repeated && options.appendId !== undefined };
  await session.out.line(
    session.settings.json
      ? JSON.stringify(resultJson(customerId, aggregate, appendId, result))
      : resultText(session, customerId, appendId, result),
  );
  if (result.beganStream && looksLikeIdentifier(customerId))
    await session.notes.prose(
      'warning: append takes a customer id, not KIND=VALUE, so it has used that text as an id. If you meant a person, ' +
        '`ringfold remove` this customer, and get the id from `ringfold person`.',
    );
  for (const warning of warnings) await session.notes.prose(`warning: ${warning}`);
  return undefined;
}

async function eventsToAppend(
  { terminal }: Session,
  options: AppendCommandOptions,
  eventType: string | undefined,
  dataArgument: string | undefined,
): Promise<NewEvent[]> {
  const data = dataArgument ?? options.data;
  if (options.events !== undefined) {
    refuseBeside('--events', {
      eventType,
      data,
      '--metadata': options.metadata,
      '--occurred-at': options.occurredAt,
      '--event-version': options.eventVersion,
    });
    return readEventsFile(options.events, terminal.stdin);
  }
  if (eventType === undefined)
    throw new RingfoldError('INVALID_ARGUMENT', 'name an event type, or a file with --events');
  if (dataArgument !== undefined && options.data !== undefined) {
    throw new RingfoldError('INVALID_ARGUMENT', 'give the data once: as the third argument or with --data');
  }
  const metadata =
    options.metadata === undefined
      ? undefined
      : await readJsonArgument(options.metadata, 'metadata', terminal.stdin);
  return [
    {
      type: eventType,
      data: data === undefined ? {} : await readJsonArgument(data, 'data', terminal.stdin),
      ...(metadata !== undefined && { metadata: metadata as Record<string, unknown> }),
      ...(options.occurredAt && { occurredAt: options.occurredAt }),
      ...(options.eventVersion !== undefined && { version: options.eventVersion }),
    },
  ];
}

function refuseBeside(option: string, others: Readonly<Record<string, unknown>>): void {
  const given = Object.keys(others).filter((name) => others[name] !== undefined);
  if (given.length === 0) return;
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    `${option} cannot be used with ${given.join(', ')}: each line of the file has its own`,
  );
}

/** Adds advice to an error: `--aggregate` for an unknown event, and `--append-id` for a failure that can be retried. */
function withAdvice(thrown: unknown, appendId: string): unknown {
  if (!(thrown instanceof RingfoldError)) return thrown;
  const { code, message, details, retryAfterMs, cause } = thrown;
  if (code === 'UNKNOWN_EVENT') {
    const advice = `Name your own aggregate with \`--aggregate\`. To store any event, add \`--aggregate ${ACTIVITY}\`.\n`;
    return new RingfoldError(code, message.replace(ACTIVITY_ADVICE, advice), { details, cause });
  }
  if (!thrown.retryable || details.appendId !== undefined) return thrown;
  return new RingfoldError(code, `${message}\n${adviceToRepeat('--append-id', appendId).text}`, {
    details: { ...details, appendId },
    retryAfterMs,
    cause: thrown,
  });
}

function resultJson(customerId: string, aggregate: string, appendId: string, result: AppendResult): object {
  return {
    customerId,
    aggregate,
    firstRevision: Number(result.firstRevision),
    lastRevision: Number(result.lastRevision),
    repeated: result.repeated,
    filteredEvents: result.filteredEvents,
    warnings: result.warnings,
    appendId,
    sessionToken: result.sessionToken,
  };
}

function resultText(
  { colours }: Session,
  customerId: string,
  appendId: string,
  result: AppendResult,
): string {
  const { firstRevision, lastRevision, repeated, filteredEvents = 0 } = result;
  const id = colours.dim(`append id ${appendId}`);
  const filtered = filteredEvents > 0 ? `, ${counted(filteredEvents, 'event')} filtered out` : '';
  if (firstRevision > lastRevision)
    return `${colours.yellow('nothing appended')}  ${printable(customerId)}${filtered}  ${id}`;
  const revisions =
    firstRevision === lastRevision
      ? `revision ${firstRevision}`
      : `revisions ${firstRevision} to ${lastRevision}`;
  const done = repeated ? 'already appended' : 'appended';
  return `${colours.green(done)}  ${printable(customerId)} ${revisions}${filtered}  ${id}`;
}
