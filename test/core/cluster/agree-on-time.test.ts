import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { agreeOnTime } from '../../../src/core/cluster/agree-on-time.js';

const DAY = 86_400_000;

/** Each of the others is an offset to this node's clock, silent, or of an earlier release. */
type Other = number | 'silent';

function verdictOf(others: readonly Other[], correctionMs = 0) {
  const countOf = (kind: Other) => others.filter((other) => other === kind).length;
  const offsetsMs = others.filter((other) => typeof other === 'number');
  return agreeOnTime({ offsetsMs, silentCount: countOf('silent') }, correctionMs);
}

it.each<
  [name: string, others: Other[], before: number, correctionMs: number, aheadMs: number, isFinal: boolean]
>([
  ['a lone node', [], 0, 0, 0, true],
  ['equal clocks', [0, 0], 0, 0, 0, true],
  ['a clock that is ahead', [-DAY, -DAY], 0, -DAY, DAY, true],
  ['a clock that is behind', [DAY, DAY + 20], 0, DAY, -DAY, true],
  ['a clock that is just within the limit', [60_000, 60_000], 0, 0, -60_000, true],
  ['a clock that is just past it', [60_001, 60_001], 0, 60_001, -60_001, true],
  ['a right clock beside a wrong one', [0, DAY], 0, 0, 0, true],
  ['a right clock beside a wrong one and a silent node', [DAY, 'silent'], 0, 0, 0, false],
  ['a right clock beside a slow one and a silent node', [-10_000, 'silent'], 0, 0, 0, true],
  ['three clocks that all differ', [DAY, 2 * DAY], 0, 0, -DAY, true],
  ['two nodes', [DAY], 0, 0, -DAY, true],
  ['two against two', [0, DAY, DAY], 0, 0, -DAY, true],
  ['three against two', [0, DAY, DAY, DAY], 0, DAY, -DAY, true],
  ['two of five', [DAY, DAY, 'silent', 'silent'], 0, 0, 0, false],
  ['a corrected node that is cut off', ['silent', 'silent'], DAY, DAY, -DAY, false],
  ['a corrected node that one other supports', [DAY], DAY, DAY, -DAY, true],
  ['a corrected node that nobody supports', [2 * DAY, 3 * DAY], DAY, 0, -2 * DAY, true],
  ['a corrected node that is left alone', [], DAY, 0, 0, true],
  ['a corrected clock that has come nearer', [30_000, 30_000], DAY, 30_000, -30_000, true],
  ['a corrected clock that is right again', [0, 'silent'], DAY, 0, 0, true],
])('%s', (_name, others, before, correctionMs, aheadMs, isFinal) => {
  expect(verdictOf(others, before)).toEqual({ correctionMs, aheadMs, isFinal });
});

it('gives every node the time of a majority with right clocks, whatever the others show', async () => {
  const wrong = fc.array(fc.integer({ min: -400 * DAY, max: 400 * DAY }), { maxLength: 3 });
  await fc.assert(
    fc.property(wrong, (wrongMs) => {
      const clocksMs = [...wrongMs, ...wrongMs.map(() => 0), 0];
      for (const [own, ownMs] of clocksMs.entries()) {
        const { correctionMs } = verdictOf(clocksMs.toSpliced(own, 1).map((otherMs) => otherMs - ownMs));
        expect(ownMs + correctionMs).toBe(Math.abs(ownMs) > 60_000 ? 0 : ownMs);
      }
    }),
  );
});
