import { expect, it } from 'vitest';
import { NO_DESTINATION } from '../../../src/core/shop/destination-choices.js';
import { choicesOfBatch } from '../../../src/features/tracking/message-choices.js';
import { TRACKING_LIMITS } from '../../../src/features/write-keys/tracking-limits.js';

it("allows no destination once the copies of a batch's integrations exceed their limit", () => {
  const body = { integrations: { ['n'.repeat(4000)]: true } };
  const messagesMax = Math.floor(TRACKING_LIMITS.sharedChoicesBytesMax / JSON.stringify(body).length);
  expect(choicesOfBatch(body, messagesMax)).toEqual({ choices: body, faults: [] });
  expect(choicesOfBatch(body, messagesMax + 1)).toEqual({
    choices: NO_DESTINATION,
    faults: [expect.stringContaining('allow no destination')],
  });
});
