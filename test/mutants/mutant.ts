/** One replacement in a source file. It is applied while the file is loaded, never to the working tree. */
export interface Patch {
  /** The path from the repository's root. */
  readonly file: string;
  /** Code that occurs exactly once in the file. White space, comments and trailing commas are not compared. */
  readonly find: string;
  readonly replace: string;
}

/** A named change of the product's code, with which a test shows that it can fail. */
export interface Mutant {
  readonly name: string;
  readonly patches: readonly Patch[];
}

/** Puts back a fault that was once fixed. */
export interface RevertedFix extends Mutant {
  /** The test file that must fail then, by its path from the repository's root. */
  readonly scenario: string;
}

export function replace(file: string, find: string, replacement: string): Patch {
  return { file, find, replace: replacement };
}

export function insertAfter(file: string, find: string, added: string): Patch {
  return { file, find, replace: `${find} ${added}` };
}

/** Code for a copy of `scope` that never ends. `Object.create` would not do, because the class has private members. */
export const ENDLESS_SCOPE =
  'Object.assign(new scope.constructor(scope.copy), scope, { signal: new AbortController().signal })';

const GAP = String.raw`(?:\s|//[^\n]*\n|/\*(?:[^*]|\*(?!/))*\*/)*`;

/**
 * Returns the source of a file with the mutants' patches for that file applied.
 * @throws when the code that a patch looks for is missing or occurs several times
 */
export function mutate(file: string, source: string, mutants: readonly Mutant[]): string {
  let mutated = source;
  for (const { name, patches } of mutants) {
    for (const { find, replace } of patches.filter((patch) => patch.file === file)) {
      const pattern = patternOf(find);
      const count = mutated.match(pattern)?.length ?? 0;
      if (count !== 1) {
        throw new Error(
          `The mutant "${name}" no longer applies: ${file} has its code ${count} times instead of once. ` +
            '`npm test -- mutants` shows how to mend it.',
        );
      }
      mutated = mutated.replace(pattern, () => replace);
    }
  }
  return mutated;
}

/** Returns the files that the mutants change. */
export function filesOf(mutants: readonly Mutant[]): string[] {
  return [...new Set(mutants.flatMap(({ patches }) => patches.map(({ file }) => file)))];
}

/** Matches the code however it is formatted, but not as a part of longer names. */
export function patternOf(code: string): RegExp {
  const tokens = code.replace(/,(?=\s*[)\]}])/g, '').match(/\w+|\S/g) ?? [];
  const parts = tokens.map((token, at) => {
    if (/\w/.test(token)) return `\\b${token}\\b`;
    const trailingComma = at > 0 && ')]}'.includes(token) ? `(?:,${GAP})?` : '';
    return `${trailingComma}\\${token}`;
  });
  return new RegExp(parts.join(GAP), 'g');
}
