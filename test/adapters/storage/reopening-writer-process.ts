// Writes numbered rows to a store that is reopened after nearly every compaction, until it is killed. It prints the
// number of each row that was acknowledged. Arguments: directory, first number.
import { LevelDbStore } from '../../../src/adapters/leveldb/leveldb-store.js';

const [directory, first] = process.argv.slice(2) as [string, string];
const store = new LevelDbStore({ directory, writeBufferSizeBytes: 64 * 1024, manifestGrowthBytesMax: 0 });
await store.open();
void (async () => {
  for (;;) await store.compact({ start: Buffer.from('a'), end: Buffer.from('z') });
})();
for (let number = Number(first); ; number++) {
  const batch = store.batch();
  batch.put(Buffer.from(`row-${number}`), Buffer.from(`${number}`));
  await batch.write();
  process.stdout.write(`${number}\n`);
}
