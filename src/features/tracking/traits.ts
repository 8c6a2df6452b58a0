/** Turns the traits of an identify message into events of the built-in customer. */
import { isDeepStrictEqual } from 'node:util';
import { customerEvents } from '../../core/shop/customer-events.js';
import type { CustomerState, Profile } from '../../core/shop/customer-state.js';
import { type Fields, isFields } from './message.js';

export interface Traits {
  readonly profile: Profile;
  /** Traits that the profile has no place for, or whose form it does not accept. */
  readonly others: Fields;
}

export interface ShopEvent {
  readonly type: string;
  readonly data: object;
}

const { shape } = customerEvents.registered;

export function readTraits(traits: Fields): Traits {
  const name = shape.name.safeParse(nameOf(traits)).data;
  const email = shape.email.safeParse(textOf(traits.email)).data;
  const phone = shape.phone.safeParse(textOf(traits.phone)).data;
  const address = shape.address.safeParse(addressOf(traits.address)).data;
  const profile = {
    ...(name && { name }),
    ...(email && { email }),
    ...(phone && { phone }),
    ...(address && { address }),
  };
  const others = Object.entries(traits).filter(([trait]) => !Object.hasOwn(profile, trait));
  return { profile, others: Object.fromEntries(others) };
}

/**
 * Libraries repeat all traits at each login, so only differences become events.
 * @param state may have any shape, because a model can replace the customer
 */
export function profileEvents(
  profile: Profile,
  state: Partial<CustomerState> | undefined,
  isAccount: boolean,
): ShopEvent[] {
  // A registration would reopen a closed customer.
  const isUnregistered = state === undefined || (state?.registeredAtMs === null && state.closed === null);
  if (isAccount && isUnregistered) return [{ type: 'registered', data: profile }];
  return Object.entries(profile)
    .filter(([part, value]) => !isDeepStrictEqual(state?.profile?.[part as keyof Profile], value))
    .map(([part, value]) => ({ type: `${part}-changed`, data: { [part]: value } }));
}

function nameOf(traits: Fields): string | undefined {
  const first = textOf(traits.firstName ?? traits.first_name);
  const last = textOf(traits.lastName ?? traits.last_name);
  // Half a name must not replace a whole one.
  return textOf(traits.name) ?? (first && last && `${first} ${last}`);
}

function addressOf(address: unknown): object | undefined {
  if (!isFields(address)) return undefined;
  const postalCode = textOf(address.postalCode ?? address.postal_code);
  const region = textOf(address.state);
  return {
    street: textOf(address.street),
    city: textOf(address.city),
    ...(postalCode && { postalCode }),
    ...(region && { region }),
    country: textOf(address.country)?.toUpperCase(),
  };
}

export function textOf(value: unknown): string | undefined {
  return typeof value === 'string' || typeof value === 'number'
    ? String(value).trim() || undefined
    : undefined;
}
