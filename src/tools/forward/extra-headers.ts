import { RingfoldError } from '../../core/errors.js';

/** Matches a header line as in RFC 9110, section 5, but only with a value in ASCII. */
const HEADER = /^([\w!#$%&'*+.^`|~-]+):[ \t]*([!-~][\t -~]*)$/;
/**
 * Headers that the user cannot set. The signature or the framing of a request depends on these. Through a proxy, `Host`
 * would replace the URL's host.
 */
const OWN_NAMES =
  /^(webhook-(id|timestamp|signature)|content-(length|encoding)|host|transfer-encoding|connection|upgrade|expect|trailer)$/;

/**
 * Parses `RINGFOLD_WEBHOOK_HEADERS`, which has one `Name: value` on each line. Returns the names in lower case.
 * @throws INVALID_ARGUMENT, without the line, which may be secret
 */
export function parseExtraHeaders(text = ''): Record<string, string> {
  const headers = new Map<string, string>();
  for (const [at, line] of text.split('\n').entries()) {
    if (line.trim() === '') continue;
    const invalid = (problem: string) =>
      new RingfoldError('INVALID_ARGUMENT', `line ${at + 1} of RINGFOLD_WEBHOOK_HEADERS ${problem}`);
    const [, given, value] = HEADER.exec(line.trim()) ?? [];
    if (given === undefined || value === undefined)
      throw invalid("must be like 'Authorization: Bearer TOKEN', in ASCII");
    const name = given.toLowerCase();
    if (OWN_NAMES.test(name)) throw invalid(`sets '${name}', which only Ringfold can set; delete that line`);
    if (headers.has(name)) throw invalid(`repeats '${name}'; give each header once`);
    headers.set(name, value);
  }
  return Object.fromEntries(headers);
}
