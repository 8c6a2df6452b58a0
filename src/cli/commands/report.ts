import type { Command } from 'commander';
import type { Report, ReportResult } from '../../client/report-types.js';
import { originOf, RingfoldError } from '../../core/errors.js';
import { printable } from '../../lib/text/printable.js';
import { readJsonArgument } from '../../tools/input/json-argument.js';
import type { Session } from '../../tools/terminal/session.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

export function addReportCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('report')
    .description('Report an order, payment, refund or profile.')
    .argument('<report>', 'one report or a list: JSON, @file, or - for stdin')
    .addHelpText('after', EXAMPLES);
  setAction<object, [string]>(command, parts, report);
}

const EXAMPLES = `
Examples:
  $ ringfold report @order.json
  $ jq -s . reports.jsonl | ringfold report -

A report has an "order", a "payment", a "refund" or a "profile":
  {"source":"shop","customerId":"alice","asOf":"2026-01-31T10:15:00Z",
   "order":{"id":"A-1","placedAt":"2026-01-31T10:00:00Z","currency":"EUR",
            "totalMinor":4990,"paidMinor":4990}}
  {"source":"crm","customerId":"alice","profile":{"traits":{"plan":"pro"}}}

A list stops at its first failure. It is safe to repeat.`;

async function report(session: Session, _: object, argument: string): Promise<undefined> {
  const json = await readJsonArgument(argument, 'the report', session.terminal.stdin);
  const reports: Report[] = Array.isArray(json) ? json : [json];
  await session.withClient(async (client) => {
    for (const [index, one] of reports.entries()) {
      const result = await client.report(one, session.callOptions).catch((thrown) => {
        throw Array.isArray(json) ? inList(thrown, index, reports.length) : thrown;
      });
      await print(session, result);
    }
  });
  return undefined;
}

async function print({ settings, colours, out, notes }: Session, result: ReportResult): Promise<void> {
  const { status, customerId, events, warnings } = result;
  if (settings.json) return await out.line(JSON.stringify(result));
  if (status === 'suppressed')
    return await out.line(`${colours.yellow(status)}  the report belongs to a removed person`);
  const types = events.map(({ type }) => type).join(', ');
  await out.line(`${colours.green(status)}  ${printable(customerId)}  ${types}`.trimEnd());
  for (const { code, message } of warnings) await notes.prose(`warning (${code}): ${message}`);
}

function inList(thrown: unknown, index: number, count: number): RingfoldError {
  const { code, message, details, cause } = RingfoldError.from(thrown);
  return new RingfoldError(code, `stopped at report ${index + 1} of ${count}: ${message}`, {
    details: { ...details, index },
    cause,
    origin: originOf(thrown),
  });
}
