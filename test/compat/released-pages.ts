import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type CodeBlock, codeBlocksIn } from '../docs/markdown.js';
import type { Release } from '../support/releases.js';

/** Returns the tutorial and the guides of the release that show JavaScript or TypeScript. */
export function pagesWithPrograms({ root }: Release): { page: string; blocks: CodeBlock[] }[] {
  const guides = readdirSync(join(root, 'docs/guides')).filter((name) => name.endsWith('.md'));
  return ['docs/tutorial.md', ...guides.map((name) => `docs/guides/${name}`)]
    .map((page) => ({
      page,
      blocks: codeBlocksIn(readFileSync(join(root, page), 'utf8')),
    }))
    .filter(({ blocks }) => blocks.some(({ language }) => /^[jt]s$/.test(language)));
}
