import type { CallOptions, Client } from '../../../client/types.js';
import { CUSTOMER } from '../../../core/access/caller.js';
import { RingfoldError } from '../../../core/errors.js';
import type { ReadableModel } from '../../../core/readable-model.js';
import type { Identities } from './identity-calls.js';

/**
 * Refuses an account that could write a line, but not check it. Such an import would bring removed persons back, and
 * count money twice.
 */
export class NeededRights {
  readonly #client: Pick<Client, 'readableModel'>;
  readonly #identities: Identities;
  readonly #callOptions: CallOptions;
  #mayFindRemoved = false;
  #mayCompare = false;

  constructor(client: Pick<Client, 'readableModel'>, identities: Identities, callOptions: CallOptions) {
    this.#client = client;
    this.#identities = identities;
    this.#callOptions = callOptions;
  }

  /**
   * @param isCompared whether the line is compared with stored customers or sales
   * @returns a promise only if the node must be asked
   * @throws PERMISSION_DENIED through that promise
   */
  check(isCompared: boolean): Promise<void> | undefined {
    return (isCompared ? this.#mayCompare : this.#mayFindRemoved) ? undefined : this.#ask(isCompared);
  }

  async #ask(isCompared: boolean): Promise<void> {
    const denied = await this.#identities.existed().then(() => undefined, deniedAccount);
    const model = isCompared ? await this.#readableModel() : undefined;
    const lacking = [
      denied !== undefined && '--link',
      model?.aggregates.every(({ type }) => type !== CUSTOMER) && `--read ${CUSTOMER}`,
      model?.masked && '--unmasked',
    ].filter(Boolean);
    if (lacking.length > 0) {
      const [account, right] = [denied ?? model!.account, lacking.join(' ')];
      const purpose = `to keep removed persons out${isCompared ? ', and to compare the file with the stored customers' : ''}`;
      const message = `account '${account}' lacks ${right}, which the import needs ${purpose}`;
      throw new RingfoldError('PERMISSION_DENIED', message, { details: { account, right } });
    }
    this.#mayFindRemoved = true;
    this.#mayCompare = isCompared;
  }

  #readableModel(): Promise<ReadableModel> {
    return this.#client
      .readableModel(this.#callOptions)
      .catch((thrown: unknown) => ({ account: deniedAccount(thrown), aggregates: [] }));
  }
}

/** Returns the name of the account that lacks a right, and throws any other error. */
function deniedAccount(thrown: unknown): string {
  const { code, details } = RingfoldError.from(thrown);
  if (code !== 'PERMISSION_DENIED') throw thrown;
  return String(details.account);
}
