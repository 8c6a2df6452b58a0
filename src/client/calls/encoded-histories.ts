import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import type { CustomerHistory } from '../../core/customer-store.js';
import { asBuffer, NO_BYTES } from '../../lib/binary/bytes.js';

/** Decodes the `histories` of one snapshot chunk, or of several concatenated. @throws for other bytes */
export function decodeHistories(histories: Uint8Array): readonly CustomerHistory[] {
  return CUSTOMER_STORE_SERVICE.export.responseDeserialize(asBuffer(histories)).customers;
}

export function encodeHistories(customers: readonly CustomerHistory[]): Uint8Array {
  return CUSTOMER_STORE_SERVICE.export.responseSerialize({ customers, cursor: NO_BYTES });
}
