import type { AccessAdmin, AccessChange } from '../../core/access/access-admin.js';
import { type Account, ALL, type Rights } from '../../core/access/account.js';
import { eventRight, parseAppendRight } from '../../core/access/fine-grained-rights.js';
import { checkEventType } from '../../core/check-names.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { checkEventsKnown } from '../../core/model/event-type-selection.js';
import type { Model } from '../../core/model/model.js';
import type { Clock } from '../../ports/clock.js';
import type { Catalog } from '../../ports/engine.js';
import type { Logger } from '../../ports/logger.js';
import type { AccountGate } from './account-gate.js';

export interface NodeAccountsOptions {
  gate: AccountGate;
  catalog: Catalog;
  model: Model;
  clock: Clock;
  logger: Logger;
}

/** Lists accounts, and has the cluster agree on changes to them. */
export class NodeAccounts implements AccessAdmin {
  private readonly options: NodeAccountsOptions;

  constructor(options: NodeAccountsOptions) {
    this.options = options;
  }

  async listAccounts(): Promise<readonly Account[]> {
    return this.options.gate.accounts;
  }

  async changeAccess(change: AccessChange, { principal: by }: CallContext): Promise<readonly Account[]> {
    const { gate, catalog, clock, logger } = this.options;
    const people = 'people' in change ? change.people?.map(({ kind, name }) => `${kind} ${name}`) : undefined;
    const rights = 'rights' in change ? change.rights : undefined;
    if (change.kind === 'grant') checkRightsKnown(change.rights, this.options.model);
    const index = await catalog.propose({
      kind: 'change_access',
      change,
      by,
      atMs: Math.floor(clock.nowMs()),
    });
    const account = 'name' in change ? change.name : ALL;
    logger.info(
      { change: change.kind, account, rights, people, by },
      `access changed by ${by || '--unlock'}: ${change.kind} ${account}`,
    );
    // The caller's next request must find the change in force here.
    await gate.reach(index);
    return gate.accounts;
  }
}

/**
 * Refuses rights that name something the model lacks. This catches typing errors, and a `*` that the shell has
 * expanded.
 */
function checkRightsKnown(rights: Rights, model: Model): void {
  for (const type of [...rights.read, ...rights.remove]) if (type !== ALL) model.aggregate(type);
  for (const name of rights.append) if (name !== ALL) checkAppendRight(name, model);
  for (const kind of ['indexes', 'projections'] as const) {
    const known = [...new Set(model[kind].map(({ name }) => name))];
    const unknown = rights[kind].find((name) => name !== ALL && !known.includes(name));
    if (unknown === undefined) continue;
    const message = `'${unknown}' is not among the ${kind} of the node's model: ${known.join(', ') || 'it has none'}`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
}

function checkAppendRight(name: string, model: Model): void {
  const owner = model.aggregates.find(({ eventVersions }) => eventVersions.has(name));
  const { aggregateType, eventType } = parseAppendRight(name);
  if (owner !== undefined && !model.aggregates.some(({ type }) => type === aggregateType)) {
    const message = `'${name}' is an event type, so it needs its aggregate: --append ${eventRight(owner.type, name)}`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
  const aggregate = model.aggregate(aggregateType);
  if (eventType === undefined) return;
  checkEventType(eventType);
  if (eventType.includes(ALL)) {
    const message = `an event type cannot be a pattern: name each type, or grant --append ${aggregateType}`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
  checkEventsKnown([aggregate], [eventType]);
}
