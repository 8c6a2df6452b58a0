import type { CustomerStore, ValueChange } from '../../src/core/customer-store.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import { freshnessOf, idBytes } from './ringfold-requests.js';
import type { SimValues } from './sim-node.js';

const NAME = 'value';

/** Values of whole nodes. @param opened throws while there is no store */
export function simValues(opened: () => CustomerStore): SimValues {
  const contextOf = (deadlineMs: number) => ({ principal: 'sim', deadlineMs });
  const write = (customerId: string, appendId: Uint8Array, change: ValueChange, deadlineMs: number) =>
    opened().write({ customerId, appendId, streams: [], values: [change] }, contextOf(deadlineMs));
  return {
    async put({ key, id, ttlMs, expectedVersion }, deadlineMs) {
      const expected = expectedVersion === undefined ? {} : { expectedVersion };
      const change = { name: NAME, value: utf8Bytes(id), ttlMs, ...expected };
      const { valueVersion: version, sessionToken } = await write(key, idBytes(id), change, deadlineMs);
      return { version, sessionToken };
    },
    async end(key, isRemoval, deadlineMs) {
      if (isRemoval) return await opened().remove({ customerId: key }, contextOf(deadlineMs));
      return await write(key, NO_BYTES, { name: NAME, ttlMs: 0 }, deadlineMs);
    },
    async get({ key, ...fresh }, deadlineMs) {
      const request = { customerId: key, names: [], namesOnly: false, ...freshnessOf(fresh) };
      const { values, sessionToken } = await opened().getValues(request, contextOf(deadlineMs));
      const [found] = values;
      return { sessionToken, ...(found && { id: utf8Text(found.value), version: found.version }) };
    },
  };
}
