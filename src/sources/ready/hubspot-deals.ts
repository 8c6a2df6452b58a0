import type { ReadyMapping } from './ready-mapping.js';

/** A deal that was won is an order. */
export const HUBSPOT_DEALS: ReadyMapping = {
  recognisedBy: ['number', 'dealName', 'stage', 'amount', 'closedAt', 'contact'],
  columns: {
    number: ['Record ID', 'Record ID - Deal', 'Deal ID', 'Datensatz-ID'],
    dealName: ['Deal Name', 'Deal-Name'],
    stage: ['Deal Stage', 'Deal-Phase'],
    amount: ['Amount', 'Betrag'],
    currency: ['Currency', 'Deal Currency Code', 'Währung'],
    closedAt: ['Close Date', 'Abschlussdatum'],
    contact: [
      'Associated Contact',
      'Associated Contact IDs',
      'Zugeordneter Kontakt',
      'Zugeordnete Kontakt-IDs',
    ],
    customerNumber: ['Associated Contact IDs', 'Zugeordnete Kontakt-IDs'],
  },
  customerId: ['contact'],
  timeZone: 'UTC',
  events: [
    {
      type: 'order-placed',
      key: 'order-{number}',
      time: 'closedAt',
      when: [{ column: 'stage', is: ['Closed Won', 'closedwon', 'Abgeschlossen und gewonnen', 'Gewonnen'] }],
      data: {
        orderId: { column: 'number', as: 'code' },
        itemCount: { value: 1 },
        total: { amount: 'amount', currency: 'currency' },
        items: {
          list: {
            name: 'dealName',
            quantity: { value: 1 },
            price: { amount: 'amount', currency: 'currency' },
          },
        },
      },
    },
  ],
};
