/** Finds the places where code can act differently below a feature level. */
import { tokensOf } from './source-tokens.js';

// The patterns match tokens that are joined by spaces.
const IMPORTED_TABLE = /FEATURE_LEVELS(?<=import \{[^}]*)(?! as)/g;
const REFUSING_FLAG = new RegExp(
  [
    String.raw`(?<=requireLevel \( )FEATURE_LEVELS \. \w+ ,`,
    String.raw`(?<=checkFeatureLevel \( [^,;]* , )FEATURE_LEVELS \. \w+ ,`,
    // An item of a call's `needs`.
    String.raw`(?<=level : )FEATURE_LEVELS \. \w+ , to :`,
  ].join('|'),
  'g',
);
const FLAG = /\bFEATURE_LEVELS \. (\w+)/g;

const LEVEL = String.raw`\b(?:level|\w*[fF]eatureLevel|FEATURE_LEVEL|PREVIOUS_LEVEL)\b`;
const OPERATOR = '(?:(?<!= )[<>](?: =)?(?! =)|[=!] = =)';
const LEFT_LEVEL = String.raw`${LEVEL}(?: \([^()]*\))?(?: \? \? \w+)?(?: \))*`;
const RIGHT_LEVEL = String.raw`(?:(?:\(|await|#|\w+(?: \(\s\))?(?: [?!])? \.) )*${LEVEL}`;
/** A level can also hide in a number, a constant, a table or a destructured flag. */
const UNNAMED_LEVEL = new RegExp(
  [
    String.raw`\bFEATURE_LEVELS\b(?! \.)`,
    `${LEFT_LEVEL} ${OPERATOR} (?!FEATURE_LEVELS|undefined)`,
    String.raw`(?<!FEATURE_LEVELS \. \w+ |undefined )${OPERATOR} ${RIGHT_LEVEL}`,
    String.raw`\bfromLevel : \d`,
  ].join('|'),
  'g',
);

/**
 * Returns a name for each use of a level, except in `requireLevel`, `checkFeatureLevel` and `needs`, which refuse. The
 * name is the flag's, or else `fileName`.
 */
export function levelUses(fileName: string, source: string): string[] {
  if (!/[fF]eatureLevel|(FEATURE|PREVIOUS)_LEVEL|(from|require)Level/.test(source)) return [];
  // Reading only these paragraphs keeps the test quick.
  const paragraphs = source.split('\n\n').filter((paragraph) => /level/i.test(paragraph));
  const code = tokensOf(paragraphs.join('\n'))
    .map(({ kind, text }) => (kind === 'string' ? "''" : text))
    .join(' ')
    .replace(IMPORTED_TABLE, '')
    .replace(REFUSING_FLAG, '');
  const flags = [...code.matchAll(FLAG)].map(([, flag]) => flag!);
  return [...flags, ...[...code.matchAll(UNNAMED_LEVEL)].map(() => fileName)];
}
