import type { ReadyMapping } from './ready-mapping.js';
import { REGISTERED } from './registered-event.js';
import { isFromTestMode, objectInEvent, otherEvent } from './stripe-events.js';

const metadata = { source: { value: 'stripe' }, customerNumber: 'customerNumber' } as const;

/** The dashboard's export, and https://docs.stripe.com/api/customers/object. */
export const STRIPE_CUSTOMERS: ReadyMapping = {
  recognisedBy: ['id', 'createdAt', 'email', 'delinquent'],
  columns: {
    customerNumber: 'id',
    createdAt: ['Created (UTC)', 'Created date (UTC)', 'created'],
    email: 'Email',
    name: ['Name', 'Card Name'],
    phone: 'Phone',
    delinquent: ['Delinquent', 'Total Spend', 'Default Source'],
    mode: 'livemode',
    street: ['Address Line1', 'Card Address Line1'],
    street2: ['Address Line2', 'Card Address Line2'],
    city: ['Address City', 'Card Address City'],
    region: ['Address State', 'Card Address State'],
    country: ['Address Country', 'Card Address Country'],
    zip: ['Address Postal Code', 'Card Address Zip'],
  },
  customerId: ['email', 'customerNumber'],
  timeZone: 'UTC',
  metadata,
  events: [REGISTERED],
  unwrap: (outer) => objectInEvent(outer, /^customer\.(?:created|updated)$/),
  reasonToLeaveOut: (record) =>
    otherEvent(record) ?? (isFromTestMode(record) ? 'with a test customer' : undefined),
  unneededColumns: ['total spend|average order|refunded volume|dispute losses|tax exempt|tax location.*'],
};
