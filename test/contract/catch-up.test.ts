import { expect, it, onTestFinished } from 'vitest';
import { NO_BYTES } from '../../src/lib/binary/bytes.js';
import { CountingScope, catchUp, cursorAt, model } from '../support/catch-up.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anEvent, aRemove } from '../support/store-requests.js';
import { newDatabase, openNode } from './engine.js';

it('after a restart, a feed reads few rows and sends what a full scan sends', async () => {
  const options = { database: newDatabase(), model, settings: { partitions: 1 } };
  let node = await openNode(options);
  onTestFinished(() => node.close());
  const aggregateType = 'notes';
  const append = (at: number) =>
    node.store.append(
      anAppend(`customer-${at}`, [anEvent('noted', { text: 'hello' })], { aggregateType }),
      anyCall,
    );
  await Promise.all(Array.from({ length: 900 }, (_, at) => append(at)));
  const cursor = cursorAt(node.partitions[0]!.appliedIndex);
  await Promise.all([1, 2].map(append));
  await node.store.remove(aRemove('customer-3'), anyCall);
  await node.store.redact(
    { customerId: 'customer-4', aggregateType, revision: 0, path: ['text'], replacement: NO_BYTES },
    anyCall,
  );
  await node.close();
  node = await openNode(options);
  await append(5);

  const scope = new CountingScope(node.partitions[0]!, 'journal');
  const sent = await catchUp(scope, cursor);
  expect(sent).toHaveLength(5);
  expect(sent).toEqual(await catchUp(new CountingScope(node.partitions[0]!, 'scan'), cursor));
  expect(scope.rowCount).toBeLessThan(150);
});
