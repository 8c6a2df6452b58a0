import { TABLE_NAMES, type TableName } from './tables.js';

/** Line comments, starts of block comments, quoted texts and names, words, and single characters. An unfinished one extends to the end. */
const TOKEN =
  /--[^\n\r]*|\/\*|[eE]'(?:[^'\\]|\\[\s\S]|'')*'?|'[^']*'?|"[^"]*"?|\$([a-zA-Z_\x80-\uffff][\w\x80-\uffff]*|)\$[\s\S]*?(?:\$\1\$|$)|\w[\w$]*|\S/g;

export interface Script {
  /** Without their semicolons. */
  readonly statements: readonly string[];
  /** The last statement has its semicolon, and no comment is open. */
  readonly isTerminated: boolean;
}

export function splitSqlStatements(text: string): Script {
  const statements: string[] = [];
  let start: number | undefined;
  const tokens = new RegExp(TOKEN);
  for (let match = tokens.exec(text); match !== null; match = tokens.exec(text)) {
    const { 0: token, index } = match;
    if (token.startsWith('--')) continue;
    if (token === '/*') {
      const end = endOfComment(text, index);
      // Pass an unfinished comment on to DuckDB, which reports it. It may have swallowed statements.
      if (end === undefined) start ??= index;
      tokens.lastIndex = end ?? text.length;
    } else if (token !== ';') start ??= index;
    else if (start !== undefined) {
      statements.push(text.slice(start, index));
      start = undefined;
    }
  }
  if (start !== undefined) statements.push(text.slice(start));
  return { statements, isTerminated: start === undefined };
}

/** Block comments nest. Returns undefined for an unfinished one. */
function endOfComment(text: string, start: number): number | undefined {
  let depth = 0;
  for (const { 0: mark, index } of text.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += mark === '/*' ? 1 : -1;
    if (depth === 0) return start + index + mark.length;
  }
  return undefined;
}

const SETTING = /^(set|reset|pragma)\b/i;
const MEMORY_LIMIT = /^\w+\s+(global\s+)?"?(memory_limit|max_memory)\b/i;

/** Returns the statements that change the memory limit, among the settings that a query begins with. */
export function leadingMemoryLimits(statements: readonly string[]): string[] {
  const end = statements.findIndex((statement) => !SETTING.test(statement));
  return statements.slice(0, end === -1 ? undefined : end).filter((setting) => MEMORY_LIMIT.test(setting));
}

/** These functions take the name of a table from an expression. */
const COMPUTED_NAMES = /\b(query|query_table|json_execute_serialized_sql)\b"?\s*\(/i;

/** The tables whose names occur in the text, also as a column's name or in a comment. */
export function tablesNamedIn(text: string): TableName[] {
  const words = new Set(text.toLowerCase().match(/\w+/g));
  return TABLE_NAMES.filter((name) => words.has(name));
}

/**
 * Returns the tables that a query may need. Errs towards too many, because a table that is not loaded would look empty.
 * DuckDB's own list omits tables of some joins.
 */
export function tablesToLoadFor(text: string): readonly TableName[] {
  return COMPUTED_NAMES.test(text) ? TABLE_NAMES : tablesNamedIn(text);
}

export function quoted(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
