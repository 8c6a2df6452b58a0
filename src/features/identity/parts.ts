import type { Catalog } from '../../ports/engine.js';
import type { Random } from '../../ports/random.js';
import { OwnStreams, type ReadCopies } from '../own-streams.js';
import { Readings, type ReadingsEnvironment } from '../reading/readings.js';
import { Updates } from '../updates.js';
import { Addresses } from './addresses.js';
import { Claims } from './claims.js';
import { HiddenIds } from './hidden-ids.js';
import { Links } from './links.js';
import { Members } from './members.js';
import { OwnAddresses } from './own-addresses.js';

export interface IdentityEnvironment extends ReadingsEnvironment {
  /** Absent: the keys of the digests can be read only from their owner. */
  readonly readCopies?: ReadCopies;
  readonly random: Random;
}

/** What the calls about people share on one node. */
export type IdentityParts = ReturnType<typeof identityParts>;

export function identityParts(environment: IdentityEnvironment, catalog: Pick<Catalog, 'featureLevel'>) {
  const { readCopies, model, clock, random } = environment;
  const readings = new Readings(environment, catalog);
  const { calls } = readings;
  const updates = new Updates(readings);
  const streams = new OwnStreams(calls, random, (wanted, context) => readings.peek(wanted, context));
  const hiddenIds = new HiddenIds(streams, clock, random, readCopies);
  const members = new Members(streams, readings, model, clock);
  const claims = new Claims(streams, hiddenIds, members, random);
  const links = new Links(streams, members, clock, random);
  const ownAddresses = new OwnAddresses({ calls, model, streams, updates });
  return {
    model,
    catalog,
    clock,
    random,
    readings,
    updates,
    streams,
    hiddenIds,
    members,
    claims,
    links,
    ownAddresses,
    addresses: new Addresses({ ownAddresses, streams, members, claims, links, catalog }),
  };
}
