// A constant in src is listed if its comment ends with `@limit REGION What is limited. What happens past it.`
// REGION names a marker in docs/reference/limits.md. The name of the constant gives the unit.
import { readdirSync, readFileSync } from 'node:fs';
import { type Regions, table } from './markdown.js';

/** The text up to the end of the comment, then `NAME = value;` or `name: value,`. */
const LIMIT =
  /@limit (?<region>\w+) (?<text>(?:(?!\*\/)[\s\S])+?)\s*\*\/\s+(?:export )?(?:const )?(?<name>\w+)(?:: | = )(?<value>[^;,]+)/g;
/** Users meet the limits of the API before those of the implementation. */
const FIRST_FILE = 'core/limits.ts';

type Limit = Record<'region' | 'text' | 'name' | 'value', string>;

export function limitRegions(): Regions {
  const files = readdirSync('src', { recursive: true, encoding: 'utf8' })
    .map((file) => file.replaceAll('\\', '/'))
    .filter((file) => file.endsWith('.ts'));
  const limits = [...new Set([FIRST_FILE, ...files.sort()])].flatMap(limitsIn);
  const values = new Map(limits.map(({ name, value }) => [name, value]));
  const tableOf = (region: string) =>
    table(
      ['what', 'limit', 'past the limit'],
      limits.filter((limit) => limit.region === region).map((limit) => rowOf(limit, values)),
    );
  const regions = new Set(limits.map(({ region }) => region));
  return Object.fromEntries([...regions].map((region) => [region, tableOf(region)]));
}

function limitsIn(file: string): Limit[] {
  const text = readFileSync(`src/${file}`, 'utf8');
  const found = [...text.matchAll(LIMIT)].map(({ groups }) => groups as Limit);
  if (found.length === text.split('@limit ').length - 1) return found;
  throw new Error(
    `src/${file}: each @limit comment must be followed by \`NAME = value;\` or \`name: value,\``,
  );
}

function rowOf({ name, text, value }: Limit, values: ReadonlyMap<string, string>): string[] {
  const [, what, past] = /^(.+?)\. (.+)$/.exec(text.replace(/\s*\n\s*\*\s*/g, ' ')) ?? [];
  if (what === undefined || past === undefined)
    throw new Error(`${name}: @limit needs two sentences: what is limited, and what happens past the limit`);
  return [what, withUnit(name, evaluate(value, values)), past];
}

/** Accepts products of numbers and other limits, such as `4 * LIMITS.requestBytesMax`. */
function evaluate(expression: string, values: ReadonlyMap<string, string>): number {
  const plain = expression.replace(
    /(?:[A-Z]+\.)?([a-z]\w*|[A-Z]\w*)/g,
    (_, name: string) => `(${values.get(name) ?? name})`,
  );
  if (!/^[\d_ *()]+$/.test(plain)) throw new Error(`a limit must be a number, not ${expression}`);
  return Function(`return ${plain}`)();
}

function withUnit(name: string, value: number): string {
  if (/bytes/i.test(name)) return inUnits(value, { MiB: 1024 * 1024, KiB: 1024, bytes: 1 });
  if (/_MS|Ms/.test(name))
    return inUnits(value, { years: 365 * 86_400_000, h: 3_600_000, min: 60_000, s: 1000, ms: 1 });
  return value.toLocaleString('en') + (/length/i.test(name) && !/chain/i.test(name) ? ' characters' : '');
}

/** Uses the first unit that divides the value. */
function inUnits(value: number, units: Readonly<Record<string, number>>): string {
  const [unit, size] = Object.entries(units).find(([, size]) => value % size === 0)!;
  return `${value / size} ${unit}`;
}
