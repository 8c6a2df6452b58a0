import { z } from 'zod';
import { defineReserved } from '../../core/model/define-aggregate.js';
import type { WriteKey } from '../../core/write-keys.js';

export interface StoredKey extends WriteKey {
  /**
   * The key's digest, in hexadecimal. That of a webhook key has a prefix, so that no key sent by a caller matches it,
   * in any version of the software.
   */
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
        dropsCrawlers: z.boolean().optional(),
        isHistory: z.boolean().optional(),
        webhook: z
          .strictObject({ vendor: z.string(), shop: z.string().optional(), mapping: z.string().optional() })
          .optional(),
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
