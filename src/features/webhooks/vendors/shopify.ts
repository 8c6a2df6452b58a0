/** https://shopify.dev/docs/api/webhooks */
import { withTimeOfSale } from '../../../sources/ready/shopify-orders.js';
import { type Delivery, headerOf } from './delivery.js';
import type { Content, Envelope, Payload } from './envelope.js';

/** `refunds/create` and `orders/edited` have neither the order's name nor its customer. `orders/updated` has the result. */
const ORDER_TOPICS = /^orders\/(?:create|updated|paid|cancelled|fulfilled|partially_fulfilled)$/;
const ORDER_FIELDS = [
  'name',
  'created_at',
  'updated_at',
  'cancelled_at',
  'currency',
  'total_price',
  'financial_status',
  'refunds',
];

export function shopifyEnvelope(payload: Payload, delivery: Delivery): Envelope {
  const topic = headerOf(delivery, 'x-shopify-topic');
  const version = headerOf(delivery, 'x-shopify-api-version');
  const customerNumber = payload.customer_id ?? Object(payload.customer).id;
  return {
    topic,
    id: payload.id ?? customerNumber ?? payload.customerId,
    isTest: headerOf(delivery, 'x-shopify-test') === 'true' || payload.test === true,
    version,
    isVersionUsable: /^(?:\d{4}-\d\d)?$/.test(version),
    versionAdvice: 'choose a stable version, with all fields',
    customerNumber,
    content: contentOf(topic, payload, headerOf(delivery, 'x-shopify-triggered-at')),
  };
}

function contentOf(topic: string, object: Payload, triggeredAt: string): Content | undefined {
  const asOf = object.updated_at;
  if (ORDER_TOPICS.test(topic))
    return {
      kind: 'sale',
      mapping: 'shopify-orders',
      object: withTimeOfSale(object),
      needs: ORDER_FIELDS,
      asOf,
    };
  if (topic === 'orders/delete')
    return { kind: 'deleted-order', mapping: 'shopify-orders', object, needs: ['id'] };
  const mapping = 'shopify-customers';
  const consent = (field: string, ids: Payload): Content => ({
    kind: 'consent',
    mapping,
    object: { ...ids, [field]: object[field] },
    needs: ['id', field],
    asOf: Object(object[field]).consent_updated_at ?? triggeredAt,
  });
  switch (topic) {
    case 'customers/create':
    case 'customers/update':
    case 'customers/enable':
    case 'customers/disable':
      return {
        kind: 'customer',
        mapping,
        object,
        needs: ['id', 'created_at', 'updated_at'],
        asOf,
        isCreation: topic === 'customers/create',
      };
    case 'customer.tags_added':
    case 'customer.tags_removed':
      return {
        kind: topic === 'customer.tags_added' ? 'tags-added' : 'tags-removed',
        mapping,
        object: { id: object.customerId, tags: object.tags },
        needs: ['id', 'tags'],
        asOf: object.occurredAt ?? triggeredAt,
      };
    case 'customers_email_marketing_consent/update':
      return consent('email_marketing_consent', {
        id: object.customer_id,
        email: object.email_address ?? null,
      });
    case 'customers_marketing_consent/update':
      return consent('sms_marketing_consent', { id: object.id, phone: object.phone ?? null });
    case 'customers/delete':
      return { kind: 'deletion', mapping, object, needs: ['id'] };
    case 'customers/redact':
      return { kind: 'deletion', mapping, object: Object(object.customer), needs: [] };
    default:
      return undefined;
  }
}
