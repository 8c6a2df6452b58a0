/** Finds traits that look like an opt-out. A trait changes no consent, so its sender must be warned. */
import { jsonPath } from '../../lib/json/json-path.js';
import { shorten } from '../../lib/text/shorten.js';
import { type Fields, isFields, type Message } from './message.js';
import { optOutIgnored, type Warning } from './warnings.js';

/** These patterns are matched against a trait's path in lower case, without separators. */
const REFUSING_NAME =
  /unsub(?!scriber|mit|st)|opt(?:ed)?out|optsout|donot(?:e?mail|contact|call|text|sms|market|send|disturb)|no(?:e?mails?|marketing|newsletters?)$|(?:e?mail|sms)(?:suppressed|blacklisted|blocklisted)|consent(?:withdrawn|revoked)/;
const AGREEING_NAME =
  /subscribed?(?:to|$)|opt(?:ed)?in(?!g)|consent|newsletter|marketing|(?:accepts?|allows?|can|receives?)(?:e?mail|sms)|e?mailable|e?mailsubscri/;
const REFUSING_VALUE = /^(?:unsub(?:scribed?)?|opt(?:ed)?[ _-]?out)$/i;
/** A date says when the person has opted out. */
const YES = /^(?:true|yes|y|1|\d{4}-\d\d-\d\d.*|\d{10,13})$/i;
const NO = /^(?:false|no|n|0|denied|declined|revoked|withdrawn|not[ _-]?subscribed)$/i;
/** Levels of nested traits that are searched. */
const DEPTH_MAX = 3;
/** Longer names and values are prose or ids. */
const TEXT_LENGTH_MAX = 80;

export function optOutWarnings({ type, data }: Message): Warning[] {
  const trait = type === 'identify' ? optOutIn(data) : undefined;
  return trait === undefined ? [] : [optOutIgnored(trait)];
}

/** Returns the path of the first trait that looks like an opt-out. */
function optOutIn(traits: Fields, parents: readonly string[] = []): string | undefined {
  for (const [name, value] of Object.entries(traits)) {
    if (name.length > TEXT_LENGTH_MAX) continue;
    const path = [...parents, name];
    if (isOptOut(path, value)) return shorten(jsonPath(path), TEXT_LENGTH_MAX);
    const nested = isFields(value) && path.length < DEPTH_MAX ? optOutIn(value, path) : undefined;
    if (nested !== undefined) return nested;
  }
  return undefined;
}

function isOptOut(path: readonly string[], value: unknown): boolean {
  const text = typeof value === 'object' ? '' : String(value).trim();
  if (text.length > TEXT_LENGTH_MAX) return false;
  if (REFUSING_VALUE.test(text)) return true;
  const isYes = YES.test(text);
  if (!isYes && !NO.test(text)) return false;
  const name = path
    .join('')
    .toLowerCase()
    .replace(/[^a-z]/g, '');
  return REFUSING_NAME.test(name) ? isYes : !isYes && AGREEING_NAME.test(name);
}
