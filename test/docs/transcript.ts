import { spawnSync } from 'node:child_process';
import type { CodeBlock } from './markdown.js';

export interface Exchange {
  command: string;
  /** The output that the page shows. */
  shown: string;
  line: number;
}

/**
 * Splits a `console` block into commands and their output. A command continues where bash would ask for more.
 * A block that begins with output has no commands.
 */
export function exchangesOf({ text, line }: CodeBlock): Exchange[] {
  const exchanges: Exchange[] = [];
  let isOpen = false;
  for (const [index, content] of text.trimEnd().split('\n').entries()) {
    const last = exchanges.at(-1);
    if (isOpen) last!.command += `\n${content}`;
    else if (content.startsWith('$ '))
      exchanges.push({ command: content.slice(2), shown: '', line: line + index });
    else {
      if (last === undefined) return [];
      last.shown += `${content}\n`;
      continue;
    }
    isOpen = isIncomplete(exchanges.at(-1)!.command);
  }
  return exchanges;
}

/** Splits an `sh` block into commands. Within a script, bash would ignore a failure on the left of `&&`. */
export function commandsOf({ text, line }: CodeBlock): Omit<Exchange, 'shown'>[] {
  const commands: Omit<Exchange, 'shown'>[] = [];
  for (const [index, content] of text.trimEnd().split('\n').entries()) {
    const last = commands.at(-1);
    if (last !== undefined && isIncomplete(last.command)) last.command += `\n${content}`;
    else commands.push({ command: content, line: line + index });
  }
  return commands;
}

function isIncomplete(command: string): boolean {
  return command.endsWith('\\') || spawnSync('bash', ['-n', '-c', command]).stderr.length > 0;
}

/** UUIDs, times and durations differ from run to run. */
const VARYING = [
  /\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/g,
  /\b\d{4}-\d\d-\d\d[T ]\d\d[:-]\d\d[:-]\d\d(?:\.\d+)?Z?|\b\d\d:\d\d:\d\d(?:\.\d+)?\b|\b1\d{12}\b/g,
  /\b\d+(?:\.\d+)? ?(?:µs|ms|s|seconds?)\b/g,
];

/** A command prints such a line only if it runs for several seconds, as on a busy machine. */
const PROGRESS_LINE = /^(?:[a-z]+ \d+%|rehearse) {2}.*\n/gm;

/** Whether the output is what the page shows. `…` matches anything, and the amount of white space does not count. */
export function matchesShown(shown: string, output: string): boolean {
  const parts = normalized(shown)
    .split(/ ?… ?/)
    .map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`).test(normalized(output.replace(PROGRESS_LINE, '')));
}

function normalized(text: string): string {
  const masked = VARYING.reduce(
    (result, pattern, kind) => result.replace(pattern, `<varying ${kind}>`),
    text,
  );
  return masked.replace(/\s+/g, ' ').trim();
}
