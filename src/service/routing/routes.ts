import type { CustomerKey } from '../../api/call.js';
import { checkCustomerId } from '../../core/check-names.js';
import { customerHash } from '../../core/hash.js';
import { LIMITS } from '../../core/limits.js';
import type { Engine } from '../../ports/engine.js';

/** Which node serves a customer, as far as this node knows. */
export class Routes {
  private readonly engine: Pick<Engine, 'nodeId' | 'ownership'>;

  constructor(engine: Pick<Engine, 'nodeId' | 'ownership'>) {
    this.engine = engine;
  }

  partitionOf(customer: CustomerKey): number {
    // The owner checks the id, but one that is too long may not even have a hash.
    if (typeof customer === 'string' && customer.length > LIMITS.customerIdBytesMax)
      checkCustomerId(customer);
    const hash = typeof customer === 'string' ? customerHash('', customer) : customer;
    const { map } = this.engine.ownership;
    // A node that is still joining knows no owner, so any partition will do.
    return map.isEmpty ? 0 : map.numberOf(hash);
  }

  /** The owner of the customer's partition, unless it is this node. */
  ownerOf(customer: CustomerKey): string | undefined {
    const owner = this.engine.ownership.ownerOf(this.partitionOf(customer));
    return owner === this.engine.nodeId ? undefined : owner;
  }
}
