/**
 * A fold goes by dates, but the date of a yes may be that of a repeat, and a repeated opt-out has no event. So after a
 * plain write of a dated consent event, the node ends each consent that the sources' answers defeat. It never gives one.
 */
import { GIVEN, WITHDRAWN } from '../../core/shop/profile/lists/list-history.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import type { WriteCheck } from './checked-writes.js';
import type { ProfileWriter } from './profile-writer.js';

const CHECKS_AT_ONCE_MAX = 32;

export function consentCheck(profiles: ProfileWriter): WriteCheck {
  const checks = new Semaphore(CHECKS_AT_ONCE_MAX);
  return {
    concerns: ({ type, occurredAtMs }) =>
      occurredAtMs !== undefined && (type === GIVEN || type === WITHDRAWN),
    failure:
      'an appended consent event was not compared with other sources, so an opt-out may not count: send it again',
    async run(written, context) {
      const withdraws = written.events.some(({ type }) => type === WITHDRAWN);
      // A first import brings a yes for most customers, and must not read each of them.
      if (profiles.streams.keepsAnswers && (withdraws || !written.beganStream))
        await checks.run(() => profiles.weighAppended(written, context));
      return [];
    },
  };
}
