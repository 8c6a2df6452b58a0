import { z } from 'zod';
import { defineReserved } from '../../core/model/define-aggregate.js';
import type { WriteKey } from '../../core/write-keys.js';

export interface StoredKey extends WriteKey {
  /** In hexadecimal. */
  readonly digest: string;
}

export interface WriteKeysState {
  readonly keys: readonly StoredKey[];
}

const name = z.string();

/** The aggregate of `WRITE_KEYS_STREAM`. */
export const writeKeysAggregate = defineReserved({
  type: 'write-keys',
  stateVersion: 1,
  initial: { keys: [] } as WriteKeysState,
  events: {
    created: {
      schema: z.strictObject({
        name,
        isBrowser: z.boolean(),
        key: z.string(),
        digest: z.string(),
        rate: z.int(),
      }),
      fold: ({ keys }, { data, occurredAtMs }) => ({
        keys: [...keys.filter((key) => key.name !== data.name), { ...data, createdAtMs: occurredAtMs }],
      }),
    },
    revoked: {
      schema: z.strictObject({ name }),
      fold: ({ keys }, { data }) => ({ keys: keys.filter((key) => key.name !== data.name) }),
    },
  },
});
