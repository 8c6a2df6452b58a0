import { it } from 'vitest';
import { passContract, STORE_CONTRACT, SUITE } from '../contract/run-contract.js';

it("a node without features passes the store's contract", SUITE, async () => {
  await passContract(STORE_CONTRACT, { RINGFOLD_TEST_FEATURES: 'none' });
});
