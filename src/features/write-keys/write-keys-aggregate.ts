import { z } from 'zod';
import { defineReserved } from '../../core/model/define-aggregate.js';
import type { KeySite } from '../../core/shop/webhook-sites.js';
import type { WriteKey } from '../../core/shop/write-keys.js';
import { TRACKING_LIMITS } from './tracking-limits.js';

export interface StoredKey extends Omit<WriteKey, 'sites'> {
  /**
   * The key's digest, in hexadecimal. That of a webhook key has a prefix, so that no key sent by a caller matches it,
   * in any version of the software.
   */
  readonly digest: string;
  readonly knownSites?: readonly KeySite[];
}

export interface WriteKeysState {
  readonly keys: readonly StoredKey[];
  /** The sites of the latest revoked keys. A key's settings are changed by revoking it and creating it again. */
  readonly revoked?: readonly { readonly name: string; readonly sites: readonly KeySite[] }[];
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
      fold: ({ keys, ...state }, { data, occurredAtMs }) => ({
        ...state,
        keys: [...keys.filter((key) => key.name !== data.name), { ...data, createdAtMs: occurredAtMs }],
      }),
    },
    revoked: {
      schema: z.strictObject({ name }),
      fold: (state, { data }) => withoutKey(state, data.name),
    },
    'sites-changed': {
      schema: z.strictObject({
        name,
        sites: z.array(
          z.strictObject({
            address: z.string(),
            numberScope: z.string().optional(),
            formerScope: z.string().optional(),
          }),
        ),
      }),
      fold: ({ keys, ...state }, { data }) => ({
        ...state,
        keys: keys.map((key) => (key.name === data.name ? { ...key, knownSites: data.sites } : key)),
      }),
    },
  },
});

function withoutKey(state: WriteKeysState, name: string): WriteKeysState {
  const keys = state.keys.filter((key) => key.name !== name);
  const sites = state.keys.find((key) => key.name === name)?.knownSites;
  if (sites === undefined) return { ...state, keys };
  const others = state.revoked?.filter((key) => key.name !== name) ?? [];
  return { keys, revoked: [...others, { name, sites }].slice(-TRACKING_LIMITS.keysMax) };
}
