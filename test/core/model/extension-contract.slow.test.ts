/** Runs contract tests again with an extended customer. Engines know nothing of extensions, so one engine is enough. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { customer, z } from '../../../src/core/model/index.js';
import { openShopNode, useExtension } from '../../contract/engine.js';
import { anyCall } from '../../support/open-node.js';
import { anAppend, anOrder, stateOf } from '../../support/store-requests.js';

const withRuleAndFold = { allow: () => true, fold: () => ({ hasEvents: true }) };

useExtension(
  customer.extend({
    stateVersion: 3,
    initial: { card: '', hasEvents: false },
    mask: ['card'],
    events: {
      ...(Object.fromEntries(customer.eventTypes.map((type) => [type, withRuleAndFold])) as object),
      'card-issued': { schema: z.strictObject({ card: z.string() }), fold: (_, { data }) => data },
    },
  }),
);

it('gives the nodes of these tests the extension', async () => {
  const node = await openShopNode();
  onTestFinished(() => node.close());
  await node.store.append(anAppend('ana', [anOrder('1')]), anyCall);
  expect((await stateOf(node.store, 'ana')).state).toMatchObject({ hasEvents: true });
});

describe.each(['persons', 'reports.gate', 'tracking.gate', 'tracked-orders.gate', 'segments.gate'])(
  '%s',
  async (subject) => {
    await import(`../../contract/shop/${subject}.test.ts`);
  },
);
