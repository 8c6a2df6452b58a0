/** Two readings pin a stream, and then it is redacted. The first caches what it reads afterwards, and the second uses that. */
import { expect, it } from 'vitest';
import { withFacts } from '../../../src/features/base/reading/missing-fact.js';
import type { Reading } from '../../../src/features/base/reading/reading.js';
import { storedPerson } from '../../../src/features/person-reads/person-reading.js';
import { evaluate } from '../../../src/features/segments/evaluate.js';
import type { FactSources } from '../../../src/features/segments/person-facts.js';
import { type Predicate, parsePredicate } from '../../../src/features/segments/predicate.js';
import { ReadingFacts } from '../../../src/features/segments/reading-facts.js';
import { utf8Bytes, utf8Text } from '../../../src/lib/binary/bytes.js';
import { collect } from '../../support/collect.js';
import { anyCall } from '../../support/open-node.js';
import { anEvent } from '../../support/store-requests.js';
import { openFeatureNode } from '../feature-node.js';

const STREAM = { customerId: 'ana', aggregateType: 'customer' };
type HasName = (reading: Reading, sources: FactSources, predicate: Predicate) => Promise<boolean>;

const byResult: HasName = (reading) =>
  reading.derive({ key: 'has name', bytesOf: () => 0 }, async (part) => {
    const [batch] = await collect(part.events(STREAM));
    return utf8Text(batch!.events[0]!.data).includes('Ana');
  });

const byVerdict: HasName = async (reading, sources, predicate) => {
  const facts = new ReadingFacts(
    sources,
    (await storedPerson(sources.services, 'ana', reading)).person,
    reading,
  );
  return await withFacts(() => evaluate(predicate, facts).holds);
};

it.each([
  ['result', byResult],
  ['verdict', byVerdict],
])('a cached %s from after a redaction does not meet a state from before it', async (_, hasName) => {
  const { node, reader, append } = await openFeatureNode();
  const { services, histories } = reader;
  const sources = {
    services,
    histories,
    definitions: { latest: { leaves: [], additiveTypes: new Set<string>() } },
  };
  const predicate = parsePredicate('{"did":"registered","where":{"name":"Ana"}}', services.model);
  await append('ana', anEvent('registered', { name: 'Ana' }));
  const isInState = async (reading: Reading) => {
    const found = await reading.state('ana', 'customer');
    return found.status === 'found' && utf8Text(found.state).includes('Ana');
  };

  let overtaking: Promise<unknown> | undefined;
  const overtake = () =>
    services.readings.glance(anyCall, async (reading) => {
      await isInState(reading);
      await node.store.redact(
        { ...STREAM, revision: 0, path: ['name'], replacement: utf8Bytes('"X"') },
        anyCall,
      );
      await hasName(reading, sources, predicate);
    });
  const answer = await services.readings.run(anyCall, async (reading) => {
    const inState = await isInState(reading);
    overtaking ??= overtake();
    await overtaking;
    return [inState, await hasName(reading, sources, predicate)];
  });
  expect(answer).toEqual([false, false]);
});
