/** The models of the world `changingViews`. Every total and key lists its events, so an answer shows which one is wrong. */
import {
  customer,
  customerModel,
  defineAggregate,
  defineIndex,
  defineProjection,
  type Model,
  z,
} from '../../../src/core/model/index.js';
import { withPreviousModel } from '../../../src/core/model/rollout.js';
import {
  type AggregateType,
  type Deployment,
  FORBIDDEN_TAG,
  type Mark,
  RETAINED_EVENTS,
  type Slip,
  throwsFor,
  type Versions,
  VIEWS,
  type View,
} from './facts.js';
import { amountOf, eventNumberOf } from './sums.js';

interface Noted {
  readonly customerId: string;
  readonly data: { readonly id: string; readonly note: string };
}

type State = { id: string; note: string; initials: string };

function aggregateOf(type: AggregateType, isSlipped = false) {
  return defineAggregate({
    type,
    stateVersion: 1,
    initial: { id: '', note: '', initials: '' },
    ...(type === 'usage' && { retain: { maxCount: RETAINED_EVENTS } }),
    events: {
      noted: {
        schema: z.strictObject({ id: z.string(), note: z.string() }),
        fold: isSlipped
          ? ({ initials }: State, { data }: Pick<Noted, 'data'>) => ({ ...data, initials: `${initials}r` })
          : ({ initials }: State, { data }: Pick<Noted, 'data'>) => ({
              ...data,
              initials: initials + data.note[0],
            }),
      },
    },
  });
}

const WALLETS = [
  (state: string) => `${state}a`,
  (state: string) => `${state}b`,
  (state: string) => `${state}c`,
].map((fold) =>
  defineAggregate({
    type: 'wallet',
    stateVersion: 1,
    snapshotEvery: 1,
    initial: '',
    events: { paid: { schema: z.strictObject({}), fold } },
  }),
);

const GUARDED = customer.extend({
  stateVersion: 1,
  events: { tagged: { allow: (_, { data }) => data.tag !== FORBIDDEN_TAG || 'forbidden' } },
});

const models = new Map<string, Model>();

export function modelWith({ versions, fold }: Pick<Deployment, 'versions' | 'fold'>, slip?: Slip): Model {
  if (slip === 'forgotten model') return customerModel;
  return models.getOrInsertComputed(`${versions} ${fold} ${slip}`, () => newModel(versions, fold, slip));
}

/** Parses a total, or the key of an index. */
export function marksIn(text: string, customerId: string): Mark[] {
  return text
    .trim()
    .split(' ')
    .map((mark) => {
      const [version, id, note, owner = customerId] = mark.split(':');
      return { customerId: owner, version: Number(version), id: id!, note: note! };
    });
}

function newModel([version, previous]: Versions, fold: number, slip: Slip | undefined): Model {
  const only = (one: number) => modelWith({ versions: [one], fold });
  if (previous !== undefined) return withPreviousModel(only(version!), only(previous));
  const aggregates = {
    plan: aggregateOf('plan', slip === 'changed fold of a view'),
    usage: aggregateOf('usage', slip === 'changed fold under retention'),
  };
  const views =
    version === undefined
      ? []
      : VIEWS.map((view) => define(view, version, aggregates[view.aggregateType], slip === 'changed view'));
  return customerModel.withAggregates(
    [...Object.values(aggregates), WALLETS[fold]!, GUARDED],
    // The text of functions depends on who compiled them, and traces must not.
    views.map((view) => ({ ...view, fingerprint: view.fingerprint.replace(/\S+$/, '00000000') })),
  );
}

function define(view: View, version: number, aggregate: ReturnType<typeof aggregateOf>, isSlipped: boolean) {
  const { name, kind, retainedOnly } = view;
  const markOf = ({ id, note }: Noted['data'], shown = note) => {
    if (throwsFor(view, version, note)) throw new Error('a bad note');
    return `${version}:${id}:${shown}`;
  };
  const index = { name, version, of: aggregate };
  const from = { aggregate, ...(retainedOnly && { retainedOnly }) };
  const projection = { name, version, initial: '', from };
  switch (kind) {
    case 'state':
      return defineIndex({ ...index, keys: (state) => [markOf(state, state.initials)] });
    case 'sums':
      return defineIndex({
        ...index,
        // Customers share two keys, and move between them.
        amounts: (state) =>
          markOf(state) ? [[[version, eventNumberOf(state.id) % 2], amountOf(state)]] : [],
      });
    case 'events':
      return defineIndex({
        ...index,
        ...(retainedOnly && { retainedOnly }),
        eventKeys: isSlipped ? ({ data }) => [markOf(data, 'slip')] : ({ data }) => [markOf(data)],
      });
    case 'byCustomer':
      return defineProjection({ ...projection, add: (total, { data }: Noted) => `${total} ${markOf(data)}` });
    case 'shared':
      return defineProjection({
        ...projection,
        key: ({ data }: Noted) => data.id.at(-1)!.charCodeAt(0) % 2,
        add: (total, { data, customerId }: Noted) => `${total} ${markOf(data)}:${customerId}`,
        merge: (one, other) => one + other,
      });
  }
}
