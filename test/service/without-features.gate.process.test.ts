import { it } from 'vitest';
import { passContract, STORE_CONTRACT, SUITE } from '../contract/run-contract.js';

// without-features.process.test.ts runs the other files.
it("a node without features passes the quick tests of the store's contract", SUITE, async () => {
  const quick = STORE_CONTRACT.filter((file) => !file.includes('.gate.'));
  await passContract(quick, { RINGFOLD_TEST_FEATURES: 'none' });
});
