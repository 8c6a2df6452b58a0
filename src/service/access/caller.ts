import { ALL, covers, type ListedRight, RIGHT_FLAGS, type Rights } from '../../core/access/account.js';
import type { WriteRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';

/** Values and the list of customers belong to no aggregate. The rights for this one count for them. */
export const CUSTOMER = 'customer';

/** An account that makes a call. What begins with `need` throws PERMISSION_DENIED. */
export class Caller {
  readonly name: string;
  readonly rights: Rights;

  constructor(name: string, rights: Rights) {
    this.name = name;
    this.rights = rights;
  }

  has(right: ListedRight, name: string): boolean {
    return covers(this.rights[right], name);
  }

  /** Nothing that is made of this aggregate can show the caller more than it may see. */
  seesAllOf(aggregateType: string): boolean {
    return !this.rights.masked && this.has('read', aggregateType);
  }

  need(right: ListedRight, name: string): void {
    if (!this.has(right, name)) throw this.lacks(`--${RIGHT_FLAGS[right]} ${name === ALL ? "'*'" : name}`);
  }

  /** For a request that is not read yet, so the names in it are unknown. */
  needAny(right: ListedRight): void {
    if (this.rights[right].length === 0) throw this.lacks(`--${RIGHT_FLAGS[right]}`);
  }

  needOperate(): void {
    if (!this.rights.operate) throw this.lacks('--operate');
  }

  needToWrite({ streams, values }: WriteRequest): void {
    for (const { aggregateType } of streams) this.need('append', aggregateType);
    if (values.length > 0 || streams.length === 0) this.need('append', CUSTOMER);
  }

  /** @param right as options of `ringfold access grant` */
  lacks(right: string): RingfoldError {
    return new RingfoldError('PERMISSION_DENIED', `account '${this.name}' lacks the right ${right}`, {
      details: { account: this.name, right },
    });
  }
}
