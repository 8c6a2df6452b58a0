import type { AccessAdmin, AccessChange } from '../../core/access/access-admin.js';
import { type Account, ALL, type Rights } from '../../core/access/account.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import type { Model } from '../../core/model/model.js';
import { type Clock, sleep } from '../../ports/clock.js';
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

const POLL_MS = 5;
const POLLS_MAX = 1000;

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
    await catalog.requireLevel(FEATURE_LEVELS.accounts, 'keep accounts');
    if (change.kind === 'grant') this.checkKnown(change.rights);
    const index = await catalog.propose({
      kind: 'change_access',
      change,
      by,
      atMs: Math.floor(clock.nowMs()),
    });
    const account = 'name' in change ? change.name : ALL;
    const rights = 'rights' in change ? change.rights : undefined;
    logger.info(
      { change: change.kind, account, rights, by },
      `access changed by ${by || '--unlock'}: ${change.kind} ${account}`,
    );
    // The caller's next request must find the change in force here.
    for (let polls = 0; polls < POLLS_MAX; polls++) {
      if ((gate.recordIndex ?? 0) >= index) return gate.accounts;
      await sleep(clock, POLL_MS);
    }
    throw new RingfoldError('UNAVAILABLE', 'the change is agreed on, but this node has not heard of it yet');
  }

  /** Catches typing errors, and a `*` that the shell has expanded. */
  private checkKnown(rights: Rights): void {
    const { model } = this.options;
    for (const type of [...rights.read, ...rights.append, ...rights.remove])
      if (type !== ALL) model.aggregate(type);
    for (const kind of ['indexes', 'projections'] as const) {
      const known = [...new Set(model[kind].map(({ name }) => name))];
      const unknown = rights[kind].find((name) => name !== ALL && !known.includes(name));
      if (unknown === undefined) continue;
      const message = `'${unknown}' is not among the ${kind} of the node's model: ${known.join(', ') || 'it has none'}`;
      throw new RingfoldError('INVALID_ARGUMENT', message);
    }
  }
}
