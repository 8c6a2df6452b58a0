import type { ReadyMapping } from './ready-mapping.js';
import { REGISTERED } from './registered-event.js';

/** Customers as WooCommerce's own reports and its export extensions write them, and those of the REST API. */
export const WOOCOMMERCE_CUSTOMERS: ReadyMapping = {
  recognisedBy: ['email', 'createdAt'],
  columns: {
    customerNumber: ['customer_id', 'user_id', 'id', 'Kundennummer'],
    email: ['email', 'user_email', 'customer_email', 'E-Mail', 'E-Mail-Adresse'],
    name: ['Name', 'display_name'],
    firstName: ['first_name', 'billing_first_name', 'Vorname', 'Prénom'],
    lastName: ['last_name', 'billing_last_name', 'Nachname', 'Nom'],
    createdAt: [
      'date_registered',
      'user_registered',
      'date_created_gmt',
      'date_created',
      'Registered',
      'Sign up',
      'Registriert',
      'Registrierungsdatum',
    ],
    phone: ['billing_phone', 'billing.phone', 'phone', 'Telefon'],
    street: ['billing_address_1', 'billing.address_1', 'Straße'],
    street2: ['billing_address_2', 'billing.address_2'],
    city: ['billing_city', 'billing.city', 'City', 'Ort', 'Stadt'],
    region: ['billing_state', 'billing.state', 'Region'],
    country: ['billing_country', 'billing.country', 'Country / Region', 'Land'],
    zip: ['billing_postcode', 'billing.postcode', 'Postal code', 'Postleitzahl', 'PLZ'],
  },
  customerId: ['email', 'customerNumber'],
  timeZone: 'UTC',
  events: [REGISTERED],
  unneededColumns: ['total spen[dt]|aov'],
};
