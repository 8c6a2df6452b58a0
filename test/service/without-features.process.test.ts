import { it } from 'vitest';
import { passContract, STORE_CONTRACT, SUITE } from '../contract/run-contract.js';

it("a node without features passes the longer tests of the store's contract", SUITE, async () => {
  const longer = STORE_CONTRACT.filter((file) => file.includes('.gate.'));
  await passContract(longer, { RINGFOLD_TEST_FEATURES: 'none' });
});
