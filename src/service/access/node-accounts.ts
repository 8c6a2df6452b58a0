import type { AccessAdmin, AccessChange } from '../../core/access/access-admin.js';
import { type Account, ALL } from '../../core/access/account.js';
import type { CallContext } from '../../core/customer-store.js';
import type { Model } from '../../core/model/model.js';
import type { Clock } from '../../ports/clock.js';
import type { Catalog } from '../../ports/engine.js';
import type { Logger } from '../../ports/logger.js';
import type { AccountGate } from './account-gate.js';
import { checkRightsKnown } from './known-rights.js';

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
