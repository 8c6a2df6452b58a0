import { describe, expect, it } from 'vitest';
import type { Sample } from '../../bench/cpu-time.js';
import { FULL } from '../../bench/harness.js';
import { warmUpInSteps, warmUpTogether } from '../../bench/warm-up.js';

const RULE = FULL.comparison.steady;

/** A server that is busy on one core for a second in each step. Its cost depends on the calls that it has answered. */
function server(costUsAfter: (calls: number) => number): () => Promise<Sample> {
  let answered = 0;
  return async () => {
    const serversCpuUs = costUsAfter(answered);
    const calls = 1e6 / serversCpuUs;
    answered += calls;
    return { calls, perSecond: calls, serversCpuUs };
  };
}

const fallingTo10 = (calls: number) => Math.max(10, 50 - calls / 5000);

describe('a warm-up', () => {
  it('is short for a system that is level from the start', async () => {
    expect(
      await warmUpInSteps(
        server(() => 50),
        RULE,
      ),
    ).toMatchObject({ isLevel: true, durationMs: 4000, calls: 80_000 });
  });

  it('outlasts the plateau of a node that is still compiling', async () => {
    const { isLevel, costsUs } = await warmUpInSteps(
      server((calls) => (calls < 12_000 ? 1600 : 430)),
      RULE,
    );
    expect([isLevel, ...costsUs.slice(-4)]).toEqual([true, 430, 430, 430, 430]);
  });

  it('goes on past the minimum while the cost falls', async () => {
    const { isLevel, costsUs } = await warmUpInSteps(server(fallingTo10), RULE);
    expect([isLevel, costsUs.at(-1)]).toEqual([true, 10]);
  });

  it('needs fewer calls if they are costly', async () => {
    expect(
      await warmUpInSteps(
        server(() => 50_000),
        RULE,
      ),
    ).toMatchObject({ isLevel: true, calls: 600 });
  });

  it.each([
    ['falls', 0.9],
    ['rises', 1.1],
  ])('ends at its bound if the cost always %s, and says so', async (_, factor) => {
    let costUs = 100;
    const outcome = await warmUpInSteps(
      server(() => (costUs *= factor)),
      RULE,
    );
    expect(outcome.isLevel).toBe(false);
    expect(outcome.durationMs).toBeCloseTo(RULE.durationMsMax);
  });

  it('waits for the last of several systems', async () => {
    const systems = [server(() => 50), server(fallingTo10)];
    const outcomes = await warmUpTogether(() => Promise.all(systems.map((step) => step())), RULE);
    expect(outcomes.map(({ costsUs }) => costsUs.at(-1))).toEqual([50, 10]);
  });

  it('uses elapsed time where CPU time cannot be read', async () => {
    const step = server(fallingTo10);
    const { isLevel, costsUs } = await warmUpInSteps(
      async () => ({ ...(await step()), serversCpuUs: undefined }),
      RULE,
    );
    expect([isLevel, costsUs.at(-1)]).toEqual([true, 10]);
  });
});
