/** Explains a patch that no longer applies: where it is written, and where its code has gone. */
import type { Tree } from '../docs/links.js';
import { type Mutant, type Patch, patternOf } from './mutant.js';

const SHOWN_PLACES_MAX = 5;

interface Place {
  readonly file: string;
  readonly offset: number;
}

/**
 * Returns an empty text if all patches of the mutant apply.
 * @param command checks that the mended mutant still has its effect
 */
export function adviceOnStalePatches(mutant: Mutant, tree: Tree, command: string): string {
  const lines = mutant.patches.flatMap((patch) => {
    const own = tree.has(patch.file) ? placesOf(patch.find, [patch.file], tree) : undefined;
    if (own?.length === 1) return [];
    const cause = own === undefined ? 'does not exist' : `has the code ${own.length} times instead of once`;
    return [
      `${definitionOf(mutant, patch, tree)}: a patch of "${mutant.name}" no longer applies.`,
      `${patch.file} ${cause}. The patch looks for:`,
      `  ${patch.find}`,
      'and replaces it with:',
      `  ${patch.replace || '(nothing)'}`,
      ...candidatesFor(patch, own ?? [], tree),
    ];
  });
  if (lines.length === 0) return '';
  return [
    ...lines,
    "Update the patch's file or code, and check that it still has its effect:",
    `  ${command}`,
  ].join('\n');
}

/** Returns the file and line at which the patch quotes its code, or else those of the mutant's name. */
function definitionOf({ name }: Mutant, { find }: Patch, tree: Tree): string {
  const file = [...tree.keys()].find(
    (one) => /^test\/mutants\/.*(?<!\.test)\.ts$/.test(one) && tree.get(one)!().includes(name),
  );
  if (file === undefined) return 'test/mutants';
  const text = tree.get(file)!();
  const [nameAt, quote] = [text.indexOf(name), find.split('\n')[0]!];
  const offset = [text.indexOf(quote, nameAt), text.indexOf(quote), nameAt].find((one) => one !== -1)!;
  return `${file}:${lineNumberAt(text, offset)}`;
}

function candidatesFor({ file, find }: Patch, own: readonly Place[], tree: Tree): string[] {
  const others = [...tree.keys()].filter((one) => /^src\/.*\.ts$/.test(one) && one !== file);
  const same = own.length > 0 ? own : placesOf(find, others, tree);
  const similar =
    same.length > 0 ? undefined : mostSimilarTo(find, tree.has(file) ? [file, ...others] : others, tree);
  const quoted = (place: Place) => {
    const text = tree.get(place.file)!();
    const line = lineNumberAt(text, place.offset);
    return `  ${place.file}:${line}: ${text.split('\n')[line - 1]!.trim()}`;
  };
  if (similar !== undefined) return ['The most similar code is at:', quoted(similar)];
  return same.length === 0 ? [] : ['That code is at:', ...same.slice(0, SHOWN_PLACES_MAX).map(quoted)];
}

function placesOf(code: string, files: readonly string[], tree: Tree): Place[] {
  const pattern = patternOf(code);
  return files.flatMap((file) =>
    [...tree.get(file)!().matchAll(pattern)].map(({ index }) => ({ file, offset: index })),
  );
}

/** Returns the stretch, as long as the code, that has most of its words. Of equal stretches the first wins. */
function mostSimilarTo(code: string, files: readonly string[], tree: Tree): Place | undefined {
  const words = code.match(/\w+/g) ?? [];
  const wanted = new Set(words);
  let best: { place: Place; score: number } | undefined;
  for (const file of files) {
    const found = [...tree.get(file)!().matchAll(/\w+/g)];
    for (const [at, { 0: word, index }] of found.entries()) {
      if (!wanted.has(word)) continue;
      const stretch = found.slice(at, at + words.length).map(([one]) => one);
      const score = new Set(stretch.filter((one) => wanted.has(one))).size;
      if (score > (best?.score ?? 0)) best = { place: { file, offset: index }, score };
    }
  }
  return best?.place;
}

function lineNumberAt(text: string, offset: number): number {
  return text.slice(0, offset).split('\n').length;
}
