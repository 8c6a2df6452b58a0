// Copies a page into a package that does not hold the manual, where its relative links would be dead.
import { readFileSync, writeFileSync } from 'node:fs';
import { posix } from 'node:path';

/** A code block or code span, which stays as it is, or a link to another file of the repository. */
const CODE_OR_LINK = /^```.*?^```|`[^`\n]*`|\[([^\]]+)\]\((?![a-z]+:|#)([^)]+)\)/gms;

/** Links lead to this version in the `repository` of package.json. If that is not set, only their text stays. */
export function copyMarkdown(source, target) {
  const { repository, version } = JSON.parse(readFileSync('package.json', 'utf8'));
  const site = repository?.url.replace(/^git\+|\.git$/g, '');
  const page = readFileSync(source, 'utf8').replace(CODE_OR_LINK, (match, text, href) => {
    if (href === undefined) return match;
    if (site === undefined) return text;
    return `[${text}](${site}/blob/v${version}/${posix.join(posix.dirname(source), href)})`;
  });
  writeFileSync(target, page);
}
