/** A program of the fifth release. Its consumers return events that the node accepts, and their definitions do not. */
import { type Client, type Consumer, customer, defineAggregate } from '../../../src/client/index.js';
import { z } from '../../../src/core/model/index.js';

const plain = { schema: z.object({}), fold: (sum: number) => sum };
const walletEvents = {
  opened: plain,
  referred: plain,
  credited: { schema: z.object({ cents: z.number(), note: z.string() }), fold: (sum: number) => sum },
  rated: { schema: z.object({ stars: z.number().catch(0) }), fold: (sum: number) => sum },
};
const walletHead = { type: 'wallet', stateVersion: 1, initial: 0 as number } as const;
const wallet = defineAggregate<'wallet', number, SchemasOf<typeof walletEvents>>({
  ...walletHead,
  events: walletEvents,
});
const newerWallet = defineAggregate({ ...walletHead, events: { ...walletEvents, frozen: plain } });

type SchemasOf<Events extends Record<string, { schema: unknown }>> = {
  [Name in keyof Events]: Events[Name]['schema'];
};

const won = {
  schema: z.object({ cents: z.number() }),
  version: 2,
  defaultVersion: 1,
  upcast: { 1: ({ euros }: { euros: number }) => ({ cents: euros * 100 }) },
};
const prizeEvents = { entered: plain, won: { ...won, fold: (sum: number) => sum } };
const prizes = defineAggregate<'prizes', number, SchemasOf<typeof prizeEvents>>({
  type: 'prizes',
  stateVersion: 1,
  initial: 0,
  events: prizeEvents,
});

const noted = { schema: z.object({}), fold: () => ({}) };
const memberEvents = { referrer: noted, tagger: noted, won: { ...won, fold: () => ({}) } };
const member = customer.extend<SchemasOf<typeof memberEvents>>({ stateVersion: 1, events: memberEvents });

/** The node's model. */
export const aggregates = [member, newerWallet, prizes];

export function startConsumers(client: Client): Consumer[] {
  const from = 'beginning';
  const wallets = client.for(wallet);
  const credit = { cents: 5, note: 'welcome' };
  const lacksNote: { cents: number } = credit;
  return [
    // An event for `customer` whose name is one letter away from a wallet's event.
    wallets.consume('similar-name', { from, eventTypes: ['opened'] }, ({ customerId }) => ({
      append: [{ customerId, events: { type: 'referrer', data: {} } }],
    })),

    // Events that only the node's model has, because the definition is older or is the built-in `customer`.
    wallets.consume('older-definition', { from, eventTypes: ['opened'] }, ({ customerId }) => ({
      append: [{ customerId, aggregate: 'wallet', events: { type: 'frozen', data: {} } }],
    })),
    client.for(customer).consume('built-in', { from, eventTypes: ['registered'] }, ({ customerId }) => ({
      append: [{ customerId, events: { type: 'tagger', data: {} } }],
    })),

    // Data whose declared type lacks a required field, or that only a schema's `catch` accepts.
    wallets.consume('declared-type', { from, eventTypes: ['opened'] }, ({ customerId }) => ({
      append: [{ customerId, aggregate: 'wallet', events: { type: 'credited', data: lacksNote } }],
    })),
    wallets.consume('caught', { from, eventTypes: ['opened'] }, ({ customerId }) => ({
      append: [{ customerId, aggregate: 'wallet', events: { type: 'rated', data: { stars: 'many' } } }],
    })),

    // Old data for a `defaultVersion`, where the definition has type arguments.
    client.for(prizes).consume('old-data', { from, eventTypes: ['entered'] }, ({ customerId }) => ({
      append: [{ customerId, aggregate: 'prizes', events: { type: 'won', data: { euros: 2 } } }],
    })),
    client.for(member).consume('old-member', { from, eventTypes: ['registered'] }, ({ customerId }) => ({
      append: [{ customerId, events: { type: 'won', data: { euros: 3 } } }],
    })),
  ];
}
