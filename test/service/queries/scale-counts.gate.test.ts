import { testCounts } from './scale-counts.js';

testCounts({ nodes: 3, partitions: 12, callsPerOrderMax: 5, answeredShareMin: 0.8 });
