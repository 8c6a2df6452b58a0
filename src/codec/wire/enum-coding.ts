import { RingfoldError } from '../../core/errors.js';

/** A closed set of words, and their numbers on the wire. */
export interface EnumCoding<Word extends string> {
  toWire(word: Word): number;
  /** @throws for the number of a newer protocol, or for none */
  fromWire(number: number): Word;
}

/** Returns the coding of an enum in an answer. An unknown number is INTERNAL. */
export function enumCoding<Word extends string>(
  what: string,
  numbers: Readonly<Record<Word, number>>,
): EnumCoding<Word> {
  return codingOf(numbers, (number) => {
    const message = `the node answered with ${what} ${number}, which this client does not know; upgrade the client`;
    return new RingfoldError('INTERNAL', message);
  });
}

/** Returns the coding of an enum in a request. An unknown number is INVALID_ARGUMENT, with the given message. */
export function requestEnumCoding<Word extends string>(
  refusal: string,
  numbers: Readonly<Record<Word, number>>,
): EnumCoding<Word> {
  return codingOf(numbers, () => new RingfoldError('INVALID_ARGUMENT', refusal));
}

function codingOf<Word extends string>(
  numbers: Readonly<Record<Word, number>>,
  errorOf: (number: number) => RingfoldError,
): EnumCoding<Word> {
  const words = new Map(Object.entries<number>(numbers).map(([word, number]) => [number, word as Word]));
  return {
    toWire: (word) => numbers[word],
    fromWire(number) {
      const word = words.get(number);
      if (word === undefined) throw errorOf(number);
      return word;
    },
  };
}
