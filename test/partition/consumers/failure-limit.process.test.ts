import { expect, it } from 'vitest';
import { FEW_TRACKED_STREAMS } from '../../mutants/few-tracked-streams.js';
import { errorsOf } from '../../mutants/mutated-run.js';
import { isThorough } from '../../support/thorough.js';

// The real limit takes minutes to reach, so only a thorough run keeps it.
if (isThorough) await import('./at-failure-limit.js');
else {
  it('failures beyond a lowered limit hold up the position, and lose no event', async () => {
    const errors = await errorsOf(['test/partition/consumers/at-failure-limit.ts'], [FEW_TRACKED_STREAMS]);
    expect(errors).toEqual([]);
  });
}
