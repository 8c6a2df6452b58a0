const HOUR_MS = 3_600_000;
/**
 * A day is longer than any UTC offset. Probing a day before and after a local time therefore finds the offsets on both
 * sides of a clock change.
 */
const DAY_MS = 24 * HOUR_MS;

export interface TimeZone {
  readonly name: string;
  /**
   * Returns the instants at which the zone's clocks show this time. Clocks skip an hour in spring and show one twice in
   * autumn, so there may be none, one or two.
   *
   * @param clockMs what the clocks show, in milliseconds since they showed 1970
   * @returns milliseconds since 1970 UTC, earliest first
   */
  instantsAt(clockMs: number): number[];
}

const OFFSET = /^([+-])([01]\d|2[0-3])(?::?([0-5]\d))?$/;

/** Milliseconds east of UTC: `+02:00`, `+0200` or `+02`; undefined for other texts. */
export function offsetMs(text: string): number | undefined {
  const parts = OFFSET.exec(text);
  if (parts === null) return undefined;
  const [, sign, hours, minutes = 0] = parts;
  const sizeMs = (Number(hours) * 60 + Number(minutes)) * 60_000;
  return sign === '-' ? -sizeMs : sizeMs;
}

/**
 * Accepts an IANA name such as `Europe/Berlin`, `UTC`, or an offset such as `+02:00`. It refuses abbreviations: CST is
 * a time of China, of Cuba and of Chicago.
 *
 * @returns undefined when there is no such zone
 */
export function timeZone(name: string): TimeZone | undefined {
  const fixedMs = /^(?:UTC|GMT|Z)$/i.test(name) ? 0 : offsetMs(name);
  if (fixedMs !== undefined) return { name, instantsAt: (clockMs) => [clockMs - fixedMs] };
  const format = name.includes('/') ? offsetFormat(name) : undefined;
  return format && { name, instantsAt: (clockMs) => instantsIn(format, clockMs) };
}

/** Returns a zone's offset at each instant, in milliseconds east of UTC. It accepts every name that ICU knows. */
export function zoneOffsets(name: string): ((instantMs: number) => number) | undefined {
  const format = offsetFormat(name);
  return format && ((instantMs) => offsetAt(format, instantMs));
}

function offsetFormat(timeZone: string): Intl.DateTimeFormat | undefined {
  try {
    return new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  } catch {
    return undefined;
  }
}

function instantsIn(format: Intl.DateTimeFormat, clockMs: number): number[] {
  const offsets = new Set([offsetAt(format, clockMs - DAY_MS), offsetAt(format, clockMs + DAY_MS)]);
  return [...offsets]
    .filter((offset) => offsetAt(format, clockMs - offset) === offset)
    .map((offset) => clockMs - offset)
    .sort((a, b) => a - b);
}

function offsetAt(format: Intl.DateTimeFormat, instantMs: number): number {
  const parts = /GMT([+-]\d\d:\d\d)(?::(\d\d))?$/.exec(format.format(instantMs));
  // Without an offset it is GMT itself.
  if (parts === null) return 0;
  const [, minutes = '', seconds = 0] = parts;
  // Before time zones, towns used their solar time, so old offsets have seconds.
  return offsetMs(minutes)! + (minutes.startsWith('-') ? -1000 : 1000) * Number(seconds);
}
