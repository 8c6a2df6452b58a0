// docs/reference/limits.md, from the constants in src whose comment has `@limit SECTION sentence`. The value is the constant's own,
// and the name says its unit.
import { readdirSync, readFileSync } from 'node:fs';

const SECTIONS = {
  request: 'Requests',
  client: 'Client',
  node: 'Ports of a node',
  control: 'Control port',
  http: 'Each HTTP port',
  cluster: 'Cluster',
  command: 'Command line',
};
/** The text up to the end of the comment, then `NAME = value;` or `name: value,`. */
const LIMIT =
  /@limit (?<section>\w+) (?<sentence>(?:(?!\*\/)[\s\S])+?)\s*\*\/\s+(?:export )?(?:const )?(?<name>\w+)(?:: | = )(?<value>[^;,]+)/g;

export function limitsPage() {
  const limits = readLimits();
  const tables = Object.entries(SECTIONS).map(([section, heading]) => {
    const rows = limits.filter((limit) => limit.section === section).map(rowOf);
    return `## ${heading}\n| name in the code | limit | applies to |\n| --- | --- | --- |\n${rows.join('\n')}\n`;
  });
  return `<!-- Generated from the \`@limit\` comments in src by scripts/generate-docs.mjs: change them there. -->

# Limits

A request over a limit is refused at once, and the message names the limit. If the same request can succeed later, the
error is \`RESOURCE_EXHAUSTED\` or \`UNAVAILABLE\`, and the client retries until the call's deadline.

These limits are fixed. The size of a node's queues and caches is set in the [configuration](configuration.md).

${tables.join('\n')}
## Not supported
- Merging partitions, or changing the replication factor, which is fixed when a cluster is created.
- Encryption of stored data.

What Ringfold does not guarantee is in [correctness](../internals/correctness.md#what-is-not-promised).
`;
}

function readLimits() {
  const files = readdirSync('src', { recursive: true }).filter((file) => file.endsWith('.ts'));
  const found = files.flatMap(limitsIn);
  const texts = new Map(found.map(({ groups }) => [groups.name, groups.value]));
  const limits = found.map(({ groups: { section, sentence, name, value } }) => {
    if (!(section in SECTIONS))
      throw new Error(`${name}: there is no section '${section}' in docs/reference/limits.md`);
    return { section, name, sentence: sentence.replace(/\s+\*?\s*/g, ' '), value: numberOf(value, texts) };
  });
  return limits.sort((a, b) => a.name.localeCompare(b.name) || a.sentence.localeCompare(b.sentence));
}

function limitsIn(file) {
  const text = readFileSync(`src/${file}`, 'utf8');
  const found = [...text.matchAll(LIMIT)];
  if (found.length === text.split('@limit ').length - 1) return found;
  throw new Error(
    `src/${file}: below the comment of each @limit there must be \`NAME = value;\` or \`name: value,\``,
  );
}

/** Of arithmetic with numbers and other limits, such as `4 * LIMITS.requestBytesMax`. */
function numberOf(text, texts) {
  const plain = text.replace(
    /(?:[A-Z]+\.)?([a-z]\w*|[A-Z]\w*)/g,
    (_, name) => `(${texts.get(name) ?? name})`,
  );
  if (!/^[\d_ *()]+$/.test(plain)) throw new Error(`a limit must be a number, not ${text}`);
  return Function(`return ${plain}`)();
}

function rowOf({ name, value, sentence }) {
  return `| \`${name}\` | ${withUnit(name, value)} | ${sentence} |`;
}

function withUnit(name, value) {
  if (/bytes/i.test(name)) return inUnits(value, { MiB: 1024 * 1024, KiB: 1024 }) ?? `${value} bytes`;
  if (/_MS|Ms/.test(name)) return inUnits(value, { h: 3_600_000, min: 60_000, s: 1000 }) ?? `${value} ms`;
  return value.toLocaleString('en') + (/length/i.test(name) && !/chain/i.test(name) ? ' characters' : '');
}

function inUnits(value, units) {
  const unit = Object.keys(units).find((name) => value % units[name] === 0);
  return unit && `${value / units[unit]} ${unit}`;
}
