import type { ReadyMapping } from './ready-mapping.js';

/** The event with a customer's profile. Fields without a column in the mapping are omitted. */
export const REGISTERED: ReadyMapping['events'][number] = {
  type: 'registered',
  key: 'customer',
  time: 'createdAt',
  data: {
    name: { firstOf: [{ join: ['firstName', 'lastName'] }, 'name'] },
    email: { column: 'email', as: 'email' },
    phone: { column: 'phone', as: 'code' },
    address: {
      members: {
        street: { join: ['street', 'street2'], with: ', ' },
        city: 'city',
        postalCode: { column: 'zip', as: 'code' },
        region: 'region',
        country: { column: 'country', as: 'country' },
      },
    },
  },
};
