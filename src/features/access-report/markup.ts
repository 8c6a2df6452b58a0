/** Builds HTML in which every inserted string is text. */
import { printableLines } from '../../lib/text/printable.js';

export interface Markup {
  readonly text: string;
}

export type Content = string | Markup | readonly Content[];

export function html(parts: TemplateStringsArray, ...contents: readonly Content[]): Markup {
  return { text: parts.map((part, at) => part + textOf(contents[at] ?? '')).join('') };
}

function textOf(content: Content): string {
  if (typeof content !== 'string') return 'text' in content ? content.text : content.map(textOf).join('');
  return printableLines(content.toWellFormed().replaceAll('\r\n', '\n')).replace(
    /[&<>"']/g,
    (sign) => `&#${sign.charCodeAt(0)};`,
  );
}

export const NONE = html`<p class="muted">None.</p>`;
export const UNREADABLE = html`<p class="warning">This part could not be read.</p>`;

/** Yields a row at a time, so that the caller can pause or stop. @param items undefined if they could not be read */
export function* table<Item>(
  heads: readonly string[],
  items: readonly Item[] | undefined,
  cellsOf: (item: Item) => readonly Content[],
): Iterable<Markup> {
  if (items === undefined) yield UNREADABLE;
  else if (items.length === 0) yield NONE;
  else {
    yield html`<table><thead><tr>${heads.map((head) => html`<th>${head}</th>`)}</tr></thead><tbody>`;
    for (const item of items) yield html`<tr>${cellsOf(item).map((cell) => html`<td>${cell}</td>`)}</tr>`;
    yield html`</tbody></table>`;
  }
}
