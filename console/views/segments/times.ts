/** The times that a condition has as text: `2026-11-27`, `today+7d`, `now-12h`. */
import { counted, rawText, timeText } from '../../format.js';

export const TIME_UNITS: Record<string, string> = {
  d: 'day',
  h: 'hour',
  m: 'minute',
  s: 'second',
  ms: 'millisecond',
};
export const NAMED_TIMES = ['today', 'yesterday', 'tomorrow', 'now'];
const OFFSET_WORDS: Record<string, string> = {
  'today-': 'ago',
  'today+': 'from today',
  'now-': 'before now',
  'now+': 'from now',
};
const DATE = /^\d{4}-\d\d-\d\d$/;
export const ISO_TIME = /^\d{4}-\d\d-\d\d($|[T ]\d\d:)/;
export const DURATION = /^\d+[dhms]$/;

/** The comparisons for a span of time, in which `#` stands for its length. */
export const SPANS = {
  last: { gte: 'now-#', lte: 'now' },
  next: { gte: 'now', lte: 'now+#' },
  ago: { lt: 'now-#' },
  ahead: { gt: 'now+#' },
};
export type Span = keyof typeof SPANS;

export function isSpan(operator: string): operator is Span {
  return operator in SPANS;
}

export function spanComparison(span: Span, duration: string): [operator: string, time: string][] {
  return Object.entries(SPANS[span]).map(([operator, time]) => [operator, time.replace('#', duration)]);
}

/** Finds a span among the operators of a comparison. */
export function spanIn(comparison: Readonly<Record<string, unknown>>): [Span, duration: string] | undefined {
  const durations = Object.values(comparison).map((time) => rawText(time).slice('now-'.length));
  for (const duration of durations.filter((text) => DURATION.test(text)))
    for (const span of Object.keys(SPANS) as Span[])
      if (spanComparison(span, duration).every(([operator, time]) => comparison[operator] === time))
        return [span, duration];
  return undefined;
}

/** Splits `today+7d` into `today+#d` and `7`. The number may be half typed. */
export function offsetIn(text: string): { form: string; count: string } | undefined {
  const [, start, count, unit] = /^((?:today|now)[+-])(.*)([dhms])$/.exec(text) ?? [];
  return count === undefined ? undefined : { form: `${start}#${unit}`, count };
}

/** Whether the builder has fields for this time. Others, such as a month, are typed. */
export function isOfferedTime(text: string): boolean {
  if (DATE.test(text)) return new Date(text).toJSON()?.startsWith(text) ?? false;
  return NAMED_TIMES.includes(text) || /^\d+$/.test(offsetIn(text)?.count ?? '');
}

/** `30 days` for `30d`, and `days` for `#d`. */
export function durationWords(duration: string): string {
  const [count, unit] = [duration.slice(0, -1), TIME_UNITS[duration.at(-1)!]!];
  return count === '#' ? `${unit}s` : counted(Number(count), unit);
}

/** Undefined if the text is not a time. */
export function timeWords(text: string): string | undefined {
  if (NAMED_TIMES.includes(text)) return text;
  const [, start, duration] = /^(today[+-]|now[+-])((?:\d+|#)[dhms])$/.exec(text) ?? [];
  if (duration) return `${durationWords(duration)} ${OFFSET_WORDS[start!]}`;
  if (!ISO_TIME.test(text) || Number.isNaN(Date.parse(text))) return undefined;
  if (!DATE.test(text)) return text.endsWith('Z') ? timeText(text) : text;
  return `${new Date(text).toLocaleDateString(undefined, { dateStyle: 'medium', timeZone: 'UTC' })} (UTC)`;
}
