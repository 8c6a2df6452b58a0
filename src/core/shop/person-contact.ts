/** A person's one name, email address and phone number. The console's page and all lists take them from here. */
import { valueAt } from '../model/json-value.js';
import { spellsAddress } from './email-address.js';

/** Replaces a contact that was taken out of a profile. The event must stay valid, so it has the form of an address. */
export const RETRACTED_ADDRESS = 'unknown@redacted.invalid';

export interface Contact {
  readonly name?: string;
  readonly email?: string;
  readonly phone?: string;
}

interface Named {
  readonly customerId: string;
  readonly identifiers?: readonly { readonly kind: string; readonly value: string }[];
}

/** @param customers their ids and identifiers substitute for a value that the profile has never had */
export function contactIn(state: unknown, customers: readonly Named[] = []): Contact {
  const substitute = (field: string) => {
    // The identifier of a deleted value stays.
    if (valueAt(state, ['changedAtMs', field]) !== undefined) return undefined;
    const id = field === 'email' ? customers.find((one) => spellsAddress(one.customerId)) : undefined;
    const identifiers = customers.flatMap((one) => one.identifiers ?? []);
    return id?.customerId ?? identifiers.find(({ kind }) => kind === field)?.value;
  };
  const textAt = (field: string) => {
    const text = valueAt(state, ['profile', field]) ?? valueAt(state, [field]) ?? substitute(field);
    return typeof text === 'string' && text !== '' && text !== RETRACTED_ADDRESS ? text : undefined;
  };
  return { name: textAt('name'), email: textAt('email'), phone: textAt('phone') };
}
