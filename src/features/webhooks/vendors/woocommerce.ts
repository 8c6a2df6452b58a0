/** A payload is the object of WooCommerce's REST API. No header names the version, but only v2 and v3 have times in UTC. */
import { DELETED_AFTER_MS, type Delivery, headerOf, RESTORED_AFTER_MS } from './delivery.js';
import type { Content, Envelope, Payload } from './envelope.js';

const TIMES = ['date_created_gmt', 'date_modified_gmt'];
const ORDER_FIELDS = [...TIMES, 'number', 'status', 'currency', 'total', 'refunds'];

export function wooCommerceEnvelope(payload: Payload, delivery: Delivery): Envelope {
  const topic = headerOf(delivery, 'x-wc-webhook-topic');
  return {
    topic,
    // The delivery's own id is no use, because it repeats within a second.
    id: payload.id,
    isTest: false,
    version: '',
    isVersionUsable: true,
    versionAdvice: 'choose "WP REST API Integration v3", as a user who may read orders and customers',
    customerNumber: payload.customer_id,
    content: contentOf(topic, payload, headerOf(delivery, 'x-wc-webhook-source')),
  };
}

/**
 * An import leaves a failed or trashed order out. A webhook cannot, because an earlier one has stored the order, or is still
 * on its way. The order counts as cancelled, and without any money.
 */
function cancelledIfVoid(order: Payload): Payload {
  if (order.status !== 'failed' && order.status !== 'trash') return order;
  return {
    ...order,
    status: 'cancelled',
    date_paid: null,
    date_paid_gmt: null,
    refunds: order.refunds && [],
  };
}

function contentOf(topic: string, object: Payload, site: string): Content | undefined {
  const asOf = object.date_modified_gmt ?? object.date_created_gmt;
  switch (topic) {
    case 'order.created':
    case 'order.updated':
    case 'order.restored':
      return {
        kind: 'sale',
        mapping: 'woocommerce-orders',
        object: cancelledIfVoid(object),
        needs: ORDER_FIELDS,
        site,
        asOf,
        // The payload is built at delivery, so an update from before the deletion may have the same time. The
        // trash must win over that update, and the restoration over both.
        laterMs:
          topic === 'order.restored' ? RESTORED_AFTER_MS : object.status === 'trash' ? DELETED_AFTER_MS : 0,
      };
    case 'order.deleted':
      return { kind: 'deleted-order', mapping: 'woocommerce-orders', object, needs: ['id'], site };
    case 'customer.created':
    case 'customer.updated':
      return {
        kind: 'customer',
        mapping: 'woocommerce-customers',
        object,
        needs: [...TIMES, 'id'],
        asOf,
        site,
        isCreation: topic === 'customer.created',
      };
    case 'customer.deleted':
      return { kind: 'deletion', mapping: 'woocommerce-customers', object, needs: ['id'], site };
    default:
      return undefined;
  }
}
