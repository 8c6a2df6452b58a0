import type { Model } from '../../core/model/model.js';
import type { Clock } from '../../ports/clock.js';
import type { Random } from '../../ports/random.js';
import { type FeatureCalls, OwnStreams } from '../own-streams.js';
import { Claims } from './claims.js';
import { HiddenIds } from './hidden-ids.js';
import { Links } from './links.js';
import { Members } from './members.js';

export interface IdentityEnvironment {
  readonly calls: FeatureCalls;
  readonly model: Model;
  readonly clock: Clock;
  readonly random: Random;
}

/** What the calls about people share on one node. */
export type IdentityParts = ReturnType<typeof identityParts>;

export function identityParts({ calls, model, clock, random }: IdentityEnvironment) {
  const streams = new OwnStreams(calls, random);
  const hiddenIds = new HiddenIds(streams, clock, random);
  const members = new Members(streams, model, clock);
  const claims = new Claims(streams, hiddenIds, members, random);
  return {
    model,
    clock,
    random,
    streams,
    hiddenIds,
    members,
    claims,
    links: new Links(streams, members, clock, random),
  };
}
