/**
 * Finds the codes of the warnings of reports, profiles, tracking, webhooks and imports. A warning is an object
 * with a `code` and a `message` or `text`. In tracking, it has a `reason` and a `detail`.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { code, type Regions } from './markdown.js';
import { type Placed, SourceFile, tableOf, textOf, UNKNOWN } from './source-texts.js';
import { WARNING_MEANINGS } from './warning-meanings.js';

/** The region of the page for each part of the source. The first path that fits decides. */
const REGIONS: readonly (readonly [path: string, region: string])[] = [
  ['src/features/profiles/', 'profiles'],
  ['src/features/tracking/', 'tracking'],
  ['src/features/write-keys/', 'tracking'],
  ['src/features/webhooks/', 'webhooks'],
  ['src/features/reports/imported-account.ts', 'webhooks'],
  ['src/features/', 'reports'],
  ['src/core/shop/history.ts', 'reports'],
  ['src/core/shop/sales/', 'sales'],
  ['src/sources/ready/', 'vendors'],
  ['src/sources/', 'import-files'],
  ['src/tools/import/read/', 'import-files'],
  ['src/tools/import/resolve/', 'import-matching'],
  ['src/tools/import/compare/lists/', 'import-lists'],
  ['src/tools/import/write/dump-writer.ts', 'import-files'],
  ['src/tools/import/write/', 'import-lists'],
  ['src/tools/import/', 'import-sales'],
];

/** These files pass on warnings that are defined elsewhere, so a code in them may be a variable. */
const FORWARDERS = [
  'src/features/write-keys/recent-notices.ts',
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

export interface Warning {
  /** The file that has the message. */
  readonly path: string;
  readonly code: string;
}

/** @throws if the code of a warning cannot be read from the source */
export function warningsIn(file: SourceFile): Warning[] {
  const isTracking = /^src\/features\/(tracking|write-keys)\//.test(file.path);
  return file.objects.flatMap((fields) => {
    const name = fields.get(isTracking ? 'reason' : 'code');
    const text = isTracking ? fields.get('detail') : (fields.get('message') ?? fields.get('text'));
    if (name === undefined || text === undefined || name.type === 'FunctionExpression') return [];
    const pattern = textOf({ file, node: name });
    const variants = pattern.endsWith(UNKNOWN) ? lookedUpIn({ file, node: text }) : [];
    if (variants.length > 0)
      return variants.map(([key, entry]) => ({
        path: entry.file.path.split(sep).join('/'),
        code: pattern.replace(UNKNOWN, key),
      }));
    if (pattern !== UNKNOWN) return [{ path: file.path, code: pattern }];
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

function ledgerWarnings(): Warning[] {
  const messages = tableOf(new SourceFile(LEDGER).definitionOf({ name: 'WARNINGS', start: 0 })!);
  return [...messages.keys()].map((name) => ({ path: LEDGER, code: name }));
}

function regionOf(path: string): string | undefined {
  return REGIONS.find(([start]) => path.startsWith(start))?.[1];
}

function allWarnings(): Warning[] {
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

/** @throws if a warning has no meaning, or a meaning has no warning in its region */
export function warningRegions(warnings = allWarnings(), meanings = WARNING_MEANINGS): Regions {
  const fault = (text: string) => new Error(`scripts/docs/warning-meanings.ts ${text}`);
  const byRegion = Map.groupBy(warnings, ({ path }) => regionOf(path)!);
  // Any region will do, because some code repeats another part's warning, as a dry run does.
  const known = new Set(Object.values(meanings).flatMap(Object.keys));
  const lacking = warnings.find((one) => !known.has(one.code));
  if (lacking) throw fault(`lacks '${lacking.code}' of ${lacking.path} under '${regionOf(lacking.path)}'`);

  const regions = Object.entries(meanings).map(([region, texts]) => {
    const names = Object.keys(texts).sort();
    const unused = names.find((name) => !byRegion.get(region)?.some((one) => one.code === name));
    if (unused) throw fault(`has '${unused}' under '${region}', but the source has no such warning`);
    return [region, names.map((name) => `- ${code(name)}: ${texts[name]}`).join('\n')];
  });
  return Object.fromEntries(regions);
}
