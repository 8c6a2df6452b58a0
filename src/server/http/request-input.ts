/** Reads and checks what a request carries. No message repeats a part of the query, where a token may stand by mistake. */

import type { IncomingMessage } from 'node:http';
import type { z } from 'zod';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { checkInputDepth, parseExactJson } from '../../lib/json/exact-json.js';
import { jsonPath } from '../../lib/json/json-path.js';
import { shorten } from '../../lib/text/shorten.js';
import { similarName } from '../../lib/text/similar-name.js';
import { SMALL_BYTES } from '../memory-budget.js';
import type { HttpRequest } from './http-request.js';
import type { Operation } from './operation.js';
import { HttpRefusal } from './problem.js';

const REASON_LENGTH_MAX = 300;
const BRACE = 0x7b;
const BRACKET = 0x5b;
const CONTAINER_BYTES = 64;
const strictUtf8 = new TextDecoder('utf-8', { fatal: true });

export function invalid(message: string): RingfoldError {
  return new RingfoldError('INVALID_ARGUMENT', message);
}

export function badEncoding(): RingfoldError {
  return invalid('the URL is not percent-encoded UTF-8; write a percent sign as %25');
}

export function notJson(): HttpRefusal {
  return new HttpRefusal(415, 'send the body uncompressed, with "Content-Type: application/json"');
}

/** Unknown parameters are refused: a misspelt `aggregate` would otherwise remove the whole customer. */
export function readParameters(
  operation: Operation,
  url: string,
  inPath: Record<string, string>,
): Record<string, unknown> {
  const { parameterSchemas } = operation;
  const given: Record<string, unknown> = {};
  const texts = queryOf(url);
  const add = (name: string, text: string) => {
    const schema = parameterSchemas.get(name);
    if (schema === undefined) {
      const known = [...parameterSchemas.keys()].filter((one) => !(one in inPath));
      const meant = similarName(name, known);
      const hint = meant === undefined ? `it takes ${known.join(', ')}` : `did you mean ${meant}?`;
      throw invalid(`the query has an unknown parameter; ${hint}`);
    }
    if (schema.type === 'array') {
      given[name] ??= [];
      (given[name] as unknown[]).push(typed(text, Object(schema.items).type));
    } else if (name in given) throw invalid(`the parameter ${name} is given twice`);
    else given[name] = typed(text, schema.type);
  };
  for (const name of operation.pathParameters) add(name, inPath[name]!);
  for (let at = 0; at < texts.length; at += 2) add(texts[at]!, texts[at + 1]!);
  for (const name of operation.requiredParameters)
    if (!(name in given))
      throw invalid(`the query lacks the parameter "${name}". ${parameterSchemas.get(name)!.description}`);
  return checked(operation.compiledParameters(), given, 'the parameter');
}

/** Returns names and values in turn. `URLSearchParams` would silently replace invalid sequences. */
function queryOf(url: string): string[] {
  const texts: string[] = [];
  let start = url.indexOf('?') + 1;
  if (start === 0) return texts;
  // A caller may have joined the path to a query that has its own question mark.
  if (url[start] === '?') start++;
  while (start < url.length) {
    const next = url.indexOf('&', start);
    const pair = url.slice(start, next === -1 ? url.length : next);
    const equals = pair.indexOf('=');
    if (equals !== -1) texts.push(decoded(pair.slice(0, equals)), decoded(pair.slice(equals + 1)));
    else if (pair !== '') texts.push(decoded(pair), '');
    start += pair.length + 1;
  }
  return texts;
}

function decoded(text: string): string {
  if (!/[%+]/.test(text)) return text;
  try {
    return decodeURIComponent(text.replaceAll('+', ' '));
  } catch {
    throw badEncoding();
  }
}

function typed(text: string, type: unknown): unknown {
  if (type === 'integer' && /^-?\d+$/.test(text)) return Number(text);
  if (type === 'boolean' && /^(true|false|)$/i.test(text)) return text.toLowerCase() !== 'false';
  return text;
}

function checked<Value>(schema: z.ZodType<Value>, value: unknown, what: string): Value {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  const { path, message } = mostSpecific(result.error.issues[0]!);
  if (path.length > 0 && message.endsWith('received undefined'))
    throw invalid(`${what} lacks "${jsonPath(path)}"`);
  const place = path.length === 0 ? what : `${what} "${jsonPath(path)}"`;
  throw invalid(shorten(`${place} is wrong: ${message.replace('Invalid input: ', '')}`, REASON_LENGTH_MAX));
}

/** For a union, returns the issue of the alternative that has the value's type. */
function mostSpecific(issue: z.core.$ZodIssue): { path: PropertyKey[]; message: string } {
  if (issue.code !== 'invalid_union') return issue;
  const issues = issue.errors.flat();
  const meant = issues.find(({ code, path }) => code !== 'invalid_type' || path.length > 0) ?? issues[0]!;
  return { path: [...issue.path, ...meant.path], message: meant.message };
}

/**
 * @param checkCounts refuses long lists before the schema runs, because the schema makes an error object for each wrong
 * item of a list
 * @throws INVALID_ARGUMENT also for numbers that would be rounded
 */
export function readJson<Value>(
  schema: z.ZodType<Value>,
  source: string | Uint8Array,
  what: string,
  checkCounts?: (value: unknown) => void,
): Value {
  let value: unknown;
  try {
    const text = typeof source === 'string' ? source : strictUtf8.decode(source);
    checkInputDepth(text);
    value = parseExactJson(text);
  } catch (thrown) {
    throw invalid(shorten(`${what} cannot be read as JSON: ${(thrown as Error).message}`, REASON_LENGTH_MAX));
  }
  checkCounts?.(value);
  return checked(schema, value, what);
}

export function hasBody({ headers }: IncomingMessage): boolean {
  return headers['transfer-encoding'] !== undefined || Number(headers['content-length']) > 0;
}

/**
 * Receives a body, within the size limit and the node's memory budget.
 * @throws REQUEST_TOO_LARGE, RESOURCE_EXHAUSTED, CANCELLED, 415
 */
export function readBody(request: HttpRequest): Promise<Buffer> {
  const { 'content-type': type = '', 'content-encoding': encoding = 'identity' } = request.incoming.headers;
  // A form on a foreign page cannot send `application/json`, so requiring it keeps such forms out.
  if (!/^application\/json\s*(;|$)/i.test(type) || encoding !== 'identity') throw notJson();
  return request.receiveBody(LIMITS.requestBytesMax);
}

/** Estimates what a body takes once it is parsed. `[{},{},…]` grows twenty times. */
export function parsedSizeBytes(body: Buffer): number {
  let containers = 0;
  // An iterator would take ten times as long until the loop is compiled.
  if (body.length > SMALL_BYTES)
    for (let at = 0; at < body.length; at++) if (body[at] === BRACE || body[at] === BRACKET) containers++;
  return 2 * body.length + CONTAINER_BYTES * containers;
}
