const COMMENT = /\/\/.*|\/\*[\s\S]*?\*\//;
const STRING = /'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\.|[^`\\])*`/;
/** An escape is one token, so that the end of `/a\//` begins no comment. */
const OTHER = /[\w$]+|\\.|=>|[^\s;]/;
const TOKEN = new RegExp(`${COMMENT.source}|(${STRING.source}|${OTHER.source})`, 'g');

/**
 * Splits source text into tokens, without what formatters and compilers change: white space, comments, semicolons,
 * trailing commas, the kind of quotes, and the parentheses around an arrow function's only parameter.
 */
export function sourceTokens(source: string): string[] {
  const tokens: string[] = [];
  for (const [, token] of source.matchAll(TOKEN)) {
    if (token === undefined) continue;
    if (/^[)\]}]/.test(token) && tokens.at(-1) === ',') tokens.pop();
    if (token === '=>' && tokens.at(-3) === '(' && tokens.at(-1) === ')')
      tokens.splice(-3, 3, tokens.at(-2)!);
    tokens.push(normalized(token));
  }
  return tokens;
}

function normalized(token: string): string {
  if (token.startsWith('`')) return token.replace(/(?<=\$\{)[^}]*/g, (code) => sourceTokens(code).join(' '));
  return token.startsWith('"') ? `'${token.slice(1, -1)}'` : token;
}
