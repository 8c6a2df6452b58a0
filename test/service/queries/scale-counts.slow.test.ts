import { testCounts } from './scale-counts.js';

testCounts({ nodes: 12, partitions: 48, callsPerOrderMax: 12, answeredShareMin: 0.9 });
