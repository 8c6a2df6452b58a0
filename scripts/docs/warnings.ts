/**
 * Lists the warnings of reports, profiles, tracking, webhooks and imports, with their messages. A warning is an object
 * with a `code` and a `message` or `text`. In tracking, it has a `reason` and a `detail`.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { groupBy } from '../../src/lib/collections/group-by.js';
import { code, fromPlainText, type Regions, table } from './markdown.js';
import { type Placed, SourceFile, tableOf, textOf, UNKNOWN } from './source-texts.js';

/** The region of the page for each part of the source. The first path that fits decides. */
const REGIONS: readonly (readonly [path: string, region: string])[] = [
  ['src/features/profiles/', 'profiles'],
  ['src/features/tracking/', 'tracking'],
  ['src/features/webhooks/', 'webhooks'],
  ['src/features/', 'reports'],
  ['src/core/shop/history.ts', 'reports'],
  ['src/core/shop/sales/', 'sales'],
  ['src/sources/ready/', 'vendors'],
  ['src/sources/', 'import-files'],
  ['src/tools/import/read/', 'import-files'],
  ['src/tools/import/resolve/', 'import-matching'],
  ['src/tools/import/compare/lists/', 'import-lists'],
  ['src/tools/import/write/', 'import-lists'],
  ['src/tools/import/', 'import-sales'],
];

/** These files pass on warnings that are defined elsewhere, so a code in them may be a variable. */
const FORWARDERS = [
  'src/features/tracking/recent-notices.ts',
  'src/features/tracking/warnings.ts',
  'src/features/webhooks/vendors/delivered-record.ts',
  'src/features/webhooks/vendors/read-customer.ts',
  'src/features/webhooks/vendors/read-sale.ts',
  'src/tools/import/compare/sales/left-out-orders.ts',
  'src/tools/import/compare/sales/sales-remarks.ts',
  'src/tools/import/read/rows/trait-columns.ts',
  'src/tools/import/write/statement-writer.ts',
  'src/tools/import/write/write-result.ts',
];

/** The ledger returns only codes, so no object names its table of messages. */
const LEDGER = 'src/core/shop/sales/warnings.ts';

/** Replaces the texts of these warnings, whose messages are put together at run time. */
const DESCRIPTIONS: Readonly<Record<string, string>> = {
  'bad-field':
    'The message counts, but the named [field](tracking.md#bad-fields) or trait was repaired or left out. Correct it in your code.',
  'bad-products':
    'The message counts, but without its unreadable products. A list of over 5,000 products is left out entirely. Send the corrected products in an Order Updated.',
  'only-activity':
    'The message is stored as activity, and changes no order. The warning names the cause, such as a missing `order_id`. Correct that, and send it with a new `messageId`.',
  postponed:
    'The request was answered with status 503, so it is not stored yet. Remove the cause that the warning names before the sender stops retrying.',
  'site-unchecked':
    'The webhook was stored without a check of its [site](webhooks.md#sites). If it lacked the header, check that no proxy drops headers.',
  'topic-unread':
    'Ringfold does not read this topic, which is about money, consent or identity. Subscribe to the [topics that it reads](webhook-vendors.md), and unsubscribe from this one.',
};

export interface DocumentedWarning {
  /** The file that has the message. */
  readonly path: string;
  readonly code: string;
  readonly message: string;
}

/** @throws if the code of a warning cannot be read from the source */
export function warningsIn(file: SourceFile): DocumentedWarning[] {
  const isTracking = file.path.startsWith('src/features/tracking/');
  return file.objects.flatMap((fields) => {
    const name = fields.get(isTracking ? 'reason' : 'code');
    const text = isTracking ? fields.get('detail') : (fields.get('message') ?? fields.get('text'));
    if (name === undefined || text === undefined || name.type === 'FunctionExpression') return [];
    const pattern = textOf({ file, node: name });
    const placed = { file, node: text };
    const variants = pattern.endsWith(UNKNOWN) ? lookedUpIn(placed) : [];
    if (variants.length > 0)
      return variants.map(([key, entry]) => ({
        path: entry.file.path.split(sep).join('/'),
        code: pattern.replace(UNKNOWN, key),
        message: textOf(placed, () => textOf(entry)),
      }));
    if (pattern !== UNKNOWN) return [{ path: file.path, code: pattern, message: textOf(placed) }];
    if (FORWARDERS.includes(file.path)) return [];
    throw new Error(
      `${file.path}: a warning has no literal code. Give it one, or add the file to FORWARDERS in scripts/docs/warnings.ts`,
    );
  });
}

/** Returns the entries of the table from which a message takes its text, as in `TEXTS[code]`. */
function lookedUpIn(message: Placed): [string, Placed][] {
  const entries: [string, Placed][] = [];
  textOf(message, (found) => {
    entries.push(...found);
    return UNKNOWN;
  });
  return entries;
}

function ledgerWarnings(): DocumentedWarning[] {
  const messages = tableOf(new SourceFile(LEDGER).definitionOf({ name: 'WARNINGS', start: 0 })!);
  return [...messages].map(([name, text]) => ({ path: LEDGER, code: name, message: textOf(text) }));
}

function regionOf(path: string): string | undefined {
  return REGIONS.find(([start]) => path.startsWith(start))?.[1];
}

function allWarnings(): DocumentedWarning[] {
  const found = readdirSync('src', { recursive: true, encoding: 'utf8' })
    .map((path) => join('src', path).split(sep).join('/'))
    .filter((path) => /(?<!\.test)\.ts$/.test(path) && regionOf(path) !== undefined)
    .sort()
    .flatMap((path) => {
      const source = readFileSync(path, 'utf8');
      return /\b(?:code|reason)\b/.test(source) ? warningsIn(new SourceFile(path, source)) : [];
    });
  return [...ledgerWarnings(), ...found];
}

/** @throws if a warning has neither a readable message nor a description */
export function documented(warnings: readonly DocumentedWarning[]): DocumentedWarning[] {
  const described = warnings.map((one) => ({
    ...one,
    message: DESCRIPTIONS[one.code] ?? markdownOf(one.message),
  }));
  // A message that only repeats another one, as a dry run does, has no words of its own.
  const readable = described.filter(({ message }) => /\w/.test(message));
  const codes = new Set(readable.map((one) => one.code));
  const missing = warnings.find((one) => !codes.has(one.code));
  if (missing === undefined) return readable;
  throw new Error(
    `${missing.path}: the message of '${missing.code}' cannot be read. Add it to DESCRIPTIONS in scripts/docs/warnings.ts`,
  );
}

function markdownOf(message: string): string {
  return fromPlainText(message)
    .replace(/(`--on-[a-z]+)` (correct|skip|restore|merge)\b/g, '$1 $2`')
    .replace('__proto__', '`$&`')
    .replace(/\.(?: …)+\.?$/, '.');
}

export function warningRegions(): Regions {
  const regions = groupBy(documented(allWarnings()), ({ path }) => regionOf(path)!);
  return Object.fromEntries([...regions].map(([region, warnings]) => [region, tableFor(warnings)]));
}

function tableFor(warnings: readonly DocumentedWarning[]): string {
  const byCode = groupBy(warnings, (warning) => warning.code);
  const rows = [...byCode.keys()].sort().map((name) => {
    const messages = new Set(byCode.get(name)!.map(({ message }) => message));
    return [code(name), [...messages].join('<br>Or: ')];
  });
  return table(['code', 'message'], rows);
}
