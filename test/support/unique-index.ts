import { type CustomerState, customer, defineIndex } from '../../src/core/model/index.js';

/** A unique index of the built-in customer. */
export function uniqueIndex(name: string, keys: (state: CustomerState) => readonly (string | undefined)[]) {
  return defineIndex({ name, version: 1, of: customer, unique: true, keys });
}

/** No two customers have the same email address. */
export const login = uniqueIndex('login', ({ profile }) => [profile.email]);

export const emailChanged = (email: string) => ({ type: 'email-changed', data: { email } });
