import type { CallContext } from '../../core/customer-store.js';
import { newestShape } from '../../core/model/upcast.js';
import type { Logger } from '../../ports/logger.js';
import { LimitDrops } from '../base/limit-drops.js';
import { Updates } from '../base/optimistic-updates.js';
import { Readings, type ReadingsEnvironment } from '../base/reading/readings.js';
import { ReservedStreams } from '../base/reserved-streams.js';
import { AddressOptOuts } from './address-opt-outs.js';
import { CustomerIdentities } from './customer-identities.js';
import { EmailCustomerIds } from './email-customer-ids.js';
import { HiddenIds, type HiddenIdsEnvironment } from './hidden-customer-ids.js';
import { Claims } from './identifier-claims.js';
import { Links } from './links.js';
import { OwnAddresses } from './own-email-addresses.js';

export interface IdentityEnvironment extends ReadingsEnvironment, HiddenIdsEnvironment {
  readonly logger?: Logger;
  /** Whether rows must be fetched from a database server. Default: no. */
  isStoreRemote?(): boolean;
  featureLevel?(): number;
}

/** What the calls about people share on one node. */
export type IdentityServices = ReturnType<typeof identityServices>;

/** @param reconcile ends the consents of a customer's person that no longer count. It needs these services itself. */
export function identityServices(
  environment: IdentityEnvironment,
  reconcile: (customerId: string, context: CallContext) => Promise<void>,
) {
  const { model, clock, random } = environment;
  const readings = new Readings(environment);
  const { calls } = readings;
  const updates = new Updates(readings);
  const streams = new ReservedStreams(calls, random, (wanted, context) => readings.peek(wanted, context));
  const hiddenIds = new HiddenIds(streams, environment);
  const identities = new CustomerIdentities(streams, readings, clock);
  const drops = new LimitDrops(environment.logger);
  const claims = new Claims(streams, hiddenIds, identities, random, drops);
  const links = new Links(streams, identities, clock, random);
  const ownAddresses = new OwnAddresses({ calls, model, streams, updates });
  return {
    model,
    newest: newestShape(model),
    isStoreRemote: environment.isStoreRemote ?? (() => false),
    clock,
    random,
    drops,
    readings,
    updates,
    streams,
    hiddenIds,
    identities,
    claims,
    links,
    ownAddresses,
    reconcile,
    optOuts: new AddressOptOuts({ streams, hiddenIds, drops }),
    addresses: new EmailCustomerIds({ ownAddresses, streams, identities, claims, links }),
  };
}
