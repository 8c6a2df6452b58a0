/**
 * Finds the files that a model file imports from outside `node_modules`. Relative imports are read from the source text.
 * The module cache adds aliases and computed imports.
 */
import { readFileSync, realpathSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, extname, join, resolve, sep } from 'node:path';
import { codeFingerprintOf } from '../core/model/state-code.js';

const EXTENSIONS = ['.ts', '.mts', '.cts', '.tsx', '.js', '.mjs', '.cjs', '.json'];
const RELATIVE_IMPORT = /\b(?:from|import|require)\s*\(?\s*['"`](\.\.?(?:\/[^'"`\n]*)?)['"`]/g;

/** Node's cache of CommonJS modules, which the model loader uses too. */
export const moduleCache = createRequire(import.meta.url).cache;

/** The fingerprint of each file, by its real path. It ignores the line endings and the place of a file. */
export type Sources = ReadonlyMap<string, number>;

/** A cached module keeps the code that it was loaded with, even if its files have changed since. */
const sourcesOfModules = new WeakMap<object, Sources>();

/** Runs `load`, and returns what the file exports together with the sources of that. */
export async function loadWithSources(
  path: string,
  load: () => Promise<unknown>,
): Promise<{ exported: unknown; sources: Sources }> {
  const cached = new Set(Object.keys(moduleCache));
  const exported = await load();
  const module = moduleCache[realPathOf(path)] ?? moduleCache[path] ?? {};
  const loaded = Object.keys(moduleCache).filter((one) => !cached.has(one) && isLocalSource(one));
  return {
    exported,
    sources: sourcesOfModules.getOrInsertComputed(module, () => sourcesOf([path, ...loaded])),
  };
}

function sourcesOf(roots: readonly string[]): Sources {
  const paths = new Set(roots.map(realPathOf));
  for (const path of paths)
    for (const imported of importedPaths(path).filter(isFile)) paths.add(realPathOf(imported));
  return new Map(
    [...paths].map((path) => [path, codeFingerprintOf(sourceOf(path).replaceAll('\r\n', '\n'))]),
  );
}

/** The files that the relative imports of a file mean. For a missing one, it returns all names that it may get. */
export function importedPaths(path: string): string[] {
  return [...sourceOf(path).matchAll(RELATIVE_IMPORT)].flatMap(([, specifier]) => {
    const named = resolve(dirname(path), specifier!);
    const completed = EXTENSIONS.flatMap((extension) => [
      named + extension,
      join(named, `index${extension}`),
    ]);
    const candidates = [named, named.replace(/\.([cm]?)js$/, '.$1ts'), ...completed].filter(isLocalSource);
    return candidates.some(isFile) ? candidates.filter(isFile) : candidates;
  });
}

export function isLocalSource(path: string): boolean {
  return EXTENSIONS.includes(extname(path)) && !path.split(sep).includes('node_modules');
}

// The functions below ignore errors, because a file may vanish at any moment. The loader reports a missing file.

function isFile(path: string): boolean {
  return unlessFailed(() => statSync(path).isFile(), false);
}

export function realPathOf(path: string): string {
  return unlessFailed(() => realpathSync(path), path);
}

function sourceOf(path: string): string {
  return unlessFailed(() => readFileSync(path, 'utf8'), '');
}

function unlessFailed<Result>(read: () => Result, otherwise: Result): Result {
  try {
    return read();
  } catch {
    return otherwise;
  }
}
