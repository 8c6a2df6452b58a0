const MS_BY_UNIT: Readonly<Record<string, number>> = {
  d: 86_400_000,
  h: 3_600_000,
  m: 60_000,
  s: 1000,
  ms: 1,
};
const DURATION = /^(\d+(?:\.\d+)?) ?(ms|s|m|h|d|)$/;

/**
 * Parses a duration such as `500ms`, `60s`, `1.5h` or `7d`, and rounds to whole milliseconds. A bare number means
 * milliseconds. Undefined for an invalid text.
 */
export function parseDurationMs(text: string): number | undefined {
  const match = DURATION.exec(text.trim());
  const durationMs = Math.round(Number(match?.[1]) * (MS_BY_UNIT[match?.[2] || 'ms'] ?? Number.NaN));
  return Number.isSafeInteger(durationMs) ? durationMs : undefined;
}

/** An age in the largest unit of which it has at least two: `90 s`, `26 h`, `3 d`. */
export function ageText(ageMs: number): string {
  const units = { d: 86_400_000, h: 3_600_000, min: 60_000 };
  const [unit, unitMs] = Object.entries(units).find(([, unitMs]) => ageMs >= 2 * unitMs) ?? ['s', 1000];
  return `${Math.floor(ageMs / unitMs)} ${unit}`;
}
