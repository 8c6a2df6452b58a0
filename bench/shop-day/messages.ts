import type { Shop, Traits, Visitor } from './shop.js';

interface OrderProperties {
  readonly orderId: string;
  readonly total: number;
  readonly currency: string;
  readonly products: readonly { readonly sku: string; readonly price: number }[];
}

type Content =
  | { readonly type: 'page'; readonly properties: { readonly path: string } }
  | { readonly type: 'identify'; readonly traits: Traits }
  | { readonly type: 'track'; readonly event: 'Order Completed'; readonly properties: OrderProperties };

/** A write in the format of Segment's HTTP API. */
export type Message = Visitor & Content & { readonly messageId: string; readonly timestamp: string };

/** Returns a shop's writes, each of which passes one message to `send`. */
export function writesAsMessages(
  send: (message: Message) => Promise<void>,
): Pick<Shop, 'view' | 'logIn' | 'order'> {
  const write = (visitor: Visitor, messageId: string, content: Content) =>
    send({ timestamp: new Date().toISOString(), messageId, ...visitor, ...content });
  return {
    view: (visitor, messageId, path) => write(visitor, messageId, { type: 'page', properties: { path } }),
    logIn: (visitor, messageId, traits) => write(visitor, messageId, { type: 'identify', traits }),
    order(visitor, messageId, { orderId, sku, totalMinor }) {
      const total = totalMinor / 100;
      const properties = { orderId, total, currency: 'EUR', products: [{ sku, price: total }] };
      return write(visitor, messageId, { type: 'track', event: 'Order Completed', properties });
    },
  };
}
