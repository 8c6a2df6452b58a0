import type { AppendItem, CallOptions, Client } from '../../../client/types.js';
import { type ErrorCode, RingfoldError } from '../../../core/errors.js';
import { customer } from '../../../core/shop/customer.js';
import { isJunkEmail } from '../../../core/shop/email-address.js';
import { decideFromEvents } from '../../../core/shop/profile/lists/statement-outcome.js';
import { counted } from '../../../lib/text/printable.js';
import { statementIn } from '../compare/lists/row-statement.js';
import type { Connection } from '../import-store.js';
import type { IdentifyingClient } from '../resolve/retried-identify.js';
import { type CheckedStore, DryRunStore } from './dry-run-store.js';

/** Stands in for the node when a dry run reaches none. It has the built-in model and no customers. */
const EMPTY_STORE: CheckedStore = {
  checkAppends: async (items) =>
    items
      .map(refusalOf)
      .map((error) =>
        error
          ? { status: 'refused', error }
          : { status: 'new', head: { status: 'not_found', revision: undefined }, rules: undefined },
      ),
  getMany: async (customerIds) => customerIds.map(() => ({ status: 'not_found', sessionToken: '' })),
  read: () => Object.assign(nothing(), { lastRevision: undefined }),
  find: () => Object.assign(nothing(), { toArray: async () => [], nextPageToken: undefined }),
  subscribe: () => Object.assign(nothing(), { checkpoint: '', close: () => {} }),
  report: async (report) => ({
    status: 'stored',
    customerId: report.customerId,
    events: decideFromEvents([], statementIn(report)).events,
    warnings: [],
  }),
  person: async () => undefined,
  readableModel: async () => ({ account: '', aggregates: [] }),
};

/** Like `EMPTY_STORE`, for the calls about persons. Everybody is new, and a placeholder names nobody. */
const NO_PEOPLE: IdentifyingClient = {
  async identify({ customerId, email }) {
    if (!customerId && email && isJunkEmail(email)) {
      const message = `the email identifier ${JSON.stringify(email)} is a placeholder or malformed, and nothing else names the customer`;
      throw new RingfoldError('INVALID_ARGUMENT', message, { details: { reason: 'junk' } });
    }
    return {
      status: 'created',
      customerId: customerId ?? '',
      linked: [],
      refusals: [],
      hasIdentities: false,
    };
  },
  person: async () => undefined,
  get: async () => ({ status: 'not_found', sessionToken: '' }),
};

/** How long a dry run waits for a node, unless `--deadline` is given. */
const NODE_DEADLINE_MS = 3000;
const NO_NODE_CODES: readonly ErrorCode[] = ['UNAVAILABLE', 'DEADLINE_EXCEEDED', 'UNAUTHENTICATED'];

/** Gives an import a store that writes nothing. */
export class DryRun {
  /** Why no node is used. The file is then checked as if the store were empty. */
  #withoutNode: RingfoldError | undefined;
  #store: DryRunStore | undefined;

  /** As `connection.withClient`, but works without a client if no node answers. */
  async withClient<Result>(
    connection: Connection,
    work: (client?: Client) => Promise<Result>,
  ): Promise<Result> {
    let hasBegun = false;
    try {
      return await connection.withClient(async (client) => {
        await probe(client, { deadlineMs: NODE_DEADLINE_MS, ...connection.callOptions });
        hasBegun = true;
        return await work(client);
      });
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      if (hasBegun || !NO_NODE_CODES.includes(error.code)) throw thrown;
      this.#withoutNode = error;
      return await work();
    }
  }

  storeFor(cluster: CheckedStore | undefined, callOptions: CallOptions): DryRunStore {
    this.#store = new DryRunStore(cluster ?? EMPTY_STORE, callOptions);
    return this.#store;
  }

  peopleFor(client: Client | undefined): IdentifyingClient {
    return client ?? NO_PEOPLE;
  }

  get warnings(): string[] {
    const reason =
      this.#withoutNode?.code === 'UNAUTHENTICATED' ? 'the node needs a valid token' : 'no node answered';
    const warnings = [
      this.#withoutNode !== undefined &&
        `The file was not compared with a store, because ${reason}. The result holds for an empty store with the built-in model.`,
      this.#store?.hasForgotten === true &&
        'The file is too large to compare all of its lines with each other. Lines that repeat much earlier ones were counted as new.',
      this.#store !== undefined && this.#store.uncertain.count > 0 && uncertaintyText(this.#store.uncertain),
    ];
    return warnings.filter((warning) => warning !== false);
  }
}

function uncertaintyText({ count, refusedCount, firstRefusal }: DryRunStore['uncertain']): string {
  const refusals = refusedCount === 0 ? '' : ` They refused ${refusedCount}, such as for ${firstRefusal}.`;
  return (
    `The model's rules or unique indexes have judged ${counted(count, 'append')} without some earlier lines of the same customer.${refusals} ` +
    'The dry run counts all as imported, but the import may refuse some.'
  );
}

/** @throws if no node is usable. An account without the right to read can still check appends. */
async function probe(client: Client, options: CallOptions): Promise<void> {
  try {
    const [lookup] = await client.getMany(['dry-run'], options);
    if (lookup?.status === 'failed') throw lookup.error;
  } catch (thrown) {
    if (NO_NODE_CODES.includes(RingfoldError.from(thrown).code)) throw thrown;
  }
}

async function* nothing(): AsyncGenerator<never> {}

/**
 * Checks an append against the built-in model. An unknown event type passes unless it resembles a built-in one, because
 * it may belong to the user's own model.
 */
function refusalOf({ aggregate, events }: AppendItem): RingfoldError | undefined {
  if (aggregate !== 'customer') return undefined;
  for (const { type, version, data } of [events].flat()) {
    try {
      customer.check(type, version, data);
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      const isTypo = error.code === 'UNKNOWN_EVENT' && error.details.meant !== undefined;
      if (error.code === 'INVALID_EVENT' || isTypo) return error;
    }
  }
  return undefined;
}
