import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import GithubSlugger from 'github-slugger';
import { parseMarkdown, ROOT } from './markdown.js';

/** Files by their path from the root. A reader takes the place of each text, because most are never read. */
export type Tree = ReadonlyMap<string, () => string>;

interface Link {
  /** As the page writes it. */
  href: string;
  path: string;
  anchor: string;
}

const DIRECTORIES = '.ci .github bench bin clients console deploy docs examples proto scripts src test'.split(
  ' ',
);
const NOT_SOURCE = /^(?:node_modules|__pycache__|\.\w+_cache|\.?venv|results|ringfold-data)$/;
const HAS_SCHEME = /^(?:[a-z][a-z0-9+.-]*:|\/\/)/i;
const HTML_TARGET = /\b(?:href|src|srcset)="([^"]*)"/g;
const HTML_ANCHOR = /\b(?:id|name)="([^"]*)"/g;
/** `docs/PAGE#ANCHOR` or `"HEADING" in docs/PAGE`, with whatever stands before `docs` in the same word. */
const MENTION = /(?:"([^"\n]+)" in )?([\w:./-]*\/)?(?<![\w-])(docs\/[\w./-]*(?:\$\{)?)(?:#([\w-]+))?/g;

/** The source files of the repository. `npm test` needs no git, so this walks the directories. */
export function sourceTree(): Tree {
  const walk = (directory: string): string[] =>
    readdirSync(join(ROOT, directory), { withFileTypes: true }).flatMap((entry) => {
      const path = posix.join(directory, entry.name);
      if (!entry.isDirectory()) return entry.isFile() ? [path] : [];
      const isSource = directory === '' ? DIRECTORIES.includes(entry.name) : !NOT_SOURCE.test(entry.name);
      return isSource ? walk(path) : [];
    });
  return treeOf(ROOT, walk(''));
}

export function treeOf(directory: string, paths: readonly string[]): Tree {
  return new Map(paths.map((path) => [path, () => readFileSync(join(directory, path), 'utf8')]));
}

/** Returns the relative links and images of a page that lead to no file, directory or heading. */
export function deadLinks(tree: Tree, page: string): string[] {
  return linksOf(tree, page)
    .filter(({ path, anchor }) => !exists(tree, path, anchor))
    .map(({ href }) => `${page}: ${href}`);
}

/** Returns the paths under docs/ that a text names and that do not exist. A path with a variable part counts too. */
export function deadMentions(tree: Tree, file: string): string[] {
  const text = tree.get(file)!();
  if (!text.includes('docs/')) return [];
  return [...text.matchAll(MENTION)]
    .filter(([, heading, before = '', mentioned, anchor = '']) => {
      const path = mentioned!.replace(/[./]+$/, '');
      // Other sites have a docs directory, and so do the tests and the scripts.
      if (before.includes('//') || /(?:test|scripts)\/$/.test(before) || /\.[jt]s$/.test(path)) return false;
      // A decision may be named by its number alone.
      if (/\/decisions\/\d{4}$/.test(path))
        return ![...tree.keys()].some((other) => other.startsWith(`${path}-`));
      return !exists(tree, path, heading === undefined ? anchor : new GithubSlugger().slug(heading));
    })
    .map(([mention]) => `${file}: ${mention}`);
}

/** Returns the files that links lead to from a page, in any number of steps. A directory shows its files. */
export function reachableFrom(tree: Tree, start: string): Set<string> {
  const reached = new Set([start]);
  for (const page of reached) {
    if (!page.endsWith('.md')) continue;
    for (const { path } of linksOf(tree, page)) {
      const files = tree.has(path) ? [path] : [...tree.keys()].filter((file) => posix.dirname(file) === path);
      for (const file of files) reached.add(file);
    }
  }
  return reached;
}

function exists(tree: Tree, path: string, anchor: string): boolean {
  if (!tree.has(path))
    return anchor === '' && (path === '.' || [...tree.keys()].some((file) => file.startsWith(`${path}/`)));
  return anchor === '' || (path.endsWith('.md') && anchorsOf(tree.get(path)!()).includes(anchor));
}

function linksOf(tree: Tree, page: string): Link[] {
  return tokensOf(tree.get(page)!())
    .flatMap((token) =>
      token.type.startsWith('html_')
        ? [...token.content.matchAll(HTML_TARGET)].map(([, href]) => href!)
        : ((token.attrGet('href') ?? token.attrGet('src'))?.toString() ?? []),
    )
    .filter((href) => !HAS_SCHEME.test(href))
    .map((href) => {
      const [target = '', anchor = ''] = href.split('#').map(decodeURIComponent);
      const path = target === '' ? page : posix.join(posix.dirname(page), target).replace(/\/$/, '');
      return { href, path, anchor };
    });
}

/** The anchors that GitHub gives a page. */
function anchorsOf(markdown: string): string[] {
  const slugger = new GithubSlugger();
  return tokensOf(markdown).flatMap(({ type, content }, index, tokens) => {
    if (type.startsWith('html_')) return [...content.matchAll(HTML_ANCHOR)].map(([, name]) => name!);
    if (type !== 'heading_open') return [];
    const words = tokens[index + 1]!.children!.filter((child) =>
      ['text', 'code_inline'].includes(child.type),
    );
    return slugger.slug(words.map((word) => word.content).join(''));
  });
}

const parsed = new Map<string, ReturnType<typeof parseMarkdown>>();

/** Block tokens, each followed by its inline tokens. */
function tokensOf(markdown: string): ReturnType<typeof parseMarkdown> {
  if (!parsed.has(markdown))
    parsed.set(
      markdown,
      parseMarkdown(markdown).flatMap((token) => [token, ...(token.children ?? [])]),
    );
  return parsed.get(markdown)!;
}
