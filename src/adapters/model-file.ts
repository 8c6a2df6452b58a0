import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Jiti } from 'jiti';
import * as zod from 'zod';
import { RingfoldError } from '../core/errors.js';
import { adoptAggregate, adoptDerived } from '../core/model/adopt-definitions.js';
import type { Aggregate } from '../core/model/aggregate.js';
import { hasAuthorCode, hasBuiltInFields } from '../core/model/built-in-versions.js';
import * as modelSurface from '../core/model/index.js';
import type { Model } from '../core/model/model.js';
import { BUILT_IN_MODEL, withPreviousModel } from '../core/model/rollout.js';
import { isStage, type Stage } from '../core/model/stage.js';
import { codeFingerprintOf } from '../core/model/state-code.js';
import type { Index, Projection } from '../core/model/view-types.js';
import { builtInModel } from '../core/shop/built-in-model.js';
import { loadWithSources, type Sources } from './local-sources.js';
import { lowerAsync } from './loops/lower-async.js';

/**
 * A model file that imports these gets this process's own modules, wherever it lies. So nothing needs to be installed
 * beside it.
 */
const OWN_MODULES = {
  'ringfold/model': modelSurface,
  'ringfold-client/model': modelSurface,
  zod,
  'zod/v4': zod,
};

/** What `defineAggregate`, `defineIndex` and `defineProjection` return. */
export type Definition = Aggregate | Index | Projection;

const INTAKE_ADVICE = 'intake must be a list of what filter, sanitize and enrich return';

/** A definition, and where the user finds it. */
interface Found {
  readonly definition: Definition;
  readonly place: string;
}

/** Returns the built-in model, extended by these files and by further definitions. @throws INVALID_MODEL */
export async function loadModel(
  paths: readonly string[],
  others: readonly Definition[] = [],
  otherStages: readonly Stage[] = [],
): Promise<Model> {
  if (!Array.isArray(otherStages) || !otherStages.every(isStage))
    throw new RingfoldError('INVALID_MODEL', INTAKE_ADVICE);
  const fromFiles = await Promise.all(paths.map((path) => definitionsIn(path)));
  const found = [...fromFiles.flatMap((file) => file.found), ...given(others)];
  checkDiffer(found);
  const definitions = found.map(({ definition }) => definition);
  const files = [...new Map(fromFiles.flatMap((file) => [...file.sources])).values()].sort();
  const withFiles = (one: Aggregate): Aggregate =>
    files.length > 0 && hasAuthorCode(one)
      ? { ...one, codeFingerprint: codeFingerprintOf(one.codeFingerprint, files) }
      : one;
  const isDerived = (one: Definition): one is Index | Projection => 'kind' in one;
  return builtInModel.withAggregates(
    definitions.filter((one): one is Aggregate => !isDerived(one)).map(withFiles),
    definitions.filter(isDerived),
    [...fromFiles.flatMap((file) => file.intake), ...otherStages],
  );
}

/**
 * Returns the model for the first step of a rollout, or `model` itself if there are no paths.
 * @param paths the values of `--previous-model`
 * @throws INVALID_MODEL
 */
export async function addPreviousModel(model: Model, paths: readonly string[]): Promise<Model> {
  if (paths.length === 0) return model;
  return withPreviousModel(model, await loadModel(paths.filter((path) => path !== BUILT_IN_MODEL)));
}

function given(others: unknown): Found[] {
  const adopted = Array.isArray(others) ? others.map(adopt) : [undefined];
  return adopted.map((definition, at) => {
    if (definition !== undefined) return { definition, place: `aggregates[${at}]` };
    throw new RingfoldError(
      'INVALID_MODEL',
      'aggregates must be a list of what defineAggregate, defineIndex and defineProjection return',
    );
  });
}

export function isDefinition(value: unknown): boolean {
  return adopt(value) !== undefined;
}

function adopt(value: unknown): Definition | undefined {
  return adoptAggregate(value) ?? adoptDerived(value);
}

/** @throws INVALID_MODEL if something is defined twice. The error names both places. */
function checkDiffer(found: readonly Found[]): void {
  const places = new Map<string, string>();
  for (const { definition, place } of found) {
    const what =
      'kind' in definition
        ? `${definition.kind} '${definition.name}' version ${definition.version}`
        : `aggregate '${definition.type}'`;
    const other = places.get(what);
    if (other !== undefined) {
      const message = `${what} is defined twice: ${other} and ${place}. ${adviceForDuplicate(definition)}`;
      throw new RingfoldError('INVALID_MODEL', message, { details: { places: `${other}, ${place}` } });
    }
    places.set(what, place);
  }
}

function adviceForDuplicate(definition: Definition): string {
  if ('kind' in definition) return 'Raise the version of the newer one, or rename it';
  if (hasBuiltInFields(definition)) return 'Export only one of them, and put all additions in it';
  return 'Rename one of them, or load only one if they are versions of the same aggregate';
}

/**
 * What a TypeScript or JavaScript file defines and exports: by default or by name, single or in arrays. Other exports do
 * not matter. The path is relative to the working directory.
 * @throws INVALID_MODEL (details: `path`) when it is not there, does not load, or exports no definition
 */
async function definitionsIn(path: string): Promise<{ found: Found[]; intake: Stage[]; sources: Sources }> {
  const absolutePath = resolve(path);
  checkFile(absolutePath);
  const { exported, sources } = await evaluate(absolutePath);
  const named = exportsOf(exported);
  const found = definitionsAmong(named, absolutePath);
  const intake = intakeAmong(named, absolutePath);
  if (found.length + intake.length > 0) return { found, intake, sources };
  throw invalidModelFile(
    absolutePath,
    'exports no definition. Export what defineAggregate, customer.extend, defineIndex or defineProjection' +
      " of 'ringfold/model' returns, as default or by name",
  );
}

function checkFile(path: string): void {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined)
    throw invalidModelFile(path, 'does not exist. A relative path starts at the working directory');
  if (!stat.isFile()) throw invalidModelFile(path, 'is not a file');
}

async function evaluate(path: string): Promise<{ exported: unknown; sources: Sources }> {
  // Imported only now, because it takes longer to load than most commands take to run.
  const { createJiti } = await import('jiti');
  // No cache on disk: a model is small, and the node should write nowhere but into its data directory.
  const compiler = createJiti(pathToFileURL(path).href, { fsCache: false });
  const jiti = createJiti(pathToFileURL(path).href, {
    fsCache: false,
    virtualModules: OWN_MODULES,
    transform: (options) => ({ code: lowerAsync(compiler.transform(options), compiler) }),
  });
  try {
    return await loadWithSources(path, () => evaluated(jiti, path));
  } catch (thrown) {
    throw invalidModelFile(path, `does not load: ${reasonOf(thrown, path)}`, thrown);
  }
}

/** Uses `require` where possible, because `import` first lets Node.js load packages without our modules. */
async function evaluated(jiti: Jiti, path: string): Promise<unknown> {
  try {
    return jiti(path);
  } catch (thrown) {
    const isForAwait = thrown instanceof SyntaxError && thrown.message.startsWith('await is only valid in');
    if (!isForAwait) throw thrown;
    const options = { filename: path, async: true, forceTranspile: true };
    return await jiti.evalModule(readFileSync(path, 'utf8'), options);
  }
}

/** Describes why a model file failed to load, with the line number if the stack trace has one. */
function reasonOf(thrown: unknown, path: string): string {
  if (!(thrown instanceof Error)) return String(thrown);
  const message = thrown.message.replace(/\s*\n\s*/g, ' ').trim();
  const [, afterPath] = thrown.stack?.split(`${path}:`) ?? [];
  const line = /^\d+/.exec(afterPath ?? '')?.[0];
  const place = line === undefined || message.includes(path) ? '' : ` (line ${line})`;
  const missing = 'code' in thrown && thrown.code === 'MODULE_NOT_FOUND';
  return `${message}${place}${missing ? '. Install what it imports where the file is' : ''}`;
}

type Exports = readonly (readonly [name: string, value: unknown])[];

function exportsOf(exported: unknown): Exports {
  // For a CommonJS file this is the whole export: a definition, or an object of named exports.
  const byDefault: unknown = Object(exported).default;
  const namedWithin = Array.isArray(byDefault) ? [] : Object.entries(Object(byDefault));
  return [
    ['default', byDefault] as const,
    ...namedWithin,
    ...Object.entries(Object(exported)).filter(([name]) => name !== 'default'),
  ];
}

/**
 * Returns the stages in a file's `intake` export. An exported stage that is missing from that list is an error, because
 * it would never run, and it may be meant to hide a secret.
 */
function intakeAmong(named: Exports, path: string): Stage[] {
  const itemsOf = (value: unknown): unknown[] => [value].flat(Number.POSITIVE_INFINITY);
  const listed = named.find(([name]) => name === 'intake')?.[1];
  // A model file without stages may export something else as `intake`: definitions, constants, or no list at all.
  const isOther = (one: unknown) => ['string', 'number'].includes(typeof one) || isDefinition(one);
  const items = Array.isArray(listed) ? itemsOf(listed) : [];
  const intake = items.every(isOther) ? [] : items.filter((one) => adopt(one) === undefined);
  if (!intake.every(isStage)) throw invalidModelFile(path, `is wrong: ${INTAKE_ADVICE}`);
  const exported = named.flatMap(([, value]) => itemsOf(value)).filter(isStage);
  const unlisted = exported.find((stage) => !intake.includes(stage));
  if (unlisted === undefined) return intake;
  throw invalidModelFile(
    path,
    `exports the stage '${unlisted.name}', but does not list it in \`export const intake = […]\``,
  );
}

/** Returns each definition once, although `export const cart = …; export default cart` exports one twice. */
function definitionsAmong(named: Exports, path: string): Found[] {
  const nameOf = new Map(named.flatMap(([name, value]) => [value].flat().map((one) => [one, name] as const)));
  return [...nameOf].flatMap(([value, name]) => {
    const definition = adopt(value);
    return definition === undefined ? [] : { definition, place: `'${name}' in ${path}` };
  });
}

function invalidModelFile(path: string, what: string, cause?: unknown): RingfoldError {
  return new RingfoldError('INVALID_MODEL', `the model file ${path} ${what}`, { details: { path }, cause });
}
