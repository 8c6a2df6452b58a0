import { expect, it } from 'vitest';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { NO_BYTES, utf8Text } from '../../../src/lib/binary/bytes.js';
import { anyCall } from '../../support/open-node.js';
import { day } from '../../support/reports.js';
import { eventsOf } from '../../support/store-requests.js';
import { openFeatureNode } from '../feature-node.js';

it.each(['during', 'after'])(
  'a link that would restate a value %s its redaction leaves no copy',
  async (when) => {
    const { node, calls, people, person } = await openFeatureNode(builtInModel);
    const state = (customerId: string, plan: string, number: number) =>
      node.store.report(
        { report: { source: 'crm', customerId, asOf: day(number), profile: { traits: { plan } } } },
        anyCall,
      );
    await state('ana', 'secret', 1);
    await state('ben', 'other', 2);
    await state('ana', 'secret', 3);
    const { revision } = (await eventsOf(node.store, 'ana')).find(({ type }) => type === 'traits-changed')!;
    const { write } = node.ownCalls;
    let linking: Promise<unknown> | undefined;
    let release = () => {};
    // The second node links once the redaction has looked for copies, and has made its first write.
    const linkingWrite: typeof write = async (request, context) => {
      const result = await write(request, context);
      if (linking !== undefined) return result;
      const isRestating = new Promise<void>((resolve) => {
        calls.write = async (...all) => {
          calls.write = write;
          resolve();
          if (when === 'after')
            await new Promise<void>((released) => {
              release = released;
            });
          return await write(...all);
        };
      });
      linking = people.link({ customerId: 'ana', otherId: 'ben', evidence: '' }, anyCall);
      await (when === 'after' ? isRestating : linking);
      return result;
    };
    Object.assign(node.ownCalls, { write: linkingWrite });

    const path = ['traits', 'plan'];
    await node.store.redact(
      { customerId: 'ana', aggregateType: 'customer', revision, path, replacement: NO_BYTES },
      anyCall,
    );
    release();
    await linking;

    const { ids, state: merged } = await person('ana');
    expect(ids).toHaveLength(2);
    const texts = (await eventsOf(node.store, 'ana')).map(({ data }) => utf8Text(data));
    expect(JSON.stringify([merged, texts])).not.toContain('secret');
  },
);
