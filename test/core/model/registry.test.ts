import { describe, expect, it } from 'vitest';
import {
  createModel,
  customer,
  customerModel,
  defineAggregate,
  defineIndex,
  defineProjection,
  type Model,
  z,
} from '../../../src/core/model/index.js';
import { thrownBy } from '../../support/thrown-by.js';

const define = (type: string) =>
  defineAggregate({
    type,
    stateVersion: 1,
    initial: 0,
    events: { counted: { schema: z.strictObject({}), fold: (state) => state + 1 } },
  });

describe('a model', () => {
  it('finds an aggregate by its type', () => {
    expect(customerModel.aggregate('customer')).toBe(customer);
  });

  it.each(['custmer', 'cart', '', '__proto__'])(
    'answers %j with UNKNOWN_AGGREGATE and what there is',
    (type) => {
      const error = thrownBy(() => customerModel.aggregate(type));
      expect(error.code).toBe('UNKNOWN_AGGREGATE');
      const advice = type === 'custmer' ? "Did you mean 'customer'?" : 'It has: customer';
      expect(error.message).toBe(`the node's model has no aggregate '${type}'. ${advice}`);
    },
  );

  it('adds and replaces aggregates in a new model', () => {
    const cart = define('cart');
    const ownCustomer = define('customer');
    const model = customerModel.withAggregates([cart, ownCustomer]);
    expect(model.aggregate('customer')).toBe(ownCustomer);
    expect(model.aggregate('cart')).toBe(cart);
    expect(model.aggregates).toHaveLength(2);
    expect(customerModel.aggregates).toEqual([customer]);
  });

  it('refuses two aggregates of one type', () => {
    for (const action of [
      () => createModel([define('cart'), define('cart')]),
      () => customerModel.withAggregates([define('cart'), define('cart')]),
    ]) {
      const error = thrownBy(action);
      expect(error.code).toBe('INVALID_MODEL');
      expect(error.message).toContain("two aggregates have the type 'cart'");
    }
  });
  it('refuses types that differ only in capitals, those of built-in aggregates too', () => {
    for (const action of [
      () => createModel([define('Cart'), define('cart')]),
      () => customerModel.withAggregates([define('Customer')]),
    ]) {
      const error = thrownBy(action);
      expect(error.code).toBe('INVALID_MODEL');
      expect(error.message).toMatch(/'(Cart|customer)' and '(cart|Customer)', differ only in capitals: give/);
    }
  });
});

describe('indexes and projections of a model', () => {
  const index = (name: string, version = 1, of: ReturnType<typeof define> = define('cart')) =>
    defineIndex({ name, version, of, keys: () => [] });
  const projection = (name: string) =>
    defineProjection({
      name,
      version: 1,
      from: { aggregate: define('cart') },
      initial: 0,
      add: (total) => total + 1,
    });
  const named = ({ indexes, projections }: Model) =>
    [...indexes, ...projections].map(({ name, version }) => `${name} ${version}`);

  it('may stand there in several versions', () => {
    const model = createModel([define('cart')], [index('sku'), projection('sales'), index('sku', 2)]);
    expect(named(model)).toEqual(['sku 1', 'sku 2', 'sales 1']);
  });

  it('go with an aggregate that is replaced, and are replaced by name', () => {
    const ofVisits = index('visits', 1, define('visit'));
    const model = createModel(
      [define('cart'), define('visit')],
      [index('sku'), projection('sales'), ofVisits],
    );
    expect(named(model.withAggregates([define('cart')]))).toEqual(['visits 1']);
    expect(named(model.withAggregates([], [index('sku', 7)]))).toEqual(['visits 1', 'sku 7', 'sales 1']);
  });

  it.each([
    [[index('sku'), index('sku')], "two indexes have the name 'sku' and the version 1: raise the version"],
    [[index('sku'), projection('sku')], "an index and a projection have the name 'sku': rename one of them"],
    [
      [index('sku', 1, define('visit'))],
      "index 'sku' is of the aggregate 'visit', which the model does not have",
    ],
  ])('are refused: %#', (derived, message) => {
    const error = thrownBy(() => createModel([define('cart')], derived));
    expect(error.code).toBe('INVALID_MODEL');
    expect(error.message).toContain(message);
  });
});
