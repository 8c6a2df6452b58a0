import { it } from 'vitest';
import { FROM_SOURCE, lacks, node, PYTHON, runTests } from './python.js';

it.skipIf(lacks(PYTHON, 'grpc', 'google.protobuf'))('both Python clients make the same calls', async () => {
  await runTests(PYTHON, 'both_clients', { ...FROM_SOURCE, NODE_ADDRESS: (await node()).address });
});
