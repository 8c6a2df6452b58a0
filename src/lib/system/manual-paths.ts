/**
 * The manual ships with the command, so the command's help, notes and errors may name a page as `docs/…`. Messages that
 * travel to another machine, such as those of nodes, name no page: their reader may have no manual.
 */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, sep } from 'node:path';

export const MANUAL_PAGE = /(?<![\w./\\-])docs\/[\w/-]+\.[a-z]+\b/g;

/** Replaces each page's name by a path that opens it from the working directory. */
export function withManualPaths(text: string): string {
  return text.replace(MANUAL_PAGE, (page) => {
    const path = join(dirname(createRequire(import.meta.url).resolve('ringfold/package.json')), page);
    // A path that the manual does not have names one of the user's own files, so it stays unchanged.
    return existsSync(path) ? shortPath(path) : page;
  });
}

function shortPath(path: string): string {
  try {
    const here = `${process.cwd()}${sep}`;
    return path.startsWith(here) ? path.slice(here.length) : path;
  } catch {
    // The working directory has been deleted.
    return path;
  }
}
