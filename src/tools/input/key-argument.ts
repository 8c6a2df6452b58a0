import { type Command, Option } from 'commander';
import type { KeyRange } from '../../client/query-types.js';
import { RingfoldError } from '../../core/errors.js';
import type { Key } from '../../core/model/view-types.js';
import {
  checkInputDepth,
  InexactJsonError,
  isExactNumber,
  parseExactJson,
} from '../../lib/json/exact-json.js';
import { parseCount } from './arguments.js';

/** Which keys of an index or projection a command shows. */
export interface KeysCommandOptions {
  prefix?: string;
  from?: string;
  to?: string;
  descending?: boolean;
  limit?: number;
  csv?: boolean;
}

export function addKeyOptions(command: Command): Command {
  return command
    .option('--prefix <text>', 'keys that begin with this text, or with these list items')
    .option('--from <key>', 'first key of the range')
    .option('--to <key>', 'end of the range; this key is not included')
    .option('--descending', 'highest key first');
}

export function addListOptions(command: Command): Command {
  return command
    .option('--limit <count>', 'maximum number of rows', parseCount)
    .addOption(new Option('--csv', 'print CSV with a header').conflicts('json'));
}

/**
 * Returns each possible meaning of the arguments. Most keys are strings, but some definitions use numbers, and a
 * command line does not distinguish the two. A list is written as JSON.
 *
 * @throws INVALID_ARGUMENT if both a key and a range are given
 */
export function keysMeant(
  key: string | undefined,
  { prefix, from, to }: KeysCommandOptions,
): (Key | KeyRange)[] {
  if (key !== undefined && [prefix, from, to].some((word) => word !== undefined)) {
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      'give a key or a range: --prefix, --from and --to are without a key',
    );
  }
  const read = (parse: (word: string) => Key): Key | KeyRange => {
    const part = (word: string | undefined) => (word === undefined ? undefined : parse(word));
    return part(key) ?? { prefix: part(prefix), from: part(from), to: part(to) };
  };
  const words = [key, from, to].filter((word) => word !== undefined);
  const areNumbers = prefix === undefined && words.length > 0 && words.every(isNumber);
  if (!areNumbers) return [read(textOrList)];
  // Strings sort after numbers, so a range of numbers ends before the first string.
  return [
    read(textOrList),
    key === undefined && to === undefined ? { from: Number(from), to: '' } : read(Number),
  ];
}

function isNumber(word: string): boolean {
  return word.trim() !== '' && Number.isFinite(Number(word)) && !isRounded(word);
}

/** Whether an integer would lose digits as a number. A long id would then match a neighbouring one. */
function isRounded(word: string): boolean {
  return /^-?[1-9]\d*$/.test(word) && !isExactNumber(word);
}

function textOrList(word: string): Key {
  if (!word.startsWith('[')) return word;
  try {
    checkInputDepth(word);
    return parseExactJson(word) as Key;
  } catch (thrown) {
    if (thrown instanceof InexactJsonError)
      throw new RingfoldError('INVALID_ARGUMENT', `the key cannot be searched for: ${thrown.message}`);
    return word;
  }
}
