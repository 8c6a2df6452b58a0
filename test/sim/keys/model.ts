/** The model of the world `uniqueKeys`: three aggregates with the same events, and a unique index of each kind. */
import { customerModel, defineAggregate, defineIndex, type Model, z } from '../../../src/core/model/index.js';

/** Each is the name of an index, and of its aggregate. They have `keys`, `amounts` and `eventKeys`, in this order. */
export const INDEXES = ['email', 'seat', 'order'] as const;

export type IndexName = (typeof INDEXES)[number];

/** Only a removal frees a key of this index, because the key belongs to an event. */
export const EVENT_INDEX = 'order' satisfies IndexName;

const KEY = z.strictObject({ key: z.string() });

type Keyed = { readonly data: { readonly key: string } };

function aggregateOf(type: IndexName, hasRule = false) {
  return defineAggregate({
    type,
    stateVersion: 1,
    initial: [] as readonly string[],
    events: {
      taken: {
        schema: KEY,
        fold: (keys: readonly string[], { data }: Keyed) => [...new Set([...keys, data.key])],
        ...(hasRule && { allow: () => true as const }),
      },
      freed: {
        schema: KEY,
        fold: (keys: readonly string[], { data }: Keyed) => keys.filter((key) => key !== data.key),
      },
    },
  });
}

const models = new Map<boolean, Model>();

/** @param hasRule gives one aggregate a rule that allows everything, because rules share their path with keys */
export function keysModel(hasRule: boolean): Model {
  return models.getOrInsertComputed(hasRule, () => {
    const [email, seat, order] = [aggregateOf('email'), aggregateOf('seat', hasRule), aggregateOf('order')];
    const unique = { version: 1, unique: true };
    const indexes = [
      defineIndex({ ...unique, name: 'email', of: email, keys: (keys) => keys }),
      defineIndex({
        ...unique,
        name: 'seat',
        of: seat,
        amounts: (keys) => keys.map((key) => [key, keys.length]),
      }),
      defineIndex({
        ...unique,
        name: 'order',
        of: order,
        eventKeys: ({ type, data }) => (type === 'taken' ? [data.key] : []),
      }),
    ];
    return customerModel.withAggregates(
      [email, seat, order],
      // The text of functions depends on who compiled them, and traces must not.
      indexes.map((index) => ({ ...index, fingerprint: index.fingerprint.replace(/\S+$/, '00000000') })),
    );
  });
}
