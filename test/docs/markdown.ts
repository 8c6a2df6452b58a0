import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import MarkdownIt from 'markdown-it';

export const ROOT = join(import.meta.dirname, '..', '..');

export interface CodeBlock {
  /** The first word of the info string. Empty for an indented block. */
  language: string;
  /** The rest of the info string: `file=a.ts until="is ready" fails`. A bare word has the value ''. */
  attributes: Record<string, string>;
  text: string;
  /** The line of the page on which the text begins, counted from 1. */
  line: number;
}

const ATTRIBUTE = /([^\s=]+)(?:=(?:"([^"]*)"|(\S*)))?/g;
const parser = new MarkdownIt({ html: true });

export const parseMarkdown = (markdown: string) => parser.parse(markdown, {});

/** The pages whose every block is tested, as paths from the root of the repository. */
export function testedPages(): string[] {
  const guides = existsSync(join(ROOT, 'docs/guides')) ? readdirSync(join(ROOT, 'docs/guides')) : [];
  const pages = ['CHANGELOG.md', 'docs/tutorial.md', ...guides.sort().map((name) => `docs/guides/${name}`)];
  return pages.filter((page) => page.endsWith('.md') && existsSync(join(ROOT, page)));
}

/** Returns the code blocks of a page such as `docs/guides/systemd.md`, in order. */
export function codeBlocks(page: string): CodeBlock[] {
  return codeBlocksIn(readFileSync(join(ROOT, page), 'utf8'));
}

export function codeBlocksIn(markdown: string): CodeBlock[] {
  return parseMarkdown(markdown)
    .filter(({ type }) => type === 'fence' || type === 'code_block')
    .map(({ type, info, content, map }) => {
      const [language, ...attributes] = [...info.matchAll(ATTRIBUTE)];
      return {
        language: language?.[0] ?? '',
        attributes: Object.fromEntries(
          attributes.map(([, name, quoted, bare]) => [name, quoted ?? bare ?? '']),
        ),
        text: content,
        line: map![0] + (type === 'fence' ? 2 : 1),
      };
    });
}
