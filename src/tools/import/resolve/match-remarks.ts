import { counted } from '../../../lib/text/printable.js';
import type { Remark } from '../../../sources/remark.js';

export const NOT_CHECKED: Remark = {
  code: 'people-not-checked',
  text: () =>
    'The import could not check whether all its customers are stored under other ids, because the store has too ' +
    'many customer numbers.',
};

export const JOINED: Remark = {
  code: 'joined',
  text: (count) =>
    `${counted(count, 'record')} stored under the id of a known customer, because the order, the customer number, ` +
    'the email address or the phone number is theirs.',
};

export const PERHAPS_ONE: Remark = {
  code: 'perhaps-one-person',
  text: (count) =>
    `${counted(count, 'record')} kept apart from a customer with the same phone number or customer number, because ` +
    'the file does not prove that they are one person. An opt-out in such a record does not reach that customer. ' +
    'If they are one person, join them with `ringfold link`.',
};

export const SHARED_ID: Remark = {
  code: 'shared-id',
  text: (count) =>
    `${counted(count, 'record')} stored for a customer with another name, because the two have the same email address. ` +
    'If they are two persons, name a column that tells them apart with --customer-id.',
};

export const ADDRESS_TAKEN_OVER: Remark = {
  code: 'address-taken-over',
  text: (count) =>
    `${counted(count, 'record')} kept apart from a customer with another name who had the same email address at ` +
    'another time. If the two are one person, join them with `ringfold link`.',
};

export const SEVERAL_PEOPLE: Remark = {
  code: 'several-people',
  text: (count) =>
    `The customer of ${counted(count, 'record')} has several names and email addresses, so an earlier version may have ` +
    'joined relatives by their phone number. To separate them, remove the customer and import its files with ' +
    '--on-removed restore.',
};

export const STORED_UNDER_CONTACT: Remark = {
  code: 'stored-under-contact',
  text: (count) =>
    `${counted(count, 'order')} had an email address that is not the user's own, and stayed under that address. ` +
    'To move such orders to the user, import them with --as-of and --on-change correct.',
};

export const ONLY_NUMBER_SHARED: Remark = {
  code: 'only-number-shared',
  text: (count) =>
    `${counted(count, 'row')} stored for a customer with the same number, although neither the name nor the email ` +
    'address matches. If they are two people, they now share a profile and its consents: remove the customer, and import ' +
    'each file with its own --source and with --on-removed restore. With --customer-id, name a column that differs.',
};
