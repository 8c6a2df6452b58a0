import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { checkInputDepth, InexactJsonError, parseExactJson } from '../../lib/json/exact-json.js';
import { shorten } from '../../lib/text/shorten.js';
import type { InputStream } from '../terminal/terminal.js';
import { readAll } from './stdin.js';
import { readTextFile } from './text-file.js';

/**
 * Refuses the replacement character that Node.js puts in place of invalid UTF-8. Otherwise Jörg and Järg, typed in
 * Latin-1, would be the same name.
 * @throws INVALID_ARGUMENT
 */
export function checkArgumentText(argument: string, name: string): void {
  if (!argument.includes('\ufffd')) return;
  const message = `${name} is not UTF-8: ${shorten(argument, 60)}\nSet the terminal to UTF-8, or use a file`;
  throw new RingfoldError('INVALID_ARGUMENT', message);
}

/**
 * Reads JSON from the command line: the text itself, `@file`, or `-` for the standard input.
 * @param name names the argument in errors
 * @throws INVALID_ARGUMENT, REQUEST_TOO_LARGE, INVALID_EVENT if parsing would lose data, such as digits of a long
 * number
 */
export async function readJsonArgument(argument: string, name: string, stdin: InputStream): Promise<unknown> {
  if (argument === '-') return parseJson(await readAll(stdin, LIMITS.requestBytesMax), `${name} from stdin`);
  if (argument.startsWith('@')) {
    const path = argument.slice(1);
    return parseJson(await readTextFile(path, LIMITS.requestBytesMax), `${name} in ${path}`);
  }
  checkArgumentText(argument, name);
  return parseJson(argument, name, `In a shell, quote it: '{"key":"value"}'`);
}

/** @param advice the second line of the error; default: the parser's own message */
function parseJson(text: string, what: string, advice?: string): unknown {
  try {
    checkInputDepth(text);
    return parseExactJson(text);
  } catch (error) {
    if (error instanceof InexactJsonError) {
      throw new RingfoldError('INVALID_EVENT', `${what}: ${error.message}`, { cause: error });
    }
    const seen = shorten(text.trim(), 60);
    const message = `${what} is not JSON: ${seen === '' ? 'it is empty' : seen}\n${advice ?? (error as Error).message}`;
    throw new RingfoldError('INVALID_ARGUMENT', message, { cause: error });
  }
}
