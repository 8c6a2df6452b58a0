// Loaded into the tests' processes and every Node.js process that they start. Most end before optimized code pays for
// its compilation, so V8 is told to optimize only much hotter functions. Node.js 20 has another option for that.
const isNode20 = process.versions.node.startsWith('20.');
require('node:v8').setFlagsFromString(
  isNode20 ? '--interrupt-budget=1500000' : '--invocation-count-for-turbofan=50000',
);
