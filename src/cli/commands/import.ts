import { type Command, InvalidArgumentError, Option } from 'commander';
import { type TimeZone, timeZone } from '../../lib/time/time-zone.js';
import { DATE_ORDERS, DECIMAL_SIGNS } from '../../sources/date-and-decimal-formats.js';
import type { ImportOptions } from '../../tools/import/import-file.js';
import { IMPORT_FORMATS, ON_CHANGE, ON_OVERLAP, ON_REMOVED } from '../../tools/import/option-values.js';
import { parseTime } from '../../tools/input/arguments.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

export function addImportCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('import')
    .description('Import a file. Importing it again changes nothing.')
    .argument('<file>', 'the file, or - for stdin')
    .addOption(new Option('--format <format>', 'file format (default: detected)').choices(IMPORT_FORMATS))
    .option('--encoding <name>', 'text encoding, like windows-1252 (default: utf-8)')
    .option('--sheet <name>', 'sheet of a workbook (default: detected)')
    .option('--mapping <name|file>', 'meaning of the columns of a table (default: detected)')
    .option('--customer-id <column>', 'column with the customer id (default: from the mapping)')
    .option(
      '--traits <columns>',
      "columns of a customer list to store as traits, like plan,tier, or '*' for all unread ones",
      parseTraits,
    )
    .option(
      '--identify',
      'find and link persons in any file (default: in tables and records for the aggregate customer)',
    )
    .addOption(new Option('--dates <order>', 'how to read dates like 03/04/2025').choices(DATE_ORDERS))
    .addOption(new Option('--decimal <sign>', 'decimal sign, for amounts like 1,049').choices(DECIMAL_SIGNS))
    .option(
      '--time-zone <name>',
      'time zone for times that have none, like Europe/Berlin (default: from the mapping, else refused)',
      parseTimeZone,
    )
    .option('--currency <code>', 'currency for amounts that have none, like EUR')
    .option('--skip-rules', 'store history as it was, without rules and unique indexes; for operators')
    .option('--dry-run', 'show the first events and the reconciliation; change nothing')
    .option('--keep-going', 'continue after bad lines and list them at the end')
    .option('--refused <file>', 'like --keep-going; write the bad lines to this file')
    .option(
      '--source <name>',
      'name of the shop or source; identical lines from two sources are separate events',
      '',
    )
    .option(
      '--as-of <time>',
      'when the file was exported; the latest report of an order, payment or profile wins',
      parseAsOf,
    )
    .addOption(
      new Option('--on-change <what>', 'what to do if an event differs from the one imported before')
        .choices(ON_CHANGE)
        .default('fail'),
    )
    .addOption(
      new Option(
        '--on-overlap <what>',
        'what to do if a shop and a payment provider may report the same payment',
      )
        .choices(ON_OVERLAP)
        .default('fail'),
    )
    .addOption(
      new Option(
        '--on-removed <what>',
        'what to do with events of removed customers (default: skip them, and exit with code 1)',
      ).choices(ON_REMOVED),
    )
    .addHelpText('after', EXAMPLES);
  setAction<ImportOptions, [string]>(command, parts, async (session, options, file) => {
    parts.setV8Flag(`--heap-growing-percent=${HEAP_GROWTH_PERCENT}`);
    // Loaded lazily, because other commands do not need the file readers.
    const { importAndPrint } = await import('../output/print-import.js');
    return await importAndPrint(session, options, file);
  });
}

/** Refuses a time in the future, with which the file would outrank every later report. */
function parseAsOf(text: string): Date {
  const asOf = parseTime(text);
  if (asOf.getTime() > Date.now())
    throw new InvalidArgumentError('It is in the future. Give the time of the export, with its time zone.');
  return asOf;
}

function parseTraits(text: string, earlier: readonly string[] = []): string[] {
  const names = text.split(',').map((name) => name.trim());
  if (names.includes('')) throw new InvalidArgumentError("It must be columns like plan,tier, or '*'.");
  return [...new Set([...earlier, ...names])];
}

function parseTimeZone(name: string): TimeZone {
  const zone = timeZone(name);
  if (zone === undefined)
    throw new InvalidArgumentError('It must be a time zone like Europe/Berlin, UTC or +02:00.');
  return zone;
}

/** Collecting early keeps the memory of a long import small. */
const HEAP_GROWTH_PERCENT = 50;

const EXAMPLES = `
Examples:
  $ ringfold import events.jsonl
  $ ringfold import shopify-orders.csv --dry-run
  $ ringfold import shopify-orders.csv --as-of 2026-01-31T18:00:00+01:00
  $ ringfold import users.csv --mapping users.json
  $ ringfold import contacts.csv --traits plan,seats --as-of 2026-01-31
  $ ringfold import loans.csv --mapping my-columns.json --on-change correct
  $ ringfold import CDNOW_sample.txt
  $ ringfold generate --customers 100 | ringfold import -
  $ ringfold import january.jsonl --source january --keep-going

A line of a jsonl file is one event, or several that are stored together:
  {"customerId":"alice","type":"tagged","data":{"tag":"vip"}}
  {"customerId":"alice","events":[{"type":"closed","data":{}}]}

A list of customers is compared with the store, and the difference is appended.
Events with the same "key", and orders with the same id, are the same event.
Other events are compared by content: identical lines in two files are the same
event, unless --source differs.

The ready mappings for WooCommerce, Stripe and HubSpot read times without a
zone as UTC, unless you set --time-zone.

With --json, the counts are fields such as events, repeatedEvents (already
stored) and removedEvents. The other figures are in reconciliation.

Without --keep-going, the import stops at the first bad line.
For all formats, see docs/reference/import-formats.md.
Exit code 1: some lines were skipped.`;
