import type { ReadyMapping } from './ready-mapping.js';

/** Who a customer is. What a mapping gives no column for is left out. */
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
      needs: ['street', 'city', 'country'],
    },
  },
};
