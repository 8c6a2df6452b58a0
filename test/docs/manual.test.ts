import { describe, expect, it } from 'vitest';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import { deadLinks, deadMentions, reachableFrom, sourceTree, type Tree } from './links.js';

const TEXT_FILE =
  /(?:^|\/)[^./]+$|\.(?:[cm]?js|tsx?|py|pyi|proto|json|ya?ml|toml|sh|md|html|txt|tpl|service|env|conf)$/;
/** They name pages that do not exist, on purpose, or the pages of the previous release. */
const CHECKERS = [
  'test/docs/manual.test.ts',
  'test/docs/reference-regions.test.ts',
  'test/docs/links.ts',
  'test/docs/run-page.ts',
  'test/docs/run-page.process.test.ts',
  'test/docs/markdown.ts',
  'test/compat/released-pages.ts',
];

const CHANGELOG = 'CHANGELOG.md';
const UPGRADE_GUIDE = 'docs/guides/upgrade.md';
/** They record which version was decided on, measured or stored. */
const RECORDS = /^(?:docs\/internals\/decisions\/|bench\/RESULTS\.md|test\/)/;
const LEVEL_NUMBER = /\b(?:formats?|levels?)(?:\]\([^)]*\))?\s+\d{1,2}\b/gi;
/** The ids of nodes look the same, but stand in commands and their output. */
const COMMIT_HASH = /(?<=`|commit )(?=[a-f]*\d)(?=\d*[a-f])[\da-f]{7,40}(?![\w-])/g;

const versionsIn = (text: string) => [
  ...(text.match(LEVEL_NUMBER) ?? []),
  ...(text.match(COMMIT_HASH) ?? []),
];

describe('the manual', () => {
  const tree = sourceTree();
  const files = [...tree.keys()];
  const pages = files.filter((file) => file.endsWith('.md'));

  it('has no dead link, image or anchor', () => {
    expect(pages).toContain('docs/reference/errors.md');
    expect(pages.flatMap((page) => deadLinks(tree, page))).toEqual([]);
  });

  it('has every page that a message, a help text or a comment names', () => {
    const texts = files.filter((file) => TEXT_FILE.test(file) && !CHECKERS.includes(file));
    expect(texts).toContain('src/cli/error-hints.ts');
    expect(texts.flatMap((file) => deadMentions(tree, file))).toEqual([]);
  });

  it('is named by whole paths in the program, so that they can be checked', () => {
    const program = files.filter((file) => /^(?:src|console|proto)\//.test(file));
    // Other projects' pages have `doc/` or an address before them.
    const isPartial = (name: string) => !/\bdocs?\/|:\/\//.test(name);
    const names = program.flatMap((file) => {
      const text = tree.get(file)!();
      const partial = text.includes('.md') ? text.match(/\S*\.md\b/g)?.filter(isPartial) : [];
      return (partial ?? []).map((name) => `${file}: ${name}`);
    });
    expect(names).toEqual([]);
  });

  it('has numbers of feature levels and commit hashes only in the changelog and the upgrade guide', () => {
    expect(versionsIn(tree.get(CHANGELOG)!())).toEqual(expect.arrayContaining(['level 8', '03cb2bc3']));
    const others = pages.filter(
      (page) => page !== CHANGELOG && page !== UPGRADE_GUIDE && !RECORDS.test(page),
    );
    const found = others.flatMap((page) => versionsIn(tree.get(page)!()).map((text) => `${page}: ${text}`));
    expect(found, `move these to ${CHANGELOG}`).toEqual([]);
  });

  it('has the steps from each feature level once, under the release that raises it', () => {
    const releases = tree.get(CHANGELOG)!().split(/^## /m).slice(1);
    const levels = releases.flatMap((text) => /^Feature level (\d+)/m.exec(text)?.[1] ?? []).map(Number);
    expect(levels).toHaveLength(releases.length);
    expect([levels[0], levels.at(-1)]).toEqual([FEATURE_LEVEL, 1]);

    for (const [index, level] of levels.slice(0, -1).entries()) {
      const previous = levels[index + 1]!;
      if (previous === level) continue;
      const heading = `Upgrade from level ${level - 1}${previous < level - 1 ? ' or earlier' : ''}`;
      expect(releases[index]!.match(/(?<=^### )Upgrade from .*(?=\n.)/gm)).toEqual([heading]);
    }
  });

  it("has an upgrade guide that names this release's level and links to its steps", () => {
    const guide = tree.get(UPGRADE_GUIDE)!();
    expect(guide).toContain(`This release has level ${FEATURE_LEVEL}`);
    expect(guide).toContain(`${CHANGELOG}#upgrade-from-level-${FEATURE_LEVEL - 1})`);
  });

  it('can be reached from the README, every page of it', () => {
    const reached = reachableFrom(tree, 'README.md');
    expect(pages.filter((page) => page.startsWith('docs/') && !reached.has(page))).toEqual([]);
  });
});

describe('the link check', () => {
  const treeWith = (text: string): Tree =>
    new Map([
      ['README.md', () => text],
      ['docs/a.md', () => '# The `--join` flag\n## Twice\n## Twice\n[b](more/)\n```sh\n# comment\n```'],
      ['docs/more/b.md', () => ''],
      ['docs/alone.md', () => ''],
    ]);

  it.each([
    [
      '[a](docs/a.md#the---join-flag) [b](docs/a.md#twice-1) [c](docs/more) `[d](e)` <https://example.com>',
      0,
    ],
    ['[a](docs/A.md) [b](docs/a.md#comment) [c](#nothing) ![d](d.png) <img src="e.png"> [f]\n\n[f]: f.md', 6],
  ])('finds in %j dead links: %i', (text, count) => {
    expect(deadLinks(treeWith(text), 'README.md')).toHaveLength(count);
  });

  it.each([
    ['See docs/a.md#twice, "Twice" in docs/a.md, https://example.com/docs/c and docs/more/b.md.', 0],
    ['See docs/b.md, ../docs/a.md#once, "Once" in docs/a.md and `docs/more/$' + '{name}`.', 4],
  ])('finds in %j dead paths: %i', (text, count) => {
    expect(deadMentions(treeWith(text), 'README.md')).toHaveLength(count);
  });

  it('follows links through pages and directories', () => {
    const reached = reachableFrom(treeWith('[a](docs/a.md)'), 'README.md');
    expect([...reached]).toEqual(['README.md', 'docs/a.md', 'docs/more/b.md']);
  });
});
