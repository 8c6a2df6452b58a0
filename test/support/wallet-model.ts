import { defineAggregate, z } from '../../src/core/model/index.js';

type Wallet = { total: number };
type Payment = { data: { amount: number } };

/** Its fold throws if the total would be 13, and its message quotes data. */
export const paid = {
  schema: z.object({ amount: z.int() }),
  fold({ total }: Wallet, { data }: Payment) {
    if (total + data.amount === 13) throw new Error('quotes a secret');
    return { total: total + data.amount };
  },
};

export const paidTwice = {
  ...paid,
  fold: ({ total }: Wallet, { data }: Payment) => ({ total: total + 2 * data.amount }),
};

/** @param changes replace fields of the definition */
export function aWallet(changes: object = {}) {
  return defineAggregate({
    type: 'wallet',
    stateVersion: 1,
    initial: { total: 0 },
    events: { paid },
    ...changes,
  });
}
