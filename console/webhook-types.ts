/** What the console reads of write keys. It cannot import the API's schemas, whose module needs Node.js. */

import type { DeletedRecord, RemainingRecords } from '../src/core/shop/deletion-details.js';

export interface Key {
  readonly name: string;
  readonly isBrowser: boolean;
  readonly webhook?: { readonly vendor: string; readonly shop?: string };
  readonly deliveries?: { readonly lastAt?: string; readonly counts: Readonly<Record<string, number>> };
}

export interface Notice {
  readonly at: string;
  readonly detail: string;
  readonly excerpt: string;
}

export interface Deletion {
  readonly at: string;
  readonly keyName: string;
  readonly personId: string;
  readonly identifier: string;
  readonly deleted?: readonly DeletedRecord[];
  readonly remaining?: RemainingRecords & { readonly lastSaleAt?: string };
}
