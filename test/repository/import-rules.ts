import { posix } from 'node:path';
import { type Token, tokensOf } from './source-tokens.js';

/**
 * Who may import whom (docs/internals/architecture.md has the picture). Type-only imports follow the same rules:
 * a type is knowledge too.
 */
export interface LayerRule {
  /** Layers it may import from, besides itself. */
  layers: readonly string[];
  /** Packages from npm; 'any' for all that is portable JavaScript. */
  packages: readonly string[] | 'any' | 'any and native';
  /** Modules of Node.js itself. */
  builtins: boolean;
}

/** `core/errors` is one file that `config.ts` may see of a layer. */
export const LAYER_RULES: Readonly<Record<string, LayerRule>> = {
  lib: {
    layers: [],
    packages: ['currency-codes', 'fastest-levenshtein', 'iso-3166', 'http-proxy-agent', 'https-proxy-agent'],
    builtins: true,
  },
  core: { layers: ['lib'], packages: ['zod', 'acorn'], builtins: false },
  sources: { layers: ['core', 'lib'], packages: ['zod', 'big.js'], builtins: false },
  ports: { layers: ['core'], packages: [], builtins: false },
  codec: { layers: ['core', 'lib'], packages: ['protobufjs'], builtins: true },
  partition: { layers: ['core', 'ports', 'codec', 'lib'], packages: ['lru-cache'], builtins: true },
  api: { layers: ['codec', 'core', 'lib'], packages: [], builtins: false },
  features: {
    layers: ['api', 'sources', 'ports', 'core', 'lib'],
    packages: ['zod', 'lru-cache', 'isbot'],
    builtins: true,
  },
  service: {
    layers: ['features', 'partition', 'api', 'ports', 'codec', 'core', 'lib'],
    packages: [],
    builtins: true,
  },
  engines: {
    layers: ['partition', 'api', 'ports', 'codec', 'core', 'lib'],
    packages: [],
    builtins: true,
  },
  adapters: { layers: ['ports', 'codec', 'core', 'lib'], packages: 'any and native', builtins: true },
  server: {
    layers: ['service', 'features', 'api', 'codec', 'core', 'lib', 'ports'],
    packages: [
      '@grpc/grpc-js',
      '@grpc/proto-loader',
      '@grpc/reflection',
      'grpc-health-check',
      'protobufjs',
      'fastify',
      'zod',
    ],
    builtins: true,
  },
  client: { layers: ['api', 'codec', 'core', 'lib'], packages: 'any', builtins: true },
  tools: { layers: ['client', 'sources', 'core', 'lib'], packages: 'any', builtins: true },
  cli: {
    layers: ['tools', 'client', 'sources', 'config.ts', 'core', 'lib'],
    packages: 'any',
    builtins: true,
  },
  'config.ts': { layers: ['config', 'lib', 'core/errors'], packages: ['zod'], builtins: true },
  // What config.ts is made of; nothing else imports it.
  config: { layers: ['lib'], packages: ['zod'], builtins: false },
};

/** The parts of `features`, lowest first. Each may import only the parts before it. */
export const FEATURE_LAYERS: readonly string[] = [
  'base',
  'identity',
  'person-reads',
  'identify',
  'removal',
  'profiles',
  'people',
  'reports',
  'write-keys',
  'tracking',
  'webhooks',
  'segments',
  'directory',
  'access-report',
  'reserved-aggregates.ts',
];

/** The Raft algorithm is as pure as core, and has its rules. */
const CONSENSUS = 'engines/raft/consensus/';

/** They wire everything, so they may see everything in src, one another too. */
export const COMPOSITION_ROOTS: readonly string[] = ['main.ts', 'embedded.ts', 'model.ts', 'wiring'];

/** A backup holds rows, so the code that reads and writes backups knows their formats. */
const ROW_FORMATS = /^(codec\/|partition\/(backup\/|rows\/(keys|row-kinds)\.ts$))/;

/** Jobs, and the folders that hold their parts. They reach a partition only through its scope. */
const JOB_FILES = /-job\.ts$|^partition\/(consumers|erasure|retention|split|views)\/(?!apply-)/;

const SHOP_RULES = 'core/shop/';

const SHOP_FOLDERS = [SHOP_RULES, 'codec/shop/', 'service/shop/', 'features/', 'sources/'];

/** The store is these layers without their folders of the shop. */
const STORE_LAYERS = ['service', 'partition', 'engines', 'codec'];

/** The table of calls has the shop's calls too, with their codecs and rights. It holds no handlers. */
const TABLE_OF_CALLS = /^api\/([a-z-]+-)?calls\.ts$/;

const NATIVE_PACKAGES = ['classic-level', '@node-rs/crc32'];

/** It releases LevelDB's snapshots. An iterator from any other file would keep one, and could bring old rows back. */
const LEVELDB_FILE = 'adapters/leveldb/native-level.ts';

const TIME_AND_CHANCE = [
  'performance',
  'setTimeout',
  'setInterval',
  'setImmediate',
  'queueMicrotask',
  'Math.random',
  'Date.now',
];

/** What may not be named, and why. Simulations drive these layers with a clock and a chance of their own. */
const FORBIDDEN_NAMES: Readonly<Record<string, { names: readonly string[]; rule: string }>> = {
  core: {
    names: [
      ...TIME_AND_CHANCE,
      'Date',
      'crypto',
      'process',
      'globalThis',
      'fetch',
      'console',
      'require',
      'Buffer',
    ],
    rule: 'core is pure; time, chance and the world are arguments',
  },
  partition: { names: TIME_AND_CHANCE, rule: 'partition takes time and chance from its ports' },
  service: { names: TIME_AND_CHANCE, rule: 'service takes time and chance from its ports' },
  features: { names: TIME_AND_CHANCE, rule: 'a feature takes time and chance from its ports' },
  engines: { names: TIME_AND_CHANCE, rule: 'an engine takes time and chance from its ports' },
};

export interface SourceFile {
  /** Relative to src, with slashes. */
  path: string;
  source: string;
}

/** One sentence for each broken rule: the file, the line, what it imports, and the rule. */
export function brokenImportRules(files: readonly SourceFile[]): string[] {
  const importsByPath = new Map<string, FoundImport[]>();
  const broken = files.flatMap(({ path, source }) => {
    const tokens = tokensOf(source);
    const imports = importsOf(tokens);
    importsByPath.set(path, imports);
    return [
      ...imports.flatMap((found) => brokenByImport(path, found)),
      ...forbiddenNames(path, tokens),
      ...untypedReads(path, tokens),
    ];
  });
  return [...broken, ...shopImportsOfStore(importsByPath)];
}

/** Finds the imports of the shop in the store's files, and in every file that those import, however indirectly. */
function shopImportsOfStore(importsByPath: ReadonlyMap<string, readonly FoundImport[]>): string[] {
  const store = [...importsByPath.keys()].filter(
    (path) => STORE_LAYERS.includes(layerOf(path)) && !isShop(path),
  );
  const routes = new Map(store.map((path) => [path, path]));
  const broken: string[] = [];
  // The loop also visits the files that it adds.
  for (const [path, route] of routes)
    for (const { specifier, line } of importsByPath.get(path) ?? []) {
      if (!specifier.startsWith('.')) continue;
      const target = targetOf(path, specifier);
      if (isShop(target))
        broken.push(
          `src/${path}:${line} imports '${specifier}': the store does not import the shop (${route}); use service/node-features.ts, or an aggregate's hooks`,
        );
      else if (!routes.has(target) && !TABLE_OF_CALLS.test(target))
        routes.set(target, `${route} → ${target}`);
    }
  return broken;
}

function isShop(path: string): boolean {
  return SHOP_FOLDERS.some((folder) => path.startsWith(folder));
}

interface FoundImport {
  specifier: string;
  line: number;
}

/** `import … from 'x'`, `export … from 'x'`, `import 'x'`, `import('x')`, `require('x')`, in code or in types. */
export function importsOf(tokens: readonly Token[]): FoundImport[] {
  return tokens.flatMap((token, at) => {
    if (token.kind !== 'string') return [];
    const before = tokens[at - 1]?.text ?? '';
    const opener = before === '(' ? (tokens[at - 2]?.text ?? '') : before;
    const names = before === '(' ? ['import', 'require'] : ['import', 'from'];
    return names.includes(opener) ? [{ specifier: token.text, line: token.line }] : [];
  });
}

/**
 * Imports that stand in a circle, or between two of them, as `a imports b`. Types count: who knows a type of another's
 * cannot be read, nor changed, without it.
 *
 * @param unitOf what is not to import itself by way of others: a file, or the directory that it is in
 */
export function circularImports(
  files: readonly SourceFile[],
  unitOf: (path: string) => string = (path) => path,
): string[] {
  let left = files.flatMap(({ path, source }) =>
    importsOf(tokensOf(source))
      .filter(({ specifier }) => specifier.startsWith('.'))
      .map(({ specifier }) => ({ from: unitOf(path), to: unitOf(targetOf(path, specifier)) })),
  );
  left = left.filter(({ from, to }) => from !== to);
  for (let before = 0; before !== left.length;) {
    before = left.length;
    // Whoever imports nobody, or is imported by nobody, stands in no circle.
    const importing = new Set(left.map(({ from }) => from));
    left = left.filter(({ to }) => importing.has(to));
    const imported = new Set(left.map(({ to }) => to));
    left = left.filter(({ from }) => imported.has(from));
  }
  return [...new Set(left.map(({ from, to }) => `${from} imports ${to}`))].sort();
}

function targetOf(path: string, specifier: string): string {
  return posix.join(posix.dirname(path), specifier).replace(/\.js$/, '.ts');
}

function brokenByImport(path: string, { specifier, line }: FoundImport): string[] {
  const layer = rulesOf(path);
  const complain = (rule: string) => [`src/${path}:${line} imports '${specifier}': ${rule}`];
  if (specifier.startsWith('.')) {
    const broken = brokenByTarget(path, layer, specifier, targetOf(path, specifier));
    return broken === undefined ? [] : complain(broken);
  }
  const rule = LAYER_RULES[layer];
  const broken = rule && brokenByPackage(layer, rule, specifier);
  if (broken !== undefined) return complain(broken);
  const isLevelDb = /^classic-level($|\/)/.test(specifier);
  return isLevelDb && path !== LEVELDB_FILE ? complain(`only src/${LEVELDB_FILE} uses LevelDB`) : [];
}

function brokenByTarget(path: string, layer: string, specifier: string, target: string): string | undefined {
  if (!/\.(js|cjs|json)$/.test(specifier)) return 'relative imports end in .js';
  if (target.startsWith('..')) return 'src imports nothing from outside src, tests least of all';
  const targetLayer = layerOf(target);
  if (JOB_FILES.test(path) && /^ports\/(storage|key-value-store|background-writes)\.ts$/.test(target))
    return 'a job reads and writes through its scope; take row types from partition/partition-scope.ts';
  if (target.startsWith('codec/generated/') && layer !== 'codec') {
    return 'only src/codec imports generated code';
  }
  if (layer === 'features' && targetLayer === layer) return brokenBetweenFeatures(path, target);
  if (COMPOSITION_ROOTS.includes(layer) || targetLayer === layer) return undefined;
  if (path.startsWith(CONSENSUS) && target.startsWith(CONSENSUS)) return undefined;
  if (COMPOSITION_ROOTS.includes(targetLayer)) return 'only a composition root imports another';
  const rule = LAYER_RULES[layer];
  if (rule === undefined)
    return `src/${path} belongs to no layer; give it one in test/repository/import-rules.ts`;
  if (path.startsWith('tools/backup/') && ROW_FORMATS.test(target)) return undefined;
  const allowed = rule.layers.some((name) => name === targetLayer || `${name}.ts` === target);
  return allowed ? undefined : `${layer} may import from ${listed(rule.layers)} only`;
}

function brokenBetweenFeatures(path: string, target: string): string | undefined {
  const [from, to] = [path.split('/')[1]!, target.split('/')[1]!];
  const unknown = [from, to].find((part) => !FEATURE_LAYERS.includes(part));
  if (unknown !== undefined) return `features/${unknown} has no place in FEATURE_LAYERS; give it one`;
  const isLower = FEATURE_LAYERS.indexOf(to) <= FEATURE_LAYERS.indexOf(from);
  return isLower ? undefined : `features/${to} builds on features/${from}, and not the other way round`;
}

function brokenByPackage(layer: string, rule: LayerRule, specifier: string): string | undefined {
  if (specifier.startsWith('node:')) {
    return rule.builtins ? undefined : `${layer} knows nothing of Node.js; take it in through a port`;
  }
  const name = specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/');
  if (rule.packages === 'any and native') return undefined;
  if (rule.packages === 'any') {
    return NATIVE_PACKAGES.includes(name) ? `${layer} has no native code in it` : undefined;
  }
  return rule.packages.includes(name) ? undefined : `${layer} may use ${listed(rule.packages)} of npm only`;
}

function forbiddenNames(path: string, tokens: readonly Token[]): string[] {
  const forbidden = FORBIDDEN_NAMES[rulesOf(path)];
  if (forbidden === undefined) return [];
  return tokens.flatMap((token, at) => {
    // Of `a.b` both `a` and `a.b` are names; `b` is not, and neither is the key in `{ b: 1 }`.
    const [before, after] = [tokens[at - 1]?.text, tokens[at + 1]?.text];
    if (token.kind !== 'word' || before === '.' || after === ':') return [];
    const names = [token.text, ...(after === '.' ? [`${token.text}.${tokens[at + 2]?.text}`] : [])];
    const found = names.find((name) => forbidden.names.includes(name));
    return found === undefined ? [] : [`src/${path}:${token.line} uses ${found}: ${forbidden.rule}`];
  });
}

/** `Object(x)` returns `any` without naming it, so the linter lets it pass, and a misspelt field compiles. */
function untypedReads(path: string, tokens: readonly Token[]): string[] {
  if (!path.startsWith(SHOP_RULES)) return [];
  return tokens
    .filter(({ kind, text }, at) => kind === 'word' && text === 'Object' && tokens[at + 1]?.text === '(')
    .map(
      ({ line }) => `src/${path}:${line} uses Object(x), which returns any: parse the value, or use fieldsOf`,
    );
}

/** The layer whose rules a file follows. */
function rulesOf(path: string): string {
  return path.startsWith(CONSENSUS) ? 'core' : layerOf(path);
}

/** `core/model/mask.ts` → `core`; a file directly in src is a layer of its own. */
function layerOf(path: string): string {
  const slash = path.indexOf('/');
  return slash === -1 ? path : path.slice(0, slash);
}

function listed(names: readonly string[]): string {
  return names.length === 0 ? 'nothing' : names.join(', ');
}
