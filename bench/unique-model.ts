import { defineAggregate, defineIndex, z } from 'ringfold/model';

/** The model of the scenario `unique`. */
export const account = defineAggregate({
  type: 'account',
  stateVersion: 1,
  initial: { email: '' },
  events: {
    registered: { schema: z.strictObject({ email: z.string() }), fold: (_, { data }) => data },
  },
});

export const login = defineIndex({
  name: 'login',
  version: 1,
  of: account,
  keys: ({ email }) => [email],
  normalize: (text) => text.toLowerCase(),
  unique: true,
});
