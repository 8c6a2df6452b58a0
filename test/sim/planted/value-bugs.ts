import { CustomerRows } from '../../../src/partition/rows/customer-rows.js';
import { patchMethod } from '../patch-method.js';
import type { PlantedBug } from './planted-bug.js';
import { manyValues } from './worlds.js';

/** Mistakes that lose values, or bring old ones back. */
export const VALUE_BUGS: readonly PlantedBug[] = [
  {
    name: 'a late retry of a value overwrites a newer one',
    plant: () =>
      patchMethod(CustomerRows.prototype, 'latestAppend', (latestAppend) => {
        return function (this: CustomerRows, key) {
          const record = latestAppend.call(this, key);
          return record?.hasNoEvents ? undefined : record;
        };
      }),
    caughtBy: ['values-kept'],
    seedsMax: 10,
    adjust: manyValues,
  },
  {
    name: 'a customer is forgotten with the last value, so that a late retry brings that back',
    plant: () =>
      patchMethod(CustomerRows.prototype, 'putRecord', (putRecord) => {
        return function (this: CustomerRows, batch, address, record) {
          const isEmpty = record.streams.length + record.values.length === 0;
          if (isEmpty && !record.hasTombstone) this.putCustomer(batch, address, null);
          else putRecord.call(this, batch, address, record);
        };
      }),
    caughtBy: ['values-kept'],
    seedsMax: 20,
    adjust: manyValues,
  },
];
