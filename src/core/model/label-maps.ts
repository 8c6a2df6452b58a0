/** Ignores inherited properties: labels are free text, and `constructor` is a valid one. */
export function ownField<Value>(byLabel: Readonly<Record<string, Value>>, label: string): Value | undefined {
  return Object.hasOwn(byLabel, label) ? byLabel[label] : undefined;
}

/** Drops the oldest entry if there are more than `countMax`. */
export function withoutOldest<Value>(
  byLabel: Readonly<Record<string, Value>>,
  countMax: number,
  atMsOf: (value: Value) => number,
): Readonly<Record<string, Value>> {
  const labels = Object.keys(byLabel);
  if (labels.length <= countMax) return byLabel;
  const atMs = (label: string) => atMsOf(byLabel[label]!);
  const oldest = labels.reduce((one, other) => (atMs(other) < atMs(one) ? other : one));
  const { [oldest]: _, ...others } = byLabel;
  return others;
}
