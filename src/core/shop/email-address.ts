import { normalEmail, spelledEmail } from '../model/normal-forms.js';

const EMAIL = /^[^\s@]+@[^\s@]+$/;
/** What clerks type when a form demands an address. */
const PLACEHOLDER = /^(?:no-?reply|no-?e?mail|none|null|undefined|unknown)@|^test@test\./;
/** WooCommerce writes this address into every order whose buyer it has erased. */
const ERASED_BUYER = 'deleted@site.invalid';

export function isEmail(text: string): boolean {
  return EMAIL.test(text);
}

/** Whether the address is malformed or a placeholder. @param address in its normal form */
export function isJunkEmail(address: string): boolean {
  return !isEmail(address) || PLACEHOLDER.test(address) || isOfErasedBuyer(address);
}

/** Whether a customer id is a usable email address, in any spelling that an import has given ids. */
export function spellsAddress(id: string): boolean {
  return isEmail(id) && !isJunkEmail(normalEmail(id)) && id === spelledEmail(id);
}

/** @param address in its normal form */
export function isOfErasedBuyer(address: string): boolean {
  return address === ERASED_BUYER;
}
